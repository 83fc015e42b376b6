package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.IN_DONT_FOLLOW;
import static dev.faultline.harness.linux.abi.Ioctl.FIONREAD;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * An emulated inotify(7) descriptor, backed by a real one in this JVM. Programs change files
 * without stopping, so the real descriptor is polled every virtual millisecond.
 */
final class Inotify extends Descriptor {

  private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(1).toNanos();
  private static final int MAX_READ_BYTES = 1 << 16;

  private final CLibrary libc = new CLibrary();
  private final Scheduler scheduler;
  private final int hostFd;

  /** The queued bytes of which watchers already know. They are notified when there are more. */
  private int reportedBytes;

  private boolean isPolling;

  /** Creates an instance without watches. */
  Inotify(LinuxNode owner, Scheduler scheduler) {
    super(owner);
    this.scheduler = scheduler;
    this.hostFd = (int) libc.call(SystemCall.INOTIFY_INIT1, OpenDescriptor.CREATION_FLAGS, 0, 0);
    if (hostFd < 0) {
      throw new IllegalStateException(
          "inotify_init1 failed with errno "
              + -hostFd
              + "; raise the sysctl fs.inotify.max_user_instances");
    }
  }

  /** Implements inotify_add_watch(2). Returns the watch descriptor or a negated errno. */
  long inotifyAddWatch(LinuxThread thread, String path, int mask) {
    String prefix = "/proc/" + thread.tracee.tid() + (path.startsWith("/") ? "/root" : "/cwd/");
    byte[] name = (prefix + path + '\0').getBytes(StandardCharsets.ISO_8859_1);
    FileSystemView view = thread.process().node().view();
    if (view.container() != null) {
      FileSystemView.Lookup lookup =
          PathArgument.resolve(
              thread,
              AT_FDCWD,
              new String(path.getBytes(StandardCharsets.ISO_8859_1), UTF_8),
              (mask & IN_DONT_FOLLOW) == 0);
      if (lookup == null || path.isEmpty()) {
        return -Errno.ENOENT;
      }
      name = (view.onHost(lookup.path()) + "\0").getBytes(UTF_8);
    } else if (view.confinement() == Confinement.LANDLOCK) {
      FileSystemView.Lookup lookup = PathArgument.resolve(thread, AT_FDCWD, path, false);
      if (lookup != null && lookup.crossesPrivate()) {
        name = (view.onHost(lookup.path()) + "\0").getBytes(StandardCharsets.ISO_8859_1);
      }
    }
    MemorySegment text = libc.buffer(name.length).copyFrom(MemorySegment.ofArray(name));
    long wd = libc.call(SystemCall.INOTIFY_ADD_WATCH, hostFd, text.address(), mask);
    if (wd >= 0 && !isPolling) {
      isPolling = true;
      pollAndReschedule();
    }
    return wd;
  }

  /** Implements inotify_rm_watch(2). */
  long inotifyRmWatch(int wd) {
    return libc.call(SystemCall.INOTIFY_RM_WATCH, hostFd, wd, 0);
  }

  private void pollAndReschedule() {
    if (!isClosed()) {
      int queuedBytes = available();
      if (queuedBytes > reportedBytes) {
        reportedBytes = queuedBytes;
        changed(POLLIN);
      }
      scheduler.after(POLL_INTERVAL_NANOS, this::pollAndReschedule);
    }
  }

  @Override
  public int available() {
    MemorySegment length = libc.buffer(Integer.BYTES);
    libc.call(SystemCall.IOCTL, hostFd, FIONREAD, length.address());
    return length.get(JAVA_INT, 0);
  }

  @Override
  protected int events() {
    return available() == 0 ? 0 : POLLIN;
  }

  @Override
  public int read(ByteBuffer to) {
    int maxBytes = Math.min(to.remaining(), MAX_READ_BYTES);
    MemorySegment data = libc.buffer(maxBytes);
    int count = (int) libc.call(SystemCall.READ, hostFd, data.address(), maxBytes);
    if (count > 0) {
      to.put(data.asSlice(0, count).asByteBuffer());
    }
    reportedBytes = available();
    return count == 0 ? -Errno.EINVAL : count;
  }

  @Override
  protected void onClose() {
    libc.call(SystemCall.CLOSE, hostFd, 0, 0);
  }
}
