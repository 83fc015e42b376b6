package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.FaultAction.ArmFailpoint;
import dev.faultline.nemeses.fault.FaultAction.ChangeAndRestart;
import dev.faultline.nemeses.fault.FaultAction.DegradeDisk;
import dev.faultline.nemeses.fault.FaultAction.Delay;
import dev.faultline.nemeses.fault.FaultAction.Disconnect;
import dev.faultline.nemeses.fault.FaultAction.DropPackets;
import dev.faultline.nemeses.fault.FaultAction.Fragment;
import dev.faultline.nemeses.fault.FaultAction.Halt;
import dev.faultline.nemeses.fault.FaultAction.HitCall;
import dev.faultline.nemeses.fault.FaultAction.Partition;
import dev.faultline.nemeses.fault.FaultAction.Reset;
import dev.faultline.nemeses.fault.FaultAction.SkewClock;
import dev.faultline.nemeses.fault.FaultAction.Throttle;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.CorruptionShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.FailpointShape;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The built-in kinds of fault. See docs/extending.md for how to add one. */
@SuppressWarnings("ImmutableEnumChecker") // The list and the factory are immutable.
public enum StandardFault implements FaultKind {
  PARTITION(
      Capability.CUT,
      "Partition the network between nodes.",
      List.of(PartitionShape.values()),
      new ActionFactory(
          (kind, variant, random) -> Partition.of(variant), Partition::fromParameters)),
  KILL(
      Capability.KILL,
      "Crash nodes with SIGKILL, then restart them with their data.",
      List.of(Target.values()),
      ActionFactory.fixed((kind, variant) -> new Halt(kind, NodeCondition.DOWN))),
  PAUSE(
      Capability.PAUSE,
      "Suspend nodes with SIGSTOP, then resume them with SIGCONT.",
      List.of(Target.values()),
      ActionFactory.fixed((kind, variant) -> new Halt(kind, NodeCondition.PAUSED))),
  SLOW(
      Capability.SLOW,
      "Add 20 to 300 ms of latency, with jitter, between nodes.",
      Target.LINK_VARIANTS,
      ActionFactory.of(Delay::random, Delay::fromParameters)),
  LOSSY(
      Capability.LOSSY,
      "Drop 5 to 30% of the packets between nodes. A TCP proxy cannot drop packets, so it imitates retransmission stalls and occasional resets.",
      Target.LINK_VARIANTS,
      ActionFactory.of(DropPackets::random, DropPackets::fromParameters)),
  RESET(
      Capability.RESET,
      "Reset the connections between nodes every 0.75 to 2 s.",
      Target.LINK_VARIANTS,
      ActionFactory.of(Reset::random, Reset::fromParameters)),
  BANDWIDTH(
      Capability.BANDWIDTH,
      "Limit links between nodes to between 4 and 64 kB/s.",
      Target.LINK_VARIANTS,
      ActionFactory.of(Throttle::random, Throttle::fromParameters)),
  SLICE(
      Capability.SLICE,
      "Deliver data between nodes in fragments of 32 to 256 bytes, with a pause after each.",
      Target.LINK_VARIANTS,
      ActionFactory.of(Fragment::random, Fragment::fromParameters)),
  DISCONNECT(
      Capability.DISCONNECT,
      "Disconnect running nodes from both peers and clients.",
      List.of(Target.values()),
      ActionFactory.fixed((kind, variant) -> new Disconnect())),
  CLOCK(
      Capability.CLOCK_RATE,
      "Skew the clocks of some nodes.",
      List.of(ClockShape.values()),
      new ActionFactory(SkewClock::random, SkewClock::fromParameters)),
  MEMBER(
      Capability.MEMBERS,
      "Remove nodes from the cluster, then add them back as new members with empty disks.",
      List.of(Target.ONE, Target.MINORITY, Target.LEADER),
      ActionFactory.fixed((kind, variant) -> new Halt(kind, NodeCondition.ABSENT))),
  DISK(
      Capability.DISK,
      "Make the disks of some nodes slow, full or faulty.",
      List.of(DiskShape.values()),
      new ActionFactory(DegradeDisk::random, DegradeDisk::fromParameters)),
  UPGRADE(
      Capability.UPGRADE,
      "Restart the nodes one by one on the version given by --upgrade-to.",
      List.of(UpgradeShape.values()),
      ActionFactory.fixed((kind, variant) -> new ChangeAndRestart(kind))),
  CORRUPT(
      Capability.CORRUPT,
      "Kill a node, damage one of its data files, and restart it. Affects the same minority of nodes throughout a run.",
      List.of(CorruptionShape.values()),
      ActionFactory.fixed((kind, variant) -> new ChangeAndRestart(kind))),
  LOST_REPLY(
      Capability.CALLS,
      "Deliver one request between nodes, but drop its reply and reset the connection.",
      Target.LINK_VARIANTS,
      new ActionFactory(HitCall::random, HitCall::fromParameters)),
  FAILED_CALL(
      Capability.CALLS,
      "Drop one request between nodes, and reset its connection.",
      Target.LINK_VARIANTS,
      new ActionFactory(HitCall::random, HitCall::fromParameters)),
  SLOW_CALL(
      Capability.CALLS,
      "Delay one request between nodes by 0.2 to 6.4 s.",
      Target.LINK_VARIANTS,
      new ActionFactory(HitCall::random, HitCall::fromParameters)),
  CALL_CRASH(
      Capability.CALLS,
      "Kill a node between two of its outgoing calls, then restart it with its data.",
      Target.LINK_VARIANTS,
      new ActionFactory(HitCall::random, HitCall::fromParameters)),
  FAILPOINT(
      Capability.FAILPOINTS,
      "Act once, at a system call of a simulated program. Set by --failpoint, not by --faults.",
      List.of(FailpointShape.values()),
      new ActionFactory(ArmFailpoint::random, ArmFailpoint::fromParameters));

