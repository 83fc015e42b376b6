package dev.faultline.harness.disk;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.nemeses.plan.HumanDuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A FUSE mount that this JVM serves, with the {@code /dev/fuse} descriptor on which requests
 * arrive; see {@code linux/fuse.h}. Without the privilege to mount, {@code fusermount3} performs
 * the mount and passes back the descriptor.
 */
record FuseMount(int deviceFd) {

  /** The source name that identifies Faultline's mounts in the mount table. */
  static final String SOURCE = "faultline";

  static final String TYPE = "fuse." + SOURCE;

  private static final int O_RDWR_CLOEXEC = 2 | 0x80000;
  private static final long MS_NOSUID_NODEV = 2 | 4;
  private static final int MNT_FORCE_DETACH = 1 | 2;

  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;
  private static final int MSG_CMSG_CLOEXEC = 0x40000000;

  private static final int ENOENT = 2;
  private static final int EINTR = 4;
  private static final int EAGAIN = 11;
  private static final int SIGKILL = 9;
  private static final short POLLIN = 1;
  private static final Duration HELPER_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The helper program that mounts for unprivileged users and passes the descriptor over a Unix
   * socket.
   */
  private static final String HELPER = DiskFaultSupport.FUSERMOUNT.name();

  /**
   * Offsets of the iovec, the data byte and the control message in the buffer that receives the
   * descriptor. The buffer starts with a {@code struct msghdr}.
   */
  private static final int IOVEC_OFFSET = 56;

  private static final int DATA_OFFSET = 72;
  private static final int CONTROL_OFFSET = 80;
  private static final int CONTROL_BYTES = 24;

  interface LibC extends Library {
    LibC INSTANCE = Native.load("c", LibC.class);

    int open(String path, int flags) throws LastErrorException;

    int close(int descriptor) throws LastErrorException;

    NativeLong read(int descriptor, Pointer to, NativeLong maxBytes) throws LastErrorException;

    NativeLong write(int descriptor, Pointer from, NativeLong length) throws LastErrorException;

    int mount(String source, String target, String type, NativeLong flags, String options)
        throws LastErrorException;

    int umount2(String target, int flags) throws LastErrorException;

    int socketpair(int domain, int type, int protocol, int[] sockets) throws LastErrorException;

    int posix_spawnp(
        IntByReference pid,
        String program,
        @Nullable Pointer actions,
        @Nullable Pointer attributes,
        String[] argv,
        String[] environment);

    int waitpid(int pid, @Nullable Pointer status, int options) throws LastErrorException;

    int poll(Pointer descriptors, NativeLong count, int timeoutMillis) throws LastErrorException;

    int kill(int pid, int signal);

    String strerror(int error);

    NativeLong recvmsg(int descriptor, Pointer message, int flags) throws LastErrorException;
  }

  /**
   * Mounts a FUSE file system on {@code directory}. A privileged mount is accessible to all users,
   * and an unprivileged one only to the current user.
   */
  static FuseMount mountAt(Path directory) throws IOException {
    try {
      return new FuseMount(
          DiskFaultSupport.mayMount()
              ? mount(directory)
              : mountWithHelper(HELPER, directory, HELPER_TIMEOUT));
    } catch (LastErrorException e) {
      throw new IOException(
          "cannot mount a FUSE file system at " + directory + ": " + e.getMessage(), e);
    }
  }

  /** Mounts with mount(2), and returns the FUSE descriptor. */
  private static int mount(Path directory) {
    int deviceFd = LibC.INSTANCE.open("/dev/fuse", O_RDWR_CLOEXEC);
    try {
      LibC.INSTANCE.mount(
          SOURCE,
          directory.toString(),
          TYPE,
          new NativeLong(MS_NOSUID_NODEV),
          "fd=" + deviceFd + ",rootmode=40000,user_id=0,group_id=0,allow_other");
      return deviceFd;
    } catch (LastErrorException e) {
      LibC.INSTANCE.close(deviceFd);
      throw e;
    }
  }

