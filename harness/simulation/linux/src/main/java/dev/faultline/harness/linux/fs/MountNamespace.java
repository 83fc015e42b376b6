package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Fcntl.AT_EMPTY_PATH;
import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.AT_RECURSIVE;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Mount.MNT_DETACH;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_NODEV;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_NOEXEC;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_NOSYMFOLLOW;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_RDONLY;
import static dev.faultline.harness.linux.abi.Mount.MOUNT_ATTR_SIZE_VER0;
import static dev.faultline.harness.linux.abi.Mount.MOVE_MOUNT_F_EMPTY_PATH;
import static dev.faultline.harness.linux.abi.Mount.MS_PRIVATE;
import static dev.faultline.harness.linux.abi.Mount.OPEN_TREE_CLONE;
import static dev.faultline.harness.linux.abi.Sched.CLONE_NEWNS;
import static dev.faultline.harness.linux.abi.Sched.CLONE_NEWUSER;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.SystemCall.CHDIR;
import static dev.faultline.harness.linux.abi.SystemCall.PIVOT_ROOT;
import static dev.faultline.harness.linux.abi.SystemCall.SETNS;
import static dev.faultline.harness.linux.abi.SystemCall.UMOUNT2;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.collect.Iterables;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.linux.trace.Structs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Builds a {@link FileSystemView} out of mounts, in a new mount namespace. The mounts are invisible
 * to the host and disappear with the node's last process. See mount_namespaces(7), open_tree(2),
 * mount_setattr(2) and move_mount(2). Requires Linux 5.12.
 */
record MountNamespace(InjectedCalls calls) {

  /** A bind mount that is not attached yet. */
  private record DetachedMount(long fd, Path target) {}

  /**
   * Moves a process into a new mount namespace. It must have CAP_SYS_ADMIN in its user namespace.
   *
   * @param writableFiles single files that stay writable
   */
  static void enter(InjectedCalls calls, FileSystemView view, List<Path> writableFiles)
      throws IOException {
    create(calls).buildMounts(view, writableFiles);
  }

  /** Moves a process into a copy of its mount namespace, whose changes do not propagate. */
  static MountNamespace create(InjectedCalls calls) throws IOException {
    calls.callOrThrow("CLONE_NEWNS", UNSHARE, CLONE_NEWNS);
    MountNamespace created = new MountNamespace(calls);
    created.setAttributes(AT_FDCWD, "/", 0, 0, MS_PRIVATE);
    return created;
  }

  /** Moves a process into existing namespaces, in which it has all capabilities. See setns(2). */
  static void join(InjectedCalls calls, Path userNamespace, Path mountNamespace)
      throws IOException {
    long user = calls.open(userNamespace, O_RDONLY);
    long mount = calls.open(mountNamespace, O_RDONLY);
    calls.callOrThrow("CLONE_NEWUSER", SETNS, user, CLONE_NEWUSER);
    calls.callOrThrow("CLONE_NEWNS", SETNS, mount, CLONE_NEWNS);
  }

  /** Sets and clears MOUNT_ATTR_* flags of a mount. */
  void changeAttributes(Path mountPoint, long set, long clear) throws IOException {
    setAttributes(AT_FDCWD, mountPoint.toString(), set, clear, 0);
  }

  /**
   * Replaces the host's tree with the mount at {@code root}, and {@code mounts} on top. See
   * pivot_root(2).
   */
  void pivotTo(Path root, boolean isReadOnly, List<ContainerMounts.Entry> mounts)
      throws IOException {
    List<DetachedMount> detached = new ArrayList<>();
    for (ContainerMounts.Entry each : mounts) {
      DetachedMount mount = createDetachedBindMount(each.source(), each.target());
      if (each.isReadOnly()) {
        setAttributes(mount.fd, "", MOUNT_ATTR_RDONLY, 0, 0);
      }
      if (!each.allowsExec()) {
        setAttributes(mount.fd, "", MOUNT_ATTR_NOEXEC, 0, 0);
      }
      detached.add(mount);
    }
    changeAttributes(root, isReadOnly ? MOUNT_ATTR_RDONLY : 0, MOUNT_ATTR_NOSYMFOLLOW);
    calls.callOrThrow(root, CHDIR, calls.copyString(root));
    calls.callOrThrow(root, PIVOT_ROOT, calls.copyString("."), calls.copyString("."));
    calls.callOrThrow("the host's root", UMOUNT2, calls.copyString("."), MNT_DETACH);
    for (DetachedMount mount : detached) {
      attach(mount);
    }
  }

