package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Stat.S_IRWXU;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The host directories that back a node's private {@code /tmp}, {@code /run}, {@code /dev/shm},
 * {@code /var/tmp} and home directory.
 *
 * <p>All five survive a restart of the program. A power loss empties the first three, as if they
 * were tmpfs(5) mounts, and leaves the other two intact.
 */
public final class PrivateDirectories implements AutoCloseable {

  private static final List<String> CLEARED_ON_POWER_LOSS = List.of("/tmp", "/run", "/dev/shm");
  private static final String PERSISTENT_DIRECTORY = "/var/tmp";

  private static final int HOME_MODE = 0755;
  private static final int WORLD_WRITABLE_MODE = 01777;

  private final Path root;
  private final Map<Path, Path> mounts = new LinkedHashMap<>();

  /** Creates empty directories in {@code root}, replacing those of an earlier machine. */
  public PrivateDirectories(Path root) throws IOException {
    delete(root);
    this.root = Files.createDirectory(root).toRealPath();
    createDirectoryWithMode(home(), HOME_MODE);
    for (String name :
        Stream.concat(CLEARED_ON_POWER_LOSS.stream(), Stream.of(PERSISTENT_DIRECTORY)).toList()) {
      createDirectoryWithMode(backingDirectory(name), WORLD_WRITABLE_MODE);
      if (Files.isDirectory(Path.of(name))) {
        // On some hosts one of these is a symbolic link into another one.
        Path mountPoint = Path.of(name).toRealPath();
        if (mounts.keySet().stream().noneMatch(mountPoint::startsWith)) {
          mounts.put(mountPoint, backingDirectory(name));
        }
      }
    }
    createLockDirectory();
  }

  /** Returns the directory that holds the others. {@link #close} deletes everything in it. */
  public Path root() {
    return root;
  }

  /** Returns the home directory, which has the same path on the host and for the node. */
  public Path home() {
    return root.resolve("home");
  }

  /** Returns the directory that backs {@code /dev/shm}. */
  public Path sharedMemory() {
    return backingDirectory("/dev/shm");
  }

  /** Maps each path that the node sees, such as {@code /tmp}, to the directory that backs it. */
  public Map<Path, Path> mounts() {
    return mounts;
  }

  /** Empties the directories that a reboot clears. No process of the node may be running. */
  public void losePower() throws IOException {
    for (String name : CLEARED_ON_POWER_LOSS) {
      delete(backingDirectory(name));
      createDirectoryWithMode(backingDirectory(name), WORLD_WRITABLE_MODE);
    }
    createLockDirectory();
  }

  @Override
  public void close() throws IOException {
    delete(root);
  }

  private Path backingDirectory(String mountPoint) {
    return root.resolve(mountPoint.substring(1).replace('/', '-'));
  }

  /** Creates {@code /run/lock}, the target of {@code /var/lock}. */
  private void createLockDirectory() throws IOException {
    createDirectoryWithMode(backingDirectory("/run").resolve("lock"), WORLD_WRITABLE_MODE);
  }

  private static void createDirectoryWithMode(Path directory, int mode) throws IOException {
    Files.setAttribute(Files.createDirectory(directory), "unix:mode", mode);
  }

  /** Deletes a tree, including directories that a program made read-only. Follows no links. */
  static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
      Files.setAttribute(path, "unix:mode", S_IRWXU);
      for (Path entry : MoreFiles.listFiles(path)) {
        delete(entry);
      }
    }
    Files.deleteIfExists(path);
  }
}
