package dev.faultline.harness.compose;

import com.github.dockerjava.api.model.Capability;
import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far a service may reach into the host, as set by the service's own {@code x-faultline} key.
 * By default, a setting that lets a container change the host is refused.
 *
 * @param hostAccess whether the user allows such settings for this service
 * @param maxCopyBytes the size limit of each mount that is copied for a run
 */
record Isolation(boolean hostAccess, long maxCopyBytes) {

  private static final long DEFAULT_MAX_COPY_BYTES = 1L << 30;

  /** Capabilities whose effects are not confined to a container. See capabilities(7). */
  private static final List<String> HOST_CAPABILITIES =
      List.of(
          "ALL",
          "AUDIT_CONTROL",
          "BPF",
          "DAC_READ_SEARCH",
          "MAC_ADMIN",
          "SYSLOG",
          "SYS_ADMIN",
          "SYS_BOOT",
          "SYS_MODULE",
          "SYS_RAWIO",
          "SYS_TIME");

  /** Reads the settings of {@code service}, and refuses privileges that they do not allow. */
  static Isolation of(YamlNode.Mapping service) {
    YamlNode.Mapping settings =
        service.within("x-faultline", List.of("host-access", "max-copy-size"));
    Isolation isolation =
        new Isolation(
            settings.value("host-access").filter(ContainerSettings::isOn).isPresent(),
            settings
                .value("max-copy-size")
                .map(ContainerSettings::bytes)
                .orElse(DEFAULT_MAX_COPY_BYTES));
    service
        .value("privileged")
        .filter(ContainerSettings::isOn)
        .ifPresent(value -> isolation.requireHostAccess(value, "a privileged container"));
    service.value("cap_add").ifPresent(isolation::checkCapabilities);
    return isolation;
  }

  private void checkCapabilities(YamlNode added) {
    for (Capability capability : ContainerSettings.capabilities("cap_add", added)) {
      if (HOST_CAPABILITIES.contains(capability.name())) {
        requireHostAccess(added, "a container with the capability " + capability.name());
      }
    }
  }

  /**
   * Returns whether {@code path} is a live part of the host, which cannot be copied. Mounting it
   * read-only is no protection: a process can still connect to a socket or write to a device.
   *
   * @throws dev.faultline.harness.UserError if it is, and the service has no host access
   */
  boolean isHostResource(YamlNode mount, Path path, boolean readOnly) {
    Optional<String> resource = Optional.empty();
    if (isSpecialFile(path)) {
      resource = Optional.of(path + " (a socket, pipe or device)");
    } else if (isSystemPath(path)) {
      resource = Optional.of("the system path " + path);
    } else if (readOnly) { // A writable directory is searched when it is copied.
      resource = specialFileIn(path).map(file -> file + " (a socket, pipe or device)");
    }
    resource.ifPresent(what -> requireHostAccess(mount, "a container that mounts " + what));
    return resource.isPresent();
  }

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
    } catch (IOException unused) {
      return false;
    }
  }

  private static Optional<Path> specialFileIn(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(entry -> !Files.isSymbolicLink(entry) && isSpecialFile(entry))
          .findAny();
    } catch (IOException | UncheckedIOException unused) {
      return Optional.empty(); // Missing, unreadable, or not a directory.
    }
  }

  private void requireHostAccess(YamlNode where, String who) {
    if (!hostAccess) {
      throw where.wrong(
          who
              + " can change the host, and Faultline cannot undo that. Remove this setting, or"
              + " allow it by adding 'x-faultline: {host-access: true}' to the service");
    }
  }
}
