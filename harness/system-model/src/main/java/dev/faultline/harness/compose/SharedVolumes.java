package dev.faultline.harness.compose;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Determines which containers use each named volume, and on whose disk it is in a simulation. */
public record SharedVolumes(Map<String, Service> services) {
  /** Returns whether {@code volume} is mounted more than once. */
  public boolean isShared(String volume) {
    return services.values().stream().flatMap(service -> mountsOf(volume, service)).count() > 1;
  }

  /**
   * Returns the containers that can write to {@code volume}, except jobs that finish before another
   * of them starts. A power loss can undo the volume's unsynced writes only if there is exactly
   * one.
   */
  public List<String> lastWriters(String volume) {
    List<Service> writers =
        services.values().stream()
            .filter(service -> mountsOf(volume, service).anyMatch(mount -> !mount.readOnly()))
            .toList();
    return writers.stream()
        .map(Service::name)
        .filter(name -> writers.stream().noneMatch(other -> startsAfterCompletionOf(other, name)))
        .toList();
  }

  private boolean startsAfterCompletionOf(Service service, String job) {
    return service.startsAfter().get(job) == Milestone.COMPLETED
        || service.startsAfter().keySet().stream()
            .anyMatch(
                other -> startsAfterCompletionOf(Objects.requireNonNull(services.get(other)), job));
  }

  private static Stream<ServiceMount> mountsOf(String volume, Service service) {
    return service.mounts().stream()
        .filter(mount -> mount.kind() == ServiceMount.Kind.VOLUME && mount.source().equals(volume));
  }
}
