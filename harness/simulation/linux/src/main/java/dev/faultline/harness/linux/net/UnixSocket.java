package dev.faultline.harness.linux.net;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Poll.POLLRDHUP;

import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.DescriptorOwner;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * An emulated Unix domain socket. It reaches only processes on the same node, and delivers data
 * without delay. See unix(7).
 */
public final class UnixSocket extends Descriptor {

  /** The capacity of the receive buffer. Senders block when it is full. */
  public static final int BUFFER_BYTES = 212_992;

  private static final int MAX_MESSAGES = 512;

  /** The socket type. */
  public enum Kind {
    /** SOCK_STREAM: connection-oriented, without message boundaries. */
    STREAM,
    /** SOCK_DGRAM: connectionless, with message boundaries. */
    DGRAM,
    /** SOCK_SEQPACKET: connection-oriented, with message boundaries. */
    SEQPACKET
  }

  /** The credentials that SO_PEERCRED reports, as in {@code struct ucred}. */
  public record Ucred(int pid, int uid, int gid) {

    static final Ucred UNKNOWN = new Ucred(0, -1, -1);
  }

  /** The data of one send, with the sender's name and any passed files. */
  static final class Message {

    private final ByteBuffer data;
    final byte[] sender;
    List<OpenFile> files;

    Message(byte[] data, byte[] sender, List<OpenFile> files) {
      this.data = ByteBuffer.wrap(data);
      this.sender = sender;
      this.files = files;
    }

    int size() {
      return data.remaining();
    }
  }

  private final Kind kind;
  private final Queue<Message> received = new ArrayDeque<>();
  private final Queue<UnixSocket> acceptQueue = new ArrayDeque<>();
  private final Map<Integer, Integer> options = new LinkedHashMap<>();
  private byte[] name = {};
  private @Nullable UnixSocket peer;
  private Ucred ownCredentials = Ucred.UNKNOWN;
  private Ucred peerCredentials = Ucred.UNKNOWN;
  private int receivedBytes;

  /** The backlog of listen(2), or -1 if the socket is not listening. */
  private int backlog = -1;

  /** The pending errno, as for SO_ERROR, or 0. */
  private int error;

  private boolean isReadShutdown;
  private boolean isWriteShutdown;

  public UnixSocket(DescriptorOwner owner, Kind kind) {
    super(owner);
    this.kind = kind;
  }

  /** Connects two new sockets to each other, as socketpair(2) does. */
  public static void pair(UnixSocket one, UnixSocket two, Ucred credentials) {
    one.peer = two;
    two.peer = one;
    one.peerCredentials = credentials;
    two.peerCredentials = credentials;
  }

  public Kind kind() {
    return kind;
  }

  public byte[] name() {
    return name;
  }

  void setName(byte[] newName) {
    name = newName;
  }

  public @Nullable UnixSocket peer() {
    return peer;
  }

  public Ucred peerCredentials() {
    return peerCredentials;
  }

  /** Returns an option of level SOL_SOCKET, which is 0 until it is set. */
  public int getOption(int option) {
    return options.getOrDefault(option, 0);
  }

  public void setOption(int option, int value) {
    options.put(option, value);
  }

  /** Returns whether the next message passes files. */
  public boolean hasQueuedFiles() {
    return !received.isEmpty() && !received.element().files.isEmpty();
  }

  public boolean isListening() {
    return backlog >= 0;
  }

  public int takeError() {
    int pendingError = error;
    error = 0;
    return pendingError;
  }

  public boolean isConnectionOriented() {
    return kind != Kind.DGRAM;
  }

  @Override
  protected int events() {
    if (isListening()) {
      return acceptQueue.isEmpty() ? 0 : POLLIN;
    }
    boolean isShutdown = isReadShutdown && isWriteShutdown;
    boolean hasRoom = !isConnectionOriented() || peer == null || peer.hasReceiveBufferSpace();
    return (isReadShutdown ? POLLIN | POLLRDHUP : 0)
        | (received.isEmpty() ? 0 : POLLIN)
        | (hasRoom ? POLLOUT : 0)
        | (isShutdown || (isConnectionOriented() && peer == null) ? POLLHUP : 0)
        | (error != 0 ? POLLERR : 0);
  }

  private boolean hasReceiveBufferSpace() {
    return receivedBytes < BUFFER_BYTES && received.size() < MAX_MESSAGES;
  }

  @Override
  public int available() {
    Message first = received.peek();
    return kind == Kind.STREAM ? receivedBytes : first == null ? 0 : first.size();
  }

  // Connecting.

  /** Implements listen(2). Returns 0 or a negated errno. */
  public int listen(int requestedBacklog, Ucred credentials) {
    if (!isConnectionOriented()) {
      return -Errno.EOPNOTSUPP;
    }
    if (name.length == 0 || peer != null) {
      return -Errno.EINVAL;
    }
    backlog = Math.max(requestedBacklog, 0);
    ownCredentials = credentials;
    return 0;
  }

  /**
   * Connects without blocking. Returns 0 or a negated errno, which is EAGAIN if the backlog is
   * full.
   */
  public int connect(UnixSocket to, Ucred credentials) {
    if (to.kind != kind) {
      return -Errno.EPROTOTYPE;
    }
    if (!isConnectionOriented()) {
      peer = to;
      return 0;
    }
    if (peer != null || isListening()) {
      return peer == null ? -Errno.EINVAL : -Errno.EISCONN;
    }
    if (to.isClosed() || !to.isListening()) {
      return -Errno.ECONNREFUSED;
    }
    if (to.acceptQueue.size() > to.backlog) {
      return -Errno.EAGAIN;
    }
    UnixSocket accepted = new UnixSocket(to.owner(), kind);
    accepted.name = to.name;
    pair(this, accepted, to.ownCredentials);
    accepted.peerCredentials = credentials;
    to.acceptQueue.add(accepted);
    to.changed(POLLIN);
    return 0;
  }

