package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.compose.CleanExits;
import dev.faultline.harness.compose.ContainerSettings;
import dev.faultline.harness.compose.ContainerState;
import dev.faultline.harness.compose.CrashLoopDetector;
import dev.faultline.harness.compose.RestartBackoff;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the health check and the restart policy of a Compose service to its simulated container.
 */
final class SimulatedService implements NodeSupervisor {
  private static final int SIGKILL_EXIT_CODE = 137;

  private final Service service;
  private final ProgramNode node;
  private final Scheduler scheduler;
  private final CleanExits cleanExits;
  private final Runnable restart;
  private final CrashLoopDetector crashLoop;
  private final RestartBackoff backoff;

  /** Null before the first start, or without a health check. */
  private @Nullable HealthMonitor monitor;

  private Scheduler.@Nullable Timer pendingRestart;

  private int stopCount;
  private int exitCode;

  SimulatedService(
      Service service,
      ProgramNode node,
      Scheduler scheduler,
      CleanExits cleanExits,
      Runnable restart) {
    this.backoff = new RestartBackoff(service.restart(), scheduler::nowNanos);
    this.service = service;
    this.node = node;
    this.scheduler = scheduler;
    this.cleanExits = cleanExits;
    this.restart = restart;
    this.crashLoop = new CrashLoopDetector(scheduler::nowNanos);
  }

  Service definition() {
    return service;
  }

  ProgramNode node() {
    return node;
  }

  /** Returns a number that changes whenever the container stops. */
  int stopCount() {
    return stopCount;
  }

  /** As in Docker, a container that is about to be restarted counts as running. */
  ContainerState state() {
    return new ContainerState(
        service.name(),
        node.isAlive() || pendingRestart != null,
        exitCode,
        Optional.ofNullable(monitor).map(HealthMonitor::health));
  }

  /** See {@link ContainerState#reportsHealth}. */
  boolean reportsHealth() throws IOException {
    crashLoop.check();
    boolean mayRecheck =
        cleanExits.isFaultInjected()
            && node.condition() == NodeCondition.RUNNING
            && state().awaitsHealth();
    return (mayRecheck && monitor != null && monitor.passesRecheck()) || state().reportsHealth();
  }

  @Override
  public boolean mayStart() {
    return !cleanExits.isFinishedJob(service.name());
  }

  @Override
  public void started() {
    crashLoop.started();
    backoff.started();
    cancelRestart();
    monitor =
        HealthMonitor.combine(
                service.settings().get(ContainerSettings.HEALTHCHECK),
                node.container().image().configuration().healthCheck())
            .map(check -> new HealthMonitor(check, scheduler, node.machine()::execute))
            .orElse(null);
  }

  @Override
  public void stopped() {
    stopCount++;
    exitCode = SIGKILL_EXIT_CODE;
    cancelRestart();
    paused();
  }

  @Override
  public void paused() {
    if (monitor != null) {
      monitor.suspend();
    }
  }

  @Override
  public void resumed() {
    if (monitor != null) {
      monitor.resume();
    }
  }

  @Override
  public boolean acceptExit(int code) {
    exitCode = code;
    crashLoop.exited(code);
    Optional<Duration> delay = backoff.exited(code);
    if (delay.isPresent()) {
      pendingRestart = scheduler.after(delay.get().toNanos(), restart);
      return true;
    }
    return code == 0 && cleanExits.handleCleanExit(service);
  }

  private void cancelRestart() {
    if (pendingRestart != null) {
      pendingRestart.cancel();
      pendingRestart = null;
    }
  }
}
