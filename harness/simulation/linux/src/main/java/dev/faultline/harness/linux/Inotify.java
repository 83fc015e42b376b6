package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Ioctl.FIONREAD;
import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Tells of changes in folders, as an inotify does. It stands on one of the kernel's, which is
 * looked at from time to time: programs change the disk without asking us.
 */
final class Inotify extends Descriptor {

  private static final long LOOK_NANOS = Duration.ofMillis(1).toNanos();
  private static final int MOST_BYTES = 1 << 16;

  private final CLibrary library = new CLibrary();
  private final Scheduler scheduler;
  private final int number;
  private int known;
  private boolean isLookedAt;

  /** Makes one that watches nothing yet. */
  Inotify(LinuxNode owner, Scheduler scheduler) {
    super(owner);
    this.scheduler = scheduler;
    this.number = (int) library.call(SystemCall.INOTIFY_INIT1, OpenDescriptor.FLAGS, 0, 0);
    if (number < 0) {
      throw new IllegalStateException(
          "inotify_init1 failed with errno "
              + -number
              + "; raise the sysctl fs.inotify.max_user_instances");
    }
  }

  /** Watches a file or folder. Returns the number that events have, or a negative error. */
  long add(LinuxThread thread, String path, int events) {
    String place = "/proc/" + thread.tracee.id() + (path.startsWith("/") ? "/root" : "/cwd/");
    byte[] name = (place + path + '\0').getBytes(StandardCharsets.ISO_8859_1);
    FileSystemView view = thread.process().home().view();
    if (view.confinement() == Confinement.LANDLOCK) {
      FileSystemView.Lookup found = PathArgument.resolve(thread, AT_FDCWD, path, false);
      if (found != null && found.crossesPrivate()) {
        name = (view.onHost(found.path()) + "\0").getBytes(StandardCharsets.ISO_8859_1);
      }
    }
    MemorySegment text = library.buffer(name.length).copyFrom(MemorySegment.ofArray(name));
    long added = library.call(SystemCall.INOTIFY_ADD_WATCH, number, text.address(), events);
    if (added >= 0 && !isLookedAt) {
      isLookedAt = true;
      look();
    }
    return added;
  }

  long remove(int watched) {
    return library.call(SystemCall.INOTIFY_RM_WATCH, number, watched, 0);
  }

  private void look() {
    if (!isClosed()) {
      int there = available();
      if (there > known) {
        known = there;
        changed(POLLIN);
      }
      scheduler.after(LOOK_NANOS, this::look);
    }
  }

  @Override
  public int available() {
    MemorySegment length = library.buffer(Integer.BYTES);
    library.call(SystemCall.IOCTL, number, FIONREAD, length.address());
    return length.get(JAVA_INT, 0);
  }

  @Override
  protected int events() {
    return available() == 0 ? 0 : POLLIN;
  }

  @Override
  public int read(ByteBuffer to) {
    int most = Math.min(to.remaining(), MOST_BYTES);
    MemorySegment data = library.buffer(most);
    int count = (int) library.call(SystemCall.READ, number, data.address(), most);
    if (count > 0) {
      to.put(data.asSlice(0, count).asByteBuffer());
    }
    known = available();
    return count == 0 ? -Errno.EINVAL : count;
  }

  @Override
  protected void closing() {
    library.call(SystemCall.CLOSE, number, 0, 0);
  }
}
