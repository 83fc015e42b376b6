package dev.faultline.nemeses.fault;

import static dev.faultline.nemeses.fault.FaultChecks.requirePositive;
import static dev.faultline.nemeses.fault.FaultParameter.BYTES_PER_SECOND;
import static dev.faultline.nemeses.fault.FaultParameter.CALL_NUMBER;
import static dev.faultline.nemeses.fault.FaultParameter.CLOCK_OFFSET;
import static dev.faultline.nemeses.fault.FaultParameter.CLOCK_RATE;
import static dev.faultline.nemeses.fault.FaultParameter.JITTER;
import static dev.faultline.nemeses.fault.FaultParameter.LATENCY;
import static dev.faultline.nemeses.fault.FaultParameter.OPTIONAL;
import static dev.faultline.nemeses.fault.FaultParameter.PERIOD;
import static dev.faultline.nemeses.fault.FaultParameter.PIECE_BYTES;
import static dev.faultline.nemeses.fault.FaultParameter.PIECE_DELAY;
import static dev.faultline.nemeses.fault.FaultParameter.RESET_EVERY;
import static dev.faultline.nemeses.fault.FaultParameter.SITE;
import static dev.faultline.nemeses.fault.FaultParameter.SITE_CALL_NUMBER;
import static dev.faultline.nemeses.fault.FaultParameter.STALL;
import static dev.faultline.nemeses.fault.FaultParameter.STALL_PROBABILITY;
import static dev.faultline.nemeses.fault.FaultParameter.TIMING;