  private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final Capability capability;
  private final String description;
  private final List<Variant> variants;
  private final ActionFactory actionFactory;

  StandardFault(
      Capability capability,
      String description,
      List<Variant> variants,
      ActionFactory actionFactory) {
    this.capability = capability;
    this.description = description;
    this.variants = variants;
    this.actionFactory = actionFactory;
  }

  @Override
  public String label() {
    return label;
  }

  /**
   * Returns whether no custom fault may have this name. Kinds after {@link #DISK} were added when
   * users could already have custom faults of the same name, so those take precedence.
   */
  public boolean isReserved() {
    return compareTo(DISK) <= 0;
  }

  public String description() {
    return description;
  }

  /** Returns what one variant of this fault does, in a sentence for users. */
  public String description(Variant variant) {
    return switch (variant) {
      case PartitionShape shape ->
          switch (shape) {
            case ISOLATE_ONE -> "Isolate one random node.";
            case ISOLATE_LEADER -> "Isolate the leader.";
            case HALVES -> "Split the nodes into two halves.";
            case MAJORITY_MINORITY -> "Separate a random minority from the rest.";
            case MAJORITIES_RING -> "Let each node see a different majority, in a ring.";
            case BRIDGE -> "Split into two halves, with one node that reaches both.";
            case MUTE -> "Drop the messages that one node sends; it still receives.";
            case MUTE_LEADER -> "Drop the messages that the leader sends.";
            case DEAF -> "Drop the messages to one node; it can still send.";
            case DEAF_LEADER -> "Drop the messages to the leader.";
            case DROP_OUT -> "Drop one node's outgoing packets, including TCP ACKs.";
            case DROP_IN -> "Drop one node's incoming packets, including TCP ACKs.";
            case LAGGING_LEADER -> "Delay the messages to the leader by 700 ms.";
          };
      case Target target ->
          (isNetworkFault() ? "Affects the links of " : "Affects ")
              + switch (target) {
                case ONE -> "one random node.";
                case MINORITY -> "a random minority.";
                case MAJORITY -> "a smallest possible majority.";
                case ALL_BUT_ONE -> "all nodes but one.";
                case LEADER -> "the leader.";
                case ALL -> "all nodes.";
              };
      case ClockShape shape ->
          switch (shape) {
            case OFFSET -> "Set the wall clock ahead or back by 100 ms to several days.";
            case JUMP -> "Jump the wall clock back and forth rapidly (Jepsen's strobe).";
            case RATE -> "Run the wall and monotonic clocks at 0.5 to 2 times their speed.";
          };
      case UpgradeShape shape ->
          switch (shape) {
            case FORWARD -> "Shut one node down, and start it on the new version.";
            case ROLLBACK ->
                "Start one node on the original version again; see --upgrade-rollback.";
          };
      case FailpointShape shape ->
          switch (shape) {
            case CRASH -> "Kill the node, then restart it with its data.";
            case POWER_LOSS -> "Cut the node's power, which loses unsynced writes.";
            case ERROR -> "Fail the call. After a disk error, the node is restarted.";
            case STALL -> "Block the calling thread, while the others continue.";
          };
      case CorruptionShape shape ->
          switch (shape) {
            case BIT_FLIP -> "Flip one to eight bits.";
            case TRUNCATE -> "Cut off the end of the file.";
            case RESTORE -> "Replace the file with a copy from a few seconds earlier.";
          };
      case DiskShape shape ->
          switch (shape) {
            case SLOW -> "Add 20 ms to 1.3 s to each fsync.";
            case FULL -> "Fail writes with ENOSPC.";
            case ERROR -> "Fail each fsync with EIO.";
            case LOST_WRITES -> "Cut the power: crash the node and lose unsynced writes.";
            case STALL_LEADER -> "Block the leader's fsyncs until the fault ends.";
          };
    };
  }

  @Override
  public List<Variant> variants() {
    return variants;
  }

  @Override
  public Set<Capability> requiredCapabilities(Variant variant, int nodes) {
    EnumSet<Capability> needed =
        EnumSet.of(
            switch (variant) {
              case PartitionShape shape -> shape.requiredCapability(nodes);
              case ClockShape shape -> shape.requiredCapability();
              case Target _ -> capability;
              case DiskShape shape -> shape.requiredCapability();
              case UpgradeShape _ -> capability;
              case CorruptionShape shape -> shape.requiredCapability();
              case FailpointShape _ -> capability;
            });
    if (variant.needsLeader()) {
      needed.add(Capability.LEADER);
    }
    return needed;
  }

  @Override
  public boolean isCallFault() {
    return capability == Capability.CALLS;
  }

  @Override
  public boolean isNetworkFault() {
    return variants.equals(Target.LINK_VARIANTS);
  }

  @Override
  public int minNodes(Variant variant) {
    boolean needsOthers = affectsLinks() || this == MEMBER;
    return Math.max(needsOthers ? 2 : 1, variant.minNodes());
  }

  @Override
  public boolean affectsLinks() {
    return this == PARTITION || isNetworkFault();
  }

  @Override
  public FaultAction action(Variant variant, FaultParameters parameters) {
    return actionFactory.reader().create(this, variant, parameters);
  }

  @Override
  public FaultAction randomAction(Variant variant, RandomGenerator random) {
    return actionFactory.generator().create(this, variant, random);
  }
}