  /**
   * Mounts through the helper and returns the FUSE descriptor. It uses posix_spawnp(3), because a
   * child started by Java cannot inherit the socket.
   */
  static int mountWithHelper(String helper, Path directory, Duration timeout) throws IOException {
    int[] sockets = new int[2];
    LibC.INSTANCE.socketpair(AF_UNIX, SOCK_STREAM, 0, sockets);
    try (Memory message = new Memory(CONTROL_OFFSET + CONTROL_BYTES)) {
      IntByReference pid = new IntByReference();
      String options = "nosuid,nodev,fsname=" + SOURCE + ",subtype=" + SOURCE;
      int error =
          LibC.INSTANCE.posix_spawnp(
              pid,
              helper,
              null,
              null,
              new String[] {helper, "-o", options, "--", directory.toString()},
              new String[] {"_FUSE_COMMFD=" + sockets[1]});
      LibC.INSTANCE.close(sockets[1]);
      if (error != 0) {
        throw new IOException(helper + " cannot be started, error " + error);
      }
      if (!awaitReadable(sockets[0], timeout)) {
        LibC.INSTANCE.kill(pid.getValue(), SIGKILL);
        reap(pid.getValue());
        throw new IOException(
            "%s did not mount a FUSE file system at %s within %s"
                .formatted(helper, directory, HumanDuration.format(timeout)));
      }
      message.clear();
      message.setPointer(16, message.share(IOVEC_OFFSET));
      message.setLong(24, 1);
      message.setPointer(32, message.share(CONTROL_OFFSET));
      message.setLong(40, CONTROL_BYTES);
      message.setPointer(IOVEC_OFFSET, message.share(DATA_OFFSET));
      message.setLong(IOVEC_OFFSET + 8, 1);
      int received = LibC.INSTANCE.recvmsg(sockets[0], message, MSG_CMSG_CLOEXEC).intValue();
      reap(pid.getValue());
      if (received != 1 || message.getLong(40) == 0) {
        throw new IOException(helper + " failed to mount a FUSE file system at " + directory);
      }
      return message.getInt(CONTROL_OFFSET + 16);
    } finally {
      LibC.INSTANCE.close(sockets[0]);
    }
  }

  /** Returns whether {@code socket} has data, or has been closed, within {@code timeout}. */
  private static boolean awaitReadable(int socket, Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try (Memory pollfd = new Memory(Integer.BYTES + 2 * Short.BYTES)) {
      pollfd.setInt(0, socket);
      pollfd.setShort(Integer.BYTES, POLLIN);
      while (true) {
        long remainingMillis = Math.max(0, (deadlineNanos - System.nanoTime()) / 1_000_000);
        try {
          return LibC.INSTANCE.poll(pollfd, new NativeLong(1), (int) remainingMillis) > 0;
        } catch (LastErrorException e) {
          if (e.getErrorCode() != EINTR) {
            throw e;
          }
        }
      }
    }
  }

  /** Waits for the helper in the background, because one that hangs in the kernel never exits. */
  private static void reap(int pid) {
    Thread.ofPlatform()
        .daemon()
        .name("reap-" + pid)
        .start(() -> LibC.INSTANCE.waitpid(pid, null, 0));
  }

  /** Unmounts {@code directory} lazily. Programs that still use it get errors. */
  static void unmount(Path directory) throws IOException {
    if (DiskFaultSupport.mayMount()) {
      try {
        LibC.INSTANCE.umount2(directory.toString(), MNT_FORCE_DETACH);
      } catch (LastErrorException e) {
        throw new IOException(directory + " cannot be unmounted: " + e.getMessage(), e);
      }
      return;
    }
    List<String> command = List.of(HELPER, "-u", "-z", "--", directory.toString());
    ExternalCommand.Result result = new ExternalCommand(command, HELPER_TIMEOUT).run();
    if (result.exitCode() != 0) {
      throw new IOException(directory + " cannot be unmounted: " + result.output().strip());
    }
  }

  /**
   * Blocks until the next request arrives and returns its length, or -1 once the file system is
   * unmounted.
   */
  int receive(Pointer request, int maxBytes) {
    while (true) {
      try {
        return LibC.INSTANCE.read(deviceFd, request, new NativeLong(maxBytes)).intValue();
      } catch (LastErrorException e) {
        if (e.getErrorCode() != EINTR && e.getErrorCode() != EAGAIN && e.getErrorCode() != ENOENT) {
          return -1;
        }
      }
    }
  }

  /** Sends a reply. It is dropped if the request was interrupted. */
  void send(Pointer reply, int length) {
    try {
      LibC.INSTANCE.write(deviceFd, reply, new NativeLong(length));
    } catch (LastErrorException _) {
      // The request was interrupted, or the file system is unmounted.
    }
  }

  /** Closes the FUSE descriptor, which fails all pending requests. */
  void closeDevice() {
    LibC.INSTANCE.close(deviceFd);
  }
}
