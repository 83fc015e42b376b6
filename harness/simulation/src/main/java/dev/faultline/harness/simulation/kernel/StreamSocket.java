package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Poll.POLLRDHUP;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_LINGER;
import static dev.faultline.harness.simulation.kernel.Socket.SO_OOBINLINE;
import static dev.faultline.harness.simulation.kernel.Socket.SO_RCVBUF;
import static dev.faultline.harness.simulation.kernel.Socket.SO_SNDBUF;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * An emulated Linux TCP socket: either a listening socket or one end of a connection. See tcp(7).
 */
public final class StreamSocket extends NetworkSocket {

  // The bounds of the flow-control window: the bytes that may be in flight or unread.
  private static final int MIN_WINDOW_BYTES = 1 << 13;
  private static final int MAX_WINDOW_BYTES = 1 << 18;

  // Half the sizes that getsockopt(2) reports. Linux grows these buffers unless a program sets
  // them.
  private static final int DEFAULT_SNDBUF_BYTES = 1 << 13;
  private static final int DEFAULT_RCVBUF_BYTES = 1 << 16;

  /**
   * The time after which a connection attempt fails with ETIMEDOUT. See tcp_syn_retries in tcp(7).
   */
  private static final long CONNECT_TIMEOUT_NANOS = Duration.ofSeconds(127).toNanos();

  /** The initial delay before the SYN is retransmitted if the listener's accept queue is full. */
  private static final long SYN_RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The duration of TIME_WAIT, during which the side that closed first keeps its port in case of
   * late segments.
   */
  private static final long TIME_WAIT_NANOS = Duration.ofSeconds(60).toNanos();

  private enum State {
    NEW,
    LISTENING,
    CONNECTING,
    REFUSED,
    CONNECTED
  }

  private final Ports<StreamSocket> ports;
  private State state = State.NEW;

  // State of a listening socket.

  private final Queue<StreamSocket> acceptQueue = new ArrayDeque<>();
  private int backlog;

  // State of a connected socket.

  private final TcpFlow outgoing;
  private final ByteQueue received = new ByteQueue();

  /**
   * The number of bytes that the peer has sent and this socket has not read, including bytes in
   * flight.
   */
  private int unread;

  /** The value of {@link #unread} at which the peer must wait. */
  private int windowBytes = MAX_WINDOW_BYTES;

  private @Nullable StreamSocket peer;

  /** Applies call faults to this connection; null if both ends are on the same node. */
  private CallInjector.@Nullable Connection callFaults;

  /** The number of the connection in the trace, or 0 if there is no tracer. */
  private int connectionId;

  private Scheduler.@Nullable Timer connectTimer;

  /** Null unless the socket is connected, with {@link HalfOpenConnections}. */
  private @Nullable TcpTimeouts timeouts;

  private boolean hasForgottenConnection;

  /** The pending errno that the next call reports (SO_ERROR), or 0. */
  private int error;

  /** Whether the successful connect has already been reported to the caller. */
  private boolean isConnectReported;

  private boolean finReceived;
  private boolean isServerSide;
  private boolean sentFinFirst;
  private boolean isReset;
  private boolean isOutputShut;
  private boolean isInputShut;

  private StreamSocket(
      LoopbackNetwork network, Ports<StreamSocket> ports, DescriptorOwner owner, boolean isIpv6) {
    super(network, owner, isIpv6);
    this.ports = ports;
    setOption(SOL_SOCKET, SO_SNDBUF, DEFAULT_SNDBUF_BYTES);
    setOption(SOL_SOCKET, SO_RCVBUF, DEFAULT_RCVBUF_BYTES);
    this.outgoing =
        new TcpFlow(network, this::link, this::resetBothEnds, this::onRetransmittingChanged);
  }

  /** Creates an unconnected TCP socket. */
  public static StreamSocket create(
      LoopbackNetwork network, DescriptorOwner owner, boolean isIpv6) {
    return new StreamSocket(network, network.tcpPorts(), owner, isIpv6);
  }

  /** Creates an unconnected Unix domain stream socket. See {@link SocketPaths}. */
  public static StreamSocket createUnix(LoopbackNetwork network, DescriptorOwner owner) {
    return new StreamSocket(network, network.unixPaths().ports(), owner, false);
  }

