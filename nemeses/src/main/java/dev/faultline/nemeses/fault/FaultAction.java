package dev.faultline.nemeses.fault;

import static dev.faultline.nemeses.fault.FaultChecks.requirePositive;

import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import java.time.Duration;

/**
 * The effect of a fault on its targets, and its severity. Each action has only the parameters that
 * apply to it, and states its own properties. Constructors throw {@link PlanException} if a
 * parameter is out of range.
 */
public sealed interface FaultAction {

  FaultKind kind();

  /** Returns the effect by which the harness verifies this action. */
  Symptom symptom();

  /** Returns the state of the links that this action affects. */
  default LinkState linkState() {
    return LinkState.HEALTHY;
  }

  /** Returns the condition into which the start of the fault brings its targets. */
  default NodeCondition condition() {
    return NodeCondition.RUNNING;
  }

  /** Returns whether the targets are down from when the fault takes effect until it ends. */
  default boolean killsTargets() {
    return condition() == NodeCondition.DOWN;
  }

  /** Returns whether the targets are restarted when the fault ends. */
  default boolean restartsTargets() {
    return killsTargets();
  }

  /** Returns a phrase for users about the parameters; may be empty. */
  default String description() {
    return "";
  }

  /**
   * Returns the action of a kind and variant that have no parameters.
   *
   * @throws PlanException if they need parameters
   */
  static FaultAction of(FaultKind kind, Variant variant) {
    return switch (kind) {
      case StandardFault.PARTITION ->
          new Partition(
              variant instanceof PartitionShape shape ? shape.linkState() : LinkState.CUT);
      case StandardFault.KILL -> new Halt(kind, NodeCondition.DOWN);
      case StandardFault.PAUSE -> new Halt(kind, NodeCondition.PAUSED);
      case StandardFault.MEMBER -> new Halt(kind, NodeCondition.ABSENT);
      case StandardFault.UPGRADE, StandardFault.CORRUPT -> new ChangeAndRestart(kind);
      case StandardFault.DISCONNECT -> new Disconnect();
      case StandardFault.DISK -> new DegradeDisk((DiskShape) variant, Duration.ZERO);
      case CustomFault custom -> new Custom(custom);
      case StandardFault.FAILPOINT ->
          throw new PlanException(
              "a failpoint needs a call site",
              "Use an option such as --failpoint 'crash after fsync', or 'site' in a plan.");
      case StandardFault.SLOW,
          StandardFault.LOSSY,
          StandardFault.RESET,
          StandardFault.BANDWIDTH,
          StandardFault.SLICE,
          StandardFault.CLOCK,
          StandardFault.LOST_REPLY,
          StandardFault.FAILED_CALL,
          StandardFault.SLOW_CALL,
          StandardFault.CALL_CRASH ->
          throw new PlanException(kind.label() + " needs parameters", "Give them in a plan.");
    };
  }

  /** Keeps nodes down, paused or out of the membership. */
  record Halt(FaultKind kind, NodeCondition condition) implements FaultAction {
    @Override
    public Symptom symptom() {
      return new Symptom.Condition(condition);
    }
  }

  /** Stops a node, changes its version or its data permanently, and starts it again. */
  record ChangeAndRestart(FaultKind kind) implements FaultAction {
    @Override
    public NodeCondition condition() {
      return NodeCondition.DOWN;
    }

    @Override
    public Symptom symptom() {
      return new Symptom.Condition(condition());
    }
  }

  /** Disconnects nodes from both peers and clients. */
  record Disconnect() implements FaultAction {
    @Override
    public FaultKind kind() {
      return StandardFault.DISCONNECT;
    }

    @Override
    public Symptom symptom() {
      return new Symptom.Unreachable();
    }
  }

  /** Cuts or delays the links that the fault's variant selects. */
  record Partition(LinkState linkState) implements FaultAction {
    @Override
    public FaultKind kind() {
      return StandardFault.PARTITION;
    }

    @Override
    public Symptom symptom() {
      return linkState.cut() ? new Symptom.NoResponse() : new Symptom.Delay(0, linkState.latency());
    }
  }

