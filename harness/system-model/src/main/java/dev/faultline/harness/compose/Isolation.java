package dev.faultline.harness.compose;

import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/**
 * How far a service may reach into the host, as set by the service's own {@code x-faultline} key.
 * By default, a writable mount that cannot be copied is refused.
 *
 * @param hostAccess whether the user allows such mounts for this service
 * @param maxCopyBytes the size limit of each mount that is copied for a run
 */
record Isolation(boolean hostAccess, long maxCopyBytes) {

  private static final long DEFAULT_MAX_COPY_BYTES = 1L << 30;

  /** Reads the settings of {@code service}. */
  static Isolation of(YamlNode.Mapping service) {
    YamlNode.Mapping settings =
        service.childMapping("x-faultline", List.of("host-access", "max-copy-size"));
    return new Isolation(
        settings.value("host-access").filter(ComposeValues::isTrue).isPresent(),
        settings
            .value("max-copy-size")
            .map(ComposeValues::sizeBytes)
            .orElse(DEFAULT_MAX_COPY_BYTES));
  }

  /**
   * Returns whether {@code path} is a live part of the host, which cannot be copied.
   *
   * @throws dev.faultline.harness.UserError if it is, the mount is writable, and the service has no
   *     host access
   */
  boolean isHostResource(YamlNode mount, Path path, boolean readOnly) {
    if (!isSpecialFile(path) && !isSystemPath(path)) {
      return false;
    }
    if (!readOnly && !hostAccess) {
      throw mount.error(
          (isSpecialFile(path) ? path + " is a socket, pipe or device" : path + " is a system path")
              + " and cannot be copied for the run. Remove the mount, or put the service in an inactive profile."
              + " With --cluster docker only, you can also mount it read-only, or allow the service to"
              + " change it by adding 'x-faultline: {host-access: true}' to the service");
    }
    return true;
  }

  /**
   * Returns whether the path is the root, {@code /run}, or in {@code /proc}, {@code /sys} or {@code
   * /dev}, except {@code /dev/shm}.
   */
  private static boolean isSystemPath(Path path) {
    return path.getParent() == null
        || path.equals(Path.of("/run"))
        || path.startsWith("/proc")
        || path.startsWith("/sys")
        || (path.startsWith("/dev") && !path.startsWith("/dev/shm"));
  }

  private static boolean isSpecialFile(Path path) {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).isOther();
    } catch (IOException _) {
      return false;
    }
  }
}