  /** A bind mount inherits the flags of its source, so the order of these steps matters. */
  private void buildMounts(FileSystemView view, List<Path> writableFiles) throws IOException {

    // 1. Clone what stays writable, and the allowed devices.
    List<DetachedMount> lowerMounts = new ArrayList<>();
    for (Map.Entry<Path, Path> mount : view.directories().mounts().entrySet()) {
      lowerMounts.add(createDetachedBindMount(mount.getValue(), mount.getKey()));
    }
    List<DetachedMount> upperMounts = new ArrayList<>();
    for (Path path : Iterables.concat(view.writable(), writableFiles)) {
      upperMounts.add(createDetachedBindMount(path, view.forKernel(path)));
    }
    for (Path path : FileSystemView.DEVICES) {
      DetachedMount device = createDetachedBindMount(path, path);
      setAttributes(device.fd, "", MOUNT_ATTR_RDONLY, 0, 0); // Allows write(2), but not chmod(2).
      upperMounts.add(device);
    }

    // 2. Make every mount of the host read-only, including /proc and /sys.
    setAttributes(AT_FDCWD, "/", MOUNT_ATTR_RDONLY | MOUNT_ATTR_NODEV, 0, 0);

    // 3. Clone the host entries that the private directories are about to hide.
    for (Path entry : view.passedThrough()) {
      Path source = view.onHost(entry);
      if (Files.exists(source)) {
        createMountPoint(view.inBackingDirectory(entry), Files.isDirectory(source));
        lowerMounts.add(createDetachedBindMount(source, entry));
      }
    }

    // 4. Attach everything, outer directories first.
    for (DetachedMount mount : lowerMounts) {
      attach(mount);
    }
    for (DetachedMount mount : upperMounts) {
      attach(mount);
    }
  }

  private static void createMountPoint(Path path, boolean isDirectory) throws IOException {
    if (!Files.exists(path, NOFOLLOW_LINKS)) {
      var _ = isDirectory ? Files.createDirectory(path) : Files.createFile(path);
    }
  }

  private DetachedMount createDetachedBindMount(Path source, Path target) throws IOException {
    int flags = OPEN_TREE_CLONE | AT_RECURSIVE | O_CLOEXEC;
    return new DetachedMount(
        calls.callOrThrow(source, OPEN_TREE, AT_FDCWD, calls.copyString(source), flags), target);
  }

  private void attach(DetachedMount mount) throws IOException {
    calls.callOrThrow(
        mount.target,
        MOVE_MOUNT,
        mount.fd,
        calls.copyString(""),
        AT_FDCWD,
        calls.copyString(mount.target),
        MOVE_MOUNT_F_EMPTY_PATH);
  }

  private void setAttributes(
      long dirfd, String path, long attributesToSet, long attributesToClear, long propagation)
      throws IOException {
    calls.callOrThrow(
        path,
        MOUNT_SETATTR,
        dirfd,
        calls.copyString(path),
        AT_RECURSIVE | AT_EMPTY_PATH,
        calls.copyStruct(
            Structs.allocate(MOUNT_ATTR_SIZE_VER0)
                .putLong(attributesToSet)
                .putLong(attributesToClear)
                .putLong(propagation)),
        MOUNT_ATTR_SIZE_VER0);
  }
}
