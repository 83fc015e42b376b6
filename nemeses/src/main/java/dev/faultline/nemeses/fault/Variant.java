package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The refinement of a {@link FaultKind}: the shape of a partition, or which nodes it hits. */
public sealed interface Variant
    permits PartitionShape, Variant.Target, Variant.ClockShape, Variant.DiskShape {

  String name();

  /** Returns how the nodes that the fault is laid around are found. */
  default NodeChoice choice() {
    return NodeChoice.SOME;
  }

  /** Returns how many nodes a cluster must have for this variant to mean anything. */
  default int leastNodes() {
    return switch (choice()) {
      case MINORITY, ALL_BUT_ONE, ORDER -> 3;
      case LEADER, ALL, ONE, HALF, SOME, MAJORITY -> 1;
    };
  }

  /** Returns the word that a user writes for it: {@code isolate-leader}. */
  default String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Tells whether it is laid around the node that leads when the fault begins. */
  default boolean needsLeader() {
    return choice() == NodeChoice.LEADER;
  }

  /** The nodes that a fault hits, all of them at once; of a fault of links, those at their ends. */
  enum Target implements Variant {
    ONE(NodeChoice.ONE),
    MINORITY(NodeChoice.MINORITY),
    /** More than half of the nodes, as few as that takes. */
    MAJORITY(NodeChoice.MAJORITY),
    ALL_BUT_ONE(NodeChoice.ALL_BUT_ONE),
    LEADER(NodeChoice.LEADER),
    ALL(NodeChoice.ALL);

    /** The variants of faults that make links worse without cutting them. */
    static final List<Variant> OF_LINKS = List.of(ONE, LEADER, ALL);

    private final NodeChoice choice;

    Target(NodeChoice choice) {
      this.choice = choice;
    }

    @Override
    public NodeChoice choice() {
      return choice;
    }
  }

  /** A way in which clocks are wrong. */
  enum ClockShape implements Variant {
    /** The wall clock jumps away, stays there, and jumps back when the fault ends. */
    OFFSET,
    /** The wall clock jumps forth and back, again and again: what Jepsen calls a strobe. */
    JUMP,
    /** Both clocks go too fast or too slowly. */
    RATE;

    Capability needs() {
      return this == RATE ? Capability.CLOCK_RATE : Capability.CLOCK_SET;
    }

    ClockState of(ClockState state) {
      return switch (this) {
        case OFFSET -> ClockState.ahead(state.ahead());
        case JUMP -> ClockState.jumping(state.ahead(), state.period());
        case RATE -> ClockState.going(state.rate());
      };
    }
  }

  /** A way in which disks fail. */
  enum DiskShape implements Variant {
    /** Each sync takes its time. */
    SLOW,
    /** There is no room for anything more; the node may stop, and is started again later. */
    FULL,
    /** Each sync ends with an error; the node may stop, and is started again later. */
    ERROR,
    /** The power fails: the node is down, and what it had not synced is gone. */
    LOST_WRITES,
    /** No sync of the leader ends before the fault does. */
    STALL_LEADER;

    @Override
    public NodeChoice choice() {
      return this == STALL_LEADER ? NodeChoice.LEADER : NodeChoice.SOME;
    }

    Capability needs() {
      return this == STALL_LEADER ? Capability.DISK_STALL : Capability.DISK;
    }

    DiskState of(Duration latency) {
      Duration syncDelay =
          switch (this) {
            case SLOW -> latency;
            case STALL_LEADER -> DiskState.STANDSTILL;
            case FULL, ERROR, LOST_WRITES -> Duration.ZERO;
          };
      return new DiskState(syncDelay, this == FULL, this == ERROR, this == LOST_WRITES);
    }
  }

  /** The way in which the nodes of a fault are found; its plan names those that are not known. */
  enum NodeChoice {
    /** The node that leads when the fault begins; the plan names none. */
    LEADER,
    /** Every node; the plan names none. */
    ALL,
    ONE,
    /** Half of the nodes, rounded down. */
    HALF,
    /** Any number of nodes; at least one. */
    SOME,
    MINORITY,
    MAJORITY,
    ALL_BUT_ONE,
    /** Every node, in an order that means something. */
    ORDER;

    /** Returns how many of {@code nodes} nodes a plan names at least. */
    int least(int nodes) {
      return switch (this) {
        case LEADER, ALL -> 0;
        case ONE, SOME, MINORITY -> 1;
        case HALF -> nodes / 2;
        case MAJORITY -> nodes / 2 + 1;
        case ALL_BUT_ONE -> nodes - 1;
        case ORDER -> nodes;
      };
    }

    /** Returns how many of {@code nodes} nodes a plan names at most. */
    int most(int nodes) {
      return switch (this) {
        case MINORITY -> (nodes - 1) / 2;
        case SOME, MAJORITY -> nodes;
        case LEADER, ALL, ONE, HALF, ALL_BUT_ONE, ORDER -> least(nodes);
      };
    }

    /** Draws how many of {@code nodes} nodes to name: any number that will do, else the least. */
    int draw(int nodes, RandomGenerator random) {
      return this == SOME || this == MINORITY
          ? 1 + random.nextInt(Math.max(1, most(nodes)))
          : least(nodes);
    }

    /**
     * Returns the nodes that are meant.
     *
     * @throws IllegalArgumentException if the leader is meant and null
     */
    List<String> resolve(List<String> named, List<String> cluster, @Nullable String leader) {
      if (this == LEADER && leader == null) {
        throw new IllegalArgumentException(
            "this fault targets the leader, but no leader was given");
      }
      return leader != null && this == LEADER ? List.of(leader) : this == ALL ? cluster : named;
    }
  }
}