  /**
   * Returns the link to the peer's process or, while connecting, to the listener's process. Without
   * a listener, it is the link to the host that will refuse the connection, if that is known.
   */
  private @Nullable Link link() {
    StreamSocket other = peer != null ? peer : listener();
    if (other != null) {
      return LoopbackNetwork.link(owner(), other.owner());
    }
    Host host = network.hostAt(Objects.requireNonNull(remote()).getAddress());
    String target = host == null ? poweredOffTarget() : host.name();
    return target == null ? null : LoopbackNetwork.link(owner(), () -> target);
  }

  /** Returns the node at the remote address if it has no power, and otherwise null. */
  private @Nullable String poweredOffTarget() {
    return network
        .halfOpenConnections()
        .poweredOffNodeAt(ports, this, Objects.requireNonNull(remote()));
  }

  /**
   * Returns the socket listening at the remote address, or null. If several share the port
   * (SO_REUSEPORT), the local port selects one.
   */
  private @Nullable StreamSocket listener() {
    InetSocketAddress to = Objects.requireNonNull(remote());
    List<StreamSocket> listeners = ports.listeners(this, to);
    return listeners.isEmpty() ? null : listeners.get(local().getPort() % listeners.size());
  }

  @Override
  int reservePort(InetAddress host, int port) {
    return ports.bind(this, host, port);
  }

  @Override
  public boolean isListening() {
    return state == State.LISTENING;
  }

  @Override
  protected int events() {
    return switch (state) {
      case NEW -> POLLOUT | POLLHUP;
      case LISTENING -> acceptQueue.isEmpty() ? 0 : POLLIN;
      case CONNECTING -> 0;
      case REFUSED -> POLLIN | POLLOUT | POLLHUP | POLLRDHUP | (error != 0 ? POLLERR : 0);
      case CONNECTED -> {
        boolean isInputClosed = finReceived || isInputShut || isReset;
        boolean isOutputClosed = isOutputShut || isReset;
        yield (isInputClosed || received.size() > 0 ? POLLIN : 0)
            | (isInputClosed ? POLLRDHUP : 0)
            | (isOutputClosed || sendWindow() > 0 ? POLLOUT : 0)
            | (isInputClosed && isOutputClosed ? POLLHUP : 0)
            | (error != 0 ? POLLERR : 0);
      }
    };
  }

  // Listening.

  /**
   * Starts listening with a backlog of {@code backlogSize}. Returns 0 or a negative errno. See
   * listen(2).
   */
  public int listen(int backlogSize) {
    if (state != State.NEW && state != State.LISTENING) {
      return -Errno.EINVAL;
    }
    if (!bindIfUnbound()) {
      return -Errno.EADDRINUSE;
    }
    boolean isTaken =
        ports.onSameHost(this, local().getAddress(), local().getPort()).stream()
            .anyMatch(
                other -> other != this && other.isListening() && !other.canSharePortWith(this));
    if (isTaken) {
      return -Errno.EADDRINUSE;
    }
    state = State.LISTENING;
    backlog = backlogSize;
    return 0;
  }

  /**
   * Removes and returns the next connection in the accept queue, or null if it is empty. See
   * accept(2).
   */
  public @Nullable StreamSocket accept() {
    return acceptQueue.poll();
  }

  private void establishAndQueueForAccept(StreamSocket client) {
    StreamSocket accepted = new StreamSocket(network, ports, owner(), isIpv6());
    accepted.setLocal(Objects.requireNonNull(client.remote()));
    accepted.setRemote(client.local());
    accepted.inheritOptions(this);
    accepted.peer = client;
    accepted.state = State.CONNECTED;
    accepted.isConnectReported = true;
    accepted.isServerSide = true;
    ports.addAccepted(accepted);
    client.peer = accepted;
    client.resizeWindows();
    Link link = client.link();
    accepted.callFaults =
        link == null ? null : network.callInjector().connection(link, accepted::resetBothEnds);
    client.callFaults = accepted.callFaults;

    SocketTracer tracer = network.tracer();
    accepted.connectionId = tracer == null ? 0 : tracer.nextConnection();
    client.connectionId = accepted.connectionId;
    accepted.outgoing.send(0, client::onConnected);
    accepted.startTimeouts();
    acceptQueue.add(accepted);
    changed();
  }

