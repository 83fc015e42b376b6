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
public final class DiskFaultSupport {

  /**
   * The helper that mounts a FUSE file system for unprivileged users. Other users cannot access
   * such a mount.
   */
  public static final Program FUSERMOUNT =
      new Program("fusermount3", "Debian and Ubuntu: apt install fuse3");

  private static final String CAP_EFF_PREFIX = "CapEff:";

  /** The bit of CAP_SYS_ADMIN, without which even root cannot mount. */
  private static final long CAP_SYS_ADMIN_MASK = 1L << 21;

  private static final boolean HAS_FUSE_DEVICE = hasFuseDevice();
  private static final boolean MAY_MOUNT = HAS_FUSE_DEVICE && hasCapSysAdmin();

  private DiskFaultSupport() {}

  private static boolean hasFuseDevice() {
    try (RandomAccessFile device = new RandomAccessFile("/dev/fuse", "rw")) {
      return device.getFD().valid();
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean hasCapSysAdmin() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith(CAP_EFF_PREFIX))
          .map(line -> Long.parseUnsignedLong(line.substring(CAP_EFF_PREFIX.length()).strip(), 16))
          .anyMatch(effective -> (effective & CAP_SYS_ADMIN_MASK) != 0);
    } catch (IOException _) {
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
  public static Optional<String> missingPrerequisite(ClusterKind kind) {
    if (kind == ClusterKind.SIMULATED || MAY_MOUNT) {
      return Optional.empty();
    }
    if (!HAS_FUSE_DEVICE) {
      return Optional.of("access to /dev/fuse, which cannot be opened");
    }
    if (kind == ClusterKind.DOCKER) {
      return Optional.of("root, because containers cannot see a FUSE mount of another user");
    }
    return FUSERMOUNT.onPath().isPresent()
        ? Optional.empty()
        : Optional.of("root, or " + FUSERMOUNT.name() + " (" + FUSERMOUNT.remedy() + ")");
  }
}
