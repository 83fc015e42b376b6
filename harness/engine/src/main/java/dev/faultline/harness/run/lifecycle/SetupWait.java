package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.assertions.AssertionReader;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.SetupSignal;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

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
  CompletionStage<?> await(SystemDescription system, ManagedCluster cluster) {
    Optional<ComposeProject> project = system.ability(ComposeProject.class);
    if (project.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return environment
        .blocking()
        .call(() -> project.get().setupSignal(servicesWithCommands(cluster)))
        .thenCompose(signal -> {
          if (signal == SetupSignal.UNLIKELY) {
            return CompletableFuture.completedFuture(null);
          }
          listener.phase("waiting for setup_complete");
          long deadlineNanos = environment.scheduler().nowNanos() + timeout.toNanos();
          return awaitReport(new AssertionReader(), cluster.assertions(), deadlineNanos)
              .thenAccept(isInTime -> {
                if (!isInTime) {
                  failOrWarnOnTimeout(signal);
                }
              });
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

  /**
   * Completes with true when the report arrives or the run is stopped, and with false at the
   * deadline.
   */
  private CompletionStage<Boolean> awaitReport(
      AssertionReader reader, Map<String, Path> assertionFiles, long deadlineNanos) {
    Scheduler scheduler = environment.scheduler();
    return environment
        .blocking()
        .call(() -> isOver(reader, assertionFiles))
        .thenCompose(isOver -> {
          if (isOver || scheduler.nowNanos() > deadlineNanos) {
            return CompletableFuture.completedFuture(isOver);
          }
          return scheduler
              .delay(POLL_INTERVAL)
              .thenCompose(_ -> awaitReport(reader, assertionFiles, deadlineNanos));
        });
  }

  private boolean isOver(AssertionReader reader, Map<String, Path> assertionFiles)
      throws IOException {
    return interruptions.isInterrupted()
        || interruptions.failure().isPresent()
        || reader.readRemaining(assertionFiles).stream()
            .anyMatch(report -> report.outcome() == Assertion.Outcome.SETUP_COMPLETE);
  }

  private void failOrWarnOnTimeout(SetupSignal signal) {
    String message = "no service reported setup_complete within " + timeout.toSeconds() + " s";
    String remedy =
        "If the setup needs more time, raise --start-timeout. If no service reports it, add"
            + " 'x-faultline: {setup-complete: false}' to the Compose file.";
    if (signal == SetupSignal.REQUIRED) {
      throw new CompletionException(new EnvironmentException(message, remedy));
    }
    listener.phase("warning: " + message + ". " + remedy);
  }
}
