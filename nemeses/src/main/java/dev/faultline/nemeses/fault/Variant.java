package dev.faultline.nemeses.fault;

import dev.faultline.checkers.Labelled;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A variant of a {@link FaultKind}, such as the shape of a partition or the nodes that it targets.
 */
public sealed interface Variant extends Labelled
    permits PartitionShape,
        Variant.Target,
        Variant.ClockShape,
        Variant.DiskShape,
        Variant.UpgradeShape,
        Variant.CorruptionShape,
        Variant.FailpointShape {

  /** Returns how the fault's target nodes are selected. */
  default NodeChoice choice() {
    return NodeChoice.SOME;
  }

  /** Returns the minimum cluster size for which this variant is meaningful. */
  default int minNodes() {
    return switch (choice()) {
      case MINORITY, ALL_BUT_ONE, ORDER -> 3;
      case LEADER, ALL, ONE, HALF, SOME, MAJORITY, ANY -> 1;
    };
  }

  /** Returns whether this variant targets the node that is the leader when the fault begins. */
  default boolean needsLeader() {
    return choice() == NodeChoice.LEADER;
  }

  /**
   * The nodes that a fault affects simultaneously. A link fault affects all links from and to them.
   */
  enum Target implements Variant {
    ONE(NodeChoice.ONE),
    MINORITY(NodeChoice.MINORITY),
    /** The smallest possible majority. */
    MAJORITY(NodeChoice.MAJORITY),
    ALL_BUT_ONE(NodeChoice.ALL_BUT_ONE),
    LEADER(NodeChoice.LEADER),
    ALL(NodeChoice.ALL);

    /** The variants of faults that degrade links without cutting them. */
    static final List<Variant> LINK_VARIANTS = List.of(ONE, LEADER, ALL);

    private final NodeChoice choice;

    Target(NodeChoice choice) {
      this.choice = choice;
    }

    @Override
    public NodeChoice choice() {
      return choice;
    }
  }

  /** The variants of a clock fault. */
  enum ClockShape implements Variant {
    /** The wall clock jumps to an offset, and jumps back when the fault ends. */
    OFFSET,
    /** The wall clock jumps back and forth repeatedly, like Jepsen's strobe. */
    JUMP,
    /** Both clocks run too fast or too slowly. */
    RATE;

    Capability requiredCapability() {
      return this == RATE ? Capability.CLOCK_RATE : Capability.CLOCK_SET;
    }

    ClockState retainApplicableProperties(ClockState state) {
      return switch (this) {
        case OFFSET -> ClockState.offsetBy(state.offset());
        case JUMP -> ClockState.jumping(state.offset(), state.period());
        case RATE -> ClockState.runningAt(state.rate());
      };
    }
  }

  /** The variants of a disk fault. */
  enum DiskShape implements Variant {
    /** Each fsync is delayed. */
    SLOW,
    /** The disk is full. The node may exit, and is restarted later. */
    FULL,
    /** Each fsync fails. The node may exit, and is restarted later. */
    ERROR,
    /** A power failure: the node goes down and loses its unsynced writes. */
    LOST_WRITES,
    /** Every fsync on the leader blocks until the fault ends. */
    STALL_LEADER;

    @Override
    public NodeChoice choice() {
      return this == STALL_LEADER ? NodeChoice.LEADER : NodeChoice.SOME;
    }

    Capability requiredCapability() {
      return this == STALL_LEADER ? Capability.DISK_STALL : Capability.DISK;
    }

    DiskState diskState(Duration slowSyncDelay) {
      Duration syncDelay =
          switch (this) {
            case SLOW -> slowSyncDelay;
            case STALL_LEADER -> DiskState.STALL_DELAY;
            case FULL, ERROR, LOST_WRITES -> Duration.ZERO;
          };
      return new DiskState(syncDelay, this == FULL, this == ERROR, this == LOST_WRITES);
    }
  }

  /** The direction in which one step of a rolling upgrade changes a node's version. */
  enum UpgradeShape implements Variant {
    FORWARD,
    ROLLBACK;

    @Override
    public NodeChoice choice() {
      return NodeChoice.ONE;
    }
  }

  /** The ways in which a data file is damaged. */
  enum CorruptionShape implements Variant {
    BIT_FLIP,
    TRUNCATE,
    /** The file is replaced by an older copy, as if the disk had lost synced writes. */
    RESTORE;

    @Override
    public NodeChoice choice() {
      return NodeChoice.ONE;
    }

    /** A smaller cluster has no minority. */
    @Override
    public int minNodes() {
      return 3;
    }

    Capability requiredCapability() {
      return this == BIT_FLIP ? Capability.CORRUPT : Capability.REWRITE_FILES;
    }
  }

  /** The variants of a failpoint, one for each of its actions. */
  enum FailpointShape implements Variant {
    CRASH,
    POWER_LOSS,
    ERROR,
    STALL;

    @Override
    public NodeChoice choice() {
      return NodeChoice.ANY;
    }

    /** Returns the action of the same name. */
    public Failpoint.Action action() {
      return Failpoint.Action.valueOf(name());
    }
  }

  /** How a fault's target nodes are selected. The plan lists them unless they are implied. */
  enum NodeChoice {
    /** The leader at the time the fault begins; the plan lists no nodes. */
    LEADER,
    /** Every node; the plan lists no nodes. */
    ALL,
    ONE,
    /** Half of the nodes, rounded down. */
    HALF,
    /** Any number of nodes; at least one. */
    SOME,
    MINORITY,
    MAJORITY,
    ALL_BUT_ONE,
    /** Every node, in an order that is significant. */
    ORDER,
    /** Any number of nodes; if the plan lists none, every node. */
    ANY;

    /**
     * Returns the minimum number of nodes that a plan lists for a cluster of size {@code nodes}.
     */
    int minTargets(int nodes) {
      return switch (this) {
        case LEADER, ALL, ANY -> 0;
        case ONE, SOME, MINORITY -> 1;
        case HALF -> nodes / 2;
        case MAJORITY -> nodes / 2 + 1;
        case ALL_BUT_ONE -> nodes - 1;
        case ORDER -> nodes;
      };
    }

    /**
     * Returns the maximum number of nodes that a plan lists for a cluster of size {@code nodes}.
     */
    int maxTargets(int nodes) {
      return switch (this) {
        case MINORITY -> (nodes - 1) / 2;
        case SOME, MAJORITY, ANY -> nodes;
        case LEADER, ALL, ONE, HALF, ALL_BUT_ONE, ORDER -> minTargets(nodes);
      };
    }

    /**
     * Chooses how many of {@code nodes} nodes to list: a random valid number for {@code SOME} and
     * {@code MINORITY}, and otherwise the minimum.
     */
    int chooseTargetCount(int nodes, RandomGenerator random) {
      return this == SOME || this == MINORITY
          ? 1 + random.nextInt(Math.max(1, maxTargets(nodes)))
          : minTargets(nodes);
    }

    /**
     * Returns the target nodes.
     *
     * @throws IllegalArgumentException if the target is the leader and that is null
     */
    List<String> resolve(
        List<String> listedNodes, List<String> clusterNodes, @Nullable String leader) {
      if (this == LEADER && leader == null) {
        throw new IllegalArgumentException(
            "this fault targets the leader, but no leader was given");
      }
      boolean isEveryNode = this == ALL || (this == ANY && listedNodes.isEmpty());
      return leader != null && this == LEADER
          ? List.of(leader)
          : isEveryNode ? clusterNodes : listedNodes;
    }
  }
}
