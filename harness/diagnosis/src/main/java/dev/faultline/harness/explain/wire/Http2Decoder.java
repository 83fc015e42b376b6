package dev.faultline.harness.explain.wire;

import com.google.common.primitives.Bytes;
import dev.faultline.harness.ByteText;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one direction of an HTTP/2 connection (RFC 9113), and the gRPC calls on it. Frames for
 * settings, pings and flow control yield no messages.
 */
final class Http2Decoder extends WireDecoder {

  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int FRAME_HEADER_BYTES = 9;
  private static final int PRIORITY_BYTES = 5;

  /** The prefix of a gRPC message: a compression flag, and the length as four bytes. */
  private static final int GRPC_PREFIX_BYTES = 5;

  // Frame types.
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int CONTINUATION = 9;

  // Flags.
  private static final int END_HEADERS = 0x4;
  private static final int PADDED = 0x8;
  private static final int PRIORITY = 0x20;

  /** The decoder of the requests if this one decodes responses, and otherwise null. */
  private final @Nullable Http2Decoder requestDecoder;

  private final Http2HeadersDecoder hpack = new DefaultHttp2HeadersDecoder(false, 1 << 20);

  /** The path of each gRPC call, by stream. Both directions share this map. */
  private final Map<Integer, String> grpcPaths;

  /** The bytes of each stream's incomplete gRPC message. */
  private final Map<Integer, byte[]> unfinished = new LinkedHashMap<>();

  private byte[] headerBlock = new byte[0];

  Http2Decoder(byte[] data, @Nullable Http2Decoder requestDecoder, MessageDecoders decoders) {
    super(data, decoders);
    this.requestDecoder = requestDecoder;
    this.grpcPaths = requestDecoder == null ? new LinkedHashMap<>() : requestDecoder.grpcPaths;
    this.position = requestDecoder == null ? PREFACE.length : 0;
  }

  static boolean hasPreface(byte[] data) {
    return data.length >= PREFACE.length
        && Arrays.equals(data, 0, PREFACE.length, PREFACE, 0, PREFACE.length);
  }

  @Override
  boolean decodeNext() {
    int from = position + FRAME_HEADER_BYTES;
    if (from > data.length) {
      return false;
    }
    ByteBuffer frame = ByteBuffer.wrap(data);
    int end = from + (frame.getInt(position) >>> Byte.SIZE);
    int type = data[position + 3];
    int flags = data[position + 4];
    int stream = frame.getInt(position + 5) & Integer.MAX_VALUE;
    if (end > data.length) {
      return false;
    }
    int to = end;
    if ((type == DATA || type == HEADERS) && (flags & PADDED) != 0 && from < end) {
      to -= Byte.toUnsignedInt(data[from++]);
    }
    from += type == HEADERS && (flags & PRIORITY) != 0 ? PRIORITY_BYTES : 0;
    if (from > to) {
      return false;
    }
    byte[] payload = Arrays.copyOfRange(data, from, to);
    switch (type) {
      case DATA -> onData(stream, payload, end);
      case RST_STREAM ->
          addMessage(end, payload.length, stream, "RST_STREAM", grpcMethodName(stream));
      case HEADERS, CONTINUATION -> {
        headerBlock = Bytes.concat(headerBlock, payload);
        if ((flags & END_HEADERS) != 0 && !onHeaderBlock(stream, end)) {
          return false;
        }
      }
      default -> {}
    }
    position = end;
    return true;
  }

  /** Decodes the accumulated header block. Returns false if it is malformed. */
  private boolean onHeaderBlock(int stream, int frameEndOffset) {
    int size = headerBlock.length;
    Http2Headers headers;
    try {
      headers = hpack.decodeHeaders(stream, Unpooled.wrappedBuffer(headerBlock));
    } catch (Http2Exception _) {
      return false;
    }
    headerBlock = new byte[0];
    String status = printableHeaderValue(headers, "grpc-status");
    if (requestDecoder == null
        && printableHeaderValue(headers, "content-type").startsWith("application/grpc")) {
      grpcPaths.put(stream, printableHeaderValue(headers, ":path"));
    } else if (!status.isEmpty() && !status.equals("0")) {
      String details = "status " + status + ": " + printableHeaderValue(headers, "grpc-message");
      addMessage(frameEndOffset, size, stream, grpcMethodName(stream) + " error", details);
    } else if (!grpcPaths.containsKey(stream) && requestDecoder == null) {
      addMessage(
          frameEndOffset,
          size,
          stream,
          printableHeaderValue(headers, ":method"),
          printableHeaderValue(headers, ":path"));
    } else if (!grpcPaths.containsKey(stream)) {
      addMessage(
          frameEndOffset,
          size,
          stream,
          "HTTP " + printableHeaderValue(headers, ":status"),
          printableHeaderValue(headers, "location"));
    }
    return true;
  }

  private static String printableHeaderValue(Http2Headers headers, String name) {
    return ByteText.of(
        Objects.toString(headers.get(name), "").getBytes(StandardCharsets.ISO_8859_1));
  }

  private String grpcMethodName(int stream) {
    String path = grpcPaths.getOrDefault(stream, "");
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private void onData(int stream, byte[] payload, int frameEndOffset) {
    String path = grpcPaths.get(stream);
    if (path == null) {
      if (payload.length > 0) {
        addMessage(frameEndOffset, payload.length, stream, "DATA", ByteText.of(payload));
      }
      return;
    }
    ByteBuffer bytes =
        ByteBuffer.wrap(Bytes.concat(unfinished.getOrDefault(stream, new byte[0]), payload));
    while (bytes.remaining() >= GRPC_PREFIX_BYTES) {
      int length = bytes.getInt(bytes.position() + 1);
      if (length < 0 || length > bytes.remaining() - GRPC_PREFIX_BYTES) {
        break;
      }
      byte[] message = new byte[length];
      bytes.position(bytes.position() + GRPC_PREFIX_BYTES).get(message);
      addMessage(
          frameEndOffset,
          length,
          stream,
          grpcMethodName(stream) + (requestDecoder == null ? "" : " response"),
          decoders.decodeGrpcMessage(path, requestDecoder == null, message));
    }
    unfinished.put(stream, Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit()));
  }
}
