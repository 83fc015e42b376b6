package dev.faultline.results;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.List;

/**
 * Describes a fault and its target nodes, as in {@code n1 paused} or {@code n4 cut off from the
 * others}.
 */
public final class FaultDescription {

  private FaultDescription() {}

  /** Formats a count of faults of one kind: {@code 1 kill}, {@code 3 slow links}. */
  static String formatCount(long number, String kind) {
    String noun =
        switch (kind) {
          case "slow" -> "slow link";
          case "lossy" -> "lossy link";
          case "reset" -> "link reset";
          case "bandwidth" -> "bandwidth limit";
          case "slice" -> "fragmented link";
          case "clock" -> "clock fault";
          case "failed-call" -> "failed call";
          case "slow-call" -> "slow call";
          case "member" -> "membership change";
          case "disk" -> "disk fault";
          case "upgrade" -> "version change";
          case "corrupt" -> "corruption";
          // A custom fault may be named by its fully qualified class name.
          default -> kind.substring(kind.lastIndexOf('.') + 1);
        };
    return switch (kind) {
      case "lost-reply" -> Plurals.of(number, "lost reply", "lost replies");
      case "call-crash" -> Plurals.of(number, "crash between calls", "crashes between calls");
      default -> NumberText.count(number, noun);
    };
  }

  /** Describes a fault and its start time: {@code n1 paused from 54.2 s}. */
  public static String describeWithStart(FaultWindow fault) {
    return describe(fault) + " from " + NumberText.roundedSeconds(fault.startNanos());
  }

  /** Describes a fault and its targets: {@code n1 paused}. */
  public static String describe(FaultWindow fault) {
    String occasion = fault.attributes().occasion();
    return describeAction(fault) + (occasion.isEmpty() ? "" : " " + occasion);
  }

  private static String describeAction(FaultWindow fault) {
    if (fault.targets().isEmpty()) {
      return describeUnknown(fault);
    }
    String targetsText = ScreenText.joinWithAnd(fault.targets());
    String description = fault.attributes().description();
    String peersText = ScreenText.joinWithAnd(fault.attributes().peers());
    String links = peersText.isEmpty() ? targetsText : targetsText + " with " + peersText;
    if (isCallFault(fault)) {
      return fault.effect() == FaultWindow.Effect.EFFECTIVE
          ? description
          : fault.fault() + " at " + targetsText + ", which hit no call";
    }
    return switch (fault.fault()) {
      case "kill" -> targetsText + " killed";
      case "pause" -> targetsText + " paused";
      case "disconnect" -> targetsText + " disconnected from the network";
      case "member" -> targetsText + " removed from the cluster";
      case "slow" -> "slow links of " + links;
      case "lossy" -> "lossy links of " + links;
      case "reset" -> "connections of " + links + " reset repeatedly";
      case "bandwidth" -> "limited bandwidth on the links of " + links;
      case "slice" -> "traffic of " + links + " split into small pieces";
      case "clock" ->
          "clocks of " + targetsText + " " + (description.isEmpty() ? "skewed" : description);
      case "disk" -> describeDiskFault(fault, targetsText);
      case "partition" ->
          describePartition(fault, targetsText, peersText.isEmpty() ? "the others" : peersText);
      default -> describeByVariant(fault, targetsText, description);
    };
  }

  /**
   * Returns whether {@code fault} is aimed at a single call. Once it has hit one, its description
   * names it.
   */
  public static boolean isCallFault(FaultWindow fault) {
    return List.of("lost-reply", "failed-call", "slow-call", "call-crash").contains(fault.fault())
        && !fault.attributes().description().isEmpty();
  }

  /** Describes the end of a fault: {@code n1 restarted}, {@code n1 resumed}. */
  public static String describeEnd(FaultWindow fault) {
    String targetsText = ScreenText.joinWithAnd(fault.targets());
    if (fault.keepsTargetsDown()) {
      return targetsText + " restarted";
    }
    return switch (fault.targets().isEmpty() ? "" : fault.fault()) {
      case "pause" -> targetsText + " resumed";
      case "disconnect" -> targetsText + " reconnected";
      case "member" -> targetsText + " added to the cluster again";
      case "partition" -> "partition healed (" + describeAction(fault) + ")";
      default -> "fault ended (" + describeAction(fault) + ")";
    };
  }

  /** The variant distinguishes these built-in faults from custom faults of the same name. */
  private static String describeByVariant(
      FaultWindow fault, String targetsText, String description) {
    String variant = fault.attributes().variant();
    return switch (fault.fault() + ":" + variant) {
      case "upgrade:forward" -> targetsText + " upgraded";
      case "upgrade:rollback" -> targetsText + " rolled back";
      case "corrupt:bit-flip" -> "bits flipped in a file of " + targetsText;
      case "corrupt:truncate" -> "a file of " + targetsText + " truncated";
      case "corrupt:restore" -> "a file of " + targetsText + " replaced by an old copy";
      case "failpoint:crash" -> targetsText + " killed " + description;
      case "failpoint:power-loss" -> "power loss at " + targetsText + " " + description;
      case "failpoint:error" -> "error at " + targetsText + " " + description;
      case "failpoint:stall" -> "a thread of " + targetsText + " stalled " + description;
      // A custom fault has a description only if another tool recorded it, in its own format.
      default ->
          variant.isEmpty() || (fault.attributes().custom() && !description.isEmpty())
              ? describeUnknown(fault)
              : fault.fault()
                  + " at "
                  + targetsText
                  + (description.isEmpty() ? "" : " (" + description + ")");
    };
  }

  private static String describePartition(FaultWindow fault, String targetsText, String peersText) {
    String description = fault.attributes().description();
    String fate = description.isEmpty() ? "lost" : description;
    return switch (fault.attributes().variant()) {
      case "isolate-one", "isolate-leader", "halves", "majority-minority", "one", "leader", "all" ->
          targetsText + " cut off from " + peersText;
      case "mute", "mute-leader" -> "messages from " + targetsText + " " + fate;
      case "deaf", "deaf-leader" -> "messages to " + targetsText + " " + fate;
      case "drop-out" -> "packets from " + targetsText + " dropped";
      case "drop-in" -> "packets to " + targetsText + " dropped";
      case "bridge" -> "two halves connected only through " + fault.targets().getFirst();
      case "majorities-ring" -> "a ring partition in which each node sees a different majority";
      default -> describeUnknown(fault);
    };
  }

  private static String describeDiskFault(FaultWindow fault, String targetsText) {
    return switch (fault.attributes().variant()) {
      case "slow" -> "slow disk at " + targetsText;
      case "full" -> "full disk at " + targetsText;
      case "error" -> "failing disk at " + targetsText;
      case "stall-leader" -> "stalled disk at " + targetsText;
      case "lost-writes" -> "power loss at " + targetsText;
      default -> describeUnknown(fault);
    };
  }

  /**
   * Describes an unrecognized fault, such as one from another test harness, by its recorded detail
   * or name.
   */
  private static String describeUnknown(FaultWindow fault) {
    String fallback = fault.fault() + " " + String.join(", ", fault.targets());
    return fault.detail().isEmpty() ? fallback.strip() : fault.detail();
  }
}
