package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Poll.POLLRDNORM;
import static dev.faultline.harness.simulation.kernel.Poll.POLLWRNORM;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The emulated kernel object behind a file descriptor that is not a regular file, such as a socket
 * or a pipe. No operation blocks: a caller that must wait registers a watcher and retries.
 */
public abstract class Descriptor {

  /** POLLERR and POLLHUP, which are reported whether or not they were requested. */
  public static final int ALWAYS_REPORTED = POLLERR | POLLHUP;

  /** A listener for changes of a descriptor's readiness. */
  public interface Watcher {

    /**
     * Called when the descriptor's readiness may have changed.
     *
     * @param ready the poll events that are now ready, limited to those that may have changed
     */
    void changed(int ready);
  }

  private final DescriptorOwner owner;
  private final List<Watcher> watchers = new ArrayList<>();
  private boolean isClosed;

  protected Descriptor(DescriptorOwner owner) {
    this.owner = owner;
  }

  public final DescriptorOwner owner() {
    return owner;
  }

  public final boolean isClosed() {
    return isClosed;
  }

  /** Returns the mask of poll events that are ready. Called only while the descriptor is open. */
  protected abstract int events();

  public final int readyEvents() {
    return isClosed ? POLLIN | POLLOUT | POLLHUP : events();
  }

  /**
   * Returns the ready events among {@code events}, plus POLLERR and POLLHUP if set, like {@code
   * revents} in poll(2).
   */
  public final int readyEvents(int events) {
    return withNormFlags(readyEvents()) & (events | ALWAYS_REPORTED);
  }

  /** Adds POLLRDNORM to POLLIN, and POLLWRNORM to POLLOUT. */
  private static int withNormFlags(int ready) {
    return ready
        | ((ready & POLLIN) == 0 ? 0 : POLLRDNORM)
        | ((ready & POLLOUT) == 0 ? 0 : POLLWRNORM);
  }

  public final void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  public final void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }

  /** Notifies all watchers that any event may have changed. */
  protected final void changed() {
    if (!watchers.isEmpty()) {
      notifyWatchers(readyEvents());
    }
  }

  /** Notifies all watchers that only {@code events} may have become ready. */
  protected final void changed(int events) {
    if (!watchers.isEmpty()) {
      notifyWatchers(readyEvents(events));
    }
  }

  /** Notifies all watchers that the events in {@code ready} are ready. */
  public final void notifyWatchers(int ready) {
    List.copyOf(watchers).forEach(watcher -> watcher.changed(withNormFlags(ready)));
  }

  /**
   * Reads as many of the available bytes as fit into {@code to}. See read(2).
   *
   * @return the number of bytes read, 0 at end of file, or a negative errno
   */
  public int read(ByteBuffer to) {
    return -Errno.EINVAL;
  }

  /** Like {@link #read}, but does not consume the data. See MSG_PEEK in recv(2). */
  public int peek(ByteBuffer to) {
    return -Errno.EINVAL;
  }

  /**
   * Writes as many bytes of {@code from} as there is buffer space for. See write(2).
   *
   * @return the number of bytes written, or a negative errno
   */
  public int write(ByteBuffer from) {
    return -Errno.EINVAL;
  }

  /** Returns the number of bytes available for reading, like the FIONREAD ioctl. */
  public int available() {
    return 0;
  }

  public final void close() {
    if (!isClosed) {
      isClosed = true;
      onClose();
      changed();
    }
  }

  /** Releases the descriptor's resources. Called once, when it is closed. */
  protected abstract void onClose();
}
