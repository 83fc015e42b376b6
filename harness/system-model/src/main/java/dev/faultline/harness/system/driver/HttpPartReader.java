package dev.faultline.harness.system.driver;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs Netty's HTTP/1 decoder on a buffer instead of a channel, so that the caller can see where
 * each part of a message ends. It is as lenient as Netty allows.
 */
public final class HttpPartReader extends HttpObjectDecoder {

  private static final int MAX_HEADER_BYTES = 1 << 20;

  private final boolean readsRequests;
  private final List<Object> parts = new ArrayList<>();
  private String requestMethod = "";

  public HttpPartReader(boolean readsRequests) {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_HEADER_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setMaxChunkSize(Integer.MAX_VALUE)
            .setValidateHeaders(false)
            .setStrictLineParsing(false)
            .setUseRfc9112TransferEncoding(false)
            .setAllowDuplicateContentLengths(true));
    this.readsRequests = readsRequests;
  }

  /**
   * Consumes the next part: the head of a message, or a piece of its body, which is a slice of
   * {@code input}. Returns null if more input is needed. A malformed part has a failed {@link
   * HttpObject#decoderResult}, and is the last one.
   *
   * @param requestMethod the method of the request that a response answers
   */
  public @Nullable HttpObject next(ByteBuf input, String requestMethod) {
    this.requestMethod = requestMethod;
    for (int start = -1; parts.isEmpty() && input.isReadable() && input.readerIndex() > start; ) {
      start = input.readerIndex();
      try {
        decode(null, input, parts);
      } catch (Exception e) {
        throw new DecoderException(e);
      }
    }
    return parts.isEmpty() ? null : (HttpObject) parts.removeFirst();
  }

  @Override
  protected boolean isDecodingRequest() {
    return readsRequests;
  }

  @Override
  protected boolean isContentAlwaysEmpty(HttpMessage message) {
    return requestMethod.equals("HEAD") || super.isContentAlwaysEmpty(message);
  }

  /** What follows a switch of protocols is reported as malformed, instead of as raw bytes. */
  @Override
  protected boolean isSwitchingToNonHttp1Protocol(HttpResponse response) {
    return false;
  }

  @Override
  protected HttpMessage createMessage(String[] line) {
    return readsRequests
        ? new DefaultHttpRequest(
            version(line[2]),
            HttpMethod.valueOf(line[0]),
            line[1],
            headersFactory.newHeaders(),
            false)
        : new DefaultHttpResponse(
            version(line[0]),
            HttpResponseStatus.valueOf(Integer.parseInt(line[1]), line[2]),
            headersFactory);
  }

  /** Rejects other protocols with the same syntax, which Netty would accept. */
  private static HttpVersion version(String text) {
    if (!text.startsWith("HTTP/1.")) {
      throw new IllegalArgumentException("expected HTTP/1.x, found \"" + text + "\"");
    }
    return HttpVersion.valueOf(text);
  }

  @Override
  protected HttpMessage createInvalidMessage() {
    return new DefaultHttpResponse(HttpVersion.HTTP_1_0, HttpResponseStatus.BAD_REQUEST);
  }
}
