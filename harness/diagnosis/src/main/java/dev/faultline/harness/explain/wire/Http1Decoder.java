package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import dev.faultline.harness.system.MessageDecoder;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes the requests or the responses of an HTTP/1 connection (RFC 9112). */
final class Http1Decoder extends WireDecoder {

  private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]+) (\\S+) HTTP/1\\.[01]");
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] (\\d{3})(.*)");
  private static final Pattern CHUNK_SIZE = Pattern.compile("(\\p{XDigit}{1,7})(;.*)?");
  private static final int MAX_LINE_BYTES = 16_384;

  private record Request(String method, String target) {}

  /** A part of a body, as a range of the connection's bytes. */
  private record Chunk(int from, int to) {}

  /** The decoder of the requests if this one decodes responses, and otherwise null. */
  private final @Nullable Http1Decoder requestDecoder;

  private final List<Request> requests = new ArrayList<>();

  /** The index of the current request, or of the request that the current response answers. */
  private int exchange;

  /** The offset of the next line. It becomes the position once a message is complete. */
  private int cursor;

  Http1Decoder(byte[] data, @Nullable Http1Decoder requestDecoder, MessageDecoders decoders) {
    super(data, decoders);
    this.requestDecoder = requestDecoder;
  }

  @Override
  boolean decodeNext() {
    cursor = position;
    Matcher first = (requestDecoder == null ? REQUEST_LINE : STATUS_LINE).matcher(readLine(""));
    NavigableMap<String, String> headers = first.matches() ? readHeaders() : null;
    if (headers == null) {
      return false;
    }
    if (requestDecoder == null) {
      Request request = new Request(first.group(1), first.group(2));
      requests.add(request);
      addMessages(request.method, request.target, request.target, readBody(headers, false));
      exchange++;
      return true;
    }
    int status = Integer.parseInt(first.group(1));
    Request request =
        exchange < requestDecoder.requests.size()
            ? requestDecoder.requests.get(exchange)
            : new Request("", "");
    boolean hasBody =
        status >= 200 && status != 204 && status != 304 && !request.method.equals("HEAD");
    addMessages(
        "HTTP " + status,
        headers.getOrDefault("location", first.group(2).strip()),
        status == 200 ? request.target : "",
        hasBody ? readBody(headers, true) : List.of());
    exchange += status >= 200 ? 1 : 0; // An interim response precedes the final one.
    return true;
  }

  /** Returns the next line without its terminator, or {@code ifIncomplete}. */
  private String readLine(String ifIncomplete) {
    for (int at = cursor; at < data.length && at - cursor < MAX_LINE_BYTES; at++) {
      if (data[at] == '\n') {
        String line = new String(data, cursor, at - cursor, StandardCharsets.US_ASCII);
        cursor = at + 1;
        return line.stripTrailing();
      }
    }
    return ifIncomplete;
  }

  /** Returns the header fields by lower-case name, or null if they are incomplete or malformed. */
  private @Nullable NavigableMap<String, String> readHeaders() {
    NavigableMap<String, String> headers = new TreeMap<>();
    for (String line = readLine("?"); !line.isEmpty(); line = readLine("?")) {
      int colon = line.indexOf(':');
      if (colon < 0) {
        return null;
      }
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
    }
    return headers;
  }

  /** Returns the parts of the body that were sent, which may be incomplete. */
  private List<Chunk> readBody(NavigableMap<String, String> headers, boolean isResponse) {
    if (!headers.getOrDefault("transfer-encoding", "").equalsIgnoreCase("chunked")) {
      String length = headers.getOrDefault("content-length", "");
      return List.of(
          readChunk(
              length.matches("\\d{1,9}")
                  ? Integer.parseInt(length)
                  : isResponse ? data.length : 0));
    }
    List<Chunk> chunks = new ArrayList<>();
    Matcher size = CHUNK_SIZE.matcher("");
    while (size.reset(readLine("")).matches()) {
      int length = Integer.parseInt(size.group(1), 16);
      if (length == 0) {
        var unusedTrailers = readHeaders();
        break;
      }
      chunks.add(readChunk(length));
      var unusedTerminator = readLine("");
    }
    return chunks;
  }

  private Chunk readChunk(int length) {
    int from = cursor;
    cursor += Math.min(length, data.length - from);
    return new Chunk(from, cursor);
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
