package dev.faultline.checkers.history;

import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream into lines or into JSON objects. Objects may be concatenated or in one array, and
 * may span several lines.
 *
 * <p>After {@link #next} or {@link #nextObject} returns true, the current piece (line or object) is
 * {@code bytes()[0..length())}. It is valid until the next call.
 */
public final class LineInput {

  private static final int END = -1;

  /** The bytes that affect the nesting or the position: delimiters and UTF-8 continuation bytes. */
  private static final boolean[] SIGNIFICANT = new boolean[256];

  static {
    for (int c = 0; c < SIGNIFICANT.length; c++) {
      SIGNIFICANT[c] = "{}[]\"\\\n".indexOf(c) >= 0 || (c & 0xc0) == 0x80;
    }
  }

  /** The limit for one event, which leaves room to parse it in a heap of 512 MB. */
  private static final int MAX_EVENT_MEGABYTES = 64;

  private final @Nullable Path source;
  private final InputStream in;
  private final int maxMegabytes;
  private final byte[] buffer = new byte[1 << 16];
  private int bufferedBytes;
  private int position;

  private byte[] currentPiece = new byte[1 << 12];
  private int length;
  private long startLine;
  private int startColumn;
  private boolean terminated;

  /** The position of the last character read. */
  private long line = 1;

  private int column;
  private boolean inArray;
  private boolean arrayClosed;
  private boolean truncated;

  /** Creates a splitter for {@code in}. The caller must close the stream. */
  public LineInput(InputStream in) {
    this(in instanceof HistoryInput input ? input.file : null, in);
  }

  /** Creates a splitter whose errors name {@code source}. */
  LineInput(@Nullable Path source, InputStream in) {
    this(source, in, MAX_EVENT_MEGABYTES);
  }

  /** Creates a splitter that rejects pieces larger than {@code maxMegabytes}. */
  LineInput(@Nullable Path source, InputStream in, int maxMegabytes) {
    this.source = source;
    this.in = in;
    this.maxMegabytes = maxMegabytes;
  }

  /** Advances to the next line. Returns false at the end of the input. */
  public boolean next() throws IOException {
    startLine++;
    startColumn = 1;
    length = 0;
    terminated = false;
    while (!terminated && (position < bufferedBytes || refillBuffer())) {
      int end = position;
      while (end < bufferedBytes && buffer[end] != '\n') {
        end++;
      }
      ensureCapacity(end - position);
      System.arraycopy(buffer, position, currentPiece, length, end - position);
      length += end - position;
      terminated = end < bufferedBytes;
      position = terminated ? end + 1 : end;
    }
    return terminated || length > 0;
  }

  /**
   * Advances to the next JSON object of {@code file}. Returns false at the end of the input.
   *
   * @throws HistoryFormatException if the next item is not an object
   */
  boolean nextObject(Path file) throws IOException {
    int c = readNextNonWhitespace();
    if (c == '[' && !inArray && startLine == 0) {
      inArray = true;
      c = readNextNonWhitespace();
    } else if (c == ',' && inArray) {
      c = readNextNonWhitespace();
    }
    if (c == ']' && inArray && !arrayClosed) {
      arrayClosed = true;
      c = readNextNonWhitespace();
    }
    startLine = line;
    startColumn = column;
    if (c == END) {
      truncated = inArray && !arrayClosed;
      return false;
    }
    if (c != '{' || arrayClosed) {
      throw malformed(
          file,
          1,
          1,
          arrayClosed
              ? "unexpected text after the array"
              : "expected an object, found '" + (char) c + "'",
          "events must be JSON objects, either in sequence or in one array");
    }
    terminated = readRestOfObject();
    truncated = !terminated;
    return terminated;
  }

  /** Reads the rest of an object after its opening brace. Returns false if the input ends first. */
  private boolean readRestOfObject() throws IOException {
    currentPiece[0] = '{';
    length = 1;
    int depth = 1;
    boolean inString = false;
    boolean escaped = false;
    while (depth > 0 && (position < bufferedBytes || refillBuffer())) {
      byte[] bytes = buffer;
      int end = position;
      int columnOffset = column - position;
      for (int limit = bufferedBytes; end < limit && depth > 0; end++) {
        byte c = bytes[end];
        if (!SIGNIFICANT[c & 0xff]) {
          escaped = false;
          continue;
        }
        if (c == '"') {
          inString = escaped || !inString;
        } else if (c == '\n') {
          line++;
          columnOffset = -end - 1;
        } else if (c < 0) {
          columnOffset--;
        } else if (!inString && c != '\\') {
          depth += c == '{' || c == '[' ? 1 : -1;
        }
        escaped = c == '\\' && inString && !escaped;
      }
      column = columnOffset + end;
      ensureCapacity(end - position);
      System.arraycopy(bytes, position, currentPiece, length, end - position);
      length += end - position;
      position = end;
    }
    return depth == 0;
  }

  public byte[] bytes() {
    return currentPiece;
  }

  public int length() {
    return length;
  }

  /** Returns the line on which the current piece starts, counting from 1. */
  long line() {
    return startLine;
  }

  int column() {
    return startColumn;
  }

  String text() {
    return new String(currentPiece, 0, length, StandardCharsets.UTF_8);
  }

  boolean contains(byte[] needle) {
    for (int i = 0; i + needle.length <= length; i++) {
      if (currentPiece[i] == needle[0]
          && Arrays.equals(currentPiece, i, i + needle.length, needle, 0, needle.length)) {
        return true;
      }
    }
    return false;
  }

  boolean isBlank() {
    int i = 0;
    while (i < length
        && (currentPiece[i] == ' ' || currentPiece[i] == '\t' || currentPiece[i] == '\r')) {
      i++;
    }
    return i == length;
  }

  /**
   * Returns whether the current piece is complete, which for a line means that it ends with a line
   * feed. Only the last piece can be incomplete.
   */
  boolean isTerminated() {
    return terminated;
  }

  /**
   * Returns whether the input ended inside an object or the enclosing array. Call this after the
   * last object.
   */
  boolean isTruncated() {
    return truncated;
  }

  HistoryFormatException malformed(Path file, SyntaxException e, String remedy) {
    return malformed(file, e.line(), e.column(), e.problem(), e.remedyOr(remedy));
  }

  /**
   * Returns an exception for a position within the current piece, given as a line and column that
   * start at 1. For a table, it reports the start of the row.
   */
  HistoryFormatException malformed(
      Path file, long atLine, int atColumn, String problem, String remedy) {
    if (in instanceof HistoryInput text && text.isTable()) {
      return new HistoryFormatException(file, startLine, 1, problem, remedy);
    }
    return new HistoryFormatException(
        file,
        startLine + atLine - 1,
        atLine == 1 ? startColumn + atColumn - 1 : atColumn,
        problem,
        remedy);
  }

  private int readNextNonWhitespace() throws IOException {
    int c = read();
    while (c == ' ' || c == '\n' || c == '\r' || c == '\t') {
      c = read();
    }
    return c;
  }

  private int read() throws IOException {
    int c = position < bufferedBytes || refillBuffer() ? buffer[position++] & 0xff : END;
    if (c == '\n') {
      line++;
      column = 0;
    } else if ((c & 0xc0) != 0x80) { // UTF-8 continuation bytes do not start a character.
      column++;
    }
    return c;
  }

  private boolean refillBuffer() throws IOException {
    ReadDeadline.check();
    bufferedBytes = in.read(buffer);
    position = 0;
    return bufferedBytes > 0;
  }

  private void ensureCapacity(int additionalBytes) throws IOException {
    if (length + additionalBytes > maxMegabytes << 20) {
      String problem = "the line or event exceeds the limit of " + maxMegabytes + " MB";
      throw source == null
          ? new IOException("line " + startLine + ": " + problem)
          : new HistoryFormatException(
              source, startLine, startColumn, problem, "look for a missing quote or line break");
    }
    if (length + additionalBytes > currentPiece.length) {
      currentPiece =
          Arrays.copyOf(
              currentPiece,
              Math.clamp(2L * currentPiece.length, length + additionalBytes, maxMegabytes << 20));
    }
  }
}
