package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.ReferencePage.code;
import static dev.faultline.harness.cli.ReferencePage.markdown;

import dev.faultline.harness.simulation.SimulatorFault;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates docs/reference/simulator-faults.md. */
final class SimulatorFaultsPage {

  private SimulatorFaultsPage() {}

  static ReferencePage generate() {
    ReferencePage page = new ReferencePage("Simulator faults");
    page.text(
        """
        In [deterministic simulation](../explanation/simulation.md), the simulator injects background faults in addition
        to the [planned faults](faults.md) of `--faults`. `--without` disables simulator faults without changing the rates of the
        others, which shows whether a finding depends on them. `--with` enables the optional ones.
        """);
    page.preformatted(
        "sh",
        List.of(
            "faultline run --cluster simulated --with leader-churn --without power-loss,bit-rot --seed 1"));
    page.text(
        """
        Each fault below names the simulators that implement it: *in-process* for the bundled server and plugins, *Java* for
        unmodified Java servers, and *Linux* for unmodified Linux programs. Other simulators ignore it.
        """);
    page.heading(2, "Faults that the seed enables");
    page.text(
        """
        Each of these is enabled in about half of all runs, at a random rate, so that one fault cannot always mask another.
        An unmodified server without planned faults gets only `drift`. Workloads that rely on leases never get `clock-jump`.
        In the Linux simulator, one `stall` in four lasts up to 15 s, so that leases can expire.
        """);
    page.definitions(described(false));
    page.heading(2, "Optional faults");
    page.text(
        "These require `--with`. A hunt enables them in [some of its runs](hunt-strategy.md).");
    page.definitions(described(true));
    return page;
  }

  private static Map<String, String> described(boolean optional) {
    Map<String, String> faults = new LinkedHashMap<>();
    for (SimulatorFault fault : SimulatorFault.values()) {
      if (SimulatorFault.OPT_IN.contains(fault) == optional) {
        faults.put(
            code(fault.label()) + " (" + simulators(fault) + ")", markdown(fault.description()));
      }
    }
    return faults;
  }

  private static String simulators(SimulatorFault fault) {
    return switch (fault) {
      case LOSS, DELAY, POWER_LOSS, DRIFT, STALL, IDLE_CLIENTS -> "in-process, Java, Linux";
      case CRASH_AFTER_WRITE -> "in-process, Java";
      case WRITE_REORDERING, HALF_OPEN_CONNECTIONS, LOST_RENAMES, UNSYNCED_STARTUP -> "Java, Linux";
      case DUPLICATION,
          CLOCK_JUMP,
          DISK_ERRORS,
          BIT_ROT,
          SPLIT_VOTES,
          TARGETED_FAULTS,
          CONCURRENT_RECONFIGURATION,
          LEADER_CHURN ->
          "in-process";
      case RACE, THREAD_STALLS, STATIC_FIELD_RACES -> "Java";
      case LOCK_STALLS, ACCESS_STALLS -> "Linux";
    };
  }
}
