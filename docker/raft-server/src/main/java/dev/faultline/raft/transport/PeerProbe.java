package dev.faultline.raft.transport;

import dev.faultline.raft.tls.TlsConnection;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import dev.faultline.raft.transport.Handshake.ProtocolException;
import dev.faultline.raft.transport.PeerLink.NameLookup;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Pings a node's peer port through a given address. Stateless and thread-safe. Each call opens a
 * new connection.
 *
 * <p>To test whether node n1 can reach node n2, pass the address that n1 uses for n2, which is the
 * link's proxy. The response comes from n2's own acceptor, so a proxy that merely accepts
 * connections, or the kernel of a paused node, is not mistaken for a working link.
 */
public final class PeerProbe {

  /** An upper bound on the size of a response. */
  private static final int MAX_RESPONSE_BYTES = 512;

  private PeerProbe() {}

  /**
   * Connects to {@code address}, sends a ping, and returns the time in nanoseconds from the first
   * byte sent to the response. With TLS, it returns the longer of the handshake time and the ping
   * time, because a stall may affect either. This method blocks, and is suitable for a virtual
   * thread.
   *
   * @param paddingBytes the number of padding bytes in the ping, at most 8,000,000
   * @throws SocketTimeoutException if no response arrives in time
   */
  public static long ping(
      InetSocketAddress address, int paddingBytes, Duration timeout, @Nullable SSLContext tls)
      throws IOException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try (var connection = new Socket()) {
      connection.setTcpNoDelay(true);
      connection.connect(NameLookup.lookUp(address), remainingMillis(deadlineNanos));
      if (tls == null) {
        return roundTrip(connection, deadlineNanos, paddingBytes);
      }
      connection.setSoTimeout(remainingMillis(deadlineNanos));
      try (TlsConnection secured = TlsConnection.handshake(connection, tls)) {
        return Math.max(
            secured.handshakeNanos(), roundTrip(secured.socket(), deadlineNanos, paddingBytes));
      }
    }
  }

  /**
   * Sends the hello and the ping together. Otherwise a stall during the hello exchange would not be
   * measured.
   */
  private static long roundTrip(Socket connection, long deadlineNanos, int paddingBytes)
      throws IOException {
    long sentNanos = System.nanoTime();
    ByteBuf bytes = Unpooled.buffer();
    new Handshake.Hello(Handshake.VERSION, Handshake.PROBE, 0, null, null).write(bytes);
    PeerFrame ping = new PeerFrame.Ping(sentNanos, paddingBytes);
    var frame = ByteBuffer.allocate(FrameCodec.sizeBytes(ping));
    FrameCodec.write(frame, ping);
    bytes.writeBytes(frame.flip());
    bytes.readBytes(connection.getOutputStream(), bytes.readableBytes());
    while (!Handshake.readResponse(bytes)) {
      receive(connection, deadlineNanos, bytes);
    }
    PeerFrame response = FrameCodec.read(bytes, FrameCodec.NO_MESSAGES);
    while (response == null) {
      receive(connection, deadlineNanos, bytes);
      response = FrameCodec.read(bytes, FrameCodec.NO_MESSAGES);
    }
    long receivedNanos = System.nanoTime();
    if (!response.equals(new PeerFrame.Pong(sentNanos))) {
      throw new ProtocolException("the ping was not answered");
    }
    return receivedNanos - sentNanos;
  }

  /**
   * Reads more bytes, waiting no longer than the probe's overall deadline, however slowly they
   * arrive.
   */
  private static void receive(Socket connection, long deadlineNanos, ByteBuf bytes)
      throws IOException {
    connection.setSoTimeout(remainingMillis(deadlineNanos));
    if (bytes.writeBytes(connection.getInputStream(), MAX_RESPONSE_BYTES) < 0) {
      throw new IOException("the connection was closed before the ping was answered");
    }
  }

  private static int remainingMillis(long deadlineNanos) throws SocketTimeoutException {
    long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (millis <= 0) {
      throw new SocketTimeoutException("no answer in time");
    }
    return (int) Math.min(millis, Integer.MAX_VALUE);
  }
}
