package dev.faultline.harness.disk;

import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.ledger.RunLedger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Unmounts the dead FUSE mounts that a killed harness left behind. */
public final class DiskSweeper implements Sweeper {

  private static final String KIND = "disk";
  private static final Path MOUNTS = Path.of("/proc/self/mounts");

  static void register(RunLedger ledger, Path mountPoint) throws IOException {
    ledger.register(KIND, mountPoint.toString());
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public List<String> sweep(List<String> fields) throws IOException {
    Path mountPoint = Path.of(RunLedger.unescape(String.join(" ", fields)));
    if (!isMounted(mountPoint)) {
      return List.of();
    }
    unmountAndDelete(mountPoint);
    return List.of("disk " + mountPoint);
  }

  static void unmountAndDelete(Path mountPoint) throws IOException {
    if (isMounted(mountPoint)) {
      FuseMount.unmount(mountPoint);
    }
    Files.deleteIfExists(mountPoint);
  }

  /**
   * Returns whether a node's disk is mounted at {@code mountPoint}. {@code /proc/self/mounts}
   * writes whitespace and backslashes in paths as octal escapes.
   */
  private static boolean isMounted(Path mountPoint) throws IOException {
    String escaped =
        mountPoint
            .toString()
            .replace("\\", "\\134")
            .replace(" ", "\\040")
            .replace("\t", "\\011")
            .replace("\n", "\\012");
    return new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
        .lines()
        .anyMatch(
            mount -> mount.startsWith(FuseMount.SOURCE + " " + escaped + " " + FuseMount.TYPE));
  }
}
