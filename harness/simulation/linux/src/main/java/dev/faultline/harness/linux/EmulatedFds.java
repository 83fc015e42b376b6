package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Socket.AF_UNIX;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.LoopbackNetwork;

/** Answers all calls on made-up files, and those that make them or wait for them. */
final class EmulatedFds implements SyscallHandler {

  private final SyscallHandler files;
  private final SyscallHandler sockets;
  private final SyscallHandler localSockets;
  private final SyscallHandler messages;
  private final SyscallHandler options = new SocketOptions();
  private final SyscallHandler pipes = new PipeCalls();
  private final SyscallHandler waits;
  private final SyscallHandler timers;
  private final SyscallHandler locks;
  private final SyscallHandler moves;
  private final SyscallHandler changes;

  EmulatedFds(LoopbackNetwork network) {
    ReadWriteCalls transfers = new ReadWriteCalls();
    this.files = new FdCalls(transfers);
    this.moves = new SpliceCalls(transfers);
    this.sockets = new SocketCalls(network);
    this.waits = new PollCalls(network.scheduler()::nowNanos);
    this.changes = new InotifyCalls(network.scheduler());
    this.locks = new LockCalls(network.scheduler());
    this.timers = new TimerFdCalls(network.scheduler());
    UnixSocketNames names = new UnixSocketNames();
    this.localSockets = new UnixSocketCalls(names);
    this.messages = new MessageCalls(transfers, new UnixMessages(transfers, names));
  }

  /** Has {@code table} ask this also where no made-up file is the first argument. */
  void addTo(SyscallTable table) {
    table.put(locks, FLOCK, FCNTL);
    table.put(
        this,
        SOCKET,
        SOCKETPAIR,
        PIPE,
        PIPE2,
        EVENTFD,
        EVENTFD2,
        TIMERFD_CREATE,
        SIGNALFD,
        SIGNALFD4,
        INOTIFY_INIT,
        INOTIFY_INIT1,
        EPOLL_CREATE,
        EPOLL_CREATE1,
        POLL,
        PPOLL,
        SELECT,
        PSELECT6,
        CLOSE_RANGE,
        SENDFILE,
        SPLICE,
        TEE,
        VMSPLICE,
        DUP2,
        DUP3);
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    SyscallHandler family =
        switch (call.kind()) {
          case SOCKET,
              SOCKETPAIR,
              BIND,
              LISTEN,
              CONNECT,
              ACCEPT,
              ACCEPT4,
              SHUTDOWN,
              GETSOCKNAME,
              GETPEERNAME ->
              isLocal(call) ? localSockets : sockets;
          case TIMERFD_CREATE, TIMERFD_SETTIME, TIMERFD_GETTIME -> timers;
          case PIPE, PIPE2, EVENTFD, EVENTFD2, SIGNALFD, SIGNALFD4 -> pipes;
          case SENDTO, SENDMSG, SENDMMSG, RECVFROM, RECVMSG, RECVMMSG -> messages;
          case GETSOCKOPT, SETSOCKOPT -> options;
          case EPOLL_CREATE,
              EPOLL_CREATE1,
              EPOLL_CTL,
              EPOLL_WAIT,
              EPOLL_PWAIT,
              EPOLL_PWAIT2,
              POLL,
              PPOLL,
              SELECT,
              PSELECT6 ->
              waits;
          case SENDFILE, SPLICE, TEE, VMSPLICE -> moves;
          case INOTIFY_INIT, INOTIFY_INIT1, INOTIFY_ADD_WATCH, INOTIFY_RM_WATCH -> changes;
          default -> files;
        };
    return family.answer(call);
  }

  private static boolean isLocal(Call call) {
    if (call.kind() == SOCKET || call.kind() == SOCKETPAIR) {
      return (int) call.argument(0) == AF_UNIX;
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    return file != null && file.what() instanceof UnixSocket;
  }
}
