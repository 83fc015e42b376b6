package dev.faultline.harness.cluster;

import dev.faultline.harness.system.machine.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Determines whether this machine supports disk faults on real nodes. They require the nodes' data
 * to be on a FUSE file system that the harness serves through {@code /dev/fuse}.
 */
public final class FailingDisks {

  /**
   * The helper that mounts a FUSE file system for unprivileged users. Other users cannot access
   * such a mount.
   */
  public static final Program HELPER =
      new Program("fusermount3", "Debian and Ubuntu: apt install fuse3");

  private static final String CAPABILITIES = "CapEff:";

  /** The bit of CAP_SYS_ADMIN, without which even root cannot mount. */
  private static final long ADMINISTRATION = 1L << 21;

  private static final boolean HAS_DEVICE = hasDevice();
  private static final boolean MAY_MOUNT = HAS_DEVICE && isAdministrator();

  private FailingDisks() {}

  private static boolean hasDevice() {
    try (RandomAccessFile device = new RandomAccessFile("/dev/fuse", "rw")) {
      return device.getFD().valid();
    } catch (IOException unused) {
      return false;
    }
  }

  private static boolean isAdministrator() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith(CAPABILITIES))
          .map(line -> Long.parseUnsignedLong(line.substring(CAPABILITIES.length()).strip(), 16))
          .anyMatch(mine -> (mine & ADMINISTRATION) != 0);
    } catch (IOException unused) {
      return false;
    }
  }

  /** Returns whether this process can mount a FUSE file system without the helper. */
  public static boolean mayMount() {
    return MAY_MOUNT;
  }

  /**
   * Returns the missing prerequisite for disk faults in a cluster of {@code kind}, or empty if
   * there is none.
   */
  public static Optional<String> missing(ClusterKind kind) {
    if (kind == ClusterKind.SIMULATED || MAY_MOUNT) {
      return Optional.empty();
    }
    if (!HAS_DEVICE) {
      return Optional.of("access to /dev/fuse, which cannot be opened");
    }
    if (kind == ClusterKind.DOCKER) {
      return Optional.of("root, because containers cannot see a FUSE mount of another user");
    }
    return HELPER.onPath().isPresent()
        ? Optional.empty()
        : Optional.of("root, or " + HELPER.name() + " (" + HELPER.remedy() + ")");
  }
}