  // Connecting.

  /**
   * Starts a non-blocking connect, whose completion or failure {@link #readyEvents} reports. See
   * connect(2).
   *
   * @return 0 if the attempt has started or an earlier attempt has since succeeded, or a negative
   *     errno
   */
  public int connect(InetSocketAddress to) {
    if (state != State.NEW) {
      return state == State.CONNECTING ? -Errno.EALREADY : finishConnecting();
    }
    if (!network.isReachable(to.getAddress())) {
      return -Errno.EHOSTUNREACH;
    }
    if (!bindIfUnbound()) {
      return -Errno.EADDRNOTAVAIL;
    }
    setRemote(prepareConnect(to));
    state = State.CONNECTING;
    connectTimer =
        network.scheduler().after(CONNECT_TIMEOUT_NANOS, () -> failConnect(Errno.ETIMEDOUT));
    sendSyn(SYN_RETRY_NANOS);
    return 0;
  }

  public boolean isConnecting() {
    return state == State.CONNECTING;
  }

  /**
   * Reports the result of a connection attempt, once. After a failure, the socket can connect
   * again.
   *
   * @return 0 or a negative errno
   */
  public int finishConnecting() {
    if (state == State.CONNECTED && !isConnectReported) {
      isConnectReported = true;
      return 0;
    }
    if (state != State.REFUSED) {
      return -Errno.EISCONN;
    }
    state = State.NEW;
    int errno = takeError();
    return errno == 0 ? -Errno.ECONNABORTED : -errno;
  }

  private void sendSyn(long retryDelayNanos) {
    outgoing.send(
        0,
        () -> {
          StreamSocket server = listener();
          if (state != State.CONNECTING || isClosed()) {
            return;
          }
          if (server == null && poweredOffTarget() == null) {
            failConnect(Errno.ECONNREFUSED);
          } else if (server == null || server.acceptQueue.size() > server.backlog) {
            network.scheduler().after(retryDelayNanos, () -> sendSyn(2 * retryDelayNanos));
          } else {
            server.establishAndQueueForAccept(this);
          }
        });
  }

  private void failConnect(int errno) {
    if (state == State.CONNECTING) {
      state = State.REFUSED;
      error = errno;
      cancelConnectTimer();
      changed();
    }
  }

  private void cancelConnectTimer() {
    if (connectTimer != null) {
      connectTimer.cancel();
      connectTimer = null;
    }
  }

  private void onConnected() {
    if (state == State.CONNECTING) {
      state = State.CONNECTED;
      cancelConnectTimer();
      startTimeouts();
      changed();
    }
  }

  public boolean isConnected() {
    return state == State.CONNECTED;
  }

  /** Returns whether the connection has been reset or shut down in both directions. */
  public boolean isDisconnected() {
    return isReset || (finReceived && isOutputShut);
  }

  /** Returns whether the connection attempt has failed. {@link #takeError} returns the cause. */
  public boolean isRefused() {
    return state == State.REFUSED;
  }

  // Data transfer.

  int sendWindow() {
    return peer == null ? 0 : peer.windowBytes - peer.unread;
  }

  private void resizeWindows() {
    if (peer != null) {
      resizeWindowFor(peer);
      peer.resizeWindowFor(this);
    }
  }

  /** Narrows the window if both ends have chosen small buffers. Linux doubles their values. */
  private void resizeWindowFor(StreamSocket sender) {
    long sendBytes = sender.getOption(SOL_SOCKET, SO_SNDBUF);
    long receiveBytes = getOption(SOL_SOCKET, SO_RCVBUF);
    boolean wasFull = unread >= windowBytes;
    windowBytes =
        sendBytes == DEFAULT_SNDBUF_BYTES || receiveBytes == DEFAULT_RCVBUF_BYTES
            ? MAX_WINDOW_BYTES
            : Math.clamp(2 * (sendBytes + receiveBytes), MIN_WINDOW_BYTES, MAX_WINDOW_BYTES);
    if (wasFull && unread < windowBytes) {
      sender.changed(POLLOUT);
    }
  }

