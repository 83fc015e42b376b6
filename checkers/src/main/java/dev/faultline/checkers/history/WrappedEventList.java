package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the list of events from a JSON or EDN wrapper object, such as {@code {"test": "t",
 * "history": [{"process": 0, …}]}}. Text before the list is replaced by spaces, and text after it
 * is dropped, unless it has another list of operations.
 */
final class WrappedEventList extends FilterInputStream {

  private static final Pattern LIST_OF_MAPS = Pattern.compile("[\\[(](?=\\s*(#\\S+\\s*)?\\{)");

  /**
   * Matches enough of a list to include the members of its first event, but not an event nested in
   * a value.
   */
  private static final Pattern FIRST_EVENT =
      Pattern.compile("[\\[(]\\s*(#\\S+\\s*)?\\{[^{}]*(\\{[^{}]*}[^{}]*)*");

  /** Matches the first object of a list. */
  private static final Pattern ANOTHER_HISTORY =
      Pattern.compile("[\\[(]\\s*(#\\S+\\s*)?\\{[^{}]*+(\\{[^{}]*+}[^{}]*+){0,4}");

  private static final int MAX_TRAILING_BYTES_SCANNED = 1 << 20;

  private final Path file;
  private int depth;
  private boolean inString;
  private boolean isEscaped;
  private boolean isFinished;

  private WrappedEventList(Path file, InputStream list) {
    super(list);
    this.file = file;
  }

  /**
   * Returns the event list in {@code text}, or null if {@code beginning}, its first characters,
   * shows no wrapped list.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text)
      throws IOException {
    if (!beginning.stripLeading().startsWith("{")
        || (beginning.indexOf('[') < 0 && beginning.indexOf('(') < 0)) {
      return null;
    }
    Matcher lists = LIST_OF_MAPS.matcher(beginning);
    while (lists.find()) {
      String before = beginning.substring(0, lists.start());
      Matcher first = FIRST_EVENT.matcher(beginning).region(lists.start(), beginning.length());
      if (HistoryFormat.containsEvent(before)) {
        return null; // The outer object is an event, and this list is part of its value.
      }
      if (first.lookingAt() && HistoryFormat.containsOperation(first.group())) {
        text.skipNBytes(before.getBytes(UTF_8).length);
        byte[] blanks = before.replaceAll("[^\n]", " ").getBytes(UTF_8);
        return new SequenceInputStream(
            new ByteArrayInputStream(blanks), new WrappedEventList(file, text));
      }
    }
    return null;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int start, int length) throws IOException {
    int count = isFinished ? -1 : super.read(into, start, length);
    for (int i = 0; i < count; i++) {
      trackNesting(into[start + i]);
      if (isFinished) {
        rejectSecondList(
            new String(into, start + i + 1, count - i - 1, UTF_8)
                + new String(in.readNBytes(MAX_TRAILING_BYTES_SCANNED), UTF_8));
        return i + 1;
      }
    }
    return count;
  }

  private void rejectSecondList(String textAfterList) throws HistoryFormatException {
    for (Matcher list = ANOTHER_HISTORY.matcher(textAfterList); list.find(); ) {
      if (HistoryFormat.containsCall(list.group())) {
        throw new HistoryFormatException(
            file,
            "it contains several lists of operations",
            "join them, or put each client's list in a separate file and pass their directory");
      }
    }
  }

  private void trackNesting(int c) {
    if (isEscaped) {
      isEscaped = false;
    } else if (c == '\\') {
      isEscaped = true;
    } else if (c == '"') {
      inString = !inString;
    } else if (!inString) {
      depth += c == '[' || c == '(' ? 1 : c == ']' || c == ')' ? -1 : 0;
      isFinished = depth == 0;
    }
  }
}
