package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Cause;
import dev.faultline.harness.cluster.AllowedExit;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.run.events.RunEvent.Crashed;
import dev.faultline.harness.run.events.RunEvent.ExitReported;
import dev.faultline.harness.run.events.RunEvent.FaultFailed;
import dev.faultline.harness.run.events.RunEvent.FoundDown;
import dev.faultline.harness.run.events.RunEvent.PowerFailed;
import dev.faultline.harness.run.events.RunEvent.Refused;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import java.time.Duration;

/** Decides whether a node that has exited has crashed, or was allowed to refuse its data. */
record NodeExits(RunContext run) {
  private static final int UNKNOWN_EXIT_CODE = -1;

  /** How long to wait for the cluster to report an exit that the nemesis has observed. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

  void watch() {
    run.log.on(ExitReported.class, report -> classify(report.exit()));
    run.log.on(
        FoundDown.class,
        down -> run.scheduler.after(REPORT_DELAY.toNanos(), () -> classifyUnreported(down.node())));
    run.log.on(
        PowerFailed.class,
        failure -> failure.nodes().forEach(node -> run.log.append(new Restarting(node))));
  }

  /** The cluster's own report may have stopped the run, because the machine was to blame. */
  private void classifyUnreported(String node) {
    if (run.state.isRunning()) {
      run.log.append(new ExitReported(new NodeExit(node, UNKNOWN_EXIT_CODE)));
    }
  }

  private void classify(NodeExit exit) {
    String node = exit.node();
    if (run.state.exitedNodes().contains(node)) {
      return;
    }
    boolean isOrderly =
        AllowedExit.ORDERLY.includes(exit.exitCode(), run.environment.logFile(node));
    // An invariant of the simulator holds even on damaged data.
    if (exit.about().equals(About.NOTHING) && run.nemesis.restarts().handleExit(node, isOrderly)) {
      String after = run.state.damagedNodes().contains(node) ? "corruption" : "rollback";
      run.log.announce(
          "node %s exited with code %s after its %s, which is allowed"
              .formatted(node, exit.exitCode(), after));
      run.log.append(new Refused(exit, after));
      return;
    }
    run.nemesis.crashChecks().stop();
    run.log.announce("node " + node + " exited unexpectedly with code " + exit.exitCode());
    // After a failure of Faultline or the machine, an exit is no evidence against the system.
    run.state
        .failedFault()
        .filter(FaultFailed::isRemoval)
        .ifPresent(
            failed -> run.runner.stop(Cause.MACHINE, node + " exited after " + failed.reason()));
    if (run.state.isRunning()) {
      run.log.append(new Crashed(exit));
    }
  }
}