  /** Returns whether a write of {@code bytes} bytes would be accepted in full now. */
  public boolean hasRoomFor(int bytes) {
    return state == State.CONNECTED
        && error == 0
        && !isClosed()
        && !isReset
        && !isOutputShut
        && sendWindow() >= bytes;
  }

  @Override
  public int available() {
    return received.size();
  }

  @Override
  public int takeError() {
    int errno = error;
    error = 0;
    return errno;
  }

  @Override
  public int write(ByteBuffer from) {
    if (error != 0) {
      return -takeError();
    }
    StreamSocket to = peer;
    if (state == State.CONNECTING) {
      return -Errno.EAGAIN;
    }
    if (isClosed() || isReset || isOutputShut || to == null) {
      return -Errno.EPIPE;
    }
    int count = Math.min(from.remaining(), sendWindow());
    if (count <= 0) {
      return from.hasRemaining() ? -Errno.EAGAIN : 0;
    }
    byte[] segment = ByteQueue.take(from, count);
    Runnable arrival = () -> to.onSegment(segment);
    SocketTracer tracer = network.tracer();
    if (tracer != null) {
      arrival = tracer.send(connectionId, !isServerSide, this, to, segment, arrival);
    }
    if (callFaults != null) {
      CallInjector.Action action =
          isServerSide
              ? callFaults.reply()
              : callFaults.request(ByteBuffer.wrap(segment), network.nowNanos());
      if (!action.forwards()) {
        return count;
      }
      outgoing.delayFor(action.delayNanos());
    }
    to.unread += count;
    outgoing.send(count, arrival);
    if (timeouts != null) {
      timeouts.onWrite();
    }
    return count;
  }

  private void onSegment(byte[] segment) {
    if (isClosed() || hasForgottenConnection) {
      sendReset();
    } else if (isInputShut && isOutputShut) { // The socket is effectively closed.
      sendReset();
      reset();
    } else if (!isReset) {
      received.add(segment);
      noteActivityAtBothEnds();
      changed(POLLIN);
    }
  }

  @Override
  public int read(ByteBuffer to) {
    if (received.size() == 0) {
      if (isClosed() || finReceived) {
        return 0;
      }
      if (error != 0) {
        return -takeError();
      }
      if (isInputShut) {
        return 0;
      }
      boolean wouldBlock = state == State.CONNECTING || (state == State.CONNECTED && !isReset);
      return wouldBlock ? -Errno.EAGAIN : state == State.REFUSED || isReset ? 0 : -Errno.ENOTCONN;
    }
    boolean wasFull = unread >= windowBytes;
    int count = received.read(to);
    unread -= count;
    SocketTracer tracer = network.tracer();
    if (tracer != null) {
      tracer.read(connectionId, /* isFromClient= */ isServerSide, this, count);
    }
    if (wasFull && peer != null) {
      peer.changed(POLLOUT);
    }
    return count;
  }

  @Override
  public int peek(ByteBuffer to) {
    return received.size() == 0 ? read(to) : received.peek(to);
  }

  /**
   * Sends a byte of urgent data (MSG_OOB). The byte is dropped unless the peer has set
   * SO_OOBINLINE.
   */
  public int sendUrgent(byte data) {
    StreamSocket to = peer;
    if (to != null && to.getOption(SOL_SOCKET, SO_OOBINLINE) != 0) {
      to.unread++;
      outgoing.send(1, () -> to.onSegment(new byte[] {data}));
    }
    return 1;
  }

  // Timeouts and half-open connections.

  private void startTimeouts() {
    if (network.halfOpenConnections().isEnabled()
        && (link() != null || network.timesOutZeroWindows())) {
      timeouts = new TcpTimeouts(this, outgoing);
      timeouts.reschedule();
    }
  }

  private void rescheduleTimeouts() {
    if (timeouts != null) {
      timeouts.reschedule();
    }
  }

  @Override
  void onOptionChanged() {
    resizeWindows();
    rescheduleTimeouts();
  }

  private void onRetransmittingChanged() {
    if (timeouts != null && !outgoing.isRetransmitting()) {
      timeouts.onActivity();
    }
    rescheduleTimeouts();
  }

  /** Notes that data has arrived, and that its sender gets an acknowledgement. */
  private void noteActivityAtBothEnds() {
    if (timeouts != null) {
      timeouts.onActivity();
    }
    if (peer != null && peer.timeouts != null) {
      peer.timeouts.onActivity();
    }
  }

