package dev.faultline.harness.system.driver;

import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses one HTTP/1.x response as its bytes arrive. See RFC 9112. */
final class HttpResponseParser {

  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.(\\d) (\\d{3})( .*)?");
  private static final int MAX_LINE_BYTES = 1 << 16;

  private enum State {
    STATUS,
    HEADERS,
    BODY,
    BODY_UNTIL_CLOSE,
    CHUNK_SIZE,
    CHUNK,
    CHUNK_END,
    TRAILERS,
    DONE
  }

  private final boolean isHeadRequest;
  private final StringBuilder line = new StringBuilder();
  private final Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();
  private State state = State.STATUS;
  private int status;
  private boolean isPersistent;

  /** The number of bytes that remain of the body or of the current chunk. */
  private long remaining;

  /** Creates a parser for the response to a request with {@code method}. */
  HttpResponseParser(String method) {
    this.isHeadRequest = method.equals("HEAD");
  }

  /**
   * Consumes the first {@code length} bytes of {@code data}, and returns whether the response is
   * complete.
   */
  boolean accept(byte[] data, int length) throws ProtocolException {
    for (int at = 0; at < length; ) {
      switch (state) {
        case DONE -> {
          isPersistent = false; // No request explains the extra bytes.
          return true;
        }
        case BODY_UNTIL_CLOSE -> {
          body.write(data, at, length - at);
          at = length;
        }
        case BODY, CHUNK -> {
          int count = (int) Math.min(remaining, length - at);
          body.write(data, at, count);
          at += count;
          remaining -= count;
          if (remaining == 0) {
            state = state == State.BODY ? State.DONE : State.CHUNK_END;
          }
        }
        case STATUS, HEADERS, CHUNK_SIZE, CHUNK_END, TRAILERS -> acceptLineByte(data[at++]);
      }
    }
    return state == State.DONE;
  }

  private void acceptLineByte(byte next) throws ProtocolException {
    if (next == '\n') {
      String text = line.toString().stripTrailing();
      line.setLength(0);
      state = parseLine(text);
    } else if (line.length() < MAX_LINE_BYTES) {
      line.append((char) Byte.toUnsignedInt(next));
    } else {
      throw new ProtocolException("a line of the response is too long");
    }
  }

  /** Consumes a complete line, and returns the next state. */
  private State parseLine(String text) throws ProtocolException {
    return switch (state) {
      case STATUS -> parseStatusLine(text);
      case HEADERS -> text.isEmpty() ? finishHeaders() : parseHeaderLine(text);
      case CHUNK_SIZE -> {
        remaining = parseLength(text.split(";", 2)[0].strip(), 16);
        yield remaining == 0 ? State.TRAILERS : State.CHUNK;
      }
      case CHUNK_END -> {
        if (!text.isEmpty()) {
          throw new ProtocolException("a chunk is longer than its declared size");
        }
        yield State.CHUNK_SIZE;
      }
      case TRAILERS -> text.isEmpty() ? State.DONE : State.TRAILERS;
      case BODY, BODY_UNTIL_CLOSE, CHUNK, DONE -> throw new IllegalStateException(state.name());
    };
  }

  private State parseStatusLine(String text) throws ProtocolException {
    Matcher parts = STATUS_LINE.matcher(text);
    if (!parts.matches()) {
      throw new ProtocolException("invalid status line: \"" + text + "\"");
    }
    isPersistent = !parts.group(1).equals("0");
    status = Integer.parseInt(parts.group(2));
    return State.HEADERS;
  }

  private State parseHeaderLine(String text) {
    int colon = text.indexOf(':');
    if (colon > 0 && !Character.isWhitespace(text.charAt(0))) {
      headers
          .computeIfAbsent(text.substring(0, colon).strip(), unused -> new ArrayList<>())
          .add(text.substring(colon + 1).strip());
    }
    return State.HEADERS;
  }

  /** Determines the length of the body; see RFC 9112, section 6.3. */
  private State finishHeaders() throws ProtocolException {
    if (status < 200) { // An interim response precedes the final one.
      headers.clear();
      return State.STATUS;
    }
    isPersistent &= !headerContains("Connection", "close");
    if (isHeadRequest || status == 204 || status == 304) {
      return State.DONE;
    }
    if (headerContains("Transfer-Encoding", "chunked")) {
      return State.CHUNK_SIZE;
    }
    List<String> lengths = headers.get("Content-Length");
    if (lengths == null) {
      isPersistent = false;
      return State.BODY_UNTIL_CLOSE;
    }
    remaining = parseLength(lengths.getFirst(), 10);
    return remaining == 0 ? State.DONE : State.BODY;
  }

  private boolean headerContains(String header, String token) {
    return headers.getOrDefault(header, List.of()).stream()
        .anyMatch(value -> value.toLowerCase(Locale.ROOT).contains(token));
  }

  private static long parseLength(String digits, int radix) throws ProtocolException {
    try {
      return Integer.toUnsignedLong(Integer.parseUnsignedInt(digits, radix));
    } catch (NumberFormatException unused) {
      throw new ProtocolException("invalid length: \"" + digits + "\"");
    }
  }

  /** Returns whether the response is complete if the server closes the connection now. */
  boolean endsWithConnection() {
    return state == State.BODY_UNTIL_CLOSE;
  }

  /** Returns whether the connection can carry another request after the complete response. */
  boolean isPersistent() {
    return isPersistent;
  }

  HttpReply response() {
    return new HttpReply(
        status,
        HttpHeaders.of(headers, (name, value) -> true),
        body.toString(StandardCharsets.UTF_8));
  }
}
