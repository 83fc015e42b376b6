package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import dev.faultline.harness.system.MessageDecoder;
import dev.faultline.harness.system.driver.HttpPartReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decodes the requests or the responses of an HTTP/1 connection (RFC 9112). */
final class Http1Decoder extends WireDecoder {

  private record Request(String method, String target) {}

  /** A part of a body, as a range of the connection's bytes. */
  private record Chunk(int from, int to) {}

  /** The decoder of the requests if this one decodes responses, and otherwise null. */
  private final @Nullable Http1Decoder requestDecoder;

  private final List<Request> requests = new ArrayList<>();

  /** The index of the current request, or of the request that the current response answers. */
  private int exchange;

  /** The offset after the last valid part. It becomes the position once a message is complete. */
  private int cursor;

  private final HttpPartReader reader;
  private final ByteBuf input;

  Http1Decoder(byte[] data, @Nullable Http1Decoder requestDecoder, MessageDecoders decoders) {
    super(data, decoders);
    this.requestDecoder = requestDecoder;
    this.reader = new HttpPartReader(/* readsRequests= */ requestDecoder == null);
    this.input = Unpooled.wrappedBuffer(data);
  }

  @Override
  boolean decodeNext() {
    Request request =
        requestDecoder != null && exchange < requestDecoder.requests.size()
            ? requestDecoder.requests.get(exchange)
            : new Request("", "");
    HttpObject first = reader.next(input, request.method);
    if (first == null || first.decoderResult().isFailure()) {
      return false;
    }
    cursor = input.readerIndex();
    switch (first) {
      case HttpRequest head -> {
        requests.add(new Request(head.method().name(), head.uri()));
        addMessages(head.method().name(), head.uri(), head.uri(), readBody(request));
        exchange++;
      }
      case HttpResponse head -> {
        int status = head.status().code();
        addMessages(
            "HTTP " + status,
            head.headers().get("location", head.status().reasonPhrase()),
            status == 200 ? request.target : "",
            readBody(request));
        exchange += status >= 200 ? 1 : 0; // An interim response precedes the final one.
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Returns the parts of the body that were sent, which may be incomplete. */
  private List<Chunk> readBody(Request answered) {
    List<Chunk> chunks = new ArrayList<>();
    while (true) {
      HttpObject part = reader.next(input, answered.method);
      if (part != null && part.decoderResult().isFailure()) {
        return chunks;
      }
      cursor = input.readerIndex();
      if (part instanceof HttpContent piece && piece.content().isReadable()) {
        int from = piece.content().arrayOffset(); // The content is a slice of the data.
        chunks.add(new Chunk(from, from + piece.content().readableBytes()));
      }
      if (part == null || part instanceof LastHttpContent) {
        return chunks;
      }
    }
  }

  /**
   * Adds a request or a response. Each further chunk of its body is a message of its own, because a
   * streamed body can last for the whole run.
   *
   * @param target the target of the request; empty if the body is not offered to the systems'
   *     decoders
   */
  private void addMessages(String type, String details, String target, List<Chunk> body) {
    int start = position;
    position = cursor;
    if (!target.isEmpty() && addDecodedBody(target, body)) {
      return;
    }
    Chunk first = body.isEmpty() ? new Chunk(cursor, cursor) : body.getFirst();
    addMessage(first.to, first.to - start, exchange, type, details + " " + text(first));
    for (Chunk chunk : body.stream().skip(1).toList()) {
      addMessage(chunk.to, chunk.to - chunk.from, exchange, type, "(continued) " + text(chunk));
    }
  }

  private String text(Chunk chunk) {
    return ByteText.of(Arrays.copyOfRange(data, chunk.from, chunk.to))
        .replaceFirst("(\\\\r)?\\\\n$", "");
  }

  /** Adds the messages in a body, and returns whether a decoder recognized it. */
  private boolean addDecodedBody(String target, List<Chunk> body) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    NavigableMap<Integer, Chunk> byOffset = new TreeMap<>();
    for (Chunk chunk : body) {
      byOffset.put(joined.size(), chunk);
      joined.write(data, chunk.from, chunk.to - chunk.from);
    }
    Optional<List<MessageDecoder.Decoded>> messages =
        decoders.decodeHttpBody(target, requestDecoder == null, joined.toByteArray());
    for (MessageDecoder.Decoded message : messages.orElse(List.of())) {
      var last = Objects.requireNonNull(byOffset.floorEntry(message.end() - 1));
      int end = last.getValue().from + message.end() - last.getKey();
      addMessage(end, message.sizeBytes(), exchange, message.type(), message.details());
    }
    return messages.isPresent();
  }
}