import dev.faultline.checkers.Times;
import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.FailpointShape;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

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

  /** Returns the state of the targets' clocks. */
  default ClockState clock() {
    return ClockState.NORMAL;
  }

  /** Returns the state of the targets' disks. */
  default DiskState disk() {
    return DiskState.HEALTHY;
  }

  /** Returns whether the targets are cut off from both peers and clients. */
  default boolean disconnectsTargets() {
    return false;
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

  /** Returns whether the action can lead to a restart of a target, even if it does not always. */
  default boolean mayRestartTargets() {
    return restartsTargets() || condition() == NodeCondition.ABSENT || disk().returnsErrors();
  }

  /** Returns a phrase for users about the parameters; may be empty. */
  default String description() {
    return "";
  }

  /** Returns the values from which {@link FaultKind#action} creates this action again. */
  default FaultParameters parameters() {
    return FaultParameters.NONE;
  }

  /** Returns this action with the parameters that a generated plan draws after the targets. */
  default FaultAction afterTargetsChosen(RandomGenerator random) {
    return this;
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
    public boolean disconnectsTargets() {
      return true;
    }

    @Override
    public Symptom symptom() {
      return new Symptom.Unreachable();
    }
  }

  /** Cuts or delays the links that the fault's variant selects. */
  record Partition(LinkState linkState) implements FaultAction {
    static Partition of(Variant variant) {
      return new Partition(
          variant instanceof PartitionShape shape ? shape.linkState() : LinkState.CUT);
    }

    static Partition fromParameters(FaultKind kind, Variant variant, FaultParameters values) {
      Partition plain = of(variant);
      return plain.linkState.cut() && values.getBoolean(FaultParameter.HOLD)
          ? new Partition(LinkState.HELD)
          : plain;
    }

    @Override
    public FaultParameters parameters() {
      return linkState.holds()
          ? FaultParameters.of(FaultParameter.HOLD, true)
          : FaultParameters.NONE;
    }

    @Override
    public String description() {
      return linkState.holds() ? "held back" : "";
    }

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

    /** Ranges from the latency of a busy network to one that delays every round of messages. */
    static Delay random(RandomGenerator random) {
      int millis = 20 * (1 + random.nextInt(15));
      return new Delay(Duration.ofMillis(millis), Duration.ofMillis(millis / 2));
    }

    static Delay fromParameters(FaultParameters values) {
      return new Delay(values.getDuration(LATENCY), values.getDuration(JITTER));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(LATENCY, latency).with(JITTER, jitter);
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

  /**
   * Drops packets, or imitates the stalls and resets that result. A link is stalled for the
   * fraction {@code probability} of the time, and each stall lasts {@code stall}.
   */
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

    /** Linux retransmits after at least 200 ms, and doubles the timeout each time. */
    static DropPackets random(RandomGenerator random) {
      Duration stall = Duration.ofMillis(200L * (1 + random.nextInt(5)));
      double probability = (5 + random.nextInt(26)) / 100.0;
      Duration resetEvery = Duration.ofMillis(500L * (2 + random.nextInt(7)));
      return new DropPackets(probability, stall, resetEvery);
    }

    static DropPackets fromParameters(FaultParameters values) {
      return new DropPackets(
          values.getDouble(STALL_PROBABILITY),
          values.getDuration(STALL),
          values.getDuration(RESET_EVERY));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(STALL_PROBABILITY, probability)
          .with(STALL, stall)
          .with(RESET_EVERY, resetEvery);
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

    static Reset random(RandomGenerator random) {
      return new Reset(Duration.ofMillis(250L * (3 + random.nextInt(6))));
    }

    static Reset fromParameters(FaultParameters values) {
      return new Reset(values.getDuration(RESET_EVERY));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(RESET_EVERY, every);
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

    /** Ranges from a bandwidth that heartbeats saturate to one that a modest load saturates. */
    static Throttle random(RandomGenerator random) {
      return new Throttle(4_000L * (1 + random.nextInt(16)));
    }

    static Throttle fromParameters(FaultParameters values) {
      return new Throttle(values.getLong(BYTES_PER_SECOND));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(BYTES_PER_SECOND, bytesPerSecond);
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

    static Fragment random(RandomGenerator random) {
      return new Fragment(32 << random.nextInt(4), Duration.ofMillis(1L + random.nextInt(10)));
    }

    static Fragment fromParameters(FaultParameters values) {
      return new Fragment(values.getInt(PIECE_BYTES), values.getDuration(PIECE_DELAY));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(PIECE_BYTES, pieceBytes).with(PIECE_DELAY, pieceDelay);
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
    /** Clock rates, from a badly drifting clock to speeds beyond any working machine. */
    private static final List<Double> CLOCK_RATES = List.of(0.5, 0.7, 0.9, 1.1, 1.5, 2.0);

    /**
     * Strobe periods, chosen not to resonate with the interval at which the harness reads the
     * clocks.
     */
    private static final List<Integer> PERIODS_MILLIS = List.of(13, 70, 130, 310, 710);

    public SkewClock {
      clock = FaultChecks.validateAndNormalizeClock(shape, clock);
    }

    /** The offset is positive or negative, and log-uniform between 100 ms and almost five days. */
    static SkewClock random(FaultKind kind, Variant variant, RandomGenerator random) {
      Duration offset = Duration.ofMillis(Math.round(100 * Math.pow(2, random.nextDouble(22))));
      return new SkewClock(
          (ClockShape) variant,
          new ClockState(
              random.nextBoolean() ? offset : offset.negated(),
              Duration.ofMillis(pickRandom(PERIODS_MILLIS, random)),
              pickRandom(CLOCK_RATES, random)));
    }

    static SkewClock fromParameters(FaultKind kind, Variant variant, FaultParameters values) {
      return new SkewClock(
          (ClockShape) variant,
          new ClockState(
              values.getDuration(CLOCK_OFFSET),
              values.getDuration(PERIOD),
              values.getDouble(CLOCK_RATE)));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(CLOCK_OFFSET, clock.offset())
          .with(PERIOD, clock.period())
          .with(CLOCK_RATE, clock.rate());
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
          Times.duration(clock.offset().abs().toNanos())
              + (clock.offset().isNegative() ? " behind" : " ahead");
      return switch (shape) {
        case OFFSET -> offset;
        case JUMP -> offset + " and back every " + Times.duration(clock.period().toNanos());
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

    @Override
    public DiskState disk() {
      return shape.diskState(syncDelay);
    }

    /** Ranges from the latency of a busy disk to that of a failing one. */
    static DegradeDisk random(FaultKind kind, Variant variant, RandomGenerator random) {
      return new DegradeDisk((DiskShape) variant, Duration.ofMillis(20L << random.nextInt(7)));
    }

    static DegradeDisk fromParameters(FaultKind kind, Variant variant, FaultParameters values) {
      return new DegradeDisk((DiskShape) variant, values.getDuration(LATENCY));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(LATENCY, syncDelay);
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
      return new Symptom.DiskFault(disk());
    }

    @Override
    public String description() {
      return syncDelay.isZero() ? "" : "each sync takes " + Times.duration(syncDelay.toNanos());
    }
  }

  /**
   * Hits one call between nodes, and lets all others pass.
   *
   * @param callNumber the number of the call on its connection, from 1
   * @param delay how long a slow call is held back; discarded for other kinds
   */
  record HitCall(FaultKind kind, int callNumber, Duration delay) implements FaultAction {
    /** The calls that a call fault hits. Most transactions take only a few. */
    private static final List<Integer> CALL_NUMBERS = List.of(1, 1, 2, 2, 3, 3, 4, 4, 5, 6, 7, 8);

    public HitCall {
      if (kind == StandardFault.SLOW_CALL) {
        requirePositive("latency", delay);
      } else {
        delay = Duration.ZERO;
      }
      requireInRange("exchange", callNumber, 1, 1_000_000);
    }

    /** A slow call exceeds the timeouts and leases that applications commonly use. */
    static HitCall random(FaultKind kind, Variant variant, RandomGenerator random) {
      long millis = kind == StandardFault.SLOW_CALL ? 200L << random.nextInt(6) : 0;
      return new HitCall(kind, 1, Duration.ofMillis(millis));
    }

    @Override
    public FaultAction afterTargetsChosen(RandomGenerator random) {
      return new HitCall(kind, pickRandom(CALL_NUMBERS, random), delay);
    }

    static HitCall fromParameters(FaultKind kind, Variant variant, FaultParameters values) {
      return new HitCall(kind, values.getInt(CALL_NUMBER), values.getDuration(LATENCY));
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(CALL_NUMBER, callNumber).with(LATENCY, delay);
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
      return new CallFault(effect, callNumber, delay);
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
      return "call "
          + callNumber
          + (delay.isZero() ? "" : ", by " + Times.duration(delay.toNanos()));
    }
  }

  /** Acts once, at a system call. */
  record ArmFailpoint(Failpoint failpoint) implements FaultAction {
    /** Always throws, because call sites are not known before the program runs. */
    @SuppressWarnings("DoNotCallSuggester") // The exception is the answer to --faults failpoint.
    static ArmFailpoint random(FaultKind kind, Variant variant, RandomGenerator random) {
      throw new PlanException(
          "a failpoint needs a call site",
          "Use an option such as --failpoint 'crash after fsync', or 'site' in a plan.");
    }

    static ArmFailpoint fromParameters(FaultKind kind, Variant variant, FaultParameters values) {
      return new ArmFailpoint(
          new Failpoint(
              ((FailpointShape) variant).action(),
              Failpoint.Timing.parse(values.requireText(TIMING)),
              SitePattern.parse(values.requireText(SITE)),
              values.getInt(SITE_CALL_NUMBER),
              values.getBoolean(OPTIONAL),
              optionalText(values, FaultParameter.CRASH_STATE).map(CrashState::parse),
              optionalText(values, FaultParameter.CRASH_CHECK).map(CrashCheck::parse)));
    }

    private static Optional<String> optionalText(FaultParameters values, FaultParameter key) {
      return Optional.of(values.get(key).toString()).filter(text -> !text.isEmpty());
    }

    @Override
    public FaultParameters parameters() {
      return FaultParameters.of(TIMING, failpoint.timing().label())
          .with(SITE, failpoint.site().toString())
          .with(SITE_CALL_NUMBER, failpoint.call())
          .with(OPTIONAL, failpoint.isOptional())
          .with(FaultParameter.CRASH_STATE, failpoint.state().map(CrashState::label).orElse(""))
          .with(FaultParameter.CRASH_CHECK, failpoint.check().map(CrashCheck::toString).orElse(""));
    }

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

    @Override
    public boolean mayRestartTargets() {
      return true;
    }
  }

  private static void requireInRange(String parameter, long number, long min, long max) {
    if (number < min || number > max) {
      throw new PlanException(
          "%s must be between %s and %s, but is %s".formatted(parameter, min, max, number),
          "Choose a number in that range.");
    }
  }

  private static <T> T pickRandom(List<T> choices, RandomGenerator random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
