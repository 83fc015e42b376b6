package dev.faultline.harness.confirm;

import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Generates variations of a simulated run whose faults come later, and whose failpoints stop a node
 * at other calls. They expose a change that only moves a bug, such as a sync after the reply.
 *
 * <p>They add no kind of fault, because the system may not be meant to tolerate others.
 */
record MovedFaults(Candidate failure) {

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

  Candidate candidate(int number) {
    Candidate longer =
        failure.with(LoadSettings.DURATION, failure.scenario().load().duration().plus(DELAY));
    Optional<SiteCall> call = callOf(number % (CYCLE / 2));
    FaultPlan plan =
        new FaultPlan(
            failure.plan().steps().stream()
                .map(MovedFaults::delayed)
                .map(step -> call.map(each -> movedTo(each, step)).orElse(step))
                .toList());
    return new NearbyRuns(longer.scenario(), plan).candidate(longer.options(), number);
  }

  /** Returns empty for the original calls. They and a send are first, since most bugs need them. */
  private static Optional<SiteCall> callOf(int position) {
    return switch (position) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(SiteCall.SEND);
      default -> Optional.of(FILE_CALLS.get(position - 2));
    };
  }

  private static FaultStep delayed(FaultStep step) {
    return step.trigger() instanceof Trigger.At(Duration time)
        ? step.withTrigger(new Trigger.At(time.plus(DELAY)))
        : step;
  }

  private static FaultStep movedTo(SiteCall call, FaultStep step) {
    Failpoint old = step.fault().failpoint();
    if (old == null || (old.action() != Action.CRASH && old.action() != Action.POWER_LOSS)) {
      return step;
    }
    // With a state, the failpoint waits for a send at which the node has unsynced writes.
    Optional<CrashState> state =
        call == SiteCall.SEND && old.action() == Action.POWER_LOSS
            ? old.state().or(() -> Optional.of(CrashState.OLD_DATA))
            : old.state();
    Failpoint moved =
        new Failpoint(
            old.action(),
            Failpoint.Timing.AFTER,
            SitePattern.any(call),
            /* call= */ 1,
            /* isOptional= */ true,
            state,
            old.check());
    return step.withFailpoint(moved);
  }
}
