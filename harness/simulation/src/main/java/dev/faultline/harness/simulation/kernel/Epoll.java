package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.EPOLLET;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLLEXCLUSIVE;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLLONESHOT;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLLWAKEUP;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLL_CTL_ADD;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLL_CTL_DEL;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLL_CTL_MOD;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An emulated epoll instance, which reports which of a set of file descriptors are ready. See
 * epoll(7).
 */
public class Epoll extends Descriptor {

  /** Receives the ready events, like the output array of epoll_wait(2). */
  public interface EventSink {

    /**
     * Receives the events of one ready descriptor.
     *
     * @param fd the file descriptor number under which it was registered
     * @param data the user data ({@code epoll_data}) given at registration
     */
    void add(int fd, long data, int ready);
  }

  /**
   * The key of the interest list. As in Linux, a file can be registered once under each of its
   * descriptor numbers.
   */
  private record InterestKey(int fd, Descriptor file) {}

  /** The only flags that an entry with EPOLLEXCLUSIVE may have. */
  private static final int EXCLUSIVE_FLAGS =
      EPOLLEXCLUSIVE | POLLIN | POLLOUT | ALWAYS_REPORTED | EPOLLWAKEUP | EPOLLET;

  private final Map<InterestKey, Interest> interests = new LinkedHashMap<>();

  /**
   * Whether the last scan found nothing ready and nothing has changed since, so that a scan can be
   * skipped.
   */
  private boolean isKnownIdle;

  public Epoll(DescriptorOwner owner) {
    super(owner);
  }

  private final class Interest implements Watcher {

    private final InterestKey key;
    private int requestedEvents;
    private long userData;

    /** Whether this EPOLLONESHOT entry has fired and is now disabled. */
    private boolean isDisarmed;

    /** Whether an event has occurred since the last report, which EPOLLET requires. */
    private boolean hasPendingEdge;

    Interest(InterestKey key) {
      this.key = key;
      key.file.watch(this);
    }

    int reportableEvents() {
      boolean isSuppressed = isDisarmed || ((requestedEvents & EPOLLET) != 0 && !hasPendingEdge);
      return isSuppressed || key.file.isClosed() ? 0 : key.file.readyEvents(requestedEvents);
    }

    @Override
    public void changed(int ready) {
      isKnownIdle = false;
      hasPendingEdge |= (ready & (requestedEvents | ALWAYS_REPORTED)) != 0;
      if (key.file.isClosed()) {
        interests.remove(key);
      } else if (reportableEvents() != 0) {
        notifyWatchers(POLLIN);
      }
    }

    void markReported() {
      hasPendingEdge = false;
      isDisarmed = (requestedEvents & EPOLLONESHOT) != 0;
    }
  }

  /**
   * Changes the interest list with EPOLL_CTL_ADD (1), EPOLL_CTL_DEL (2) or EPOLL_CTL_MOD (3). See
   * epoll_ctl(2).
   *
   * @param fd the file descriptor number of {@code file}
   * @param data the user data to report with its events
   * @return 0 or a negative errno
   */
  public final int control(int operation, int fd, Descriptor file, int events, long data) {
    InterestKey key = new InterestKey(fd, file);
    Interest entry = interests.get(key);
    switch (operation) {
      case EPOLL_CTL_ADD -> {
        if ((events & EPOLLEXCLUSIVE) != 0
            && (file instanceof Epoll || (events & ~EXCLUSIVE_FLAGS) != 0)) {
          return -Errno.EINVAL;
        }
        if (isReachableFrom(file)) {
          return -Errno.ELOOP;
        }
        if (entry != null) {
          return -Errno.EEXIST;
        }
        entry = new Interest(key);
        interests.put(key, entry);
      }
      case EPOLL_CTL_DEL -> {
        if (entry == null) {
          return -Errno.ENOENT;
        }
        interests.remove(key);
        file.unwatch(entry);
        return 0;
      }
      case EPOLL_CTL_MOD -> {
        if (((events | (entry == null ? 0 : entry.requestedEvents)) & EPOLLEXCLUSIVE) != 0) {
          return -Errno.EINVAL;
        }
        if (entry == null) {
          return -Errno.ENOENT;
        }
      }
      default -> {
        return -Errno.EINVAL;
      }
    }
    entry.requestedEvents = events;
    entry.userData = data;
    entry.isDisarmed = false;
    entry.changed(file.readyEvents(events));
    return 0;
  }

  /** Returns whether {@code file} is this instance, or watches it directly or indirectly. */
  private boolean isReachableFrom(Descriptor file) {
    return file instanceof Epoll other
        && (equals(other)
            || other.interests.keySet().stream().anyMatch(each -> isReachableFrom(each.file)));
  }

  @Override
  protected final int events() {
    if (isKnownIdle) {
      return 0;
    }
    for (Interest interest : interests.values()) {
      if (interest.reportableEvents() != 0) {
        return POLLIN;
      }
    }
    isKnownIdle = true;
    return 0;
  }

  /**
   * Reports up to {@code maxEvents} ready descriptors to {@code sink}, and returns their number.
   * This is epoll_wait(2) with a timeout of zero.
   */
  public final int collectEvents(int maxEvents, EventSink sink) {
    if (isKnownIdle) {
      return 0;
    }
    List<Interest> reported = new ArrayList<>();
    for (Interest interest : interests.values()) {
      int ready = interest.reportableEvents();
      if (ready != 0 && reported.size() < maxEvents) {
        sink.add(interest.key.fd, interest.userData, ready);
        interest.markReported();
        reported.add(interest);
      }
    }
    isKnownIdle = reported.isEmpty();
    if (reported.size()
        == maxEvents) { // More may be ready: rotate so that they come first next time.
      reported.forEach(interest -> {
        interests.remove(interest.key);
        interests.put(interest.key, interest);
      });
    }
    return reported.size();
  }

  @Override
  protected final void onClose() {
    interests.values().forEach(interest -> interest.key.file.unwatch(interest));
    interests.clear();
  }
}
