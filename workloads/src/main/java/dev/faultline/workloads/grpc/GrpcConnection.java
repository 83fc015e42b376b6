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

  private static final int HEAD_BYTES = 9;
  private static final int MAX_BYTES = 1 << 14;
  private static final int MESSAGE_HEAD_BYTES = 5;

  private final ClientLoop loop;
  private final String authority;
  private final int streamWindowBytes;
  private final ClientLoop.Wire wire;
  private final Http2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private final ByteBuf in = Unpooled.buffer();
  private final Frames out = new Frames();
  private final Map<Integer, Call<?>> calls = new LinkedHashMap<>();
  private int lastStream = -1;
  private long window = DEFAULT_WINDOW_BYTES;
  private int windowOfStreams = DEFAULT_WINDOW_BYTES;

  /** The number of bytes received since the last WINDOW_UPDATE was sent. */
  private int received;

  private boolean isReady;
  private boolean isOver;

  /**
   * Starts connecting.
   *
   * @param streamWindowBytes how much the server may send on a stream that the client does not read
   */
  GrpcConnection(ClientLoop loop, InetSocketAddress server, int streamWindowBytes) {
    this.streamWindowBytes = streamWindowBytes;
    this.loop = loop;
    this.authority = server.getAddress().getHostAddress() + ":" + server.getPort();
    this.wire = loop.dial(server, this);
  }

  /** Reports whether this connection no longer accepts calls. */
  boolean isOver() {
    return isOver;
  }

  /** Closes the connection, and fails all calls in flight with {@code status}. */
  void close(String status, String why) {
    isOver = true;
    wire.close();
    List.copyOf(calls.values()).forEach(call -> call.fail(status, why));
  }

  /** One gRPC call, which is an HTTP/2 stream of one or more requests and their responses. */
  final class Call<A> {

    private final int stream;
    private final Parser<A> parser;
    private final Consumer<A> responses;
    private final Consumer<@Nullable CallFailure> end;
    private final Runnable noDeadline;
    private final ByteBuf requests = Unpooled.buffer();
    private final ByteBuf response = Unpooled.buffer();
    private long room = windowOfStreams;
    private boolean hasAllRequests;
    private boolean isReading = true;

    /** The number of bytes received since this stream's last WINDOW_UPDATE was sent. */
    private int unacknowledged;

    /**
     * Starts a call.
     *
     * @param timeout null if the call has no deadline
     * @param end called once when the call ends, with null on success
     */
    Call(
        MethodDescriptor<?, A> method,
        @Nullable Duration timeout,
        Consumer<A> responses,
        Consumer<@Nullable CallFailure> end) {
      this.parser = parser(method);
      lastStream += 2;
      this.stream = lastStream;
      this.responses = responses;
      this.end = end;
      this.noDeadline =
          timeout == null
              ? () -> {}
              : loop.after(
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
      while (requests.isReadable() && Math.min(window, room) > 0) {
        int maxBytes = (int) Math.min(MAX_BYTES, Math.min(window, room));
        ByteBuf part = requests.readSlice(Math.min(maxBytes, requests.readableBytes()));
        window -= part.readableBytes();
        room -= part.readableBytes();
        boolean isLast = hasAllRequests && !requests.isReadable();
        out.add(DATA, isLast ? END_OF_STREAM : 0, stream, part.readableBytes()).writeBytes(part);
      }
    }

    /** Stops or resumes extending the stream's flow-control window. */
    void setReading(boolean reading) {
      isReading = reading;
      extendWindow();
    }

    private void extendWindow() {
      if (isReading && unacknowledged > streamWindowBytes / 2 && calls.containsKey(stream)) {
        out.addNumber(WINDOW, stream, unacknowledged);
        unacknowledged = 0;
        flush();
      }
    }

    /** Handles the payload of a DATA frame, which may end in the middle of a message. */
    private void hear(ByteBuf part) throws InvalidProtocolBufferException {
      unacknowledged += part.readableBytes();
      extendWindow();
      response.writeBytes(part);
      while (response.readableBytes() >= MESSAGE_HEAD_BYTES) {
        int length = response.getInt(response.readerIndex() + 1);
        if (response.readableBytes() < MESSAGE_HEAD_BYTES + length) {
          break;
        }
        response.skipBytes(MESSAGE_HEAD_BYTES);
        responses.accept(parser.parseFrom(ByteBufUtil.getBytes(response.readSlice(length))));
      }
      response.discardReadBytes();
    }

    /** Resets the stream and fails the call, unless it has already ended. */
    void cancel(String status, String why) {
      if (calls.containsKey(stream)) {
        out.addNumber(RESET, stream, CANCELLED);
        flush();
        fail(status, why);
      }
    }

    private void fail(String status, String why) {
      end(new CallFailure(status, why, isReady));
    }

    private void end(@Nullable CallFailure failure) {
      if (calls.remove(stream) != null) {
        noDeadline.run();
        end.accept(failure);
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
      wire.send(out.take());
    }
  }

  // Connection events.

  @Override
  public void connected() {
    wire.send(Frames.greeting(streamWindowBytes));
  }

  @Override
  public void broken(String why) {
    close("UNAVAILABLE", why);
  }

  @Override
  public void received(byte[] data, int length) {
    in.writeBytes(data, 0, length);
    try {
      while (in.readableBytes() >= HEAD_BYTES
          && in.readableBytes() >= HEAD_BYTES + in.getUnsignedMedium(in.readerIndex())) {
        int size = in.readUnsignedMedium();
        int type = in.readByte();
        int flags = in.readByte();
        int stream = in.readInt() & Integer.MAX_VALUE;
        take(type, flags, stream, in.readSlice(size));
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
  private void take(int type, int flags, int stream, ByteBuf frame)
      throws Http2Exception, InvalidProtocolBufferException {
    Call<?> call = calls.get(stream);
    switch (type) {
      case DATA -> {
        received += frame.readableBytes();
        if (received > Integer.MAX_VALUE / 2) {
          out.addNumber(WINDOW, 0, received);
          received = 0;
          flush();
        }
        if (call != null) {
          call.hear(frame);
        }
      }
      case HEADERS -> {
        Http2Headers headers = decoder.decodeHeaders(stream, frame);
        if (call != null && (flags & END_OF_STREAM) != 0) {
          call.end(failure(headers));
        }
      }
      case RESET -> {
        if (call != null) {
          call.fail("UNAVAILABLE", "the server reset the stream: " + frame.readInt());
        }
      }
      case SETTINGS -> {
        if ((flags & ACKNOWLEDGED) == 0) {
          takeSettings(frame);
        }
      }
      case PING -> {
        if ((flags & ACKNOWLEDGED) == 0) {
          out.add(PING, ACKNOWLEDGED, 0, frame.readableBytes()).writeBytes(frame);
          loop.after(MAX_PING_ACK_DELAY, this::flush);
        }
      }
      case GO_AWAY -> isOver = true; // Unanswered calls fail when the connection closes.
      case WINDOW -> {
        int more = frame.readInt();
        if (stream == 0) {
          window += more;
        } else if (call != null) {
          call.room += more;
        }
        calls.values().forEach(Call::send);
        flush();
      }
      default -> {} // Other frame types need no action.
    }
  }

  private void takeSettings(ByteBuf settings) {
    while (settings.isReadable()) {
      int name = settings.readUnsignedShort();
      int value = settings.readInt();
      if (name == WINDOW_SETTING) {
        calls.values().forEach(call -> call.room += value - windowOfStreams);
        windowOfStreams = value;
      }
    }
    out.add(SETTINGS, ACKNOWLEDGED, 0, 0);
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
