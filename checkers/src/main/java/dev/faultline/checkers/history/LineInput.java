package dev.faultline.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream into lines. After {@link #next} returns true, the current line is {@code
 * bytes()[0..length())}. It is valid until the next call.
 */
public final class LineInput {

  private final @Nullable Path source;
  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private int bufferedBytes;
  private int position;

  private byte[] currentLine = new byte[1 << 12];
  private int length;
  private long startLine;
  private boolean terminated;

  /** Creates a splitter for {@code in}. The caller must close the stream. */
  public LineInput(InputStream in) {
    this(in instanceof HistoryInput input ? input.file : null, in);
  }

  /** Creates a splitter whose errors name {@code source}. */
  LineInput(@Nullable Path source, InputStream in) {
    this.source = source;
    this.in = in;
  }

  /** Advances to the next line. Returns false at the end of the input. */
  public boolean next() throws IOException {
    startLine++;

    length = 0;
    terminated = false;
    while (!terminated && (position < bufferedBytes || refillBuffer())) {
      int end = position;
      while (end < bufferedBytes && buffer[end] != '\n') {
        end++;
      }
      ensureCapacity(end - position);
      System.arraycopy(buffer, position, currentLine, length, end - position);
      length += end - position;
      terminated = end < bufferedBytes;
      position = terminated ? end + 1 : end;
    }
    return terminated || length > 0;
  }

  public byte[] bytes() {
    return currentLine;
  }

  public int length() {
    return length;
  }

  /** Returns the number of the current line, counting from 1. */
  long line() {
    return startLine;
  }

  String text() {
    return new String(currentLine, 0, length, StandardCharsets.UTF_8);
  }

  boolean contains(byte[] needle) {
    for (int i = 0; i + needle.length <= length; i++) {
      if (currentLine[i] == needle[0]
          && Arrays.equals(currentLine, i, i + needle.length, needle, 0, needle.length)) {
        return true;
      }
    }
    return false;
  }

  boolean isBlank() {
    int i = 0;
    while (i < length
        && (currentLine[i] == ' ' || currentLine[i] == '\t' || currentLine[i] == '\r')) {
      i++;
    }
    return i == length;
  }

  /** Returns whether the current line ends with a line feed. Only the last one may not. */
  boolean isTerminated() {
    return terminated;
  }

  /** Returns an exception for a column of the current line. */
  HistoryFormatException malformed(Path file, int column, String problem, String remedy) {
    return new HistoryFormatException(file, startLine, column, problem, remedy);
  }

  private boolean refillBuffer() throws IOException {
    ReadDeadline.check();
    bufferedBytes = in.read(buffer);
    position = 0;
    return bufferedBytes > 0;
  }

  private void ensureCapacity(int additionalBytes) throws IOException {
    if (length + additionalBytes > HistoryInput.MAX_ROW_MEGABYTES << 20) {
      String problem =
          "the line or event exceeds the limit of " + HistoryInput.MAX_ROW_MEGABYTES + " MB";
      throw source == null
          ? new IOException("line " + startLine + ": " + problem)
          : new HistoryFormatException(
              source, startLine, 1, problem, "look for a missing quote or line break");
    }
    if (length + additionalBytes > currentLine.length) {
      currentLine =
          Arrays.copyOf(
              currentLine,
              Math.clamp(
                  2L * currentLine.length,
                  length + additionalBytes,
                  HistoryInput.MAX_ROW_MEGABYTES << 20));
    }
  }
}
