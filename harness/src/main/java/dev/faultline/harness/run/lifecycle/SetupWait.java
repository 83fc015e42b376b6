package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.assertions.AssertionReader;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.SetupSignal;
import dev.faultline.harness.run.events.RunListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;

/**
 * Delays a run of a Compose file until one of its services reports {@code setup_complete}, if the
 * file {@linkplain SetupSignal suggests} that one will.
 */
record SetupWait(
    RunEnvironment environment,
    Duration timeout,
    RunListener listener,
    Interruptions interruptions) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * Completes on the event loop when the run may begin. Fails with an {@link EnvironmentException}
   * if a required report does not arrive in time.
   */
  CompletionStage<?> await(ComposeProject project, ManagedCluster cluster) {
    return environment
        .blocking()
        .call(() -> {
          SetupSignal signal = project.setupSignal(servicesWithCommands(cluster));
          if (signal != SetupSignal.UNLIKELY && !awaitReport(cluster.assertions())) {
            failOrWarnOnTimeout(signal);
          }
          return signal;
        });
  }

  private static List<String> servicesWithCommands(ManagedCluster cluster) {
    List<String> services = new ArrayList<>();
    for (CommandRunner service : cluster.commandRunners()) {
      if (!service.list().toCompletableFuture().join().isEmpty()) {
        services.add(service.name());
      }
    }
    return services;
  }

  /** Blocks until the report arrives or the run is stopped. Returns false after the timeout. */
  private boolean awaitReport(Map<String, Path> assertionFilesByProgram) throws IOException {
    listener.phase("waiting for setup_complete");
    AssertionReader reader = new AssertionReader();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!interruptions.isInterrupted()
        && interruptions.infrastructureFailure().isEmpty()
        && reader.readRemaining(assertionFilesByProgram).stream()
            .noneMatch(report -> report.outcome() == Assertion.Outcome.SETUP_COMPLETE)) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  private void failOrWarnOnTimeout(SetupSignal signal) throws EnvironmentException {
    String message = "no service reported setup_complete within " + timeout.toSeconds() + " s";
    String remedy =
        "If the setup needs more time, raise --start-timeout. If no service reports it, add"
            + " 'x-faultline: {setup-complete: false}' to the Compose file.";
    if (signal == SetupSignal.REQUIRED) {
      throw new EnvironmentException(message, remedy);
    }
    listener.phase("warning: " + message + ". " + remedy);
  }
}