  /** Adds latency to links. */
  record Delay(Duration latency, Duration jitter) implements FaultAction {
    public Delay {
      requirePositive("latency", latency);
      if (jitter.isNegative() || jitter.compareTo(latency) > 0) {
        throw new PlanException(
            "jitter must be between 0 and the latency", "Choose a smaller jitter.");
      }
    }

    @Override
    public FaultKind kind() {
      return StandardFault.SLOW;
    }

    @Override
    public LinkState linkState() {
      return LinkState.slow(latency, jitter);
    }

    @Override
    public Symptom symptom() {
      Duration half = latency.dividedBy(2);
      Duration minLatency = latency.minus(jitter);
      return new Symptom.Delay(0, minLatency.compareTo(half) > 0 ? minLatency : half);
    }
  }

  /** Drops packets, or imitates the stalls and resets that result. */
  record DropPackets(double probability, Duration stall, Duration resetEvery)
      implements FaultAction {
    public DropPackets {
      requirePositive("stall", stall);
      if (!(probability > 0 && probability < 1)) {
        throw new PlanException(
            "the probability of a stall must be between 0 and 1, but is " + probability,
            "Choose a probability such as 0.2.");
      }
      if (resetEvery.isNegative()) {
        throw new PlanException("resetEvery must not be negative", "Use 0s to disable resets.");
      }
    }

    @Override
    public FaultKind kind() {
      return StandardFault.LOSSY;
    }

    @Override
    public LinkState linkState() {
      return LinkState.lossy(probability, stall, resetEvery);
    }

    @Override
    public Symptom symptom() {
      return new Symptom.StallOrReset(stall);
    }
  }

  /** Resets connections periodically. */
  record Reset(Duration every) implements FaultAction {
    public Reset {
      requirePositive("resetEvery", every);
    }

    @Override
    public FaultKind kind() {
      return StandardFault.RESET;
    }

    @Override
    public LinkState linkState() {
      return LinkState.resetting(every);
    }

    @Override
    public Symptom symptom() {
      return new Symptom.StallOrReset(Duration.ZERO);
    }
  }

  /** Limits the bandwidth of links. */
  record Throttle(long bytesPerSecond) implements FaultAction {
    public Throttle {
      // Proxies support no lower rate, and a probe cannot detect a higher limit.
      requireInRange("bytesPerSecond", bytesPerSecond, 1_000, 5_000_000);
    }

    @Override
    public FaultKind kind() {
      return StandardFault.BANDWIDTH;
    }

    @Override
    public LinkState linkState() {
      return LinkState.throttled(bytesPerSecond);
    }

    @Override
    public Symptom symptom() {
      // The payload takes 200 ms, but half of it may be sent before the limit takes effect.
      return new Symptom.Delay(Math.toIntExact(bytesPerSecond / 5), Duration.ofMillis(100));
    }
  }

  /** Delivers data in small pieces, with a pause after each. */
  record Fragment(int pieceBytes, Duration pieceDelay) implements FaultAction {
    public Fragment {
      requireInRange("pieceBytes", pieceBytes, 1, 4096);
      requireInRange("pieceDelay in microseconds", pieceDelay.toNanos() / 1000, 100, 100_000);
    }

    @Override
    public FaultKind kind() {
      return StandardFault.SLICE;
    }

    @Override
    public LinkState linkState() {
      return LinkState.sliced(pieceBytes, pieceDelay);
    }

    @Override
    public Symptom symptom() {
      // Send enough average-sized pieces to take 200 ms, plus two because no reader observes the
      // pause after the last one. Pieces may be 50% larger, so expect only half of that time.
      int pieces = Math.toIntExact(Math.ceilDiv(200_000_000L, pieceDelay.toNanos()));
      return new Symptom.Delay((pieces + 2) * pieceBytes, pieceDelay.multipliedBy(pieces / 2));
    }
  }

  /** Skews clocks. Properties of {@code clock} that do not apply to the shape are discarded. */
  record SkewClock(ClockShape shape, ClockState clock) implements FaultAction {
    public SkewClock {
      clock = FaultChecks.validateClock(shape, clock);
    }

    @Override
    public FaultKind kind() {
      return StandardFault.CLOCK;
    }