  public void disconnect() {
    peer = null;
  }

  /** Dequeues a pending connection, or returns null. */
  public @Nullable UnixSocket accept() {
    UnixSocket next = acceptQueue.poll();
    if (next != null) {
      changed(POLLOUT); // A connect may be waiting for space in the backlog.
    }
    return next;
  }

  // Sending.

  /**
   * Sends without blocking to {@code to}, or to the peer if that is null.
   *
   * @return the number of bytes sent, or a negated errno
   */
  public int send(ByteBuffer from, List<OpenFile> files, @Nullable UnixSocket to) {
    UnixSocket target = to == null ? peer : to;
    if (error != 0 && !(kind == Kind.STREAM && isWriteShutdown)) {
      return -takeError();
    }
    if (isWriteShutdown) {
      return -Errno.EPIPE;
    }
    if (target == null) {
      return -Errno.ENOTCONN;
    }
    if (target.isClosed() || target.isReadShutdown) {
      return isConnectionOriented() || !target.isClosed() ? -Errno.EPIPE : -Errno.ECONNREFUSED;
    }
    int size = from.remaining();
    if (kind != Kind.STREAM && size > BUFFER_BYTES) {
      return -Errno.EMSGSIZE;
    }
    int room = target.hasReceiveBufferSpace() ? BUFFER_BYTES - target.receivedBytes : 0;
    if (room <= 0 || (kind != Kind.STREAM && size > room)) {
      return -Errno.EAGAIN;
    }
    byte[] data = new byte[Math.min(size, room)];
    from.get(data);
    if (data.length > 0 || kind != Kind.STREAM) {
      files.forEach(OpenFile::retain);
      target.received.add(new Message(data, name, files));
      target.receivedBytes += data.length;
      target.changed(POLLIN);
    }
    return data.length;
  }

  @Override
  public int write(ByteBuffer from) {
    return send(from, List.of(), null);
  }

  // Receiving.

  /** The details of a received message, apart from its data. */
  public static final class Received {
    public byte[] sender = {};
    public List<OpenFile> files = List.of();

    /** The full length of the message, before any truncation. */
    public int length;
  }

  /**
   * Receives without blocking. A stream read never merges a message that carries files with others.
   *
   * @param peek whether to leave the data queued
   * @return the number of bytes received, 0 at end of file, or a negated errno
   */
  public int receive(ByteBuffer to, boolean peek, Received result) {
    if (kind != Kind.STREAM && error != 0) {
      return -takeError();
    }
    if (received.isEmpty()) {
      boolean isUnconnected = isConnectionOriented() && peer == null && !isReadShutdown;
      return error != 0
          ? -takeError()
          : isReadShutdown ? 0 : isUnconnected ? -Errno.EINVAL : -Errno.EAGAIN;
    }
    int before = to.position();
    for (Message next : List.copyOf(received)) {
      int done = to.position() - before;
      if (done > 0 && (!next.files.isEmpty() || !to.hasRemaining())) {
        break;
      }
      result.length = next.size();
      result.sender = next.sender;
      result.files = next.files;
      int count = Math.min(to.remaining(), next.size());
      to.put(to.position(), next.data, next.data.position(), count);
      to.position(to.position() + count);
      if (!peek) {
        consume(next, count);
      }
      if (kind != Kind.STREAM || !result.files.isEmpty()) {
        break;
      }
    }
    return to.position() - before;
  }

  /** Removes the bytes that were read from the queue, or a whole datagram, and wakes senders. */
  private void consume(Message queueHead, int bytesRead) {
    boolean hadRoom = hasReceiveBufferSpace();
    int taken = kind == Kind.STREAM ? bytesRead : queueHead.size();
    queueHead.data.position(queueHead.data.position() + taken);
    queueHead.files = List.of(); // Files are delivered only once.
    receivedBytes -= taken;
    if (queueHead.size() == 0) {
      received.remove();
      if (peer != null) {
        peer.changed(POLLOUT);
      }
    }
    if (!hadRoom && hasReceiveBufferSpace()) {
      changed(POLLOUT);
    }
  }

  /** Releases the passed files, which a plain read(2) discards. */
  private static void releaseFiles(Received result) {
    List.copyOf(result.files).forEach(OpenFile::release);
  }

  @Override
  public int read(ByteBuffer to) {
    Received result = new Received();
    int count = receive(to, /* peek= */ false, result);
    releaseFiles(result);
    return count;
  }

  @Override
  public int peek(ByteBuffer to) {
    return receive(to, /* peek= */ true, new Received());
  }

  // Shutdown and close.

  /** Implements shutdown(2) for either direction or both. Returns 0. */
  public int shutdown(boolean input, boolean output) {
    isReadShutdown |= input;
    isWriteShutdown |= output;
    if (isConnectionOriented() && peer != null) {
      peer.isReadShutdown |= output;
      peer.isWriteShutdown |= input;
      peer.changed();
    }
    changed();
    return 0;
  }

  @Override
  protected void onClose() {
    for (UnixSocket each : acceptQueue) {
      Objects.requireNonNull(each.peer).error = Errno.ECONNRESET;
      each.close();
    }
    if (isConnectionOriented() && peer != null) {
      if (!received.isEmpty()) {
        peer.error = Errno.ECONNRESET;
      }
      peer.isReadShutdown = true;
      peer.isWriteShutdown = true;
      peer.changed();
    }
    received.forEach(message -> message.files.forEach(OpenFile::release));
    received.clear();
  }
}
