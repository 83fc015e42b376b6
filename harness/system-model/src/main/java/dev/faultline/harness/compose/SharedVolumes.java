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
 * Determines which containers use each volume or host path, and on whose disk it is in a
 * simulation.
 */
public record SharedVolumes(Map<String, Service> services) {
  /** Returns whether the files of {@code mount} must also appear in another mount. */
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
   * Returns a name for the copy of {@link #rootOf}, which no volume can have. It does not depend on
   * where the project is.
   */
  public String copyName(ServiceMount bind) {
    return "@" + allMounts().map(ServiceMount::source).toList().indexOf(rootOf(bind).toString());
  }

  /**
   * Returns whether {@code mount} puts its files on the disk of {@code service}. Of nested binds,
   * the outermost does.
   */
  public boolean hasDiskFaults(ServiceMount mount, Service service) {
    return lastWriters(mount).equals(List.of(service.name()))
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
  public List<String> lastWriters(ServiceMount volume) {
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
