package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.SystemCall.COPY_FILE_RANGE;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;

import dev.faultline.harness.linux.net.UnixSocket;
import dev.faultline.harness.linux.net.UnixSocketNames;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;

/** Routes the system calls that create, use or poll emulated file descriptors to their handlers. */
final class EmulatedFds implements SyscallHandler {

  private final SyscallHandler files;
  private final SyscallHandler sockets;
  private final SyscallHandler unixSockets;
  private final SyscallHandler messages;
  private final SyscallHandler options = new SocketOptions();
  private final SyscallHandler pipes = new PipeCalls();
  private final SyscallHandler polling;
  private final SyscallHandler timers;
  private final SyscallHandler locks;
  private final SyscallHandler splices;
  private final SyscallHandler inotify;

  EmulatedFds(LoopbackNetwork network) {
    ReadWriteCalls transfers = new ReadWriteCalls();
    this.files = new FdCalls(transfers, network);
    this.splices = new SpliceCalls(transfers);
    this.sockets = new SocketCalls(network);
    this.polling = new PollCalls(network.scheduler()::nowNanos);
    this.inotify = new InotifyCalls(network.scheduler());
    this.locks = new LockCalls(network.scheduler());
    this.timers = new TimerFdCalls(network.scheduler());
    UnixSocketNames names = new UnixSocketNames();
    this.unixSockets = new UnixSocketCalls(names);
    this.messages = new MessageCalls(transfers, new UnixMessages(transfers, names));
  }

  /** Registers the calls that need a handler even if their first argument is not an emulated fd. */
  void registerIn(SyscallTable table) {
    table.registerFallback(locks, FLOCK, FCNTL);
    table.register(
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
        COPY_FILE_RANGE,
        DUP2,
        DUP3);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    SyscallHandler handler =
        switch (call.syscall()) {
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
              isUnixSocket(call) ? unixSockets : sockets;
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
              polling;
          case SENDFILE, SPLICE, TEE, VMSPLICE, COPY_FILE_RANGE -> splices;
          case INOTIFY_INIT, INOTIFY_INIT1, INOTIFY_ADD_WATCH, INOTIFY_RM_WATCH -> inotify;
          default -> files;
        };
    return handler.handle(call);
  }

  private static boolean isUnixSocket(Call call) {
    if (call.syscall() == SOCKET || call.syscall() == SOCKETPAIR) {
      return (int) call.argument(0) == AF_UNIX;
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    return file != null && file.descriptor() instanceof UnixSocket;
  }
}
