package dev.faultline.harness.simulation.kernel;

/** Readiness notification. See poll(2), epoll_ctl(2) and eventfd(2). */
public final class Poll {

  // Events. All but POLLNVAL have an EPOLL counterpart with the same value.
  public static final int POLLIN = 1;
  public static final int POLLPRI = 2;
  public static final int POLLOUT = 4;
  public static final int POLLERR = 8;
  public static final int POLLHUP = 0x10;
  public static final int POLLNVAL = 0x20;
  public static final int POLLRDNORM = 0x40;
  public static final int POLLWRNORM = 0x100;
  public static final int POLLRDHUP = 0x2000;

  // Size and member offsets of struct pollfd.
  public static final int SIZEOF_POLLFD = 8;
  public static final int POLLFD_EVENTS = 4;
  public static final int POLLFD_REVENTS = 6;

  // epoll_create1(2) and epoll_ctl(2).
  public static final int EPOLL_CLOEXEC = 0x80000;
  public static final int EPOLL_CTL_ADD = 1;
  public static final int EPOLL_CTL_DEL = 2;
  public static final int EPOLL_CTL_MOD = 3;

  /** Allows an event to wake only one of the epoll instances that watch a descriptor. */
  public static final int EPOLLEXCLUSIVE = 1 << 28;

  /** Keeps the system from suspending while an event is pending. */
  public static final int EPOLLWAKEUP = 1 << 29;

  /** Reports a descriptor once, then disables it until EPOLL_CTL_MOD rearms it. */
  public static final int EPOLLONESHOT = 1 << 30;

  /** Edge-triggered: reports a descriptor when an event occurs, not for as long as it is ready. */
  public static final int EPOLLET = 1 << 31;

  // Size of struct epoll_event.
  public static final int SIZEOF_EPOLL_EVENT = 12;

  // eventfd(2).
  public static final int EFD_SEMAPHORE = 1;

  private Poll() {}
}
