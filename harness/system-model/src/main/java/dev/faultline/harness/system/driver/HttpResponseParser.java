package dev.faultline.harness.system.driver;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects one HTTP/1.x response as its bytes arrive. */
final class HttpResponseParser {

  private final HttpPartReader reader = new HttpPartReader(/* readsRequests= */ false);
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();
  private final String method;

  /** The received bytes that have not been parsed yet. */
  private ByteBuf input = Unpooled.EMPTY_BUFFER;

  /** The status and header fields of the final response, once they have arrived. */
  private @Nullable HttpResponse head;

  private boolean isComplete;

  /** Creates a parser for the response to a request with {@code method}. */
  HttpResponseParser(String method) {
    this.method = method;
  }

  /**
   * Consumes the first {@code length} bytes of {@code data}, and returns whether the response is
   * complete.
   */
  boolean accept(byte[] data, int length) throws ProtocolException {
    input = Unpooled.copiedBuffer(input, Unpooled.wrappedBuffer(data, 0, length));
    for (HttpObject part; !isComplete && (part = reader.next(input, method)) != null; ) {
      if (part.decoderResult().isFailure()) {
        throw new ProtocolException(
            "invalid response: " + part.decoderResult().cause().getMessage());
      }
      if (part instanceof HttpResponse response && response.status().code() >= 200) {
        head = response; // Interim responses are skipped.
      } else if (part instanceof HttpContent content && head != null) {
        body.writeBytes(ByteBufUtil.getBytes(content.content()));
        isComplete = part instanceof LastHttpContent;
      }
    }
    return isComplete;
  }

  /** Returns whether the response is complete if the server closes the connection now. */
  boolean endsWithConnection() {
    return head != null
        && !isComplete
        && !HttpUtil.isContentLengthSet(head)
        && !HttpUtil.isTransferEncodingChunked(head);
  }

  /** Returns whether the connection can carry another request after the complete response. */
  boolean isPersistent() {
    return isComplete
        && !input.isReadable() // No request would explain further bytes.
        && Objects.requireNonNull(head).protocolVersion().isKeepAliveDefault()
        && HttpUtil.isKeepAlive(head);
  }

  HttpReply response() {
    HttpResponse response = Objects.requireNonNull(head);
    Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    response.headers().names().forEach(name -> headers.put(name, response.headers().getAll(name)));
    return new HttpReply(
        response.status().code(),
        HttpHeaders.of(headers, (name, value) -> true),
        body.toString(StandardCharsets.UTF_8));
  }
}
