package dev.faultline.harness.compose;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import java.io.IOException;
import java.util.Optional;

/**
 * The state of a real or simulated container that has been started.
 *
 * @param exitCode that of its last exit, if it is not running
 * @param health empty if it has no health check
 */
public record ContainerState(
    String name, boolean isRunning, long exitCode, Optional<Health> health) {
  /**
   * The result of a container's health checks.
   *
   * @param status as Docker spells it
   * @param output that of the last check; may be empty
   */
  public record Health(String status, String output) {
    public static final String STARTING = "starting";
    public static final String HEALTHY = "healthy";
    public static final String UNHEALTHY = "unhealthy";

    public boolean isHealthy() {
      return status.equals(HEALTHY);
    }
  }

  /**
   * Returns whether the container meets a condition of {@code depends_on}.
   *
   * @throws IOException if it never will
   */
  public boolean hasReached(Milestone milestone) throws IOException {
    return switch (milestone) {
      case STARTED -> true;
      case HEALTHY -> {
        if (health.isEmpty()) {
          throw new IOException(
              name
                  + " has no health check, but another service depends on it with service_healthy; add a 'healthcheck'");
        }
        yield health.get().isHealthy();
      }
      case COMPLETED -> {
        if (!isRunning && exitCode != 0) {
          throw new IOException(name + " exited with code " + exitCode);
        }
        yield !isRunning;
      }
    };
  }

  /** Returns whether the container runs, and has a health check that does not call it healthy. */
  public boolean awaitsHealth() {
    return isRunning && health.isPresent() && !health.get().isHealthy();
  }

  /** Returns whether the container has a health check, and throws unless that check passes. */
  public boolean reportsHealth() throws IOException {
    if (health.isPresent() && !health.get().isHealthy()) {
      String output = health.get().output().strip();
      throw new IOException(
          "its health check status is '%s'%s"
              .formatted(health.get().status(), output.isEmpty() ? "" : ": " + output));
    }
    return health.isPresent();
  }
}
