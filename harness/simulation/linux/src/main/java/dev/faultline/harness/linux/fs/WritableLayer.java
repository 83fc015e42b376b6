package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_NODEV;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_NOSYMFOLLOW;
import static dev.faultline.harness.linux.abi.Stat.S_IRWXU;
import static dev.faultline.harness.linux.abi.SystemCall.CHDIR;
import static dev.faultline.harness.linux.abi.SystemCall.CLOSE;
import static dev.faultline.harness.linux.abi.SystemCall.LCHOWN;
import static dev.faultline.harness.linux.abi.SystemCall.MOUNT;
import static dev.faultline.harness.linux.abi.SystemCall.OPEN;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.image.RootedPaths;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An overlay file system on top of an image. See the kernel's {@code filesystems/overlayfs.rst}.
 *
 * <p>It is mounted in a user namespace and a mount namespace that only this JVM's descriptors keep
 * alive. It therefore outlasts the container's processes, and a power loss is undone through the
 * overlay, which takes care of whiteouts and never changes the image. This JVM's mount has {@code
 * nosymfollow}, so that no link in it can lead to a file of the host.
 */
public final class WritableLayer implements Closeable {
  /** Each takes a file descriptor. */
  private static final int MAX_PINNED_FILES = 1024;

  private final CLibrary libc = new CLibrary();
  private final Path image;
  private final Path directory;
  private final Path upper;
  private final List<Long> heldFds = new ArrayList<>();
  private long userNamespaceFd;
  private long mountNamespaceFd;
  private @Nullable Path root;

  /**
   * Prepares an empty layer in {@code directory}, which the caller deletes after {@link #close}.
   */
  public WritableLayer(Path image, Path directory) throws IOException {
    this.image = image;
    this.directory = Files.createDirectories(directory).toRealPath();
    this.upper = this.directory.resolve("upper");
    // Creation times distinguish the layer's files from the image's, but the kernel's clock for
    // files is coarse.
    Files.createDirectory(upper);
    Instant imageComplete = creationTime();
    while (!imageComplete.equals(Instant.EPOCH) && creationTime().equals(imageComplete)) {
      Files.delete(upper);
      Files.createDirectory(upper);
    }
    Files.setAttribute(upper, "unix:mode", ContainerMounts.DIRECTORY_MODE);
    for (Path each : List.of(mountPoints(), mountPoint(), directory.resolve("work"))) {
      Files.createDirectory(each);
    }
  }

  /**
   * Returns a time after the creation of the image's files, and not after that of any other file.
   */
  Instant creationTime() throws IOException {
    return ((FileTime) Files.getAttribute(upper, "creationTime")).toInstant();
  }

  /** Returns the directory with the changed files. It must not be modified while it is mounted. */
  Path upper() {
    return upper;
  }

  /**
   * Returns a layer below the image, for the mount points that the image lacks. Directories of
   * lower layers cannot be renamed, so no program can move a mount.
   */
  Path mountPoints() {
    return directory.resolve("mount-points");
  }

  /** Returns where a process finds the overlay after {@link #enterNamespaces}. */
  Path mountPoint() {
    return directory.resolve("merged");
  }

  /** Returns where this JVM finds the overlay, without the mounts on top of it. */
  Path root() {
    return Objects.requireNonNull(root, "the layer is not mounted");
  }

  /** Mounts the overlay with the help of a process, which may exit afterwards. */
  public void mount(InjectedCalls calls) throws IOException {
    Credentials.enterUserNamespace(calls);
    MountNamespace mounts = MountNamespace.create(calls);
    calls.callOrThrow(directory, CHDIR, calls.copyString(directory));
    // With xino, the mount has one device number, and the image's inode numbers differ from all
    // those of the upper file system, which also holds the volumes.
    String options =
        "lowerdir=/proc/self/fd/"
            + calls.open(image, O_PATH)
            + ":mount-points,upperdir=upper,workdir=work,userxattr,xino=on";
    long type = calls.copyString("overlay");
    calls.callOrThrow(
        "overlay", MOUNT, type, calls.copyString(mountPoint()), type, 0, calls.copyString(options));
    // The kernel creates it with mode 0, which would keep an ordinary user from cleaning up.
    Files.setAttribute(directory.resolve("work/work"), "unix:mode", S_IRWXU);
    mounts.changeAttributes(mountPoint(), MOUNT_ATTR_NOSYMFOLLOW | MOUNT_ATTR_NODEV, 0);
    Path process = Path.of("/proc", Integer.toString(calls.pid()));
    userNamespaceFd = hold(process.resolve("ns/user"), O_RDONLY);
    mountNamespaceFd = hold(process.resolve("ns/mnt"), O_RDONLY);
    root = Path.of("/proc/self/fd/" + hold(process.resolve("root"), O_PATH) + mountPoint());
  }

  private long hold(Path path, int flags) throws IOException {
    long fd = libc.call(OPEN, path, flags | O_CLOEXEC, 0);
    if (fd < 0) {
      throw new IOException("cannot open " + path + ": " + Errno.name((int) fd));
    }
    heldFds.add(fd);
    return fd;
  }

  /** Moves a process into the namespaces in which the overlay is mounted. */
  void enterNamespaces(InjectedCalls calls) throws IOException {
    Path fds = Path.of("/proc/self/fd").toRealPath();
    MountNamespace.join(
        calls,
        fds.resolve(Long.toString(userNamespaceFd)),
        fds.resolve(Long.toString(mountNamespaceFd)));
  }

  /**
   * Returns the image's file if the real path {@code file} below {@link #root} is unchanged, and
   * else null.
   */
  @Nullable Path original(Path file) {
    Path relative = root().relativize(file);
    return !Files.exists(upper.resolve(relative), NOFOLLOW_LINKS)
            && Files.exists(file, NOFOLLOW_LINKS)
        ? image.resolve(relative)
        : null;
  }

  /**
   * Gives a file that is about to change its final inode number. A file of the image gets another
   * number when it is copied up, if it has several links. Otherwise that happens when the kernel
   * evicts it from its cache, which an open descriptor prevents.
   */
  void copyUp(Path file) throws IOException {
    if (original(file) != null
        && !Files.isDirectory(file, NOFOLLOW_LINKS)
        && libc.call(LCHOWN, file, -1, -1) == 0
        && heldFds.size() < MAX_PINNED_FILES) {
      hold(file, O_PATH | O_NOFOLLOW);
    }
  }

  /**
   * Returns whether a plain copy of {@link #upper} is equivalent: it has no whiteout, FIFO or
   * replaced directory.
   */
  boolean isCopyable() throws IOException {
    for (Path file : FileTree.walk(upper)) {
      BasicFileAttributes type =
          Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
      if (type.isOther()
          || (type.isDirectory()
              && Files.exists(RootedPaths.resolve(image, upper.relativize(file).toString()))
              && Files.readAttributes(file, "user:*").containsKey("overlay.opaque"))) {
        return false;
      }
    }
    return true;
  }

  /** Unmounts the overlay as soon as no process uses it. */
  @Override
  public void close() {
    root = null;
    heldFds.forEach(fd -> libc.call(CLOSE, fd, 0, 0));
    heldFds.clear();
  }
}
