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
     * @param number the file descriptor number under which it was registered
     * @param data the user data ({@code epoll_data}) given at registration
     */
    void add(int number, long data, int ready);
  }

  /**
   * The key of the interest list. As in Linux, a file can be registered once under each of its
   * descriptor numbers.
   */
  private record Watched(int number, Descriptor file) {}

  /** The only flags that an entry with EPOLLEXCLUSIVE may have. */
  private static final int EXCLUSIVE_FLAGS =
      EPOLLEXCLUSIVE | POLLIN | POLLOUT | ALWAYS_REPORTED | EPOLLWAKEUP | EPOLLET;

  private final Map<Watched, Interest> interests = new LinkedHashMap<>();

  /**
   * Whether the last scan found nothing ready and nothing has changed since, so that a scan can be
   * skipped.
   */
  private boolean isQuiet;

  public Epoll(Owner owner) {
    super(owner);
  }

  private final class Interest implements Watcher {

    private final Watched on;
    private int events;
    private long data;

    /** Whether this EPOLLONESHOT entry has fired and is now disabled. */
    private boolean isSpent;

    /** Whether an event has occurred since the last report, which EPOLLET requires. */
    private boolean hasPendingEdge;

    Interest(Watched on) {
      this.on = on;
      on.file.watch(this);
    }

    int ready() {
      boolean isSuppressed = isSpent || ((events & EPOLLET) != 0 && !hasPendingEdge);
      return isSuppressed || on.file.isClosed() ? 0 : on.file.ready(events);
    }

    @Override
    public void changed(int ready) {
      isQuiet = false;
      hasPendingEdge |= (ready & (events | ALWAYS_REPORTED)) != 0;
      if (on.file.isClosed()) {
        interests.remove(on);
      } else if (ready() != 0) {
        notifyWatchers(POLLIN);
      }
    }

    void markReported() {
      hasPendingEdge = false;
      isSpent = (events & EPOLLONESHOT) != 0;
    }
  }

  /**
   * Changes the interest list with EPOLL_CTL_ADD (1), EPOLL_CTL_DEL (2) or EPOLL_CTL_MOD (3). See
   * epoll_ctl(2).
   *
   * @param number the file descriptor number of {@code file}
   * @param data the user data to report with its events
   * @return 0 or a negative errno
   */
  public final int control(int operation, int number, Descriptor file, int events, long data) {
    Watched on = new Watched(number, file);
    Interest present = interests.get(on);
    switch (operation) {
      case EPOLL_CTL_ADD -> {
        if ((events & EPOLLEXCLUSIVE) != 0
            && (file instanceof Epoll || (events & ~EXCLUSIVE_FLAGS) != 0)) {
          return -Errno.EINVAL;
        }
        if (isReachableFrom(file)) {
          return -Errno.ELOOP;
        }
        if (present != null) {
          return -Errno.EEXIST;
        }
        present = new Interest(on);
        interests.put(on, present);
      }
      case EPOLL_CTL_DEL -> {
        if (present == null) {
          return -Errno.ENOENT;
        }
        interests.remove(on);
        file.unwatch(present);
        return 0;
      }
      case EPOLL_CTL_MOD -> {
        if (((events | (present == null ? 0 : present.events)) & EPOLLEXCLUSIVE) != 0) {
          return -Errno.EINVAL;
        }
        if (present == null) {
          return -Errno.ENOENT;
        }
      }
      default -> {
        return -Errno.EINVAL;
      }
    }
    present.events = events;
    present.data = data;
    present.isSpent = false;
    present.changed(file.ready(events));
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
    if (isQuiet) {
      return 0;
    }
    for (Interest interest : interests.values()) {
      if (interest.ready() != 0) {
        return POLLIN;
      }
    }
    isQuiet = true;
    return 0;
  }

  /**
   * Reports up to {@code maxEvents} ready descriptors to {@code sink}, and returns their number.
   * This is epoll_wait(2) with a timeout of zero.
   */
  public final int collectEvents(int maxEvents, EventSink sink) {
    if (isQuiet) {
      return 0;
    }
    List<Interest> reported = new ArrayList<>();
    for (Interest interest : interests.values()) {
      int ready = interest.ready();
      if (ready != 0 && reported.size() < maxEvents) {
        sink.add(interest.on.number, interest.data, ready);
        interest.markReported();
        reported.add(interest);
      }
    }
    isQuiet = reported.isEmpty();
    if (reported.size()
        == maxEvents) { // More may be ready: rotate so that they come first next time.
      reported.forEach(interest -> {
        interests.remove(interest.on);
        interests.put(interest.on, interest);
      });
    }
    return reported.size();
  }

  @Override
  protected final void closing() {
    interests.values().forEach(interest -> interest.on.file.unwatch(interest));
    interests.clear();
  }
}
