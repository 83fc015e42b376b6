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
    if (fault.targets().isEmpty()) {
      return describeUnknown(fault);
    }
    String nodes = ScreenText.joinWithAnd(fault.targets());
    String description = fault.attributes().description();
    String others = ScreenText.joinWithAnd(fault.attributes().peers());
    String links = others.isEmpty() ? nodes : nodes + " with " + others;
    if (isCallFault(fault)) {
      return fault.effect() == FaultWindow.Effect.EFFECTIVE
          ? description
          : fault.fault() + " at " + nodes + ", which hit no call";
    }
    return switch (fault.fault()) {
      case "kill" -> nodes + " killed";
      case "pause" -> nodes + " paused";
      case "disconnect" -> nodes + " disconnected from the network";
      case "member" -> nodes + " removed from the cluster";
      case "slow" -> "slow links of " + links;
      case "lossy" -> "lossy links of " + links;
      case "reset" -> "connections of " + links + " reset repeatedly";
      case "bandwidth" -> "limited bandwidth on the links of " + links;
      case "slice" -> "traffic of " + links + " split into small pieces";
      case "clock" -> "clocks of " + nodes + " " + (description.isEmpty() ? "skewed" : description);
      case "disk" -> disk(fault, nodes);
      case "partition" -> partition(fault, nodes, others.isEmpty() ? "the others" : others);
      default -> byVariant(fault, nodes, description);
    };
  }

  /**
   * Returns whether {@code fault} is aimed at a single call. Once it has hit one, its description
   * names it.
   */
  private static boolean isCallFault(FaultWindow fault) {
    return List.of("lost-reply", "failed-call", "slow-call", "call-crash").contains(fault.fault())
        && !fault.attributes().description().isEmpty();
  }

  /** Describes the end of a fault: {@code n1 restarted}, {@code n1 resumed}. */
  public static String describeEnd(FaultWindow fault) {
    String nodes = ScreenText.joinWithAnd(fault.targets());
    if (fault.keepsTargetsDown()) {
      return nodes + " restarted";
    }
    return switch (fault.targets().isEmpty() ? "" : fault.fault()) {
      case "pause" -> nodes + " resumed";
      case "disconnect" -> nodes + " reconnected";
      case "member" -> nodes + " added to the cluster again";
      case "partition" -> "partition healed (" + describe(fault) + ")";
      default -> "fault ended (" + describe(fault) + ")";
    };
  }

  /** The variant distinguishes these built-in faults from custom faults of the same name. */
  private static String byVariant(FaultWindow fault, String nodes, String description) {
    String variant = fault.attributes().variant();
    return switch (fault.fault() + ":" + variant) {
      case "upgrade:forward" -> nodes + " upgraded";
      case "upgrade:rollback" -> nodes + " rolled back";
      case "corrupt:bit-flip" -> "bits flipped in a file of " + nodes;
      case "corrupt:truncate" -> "a file of " + nodes + " truncated";
      case "corrupt:restore" -> "a file of " + nodes + " replaced by an old copy";
      case "failpoint:crash" -> nodes + " killed " + description;
      case "failpoint:power-loss" -> "power loss at " + nodes + " " + description;
      case "failpoint:error" -> "error at " + nodes + " " + description;
      case "failpoint:stall" -> "a thread of " + nodes + " stalled " + description;
      // A custom fault has a description only if another tool recorded it, in its own format.
      default ->
          variant.isEmpty() || (fault.attributes().custom() && !description.isEmpty())
              ? describeUnknown(fault)
              : fault.fault()
                  + " at "
                  + nodes
                  + (description.isEmpty() ? "" : " (" + description + ")");
    };
  }

  private static String partition(FaultWindow fault, String nodes, String others) {
    return switch (fault.attributes().variant()) {
      case "isolate-one", "isolate-leader", "halves", "majority-minority", "one", "leader", "all" ->
          nodes + " cut off from " + others;
      case "mute", "mute-leader" -> "messages from " + nodes + " lost";
      case "deaf", "deaf-leader" -> "messages to " + nodes + " lost";
      case "drop-out" -> "packets from " + nodes + " dropped";
      case "drop-in" -> "packets to " + nodes + " dropped";
      case "bridge" -> "two halves connected only through " + fault.targets().getFirst();
      case "majorities-ring" -> "a ring partition in which each node sees a different majority";
      default -> describeUnknown(fault);
    };
  }

  private static String disk(FaultWindow fault, String nodes) {
    return switch (fault.attributes().variant()) {
      case "slow" -> "slow disk at " + nodes;
      case "full" -> "full disk at " + nodes;
      case "error" -> "failing disk at " + nodes;
      case "stall-leader" -> "stalled disk at " + nodes;
      case "lost-writes" -> "power loss at " + nodes;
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
