package dev.faultline.harness.linux.fs;

import dev.faultline.harness.image.ImageOwners;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * A copy of a container's volumes and writable layer.
 *
 * @param directory holds the copies
 * @param volumeTargets the paths in the container of the volumes that it includes
 * @param owners see {@link FileOwners#save}
 */
public record ContainerSnapshot(
    Path directory, Set<Path> volumeTargets, Map<String, ImageOwners.Entry> owners) {
  Path data() {
    return directory.resolve("data");
  }

  Path volumes() {
    return directory.resolve("volumes");
  }

  Path layer() {
    return directory.resolve("layer");
  }
}
