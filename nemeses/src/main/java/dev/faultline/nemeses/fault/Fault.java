package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.FailpointShape;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A fully specified fault, in which every random choice has been made: its target nodes and its
 * severity.
 *
 * <p>Only the identity of the leader stays open until the fault begins. {@link #resolve} then
 * produces an {@link ActiveFault} with concrete links and nodes. Properties of {@code state} and
 * {@code clock} that do not apply to the fault's kind are discarded.
 *
 * @param nodes the chosen nodes; their meaning depends on the variant
 * @param state the state of links that are degraded but not cut; for a slow disk, its latency is
 *     the fsync delay
 * @param target the role, node or link within which the variant applies; empty for the whole
 *     cluster
 * @param exchange the number of the call that a {@linkplain FaultKind#isCallFault call fault} hits
 *     on a connection; 0 for other faults
 * @param failpoint the call at which the fault acts; null unless it is a failpoint
 */
public record Fault(
    FaultKind kind,
    Variant variant,
    List<String> nodes,
    LinkState state,
    ClockState clock,
    String target,
    int exchange,
    @Nullable Failpoint failpoint) {

  /**
   * Creates a fault and validates its parameters.
   *
   * @throws dev.faultline.nemeses.PlanException if a number is out of its range
   */
  public Fault {
    nodes = List.copyOf(nodes);
    state = FaultChecks.checked(kind, variant, state);
    clock =
        variant instanceof ClockShape shape ? FaultChecks.checked(shape, clock) : ClockState.RIGHT;
    exchange = FaultChecks.checkedExchange(kind, exchange);
    if (kind == StandardFault.FAILPOINT && failpoint == null) {
      throw new PlanException(
          "a failpoint needs a call site",
          "Use an option such as --failpoint 'crash after fsync', or 'site' in a plan.");
    }
  }

  /** Creates a fault that is not a failpoint. */
  public Fault(
      FaultKind kind,
      Variant variant,
      List<String> nodes,
      LinkState state,
      ClockState clock,
      String target,
      int exchange) {
    this(kind, variant, nodes, state, clock, target, exchange, null);
  }

  /** Creates a fault that is neither a call fault nor a failpoint. */
  public Fault(
      FaultKind kind,
      Variant variant,
      List<String> nodes,
      LinkState state,
      ClockState clock,
      String target) {
    this(kind, variant, nodes, state, clock, target, 0, null);
  }

  /** Creates a fault that applies to the whole cluster. */
  public Fault(
      FaultKind kind, Variant variant, List<String> nodes, LinkState state, ClockState clock) {
    this(kind, variant, nodes, state, clock, "");
  }

  /** Creates a fault that has no severity parameters. */
  public Fault(FaultKind kind, Variant variant, List<String> nodes) {
    this(kind, variant, nodes, LinkState.HEALTHY, ClockState.RIGHT);
  }

  /**
   * Returns the fault that arms {@code failpoint} on {@code nodes}, or on all if there are none.
   */
  public static Fault of(Failpoint failpoint, List<String> nodes) {
    Variant variant = FailpointShape.valueOf(failpoint.action().name());
    return new Fault(
        StandardFault.FAILPOINT,
        variant,
        nodes,
        LinkState.HEALTHY,
        ClockState.RIGHT,
        "",
        0,
        failpoint);
  }

  /** Returns whether the targets are down from when the fault takes effect until it ends. */
  public boolean killsTargets() {
    return failpoint != null
        ? failpoint.needsRestart() && failpoint.action() != Failpoint.Action.ERROR
        : kind == StandardFault.CALL_CRASH
            || disk().forgetful()
            || symptom().equals(new Symptom.Condition(NodeCondition.DOWN));
  }

  /** Returns whether the targets are restarted when the fault ends. */
  public boolean restartsTargets() {
    return failpoint != null ? failpoint.needsRestart() : killsTargets();
  }

  public boolean needsLeader() {
    return variant.needsLeader();
  }

  /** Returns this fault's kind and variant, as a user would request it. */
  public FaultSpec spec() {
    return new FaultSpec(kind, Optional.of(variant), target);
  }

  /**
   * Returns the user-facing name, such as {@code partition:isolate-leader}. A target without a
   * variant, as in {@code kill:db}, stands for all of its nodes.
   */
  public String name() {
    return variant == Variant.Target.ALL && !target.isEmpty()
        ? kind.word() + ":" + target
        : spec().toString();
  }

  /** Returns the state of the disks that this fault affects. */
  public DiskState disk() {
    return variant instanceof DiskShape shape ? shape.of(state.latency()) : DiskState.GOOD;
  }

  /**
   * Returns a short description of the severity of a clock fault, a slow disk or a call fault, or
   * the place of a failpoint; empty for other faults.
   */
  public String degree() {
    if (failpoint != null) {
      return failpoint.place();
    }
    if (kind.isCallFault()) {
      return "call "
          + exchange
          + (state.latency().isZero() ? "" : ", by " + words(state.latency()));
    }
    if (variant == DiskShape.SLOW) {
      return "each sync takes " + words(state.latency());
    }
    String off = words(clock.ahead().abs()) + (clock.ahead().isNegative() ? " behind" : " ahead");
    return !(variant instanceof ClockShape shape)
        ? ""
        : switch (shape) {
          case OFFSET -> off;
          case JUMP -> off + " and back every " + words(clock.period());
          case RATE -> clock.rate() + " times as fast";
        };
  }

  private static String words(Duration time) {
    if (time.toSeconds() < 10) {
      return time.toMillis() + " ms";
    }
    return time.toMinutes() < 10 ? time.toSeconds() + " s" : time.toMinutes() + " min";
  }

  public Symptom symptom() {
    return switch (kind) {
      case StandardFault.PARTITION -> {
        LinkState link = linkState();
        yield link.cut() ? new Symptom.Silence() : new Symptom.Delay(0, link.latency());
      }
      case StandardFault.KILL,
          StandardFault.UPGRADE,
          StandardFault.CORRUPT,
          StandardFault.FAILPOINT ->
          new Symptom.Condition(NodeCondition.DOWN);
      case StandardFault.PAUSE -> new Symptom.Condition(NodeCondition.PAUSED);
      case StandardFault.DISCONNECT -> new Symptom.Absence();
      case StandardFault.MEMBER -> new Symptom.Condition(NodeCondition.ABSENT);
      case CustomFault custom -> new Symptom.Own(custom);
      case StandardFault.LOST_REPLY -> call(CallFault.Effect.LOSE_REPLY);
      case StandardFault.FAILED_CALL -> call(CallFault.Effect.FAIL);
      case StandardFault.SLOW_CALL -> call(CallFault.Effect.DELAY);
      case StandardFault.CALL_CRASH -> call(CallFault.Effect.CRASH);
      case StandardFault.CLOCK -> new Symptom.ClockSkew(clock);
      case StandardFault.DISK -> new Symptom.DiskFault(disk());
      case StandardFault.SLOW -> {
        Duration half = state.latency().dividedBy(2);
        Duration least = state.latency().minus(state.jitter());
        yield new Symptom.Delay(0, least.compareTo(half) > 0 ? least : half);
      }
      case StandardFault.LOSSY -> new Symptom.Disturbance(state.stall());
      case StandardFault.RESET -> new Symptom.Disturbance(Duration.ZERO);
      // The payload takes 200 ms at this rate, but half of it may be sent before the limit takes
      // effect.
      case StandardFault.BANDWIDTH ->
          new Symptom.Delay(Math.toIntExact(state.bytesPerSecond() / 5), Duration.ofMillis(100));
      // Send enough average-sized pieces to take 200 ms, plus two because no reader observes the
      // pause after the last one. Pieces may be 50% larger, so expect only half of that time.
      case StandardFault.SLICE -> {
        int pieces = Math.toIntExact(Math.ceilDiv(200_000_000L, state.pieceDelay().toNanos()));
        yield new Symptom.Delay(
            (pieces + 2) * state.pieceBytes(), state.pieceDelay().multipliedBy(pieces / 2));
      }
    };
  }

  private Symptom call(CallFault.Effect effect) {
    return new Symptom.CallHit(new CallFault(effect, exchange, state.latency()));
  }

  /**
   * Resolves this fault's target nodes and links in a cluster.
   *
   * @param leader the current leader; must not be null if {@link #needsLeader}
   * @throws IllegalArgumentException if the leader is needed and null
   */
  public ActiveFault resolve(String id, List<String> cluster, @Nullable String leader) {
    return resolve(id, Roles.single(cluster), leader);
  }

  /** Like {@link #resolve(String, List, String)}, for a cluster that may have several roles. */
  public ActiveFault resolve(String id, Roles roles, @Nullable String leader) {
    FaultScope scope = FaultScope.of(spec(), roles);
    List<String> targets = variant.choice().resolve(nodes, scope.nodes(), leader);
    Map<Link, LinkState> links = new LinkedHashMap<>();
    touches(scope, targets).forEach(link -> links.put(link, linkState()));
    return new ActiveFault(id, this, targets, links, false);
  }

  private LinkState linkState() {
    if (variant instanceof PartitionShape shape) {
      return shape.state();
    }
    if (kind.isCallFault()) {
      return LinkState.HEALTHY; // All other calls pass.
    }
    return kind == StandardFault.PARTITION ? LinkState.CUT : state;
  }

  private List<Link> touches(FaultScope scope, List<String> targets) {
    if (variant instanceof PartitionShape shape) {
      return shape.touches(scope.nodes(), targets).stream()
          .filter(scope.roles()::canAffect)
          .toList();
    }
    if (kind == StandardFault.PARTITION) {
      return scope.boundaryOf(targets);
    }
    if (kind == StandardFault.CALL_CRASH) { // Only a target may be killed.
      return scope.linksOf(targets).stream().filter(link -> targets.contains(link.from())).toList();
    }
    return kind.isNetworkFault() ? scope.linksOf(targets) : List.of();
  }

  /**
   * Checks that this fault is valid for the given nodes: those of its target, or else those of the
   * cluster.
   *
   * @throws dev.faultline.nemeses.PlanException if a node does not exist, or if too few or too many
   *     are named
   */
  public void check(List<String> cluster) {
    FaultChecks.check(this, cluster);
  }

  /** Returns every link between two nodes of {@code cluster}, in a fixed order. */
  public static List<Link> allLinks(List<String> cluster) {
    return Roles.single(cluster).links();
  }

  /** The observable effect by which the harness verifies a fault when it probes the cluster. */
  public sealed interface Symptom {

    /** Probes get no response on any link that the fault affects. */
    record Silence() implements Symptom {}

    /**
     * A probe takes at least {@code least} on every affected link.
     *
     * @param payloadBytes the payload size that the probe needs to show the delay
     */
    record Delay(int payloadBytes, Duration least) implements Symptom {}

    /**
     * A probe on some link fails, or takes at least half of {@code stall}.
     *
     * @param stall the duration of a stall; zero if connections are only reset
     */
    record Disturbance(Duration stall) implements Symptom {}

    /** Every target's process is in this condition. */
    record Condition(NodeCondition condition) implements Symptom {}

    /** Reading back the clocks of every target shows this state. */
    record ClockSkew(ClockState clock) implements Symptom {}

    /** A write to the disk of every target shows this state. */
    record DiskFault(DiskState disk) implements Symptom {}

    /** The cluster reports that {@code fault} has hit a call. No probe is needed. */
    record CallHit(CallFault fault) implements Symptom {}

    /** The custom fault's probe confirms it on every target. */
    record Own(CustomFault fault) implements Symptom {}

    /** No target responds to status queries, and probes on links from and to it get no response. */
    record Absence() implements Symptom {}
  }
}