    @Override
    public Symptom symptom() {
      return new Symptom.ClockSkew(clock);
    }

    @Override
    public String description() {
      String offset =
          format(clock.ahead().abs()) + (clock.ahead().isNegative() ? " behind" : " ahead");
      return switch (shape) {
        case OFFSET -> offset;
        case JUMP -> offset + " and back every " + format(clock.period());
        case RATE -> clock.rate() + " times as fast";
      };
    }
  }

  /** Makes disks slow or faulty. Only a slow disk keeps its {@code syncDelay}. */
  record DegradeDisk(DiskShape shape, Duration syncDelay) implements FaultAction {
    public DegradeDisk {
      if (shape == DiskShape.SLOW) {
        requirePositive("latency", syncDelay);
      } else {
        syncDelay = Duration.ZERO;
      }
    }

    DiskState state() {
      return shape.diskState(syncDelay);
    }

    @Override
    public FaultKind kind() {
      return StandardFault.DISK;
    }

    @Override
    public NodeCondition condition() {
      return shape == DiskShape.LOST_WRITES ? NodeCondition.DOWN : NodeCondition.RUNNING;
    }

    @Override
    public Symptom symptom() {
      return new Symptom.DiskFault(state());
    }

    @Override
    public String description() {
      return syncDelay.isZero() ? "" : "each sync takes " + format(syncDelay);
    }
  }

  /**
   * Hits one call between nodes, and lets all others pass.
   *
   * @param exchange the number of the call on its connection, from 1
   * @param delay how long a slow call is held back; discarded for other kinds
   */
  record HitCall(FaultKind kind, int exchange, Duration delay) implements FaultAction {
    public HitCall {
      if (kind == StandardFault.SLOW_CALL) {
        requirePositive("latency", delay);
      } else {
        delay = Duration.ZERO;
      }
      requireInRange("exchange", exchange, 1, 1_000_000);
    }

    /** Returns the fault to arm on the links. */
    public CallFault call() {
      CallFault.Effect effect =
          switch (kind) {
            case StandardFault.LOST_REPLY -> CallFault.Effect.LOSE_REPLY;
            case StandardFault.FAILED_CALL -> CallFault.Effect.FAIL;
            case StandardFault.SLOW_CALL -> CallFault.Effect.DELAY;
            case StandardFault.CALL_CRASH -> CallFault.Effect.CRASH;
            default -> throw new IllegalStateException(kind.label() + " is not a call fault");
          };
      return new CallFault(effect, exchange, delay);
    }

    @Override
    public boolean killsTargets() {
      return kind == StandardFault.CALL_CRASH;
    }

    @Override
    public Symptom symptom() {
      return new Symptom.CallHit(call());
    }

    @Override
    public String description() {
      return "call " + exchange + (delay.isZero() ? "" : ", by " + format(delay));
    }
  }

  /** Acts once, at a system call. */
  record ArmFailpoint(Failpoint failpoint) implements FaultAction {
    @Override
    public FaultKind kind() {
      return StandardFault.FAILPOINT;
    }

    @Override
    public boolean killsTargets() {
      return restartsTargets() && failpoint.action() != Failpoint.Action.ERROR;
    }

    @Override
    public boolean restartsTargets() {
      return failpoint.needsRestart();
    }

    @Override
    public Symptom symptom() {
      return new Symptom.Condition(NodeCondition.DOWN);
    }

    @Override
    public String description() {
      return failpoint.describeCall();
    }
  }

  /** Applies a custom fault or a maintenance operation, which manages its targets itself. */
  record Custom(CustomFault kind) implements FaultAction {
    @Override
    public Symptom symptom() {
      return new Symptom.Custom(kind);
    }
  }

  private static String format(Duration time) {
    if (time.toSeconds() < 10) {
      return time.toMillis() + " ms";
    }
    return time.toMinutes() < 10 ? time.toSeconds() + " s" : time.toMinutes() + " min";
  }

  private static void requireInRange(String parameter, long number, long min, long max) {
    if (number < min || number > max) {
      throw new PlanException(
          "%s must be between %s and %s, but is %s".formatted(parameter, min, max, number),
          "Choose a number in that range.");
    }
  }
}
