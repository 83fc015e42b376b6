package dev.faultline.harness.disk;

import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.ledger.RunLedger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/** Unmounts the dead FUSE mounts that a killed harness left behind. */
public final class DiskSweeper implements Sweeper {

  private static final String KIND = "disk";
  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final Path CONNECTIONS = Path.of("/sys/fs/fuse/connections");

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
    Optional<String> connection = connectionOf(mountPoint);
    if (connection.isEmpty()) {
      return List.of();
    }
    // Without privileges, unmounting does not release the threads that await an answer.
    Path abort = CONNECTIONS.resolve(connection.get()).resolve("abort");
    if (Files.isWritable(abort)) {
      Files.writeString(abort, "1", StandardOpenOption.WRITE);
    }
    unmountAndDelete(mountPoint);
    return List.of("disk " + mountPoint);
  }

  static void unmountAndDelete(Path mountPoint) throws IOException {
    if (connectionOf(mountPoint).isPresent()) {
      FuseMount.unmount(mountPoint);
    }
    Files.deleteIfExists(mountPoint);
  }

  /**
   * Returns the minor device number of the node's disk at {@code mountPoint}, if one is mounted.
   * The mount table writes whitespace and backslashes in paths as octal escapes.
   */
  private static Optional<String> connectionOf(Path mountPoint) throws IOException {
    String escaped =
        mountPoint
            .toString()
            .replace("\\", "\\134")
            .replace(" ", "\\040")
            .replace("\t", "\\011")
            .replace("\n", "\\012");
    return new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
        .lines()
        .filter(mount -> mount.contains(" - " + FuseMount.TYPE + " " + FuseMount.SOURCE + " "))
        .map(mount -> mount.split(" ", -1))
        .filter(fields -> fields[4].equals(escaped))
        .map(fields -> fields[2].substring("0:".length()))
        .findFirst();
  }
}
