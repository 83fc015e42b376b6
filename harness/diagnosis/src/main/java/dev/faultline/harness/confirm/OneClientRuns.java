package dev.faultline.harness.confirm;

import com.google.common.collect.Comparators;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.workloads.Option;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Generates simulated runs with one busy client, whose only fault is a power loss at the first sign
 * of a skipped sync. With more clients, another request's sync would use up the failpoint first.
 */
final class OneClientRuns {

  /** In operations per second. One client seldom achieves more. */
  private static final double BUSY_RATE = 400;

  /** Enough for 2,000 operations of one client, even if the seed chooses long latencies. */
  private static final Duration BUSY_TIME = Duration.ofSeconds(35);

  /**
   * The sign is unsynced data before a write, or after a reply. Neither suits every system: one may
   * write twice before it syncs, and another may answer a leader poll during a sync.
   */
  private static final List<Failpoint> POWER_LOSSES =
      List.of(
          powerLoss(Failpoint.Timing.BEFORE, SitePattern.any(SiteCall.WRITE)),
          powerLoss(Failpoint.Timing.AFTER, SitePattern.parse("send:client")));

  private OneClientRuns() {}

  /**
   * Returns the variations of {@code failure} in which a failpoint replaces {@code powerLoss}.
   *
   * @return empty if the workload needs more clients
   */
  static List<Candidate> of(Candidate failure, FaultStep powerLoss) {
    Candidate busy = withOneBusyClient(failure);
    FaultStep atStart =
        new FaultStep(
            powerLoss.id(), new Trigger.At(Duration.ZERO), powerLoss.duration(), powerLoss.fault());
    return POWER_LOSSES.stream()
        .map(failpoint -> busy.with(new FaultPlan(List.of(atStart.withFailpoint(failpoint)))))
        .flatMap(run -> withSupportedKeys(run).stream())
        .toList();
  }

  private static Candidate withOneBusyClient(Candidate failure) {
    Scenario scenario = failure.scenario();
    // Simulator faults would slow the client down, or restart the node.
    List<SimulatorFault> disabled =
        Stream.of(SimulatorFault.values())
            .filter(fault ->
                !SimulatorFault.OPT_IN.contains(fault)
                    || scenario.simulatorFaults().disabled().contains(fault))
            .toList();
    return failure
        .with(SimulatorFaultOptions.WITHOUT, disabled)
        .with(LoadSettings.CONCURRENCY, 1)
        .with(LoadSettings.DURATION, Comparators.max(BUSY_TIME, scenario.load().duration()))
        .with(LoadSettings.RATE, Math.max(BUSY_RATE, scenario.load().rate()));
  }

  /** Some workloads need at least one client for each key. */
  private static Optional<Candidate> withSupportedKeys(Candidate run) {
    return Stream.of(run, run.with(Workloads.keyOf(Option.KEYS), 1))
        .filter(each -> RunSetup.supportsWorkload(each.scenario().withPlan(each.plan())))
        .findFirst();
  }

  private static Failpoint powerLoss(Failpoint.Timing timing, SitePattern site) {
    return new Failpoint(
        Failpoint.Action.POWER_LOSS,
        timing,
        site,
        /* call= */ 1,
        /* isOptional= */ true,
        Optional.of(CrashState.OLD_DATA),
        Optional.of(
            new CrashCheck(
                CrashCheck.Kind.CHECK, /* inRecovery= */ false, /* withBareMajority= */ false)));
  }
}
