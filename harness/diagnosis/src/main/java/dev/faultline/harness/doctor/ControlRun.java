package dev.faultline.harness.doctor;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A short run whose verdict is known in advance if the system under test is set up correctly. */
public enum ControlRun {
  /** The negative control: a run without faults must be VALID. */
  NO_FAULTS("without faults, the run must be VALID"),

  /** The positive control: a run in which all nodes lose all of their data must be INVALID. */
  DATA_LOSS("with all data wiped in mid-run, the run must be INVALID");

  private static final String KILL_ALL_PLAN_JSON =
      "{\"version\": 1, \"steps\": [{\"id\": \"wipe\", \"at\": \"3s\", \"for\": \"1s\", \"fault\": \"kill:all\"}]}";

  private final String expectation;

  ControlRun(String expectation) {
    this.expectation = expectation;
  }

  /** Returns what this control does and expects, as a phrase for users. */
  public String expectation() {
    return expectation;
  }

  /** Returns the user's options, with the faults and duration of this control. */
  public GivenOptions applyTo(GivenOptions given) {
    GivenOptions withoutFaults =
        given
            .with(FaultSettings.FAULTS, "none")
            .with(FaultSettings.PLAN, "")
            .with(Scenario.NAME, "control");
    return switch (this) {
      case NO_FAULTS -> withoutFaults.with(LoadSettings.DURATION, "5s");
      case DATA_LOSS ->
          withoutFaultsThatStopNodes(withoutFaults)
              .with(LoadSettings.DURATION, "7s")
              .with(FaultSettings.PLAN, KILL_ALL_PLAN_JSON)
              .with(FaultSettings.WIPE_ON_RESTART, "true");
    };
  }

  /** A node that a simulator fault has stopped could not be killed, and would keep its data. */
  private static GivenOptions withoutFaultsThatStopNodes(GivenOptions given) {
    if (Scenario.resolve(given).cluster().kind() != ClusterKind.SIMULATED) {
      return given;
    }
    Set<SimulatorFault> disabled =
        EnumSet.of(
            SimulatorFault.POWER_LOSS,
            SimulatorFault.CRASH_AFTER_WRITE,
            SimulatorFault.TARGETED_FAULTS,
            SimulatorFault.DISK_ERRORS);
    disabled.addAll(given.value(SimulatorFaultOptions.WITHOUT));
    return given.withValue(SimulatorFaultOptions.WITHOUT, List.copyOf(disabled));
  }
}
