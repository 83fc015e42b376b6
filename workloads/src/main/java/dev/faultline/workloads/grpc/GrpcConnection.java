package dev.faultline.workloads.grpc;

import static dev.faultline.workloads.grpc.Frames.*;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.faultline.workloads.etcd.CallFailure;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC connection over HTTP/2 (RFC 9113). Calls are buffered until the server's SETTINGS frame
 * arrives, so a call that fails before then was definitely never sent.
 */
final class GrpcConnection implements ClientLoop.Listener {

  /**
   * How long a PING acknowledgment may be delayed, so that it can be sent together with a request.
   * Go servers send a ping with each response, and would otherwise have to wake up for each
   * acknowledgment.
   */
  private static final Duration MAX_PING_ACK_DELAY = Duration.ofSeconds(1);

  private static final int FRAME_HEADER_BYTES = 9;
  private static final int MAX_FRAME_BYTES = 1 << 14;
  private static final int MESSAGE_PREFIX_BYTES = 5;

  private final ClientLoop loop;
  private final String authority;
  private final int streamWindowBytes;
  private final ClientLoop.ClientSocket socket;
  private final Http2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private final ByteBuf in = Unpooled.buffer();
  private final Frames out = new Frames();
  private final Map<Integer, Call<?>> calls = new LinkedHashMap<>();
  private int lastStreamId = -1;
  private long connectionSendWindow = DEFAULT_WINDOW_BYTES;
  private int initialStreamWindow = DEFAULT_WINDOW_BYTES;

  /** The number of bytes received since the last WINDOW_UPDATE was sent. */
  private int receivedBytes;

  private boolean isReady;
  private boolean isShutdown;

  /**
   * Starts connecting.
   *
   * @param streamWindowBytes how much the server may send on a stream that the client does not read
   */
  GrpcConnection(ClientLoop loop, InetSocketAddress server, int streamWindowBytes) {
    this.streamWindowBytes = streamWindowBytes;
    this.loop = loop;
    this.authority = server.getAddress().getHostAddress() + ":" + server.getPort();
    this.socket = loop.dial(server, this);
  }

  /** Reports whether this connection no longer accepts calls. */
  boolean isShutdown() {
    return isShutdown;
  }

  /** Closes the connection, and fails all calls in flight with {@code status}. */
  void close(String status, String reason) {
    isShutdown = true;
    socket.close();
    List.copyOf(calls.values()).forEach(call -> call.fail(status, reason));
  }

  /** One gRPC call, which is an HTTP/2 stream of one or more requests and their responses. */
  final class Call<A> {

    private final int stream;
    private final Parser<A> parser;
    private final Consumer<A> onResponse;
    private final Consumer<@Nullable CallFailure> onEnd;
    private final Runnable cancelDeadline;
    private final ByteBuf requests = Unpooled.buffer();
    private final ByteBuf response = Unpooled.buffer();
    private long streamSendWindow = initialStreamWindow;
    private boolean hasAllRequests;
    private boolean isReading = true;

    /** The number of bytes received since this stream's last WINDOW_UPDATE was sent. */
    private int unacknowledged;

    /**
     * Starts a call.
     *
     * @param timeout null if the call has no deadline
     * @param onEnd called once when the call ends, with null on success
     */
    Call(
        MethodDescriptor<?, A> method,
        @Nullable Duration timeout,
        Consumer<A> onResponse,
        Consumer<@Nullable CallFailure> onEnd) {
      this.parser = parser(method);
      lastStreamId += 2;
      this.stream = lastStreamId;
      this.onResponse = onResponse;
      this.onEnd = onEnd;
      this.cancelDeadline =
          timeout == null
              ? () -> {}
              : loop.schedule(
                  timeout, () -> cancel("DEADLINE_EXCEEDED", "no response before the deadline"));
      calls.put(stream, this);
      out.addHeaders(stream, loop.scheme(), authority, method.getFullMethodName(), timeout);
    }

    void request(Message request, boolean isLast) {
      if (!calls.containsKey(stream)) {
        return;
      }
      byte[] message = request.toByteArray();
      requests.writeByte(0).writeInt(message.length).writeBytes(message); // 0: not compressed.
      hasAllRequests = isLast;
      send();
      flush();
    }

    /** Writes as much of the buffered requests as the flow-control windows allow. */
    private void send() {
      while (requests.isReadable() && Math.min(connectionSendWindow, streamSendWindow) > 0) {
        int maxBytes =
            (int) Math.min(MAX_FRAME_BYTES, Math.min(connectionSendWindow, streamSendWindow));
        ByteBuf part = requests.readSlice(Math.min(maxBytes, requests.readableBytes()));
        connectionSendWindow -= part.readableBytes();
        streamSendWindow -= part.readableBytes();
        boolean isLast = hasAllRequests && !requests.isReadable();
        out.add(DATA, isLast ? END_STREAM : 0, stream, part.readableBytes()).writeBytes(part);
      }
    }

    /** Stops or resumes extending the stream's flow-control window. */
    void setReading(boolean reading) {
      isReading = reading;
      extendWindow();
    }

    private void extendWindow() {
      if (isReading && unacknowledged > streamWindowBytes / 2 && calls.containsKey(stream)) {
        out.addIntFrame(WINDOW_UPDATE, stream, unacknowledged);
        unacknowledged = 0;
        flush();
      }
    }

