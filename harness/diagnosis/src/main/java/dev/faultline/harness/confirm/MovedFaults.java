package dev.faultline.harness.confirm;

import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.FailpointShape;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Generates longer variations of a simulated run, whose faults come later, or whose crashes and
 * power losses happen at other calls. They expose a change that only moves a bug, such as a sync
 * after the reply, or of a file but not its directory.
 *
 * <p>They add no kind of fault, because the system may not be meant to tolerate others.
 */
final class MovedFaults {

  private static final Duration DELAY = Duration.ofSeconds(10);

  private static final List<SiteCall> FILE_CALLS =
      List.of(
          SiteCall.WRITE,
          SiteCall.RENAME,
          SiteCall.UNLINK,
          SiteCall.CREATE,
          SiteCall.RESIZE,
          SiteCall.FSYNC);

  /**
   * The number of variations that tries the original calls, a send and each call on files twice.
   */
  static final int CYCLE = 2 * (2 + FILE_CALLS.size());

  /** A lost name shows after a reply that relies on it, or a sync that discards the old data. */
  private static final List<SiteCall> CALLS_AFTER_NAME_CHANGES =
      List.of(SiteCall.SEND, SiteCall.FSYNC);

  /** The number of variations that tries each of those calls twice with one state. */
  static final int RUNS_PER_NAME_STATE = 2 * CALLS_AFTER_NAME_CHANGES.size();

  private final Candidate longer;
  private final Scenario scenario;
  private final boolean hasFailpoints;

  MovedFaults(Candidate failure) {
    this.longer =
        failure.with(LoadSettings.DURATION, failure.scenario().load().duration().plus(DELAY));
    this.scenario = longer.scenario();
    this.hasFailpoints =
        RunSetup.supportedFaults(scenario)
            .includes(new FaultSpec(StandardFault.FAILPOINT, FailpointShape.CRASH));
  }

  Candidate candidate(int number) {
    Optional<SiteCall> call = callOf(number % (CYCLE / 2));
    // Each call is tried from the original time too, because a failpoint may have to wait long.
    boolean isDelayed = call.isEmpty() || number >= CYCLE / 2;
    return variation(
        number,
        isDelayed,
        step -> call.map(each -> movedTo(each, Optional.empty(), step)).orElse(step));
  }

  /** Returns the states in which the plan's power losses can lose changes to names. */
  List<CrashState> nameStates() {
    if (longer.plan().steps().stream().noneMatch(this::isMovablePowerLoss)) {
      return List.of();
    }
    return switch (scenario.simulatorFaults().diskModel()) {
      case ALL, BTRFS -> List.of(CrashState.OLD_NAMES, CrashState.BTRFS_NAMES);
      case EXT4, XFS -> List.of(CrashState.OLD_NAMES);
    };
  }

  /** Returns a variation whose power losses leave each of the {@link #nameStates} in turn. */
  Candidate candidateThatLosesNames(int number) {
    List<CrashState> states = nameStates();
    Optional<CrashState> state = Optional.of(states.get(number % states.size()));
    int round = number / states.size();
    SiteCall call = CALLS_AFTER_NAME_CHANGES.get(round % CALLS_AFTER_NAME_CHANGES.size());
    boolean isDelayed = round >= CALLS_AFTER_NAME_CHANGES.size();
    return variation(
        number, isDelayed, step -> isMovablePowerLoss(step) ? movedTo(call, state, step) : step);
  }

  /** Returns the runs of {@link OneClientRuns}; none if the plan has no timed power loss. */
  List<Candidate> withOneClient() {
    return longer.plan().steps().stream()
        .filter(step -> step.trigger() instanceof Trigger.At && isMovablePowerLoss(step))
        .findFirst()
        .map(step -> OneClientRuns.of(longer, step))
        .orElse(List.of());
  }

  private Candidate variation(int number, boolean isDelayed, UnaryOperator<FaultStep> move) {
    FaultPlan plan =
        new FaultPlan(
            longer.plan().steps().stream()
                .map(step -> move.apply(isDelayed ? delayed(step, DELAY::plus) : step))
                .toList());
    return new NearbyRuns(scenario, plan).candidate(longer.options(), number);
  }

  /** Like {@link #candidate}, but alternates between only the original calls and a send. */
  Candidate candidateAtCommonCalls(int number) {
    return candidate(number / 2 * (CYCLE / 2) + number % 2);
  }

  /** Returns empty for the original calls. They and a send are first, since most bugs need them. */
  private static Optional<SiteCall> callOf(int position) {
    return switch (position) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(SiteCall.SEND);
      default -> Optional.of(FILE_CALLS.get(position - 2));
    };
  }

  static FaultStep delayed(FaultStep step, UnaryOperator<Duration> later) {
    return step.trigger() instanceof Trigger.At(Duration time)
        ? step.withTrigger(new Trigger.At(later.apply(time)))
        : step;
  }

  private boolean isMovablePowerLoss(FaultStep step) {
    return stopAction(step).equals(Optional.of(Action.POWER_LOSS));
  }

  private FaultStep movedTo(SiteCall call, Optional<CrashState> newState, FaultStep step) {
    Optional<Action> action = stopAction(step);
    if (action.isEmpty()) {
      return step;
    }
    Optional<Failpoint> old = Optional.ofNullable(step.fault().failpoint());
    Optional<CrashState> state = newState.or(() -> old.flatMap(Failpoint::state));
    if (state.isEmpty() && call == SiteCall.SEND && action.get() == Action.POWER_LOSS) {
      state = Optional.of(CrashState.OLD_DATA); // Waits until the node has unsynced writes.
    }
    return step.withFailpoint(
        new Failpoint(
            action.get(),
            Failpoint.Timing.AFTER,
            SitePattern.any(call),
            /* call= */ 1,
            /* isOptional= */ true,
            state,
            old.flatMap(Failpoint::check)));
  }

  /** Returns how a step stops a node; empty if it does not, or no failpoint can replace it. */
  private Optional<Action> stopAction(FaultStep step) {
    Fault fault = step.fault();
    Failpoint failpoint = fault.failpoint();
    if (failpoint != null) {
      return Optional.of(failpoint.action())
          .filter(action -> action == Action.CRASH || action == Action.POWER_LOSS);
    }
    // A failpoint stops only one node, and cannot look for the leader.
    boolean namesOneNode = fault.nodes().size() == 1 && fault.selectors().isEmpty();
    if (!hasFailpoints || !namesOneNode || step.until().isPresent()) {
      return Optional.empty();
    }
    if (fault.kind() == StandardFault.KILL) {
      return Optional.of(Action.CRASH);
    }
    return Optional.of(Action.POWER_LOSS).filter(_ -> fault.variant() == DiskShape.LOST_WRITES);
  }
}
