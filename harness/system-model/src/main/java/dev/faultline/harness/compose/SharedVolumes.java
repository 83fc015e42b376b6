package dev.faultline.harness.compose;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Analyzes how the services of a Compose project share volumes and bind mounts.
 *
 * <p>In a simulation, each service has its own disk. A volume can be part of that disk, and so
 * suffer disk faults and power losses, only if no other service writes to it at the same time.
 */
public record SharedVolumes(Map<String, Service> services) {
  /**
   * Returns whether another mount overlaps {@code mount} and must see its changes. Host paths that
   * all services mount read-only never change.
   */
  public boolean isShared(ServiceMount mount) {
    return overlapping(mount).count() > 1
        && !(mount.isHostData() && overlapping(mount).allMatch(ServiceMount::readOnly));
  }

  /** Returns the outermost mounted host path that contains the source of {@code bind}. */
  public Path rootOf(ServiceMount bind) {
    return overlapping(bind)
        .map(other -> Path.of(other.source()))
        .min(Comparator.comparingInt(Path::getNameCount))
        .orElseThrow();
  }

  /**
   * Returns the name of the volume that holds the copy of {@link #rootOf}. The prefix "@" is not
   * allowed in the names of real volumes. The name is an index instead of a path, so that moving
   * the project does not change a run.
   */
  public String copyName(ServiceMount bind) {
    return "@" + allMounts().map(ServiceMount::source).toList().indexOf(rootOf(bind).toString());
  }

  /**
   * Returns whether {@code mount} is part of the disk of {@code service}, which must be its only
   * writer. If the service has nested bind mounts, only the outermost one counts.
   */
  public boolean hasDiskFaults(ServiceMount mount, Service service) {
    return concurrentWriters(mount).equals(List.of(service.name()))
        && (!mount.isHostData()
            || writableMounts(mount, service)
                .min(Comparator.comparingInt(other -> other.source().length()))
                .equals(Optional.of(mount)));
  }

  /**
   * Returns the containers that can write to {@code volume}, except jobs that finish before another
   * of them starts. A power loss can undo the volume's unsynced writes only if there is exactly
   * one.
   */
  public List<String> concurrentWriters(ServiceMount volume) {
    List<Service> writers =
        services.values().stream()
            .filter(service -> writableMounts(volume, service).findAny().isPresent())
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

  private static Stream<ServiceMount> writableMounts(ServiceMount volume, Service service) {
    return service.mounts().stream().filter(mount -> !mount.readOnly() && mount.overlaps(volume));
  }

  private Stream<ServiceMount> overlapping(ServiceMount mount) {
    return allMounts().filter(mount::overlaps);
  }

  private Stream<ServiceMount> allMounts() {
    return services.values().stream().flatMap(service -> service.mounts().stream());
  }
}
