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
  private final Map<Integer, Call<?>> callsByStreamId = new LinkedHashMap<>();
  private int lastStreamId = -1;
  private long connectionSendWindow = DEFAULT_WINDOW_BYTES;
  private int initialStreamWindow = DEFAULT_WINDOW_BYTES;

  /** The number of bytes received since the last WINDOW_UPDATE was sent. */
  private int receivedBytes;

  private boolean hasServerSettings;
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
    List.copyOf(callsByStreamId.values()).forEach(call -> call.fail(status, reason));
  }

  /** Closes the connection and fails the other calls, newest first. Replays depend on the order. */
  private void closeAfterFailedCall() {
    isShutdown = true;
    socket.close();
    List<Call<?>> others = List.copyOf(callsByStreamId.values());
    callsByStreamId.clear();
    CallFailure failure =
        new CallFailure(
            "UNAVAILABLE", "the connection was closed after a failed call", hasServerSettings);
    for (Call<?> call : others.reversed()) {
      call.cancelDeadline.run();
      call.onEnd.accept(failure);
    }
  }

  /** One gRPC call, which is an HTTP/2 stream of one or more requests and their responses. */
  final class Call<A> {

    private final int streamId;
    private final Parser<A> parser;
    private final Consumer<A> onResponse;
    private final Consumer<@Nullable CallFailure> onEnd;
    private final Runnable cancelDeadline;
    private final ByteBuf unsentRequestBytes = Unpooled.buffer();
    private final ByteBuf unparsedResponseBytes = Unpooled.buffer();
    private long streamSendWindow = initialStreamWindow;
    private boolean isLastRequestQueued;
    private boolean isReading = true;

    /** The number of bytes received since this stream's last WINDOW_UPDATE was sent. */
    private int unacknowledgedBytes;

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
      this.streamId = lastStreamId;
      this.onResponse = onResponse;
      this.onEnd = onEnd;
      this.cancelDeadline =
          timeout == null
              ? () -> {}
              : loop.schedule(
                  timeout, () -> cancel("DEADLINE_EXCEEDED", "no response before the deadline"));
      callsByStreamId.put(streamId, this);
      out.addHeaders(streamId, loop.scheme(), authority, method.getFullMethodName(), timeout);
    }

    void sendRequest(Message request, boolean isLast) {
      if (!callsByStreamId.containsKey(streamId)) {
        return;
      }
      byte[] message = request.toByteArray();
      unsentRequestBytes
          .writeByte(0)
          .writeInt(message.length)
          .writeBytes(message); // 0: not compressed.
      isLastRequestQueued = isLast;
      send();
      flush();
    }

    /** Ends the requests, after those that are still buffered. */
    void halfClose() {
      isLastRequestQueued = true;
      if (callsByStreamId.containsKey(streamId) && !unsentRequestBytes.isReadable()) {
        var _ = out.add(DATA, END_STREAM, streamId, 0);
        flush();
      }
    }

    /** Writes as much of the buffered requests as the flow-control windows allow. */
    private void send() {
      while (unsentRequestBytes.isReadable()
          && Math.min(connectionSendWindow, streamSendWindow) > 0) {
        int maxBytes =
            (int) Math.min(MAX_FRAME_BYTES, Math.min(connectionSendWindow, streamSendWindow));
        ByteBuf part =
            unsentRequestBytes.readSlice(Math.min(maxBytes, unsentRequestBytes.readableBytes()));
        connectionSendWindow -= part.readableBytes();
        streamSendWindow -= part.readableBytes();
        boolean isLast = isLastRequestQueued && !unsentRequestBytes.isReadable();
        out.add(DATA, isLast ? END_STREAM : 0, streamId, part.readableBytes()).writeBytes(part);
      }
    }

    /** Stops or resumes extending the stream's flow-control window. */
    void setReading(boolean reading) {
      isReading = reading;
      sendWindowUpdateIfDue();
    }

    private void sendWindowUpdateIfDue() {
      if (isReading
          && unacknowledgedBytes > streamWindowBytes / 2
          && callsByStreamId.containsKey(streamId)) {
        out.addIntFrame(WINDOW_UPDATE, streamId, unacknowledgedBytes);
        unacknowledgedBytes = 0;
        flush();
      }
    }

    /** Handles the payload of a DATA frame, which may end in the middle of a message. */
    private void onData(ByteBuf part) throws InvalidProtocolBufferException {
      unacknowledgedBytes += part.readableBytes();
      sendWindowUpdateIfDue();
      unparsedResponseBytes.writeBytes(part);
      while (unparsedResponseBytes.readableBytes() >= MESSAGE_PREFIX_BYTES) {
        int length = unparsedResponseBytes.getInt(unparsedResponseBytes.readerIndex() + 1);
        if (unparsedResponseBytes.readableBytes() < MESSAGE_PREFIX_BYTES + length) {
          break;
        }
        unparsedResponseBytes.skipBytes(MESSAGE_PREFIX_BYTES);
        onResponse.accept(
            parser.parseFrom(ByteBufUtil.getBytes(unparsedResponseBytes.readSlice(length))));
      }
      unparsedResponseBytes.discardReadBytes();
    }

    /** Resets the stream and fails the call, unless it has already ended. */
    void cancel(String status, String reason) {
      if (callsByStreamId.containsKey(streamId)) {
        out.addIntFrame(RST_STREAM, streamId, ERROR_CANCEL);
        flush();
        fail(status, reason);
      }
    }

    private void fail(String status, String reason) {
      finish(new CallFailure(status, reason, hasServerSettings));
    }

    private void finish(@Nullable CallFailure failure) {
      if (callsByStreamId.remove(streamId) != null) {
        cancelDeadline.run();
        if (failure != null && failure.requiresReconnect()) {
          closeAfterFailedCall();
        }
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
    if (hasServerSettings && !out.isEmpty()) {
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
        int streamId = in.readInt() & Integer.MAX_VALUE;
        handleFrame(type, flags, streamId, in.readSlice(size));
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
  private void handleFrame(int type, int flags, int streamId, ByteBuf frame)
      throws Http2Exception, InvalidProtocolBufferException {
    Call<?> call = callsByStreamId.get(streamId);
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
        Http2Headers headers = decoder.decodeHeaders(streamId, frame);
        if (call != null && (flags & END_STREAM) != 0) {
          call.finish(failureFromTrailers(headers));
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
        if (streamId == 0) {
          connectionSendWindow += increment;
        } else if (call != null) {
          call.streamSendWindow += increment;
        }
        callsByStreamId.values().forEach(Call::send);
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
        callsByStreamId
            .values()
            .forEach(call -> call.streamSendWindow += value - initialStreamWindow);
        initialStreamWindow = value;
      }
    }
    out.add(SETTINGS, ACK, 0, 0);
    hasServerSettings = true;
    callsByStreamId.values().forEach(Call::send);
    flush();
  }

  private static @Nullable CallFailure failureFromTrailers(Http2Headers trailers) {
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