  /** Returns whether the peer answers the probe, which it may do with an RST. */
  boolean sendKeepaliveProbe() {
    boolean isAnswered = network.allowsRoundTrip(link());
    if (isAnswered && peer != null && peer.hasForgottenConnection) {
      peer.sendReset();
    }
    return isAnswered;
  }

  /** Fails the connection with ETIMEDOUT. */
  void timeOut() {
    forgetConnection();
    error = Errno.ETIMEDOUT;
    changed();
  }

  /** Drops the connection without notifying the peer. Later segments are answered with an RST. */
  void forgetConnection() {
    if (hasForgottenConnection) {
      return;
    }
    hasForgottenConnection = true;
    isReset = true;
    outgoing.stopRetransmitting();
    // A peer that repeats its SYN or probes a zero window provokes an RST once it gets through.
    if (peer != null
        && (peer.isConnecting()
            || peer.sendWindow() <= 0
            || network.halfOpenConnections().isResetWhileIdle(peer))) {
      sendReset();
    }
  }

  boolean hasForgottenConnection() {
    return hasForgottenConnection;
  }

  @Nullable StreamSocket peer() {
    return peer;
  }

  // Shutdown and close.

  /** Shuts down reading, writing or both. Returns 0 or a negative errno. See shutdown(2). */
  public int shutdown(boolean input, boolean output) {
    if (state == State.LISTENING && input) {
      state = State.NEW;
      abortAcceptQueue();
      changed();
      return 0;
    }
    if (state != State.CONNECTED || isDisconnected()) {
      changed(); // Linux wakes waiters even in this case.
      return -Errno.ENOTCONN;
    }
    if (input) {
      isInputShut = true;
    }
    if (output) {
      shutOutput();
    }
    changed();
    return 0;
  }

  private void shutOutput() {
    StreamSocket to = peer;
    if (!isOutputShut && !isReset && to != null) {
      isOutputShut = true;
      sentFinFirst = !finReceived;
      outgoing.send(
          0,
          () -> {
            if (to.hasForgottenConnection) {
              to.sendReset();
              return;
            }
            to.finReceived = true;
            to.changed();
            changed(); // Linux wakes waiters when the FIN is acknowledged.
          });
    }
  }

  void sendReset() {
    StreamSocket to = peer;
    if (to != null) {
      outgoing.send(0, to::reset);
    }
  }

  /** Handles an RST from the peer. */
  private void reset() {
    if (state == State.CONNECTED && !isDisconnected()) {
      isReset = true;
      error = finReceived ? Errno.EPIPE : Errno.ECONNRESET;
      changed();
    }
    failConnect(Errno.ECONNREFUSED);
  }

  /** Returns the name of the node or client at the other end, or null if there is none. */
  public @Nullable String peerName() {
    return peer == null ? null : peer.owner().name();
  }

  /** Resets the connection at both ends at once, as a middlebox can. */
  public void resetBothEnds() {
    reset();
    if (peer != null) {
      peer.reset();
    }
  }

  /**
   * Sends an RST and closes the socket, like a host that does not know the connection or has lost
   * its data.
   */
  public void abort() {
    if (!isClosed()) {
      isOutputShut = true;
      if (!hasForgottenConnection) {
        sendReset();
      }
      close();
    }
  }

  private void abortAcceptQueue() {
    List.copyOf(acceptQueue).forEach(StreamSocket::abort);
    acceptQueue.clear();
  }

  @Override
  protected void onClose() {
    if (callFaults != null && !isServerSide) {
      callFaults.closed();
    }
    cancelConnectTimer();
    rescheduleTimeouts();
    abortAcceptQueue();
    if (hasForgottenConnection) {
      sentFinFirst = false;
    } else if (state == State.CONNECTING
        || received.size() > 0
        || getOption(SOL_SOCKET, SO_LINGER) == 0) {
      sendReset();
      sentFinFirst = false;
    } else {
      shutOutput();
    }
    if (isServerSide && sentFinFirst && !isReset) {
      network.scheduler().after(TIME_WAIT_NANOS, () -> ports.unbind(this));
    } else {
      ports.unbind(this);
    }
  }
}
