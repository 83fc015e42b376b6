package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.HealthStateLog;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.HealthCheck;
import dev.faultline.harness.compose.ContainerState;
import dev.faultline.harness.compose.HealthRecheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Controls and inspects one container through the engine's API.
 *
 * @param node the name of its node, for error messages
 */
record ContainerHandle(DockerClient client, String id, String node) {

  private static final int PAUSE_ATTEMPTS = 10;
  private static final long PAUSE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long KILL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

  boolean isRunning() {
    return Boolean.TRUE.equals(state().getRunning());
  }

  InspectContainerResponse.ContainerState state() {
    return client.inspectContainerCmd(id).exec().getState();
  }

  /** Returns the part of the state that decides whether the container is ready. */
  ContainerState readiness() {
    InspectContainerResponse.ContainerState state = state();
    return new ContainerState(
        node,
        Boolean.TRUE.equals(state.getRunning()),
        Objects.requireNonNullElse(state.getExitCodeLong(), -1L),
        Optional.ofNullable(state.getHealth())
            .filter(health -> health.getStatus() != null && !health.getStatus().equals("none"))
            .map(ContainerHandle::toHealth));
  }

  /** Polls {@code recheck} with the container's health check, which runs on {@code executor}. */
  boolean passesRecheck(HealthRecheck recheck, Executor executor) {
    HealthCheck check = client.inspectContainerCmd(id).exec().getConfig().getHealthcheck();
    return check != null
        && recheck.poll(
            Duration.ofNanos(Objects.requireNonNullElse(check.getInterval(), 0L)),
            () -> CompletableFuture.supplyAsync(() -> passes(check), executor));
  }

  private boolean passes(HealthCheck check) {
    long timeoutNanos = Objects.requireNonNullElse(check.getTimeout(), 0L);
    long startNanos = System.nanoTime();
    try {
      var _ = new ContainerCommand(HealthRecheck.commandLine(check.getTest())).run(client, id);
      return timeoutNanos == 0 || System.nanoTime() - startNanos < timeoutNanos;
    } catch (IOException _) {
      return false;
    }
  }

  private static ContainerState.Health toHealth(HealthState health) {
    List<HealthStateLog> checks = Objects.requireNonNullElse(health.getLog(), List.of());
    return new ContainerState.Health(
        health.getStatus(), checks.isEmpty() ? "" : checks.getLast().getOutput());
  }

  void start() {
    try {
      client.startContainerCmd(id).exec();
    } catch (NotModifiedException _) {
      // It is already running.
    }
  }

  /** Sends SIGKILL, and waits for the container to exit. */
  void kill() throws IOException {
    try {
      client.killContainerCmd(id).exec();
    } catch (ConflictException _) {
      // It exited just before the kill.
    }
    long deadlineNanos = System.nanoTime() + KILL_TIMEOUT_NANOS;
    while (isRunning()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new IOException("the container of " + node + " is still running after SIGKILL");
      }
      LockSupport.parkNanos(POLL_INTERVAL_NANOS);
    }
  }

  /**
   * Freezes all processes of the container. With cgroups v1, the runtime fails with "unable to
   * freeze" if a process on a busy machine does not stop promptly, so the call is retried.
   */
  void pause() throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        client.pauseContainerCmd(id).exec();
        return;
      } catch (DockerException e) {
        InspectContainerResponse.ContainerState state = state();
        if (Boolean.TRUE.equals(state.getPaused())) {
          return;
        }
        if (attempt == PAUSE_ATTEMPTS || !Boolean.TRUE.equals(state.getRunning())) {
          throw new IOException("cannot pause " + node + ": " + e.getMessage(), e);
        }
        LockSupport.parkNanos(PAUSE_RETRY_NANOS);
      }
    }
  }

  void resume() throws IOException {
    try {
      client.unpauseContainerCmd(id).exec();
    } catch (DockerException e) {
      if (Boolean.TRUE.equals(state().getPaused())) {
        throw new IOException("cannot resume " + node + ": " + e.getMessage(), e);
      }
    }
  }

  /** Sends the image's stop signal, and kills the container if it has not exited in time. */
  void stop(int timeoutSeconds) {
    try {
      if (Boolean.TRUE.equals(state().getPaused())) {
        client.unpauseContainerCmd(id).exec();
      }
      client.stopContainerCmd(id).withTimeout(timeoutSeconds).exec();
    } catch (NotModifiedException | NotFoundException _) {
      // It has already exited.
    }
  }

  void rename(String name) {
    client.renameContainerCmd(id).withName(name).exec();
  }

  /** Removes the container and its anonymous volumes. */
  void remove() {
    client.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
  }
}