    /** Handles the payload of a DATA frame, which may end in the middle of a message. */
    private void onData(ByteBuf part) throws InvalidProtocolBufferException {
      unacknowledged += part.readableBytes();
      extendWindow();
      response.writeBytes(part);
      while (response.readableBytes() >= MESSAGE_PREFIX_BYTES) {
        int length = response.getInt(response.readerIndex() + 1);
        if (response.readableBytes() < MESSAGE_PREFIX_BYTES + length) {
          break;
        }
        response.skipBytes(MESSAGE_PREFIX_BYTES);
        onResponse.accept(parser.parseFrom(ByteBufUtil.getBytes(response.readSlice(length))));
      }
      response.discardReadBytes();
    }

    /** Resets the stream and fails the call, unless it has already ended. */
    void cancel(String status, String reason) {
      if (calls.containsKey(stream)) {
        out.addIntFrame(RST_STREAM, stream, ERROR_CANCEL);
        flush();
        fail(status, reason);
      }
    }

    private void fail(String status, String reason) {
      finish(new CallFailure(status, reason, isReady));
    }

    private void finish(@Nullable CallFailure failure) {
      if (calls.remove(stream) != null) {
        cancelDeadline.run();
        onEnd.accept(failure);
      }
    }
  }

  /**
   * Returns the protobuf parser for responses. gRPC's own marshaller allocates a buffer for each
   * stream that it reads.
   */
  @SuppressWarnings("unchecked")
  private static <A> Parser<A> parser(MethodDescriptor<?, A> method) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<A>) method.getResponseMarshaller();
    return (Parser<A>)
        ((Message) Objects.requireNonNull(marshaller.getMessagePrototype())).getParserForType();
  }

  private void flush() {
    if (isReady && !out.isEmpty()) {
      socket.send(out.drain());
    }
  }

  // Connection events.

  @Override
  public void connected() {
    socket.send(Frames.connectionPreface(streamWindowBytes));
  }

  @Override
  public void connectionFailed(String reason) {
    close("UNAVAILABLE", reason);
  }

  @Override
  public void received(byte[] data, int length) {
    in.writeBytes(data, 0, length);
    try {
      while (in.readableBytes() >= FRAME_HEADER_BYTES
          && in.readableBytes() >= FRAME_HEADER_BYTES + in.getUnsignedMedium(in.readerIndex())) {
        int size = in.readUnsignedMedium();
        int type = in.readByte();
        int flags = in.readByte();
        int stream = in.readInt() & Integer.MAX_VALUE;
        handleFrame(type, flags, stream, in.readSlice(size));
      }
    } catch (Http2Exception
        | InvalidProtocolBufferException
        | IllegalArgumentException
        | IndexOutOfBoundsException e) {
      close("INTERNAL", "malformed response from the server: " + e.getMessage());
    }
    in.discardReadBytes();
  }

  /**
   * Handles one incoming frame. Padding and CONTINUATION frames are not supported, because gRPC
   * servers do not use them.
   */
  private void handleFrame(int type, int flags, int stream, ByteBuf frame)
      throws Http2Exception, InvalidProtocolBufferException {
    Call<?> call = calls.get(stream);
    switch (type) {
      case DATA -> {
        receivedBytes += frame.readableBytes();
        if (receivedBytes > Integer.MAX_VALUE / 2) {
          out.addIntFrame(WINDOW_UPDATE, 0, receivedBytes);
          receivedBytes = 0;
          flush();
        }
        if (call != null) {
          call.onData(frame);
        }
      }
      case HEADERS -> {
        Http2Headers headers = decoder.decodeHeaders(stream, frame);
        if (call != null && (flags & END_STREAM) != 0) {
          call.finish(failure(headers));
        }
      }
      case RST_STREAM -> {
        if (call != null) {
          call.fail("UNAVAILABLE", "the server reset the stream: " + frame.readInt());
        }
      }
      case SETTINGS -> {
        if ((flags & ACK) == 0) {
          applySettings(frame);
        }
      }
      case PING -> {
        if ((flags & ACK) == 0) {
          out.add(PING, ACK, 0, frame.readableBytes()).writeBytes(frame);
          loop.schedule(MAX_PING_ACK_DELAY, this::flush);
        }
      }
      case GOAWAY -> isShutdown = true; // Unanswered calls fail when the connection closes.
      case WINDOW_UPDATE -> {
        int increment = frame.readInt();
        if (stream == 0) {
          connectionSendWindow += increment;
        } else if (call != null) {
          call.streamSendWindow += increment;
        }
        calls.values().forEach(Call::send);
        flush();
      }
      default -> {} // Other frame types need no action.
    }
  }

  private void applySettings(ByteBuf settings) {
    while (settings.isReadable()) {
      int name = settings.readUnsignedShort();
      int value = settings.readInt();
      if (name == SETTINGS_INITIAL_WINDOW_SIZE) {
        calls.values().forEach(call -> call.streamSendWindow += value - initialStreamWindow);
        initialStreamWindow = value;
      }
    }
    out.add(SETTINGS, ACK, 0, 0);
    isReady = true;
    calls.values().forEach(Call::send);
    flush();
  }

  private static @Nullable CallFailure failure(Http2Headers trailers) {
    CharSequence status = trailers.get("grpc-status");
    if (status == null) {
      return new CallFailure("UNKNOWN", "HTTP status " + trailers.status(), true);
    }
    Status.Code code = Status.fromCodeValue(Integer.parseInt(status.toString())).getCode();
    String message = String.valueOf(trailers.get("grpc-message", "")).replace("+", "%2B");
    return code == Status.Code.OK
        ? null
        : new CallFailure(code.name(), URLDecoder.decode(message, StandardCharsets.UTF_8), true);
  }
}
