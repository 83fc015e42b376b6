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
 * is dropped.
 */
final class EventsMember extends FilterInputStream {

  private static final Pattern LIST_OF_MAPS = Pattern.compile("[\\[(](?=\\s*(#\\S+\\s*)?\\{)");

  /**
   * Matches enough of a list to include the members of its first event, but not an event nested in
   * a value.
   */
  private static final Pattern FIRST =
      Pattern.compile("[\\[(]\\s*(#\\S+\\s*)?\\{[^{}]*(\\{[^{}]*}[^{}]*)*");

  private int depth;
  private boolean isText;
  private boolean isEscaped;
  private boolean isOver;

  private EventsMember(InputStream list) {
    super(list);
  }

  static @Nullable InputStream in(Path unused, String beginning, InputStream text)
      throws IOException {
    if (!beginning.stripLeading().startsWith("{")) {
      return null;
    }
    Matcher lists = LIST_OF_MAPS.matcher(beginning);
    while (lists.find()) {
      String before = beginning.substring(0, lists.start());
      Matcher first = FIRST.matcher(beginning).region(lists.start(), beginning.length());
      if (HistoryFormat.containsEvent(before)) {
        return null; // The outer object is an event, and this list is part of its value.
      }
      if (first.lookingAt() && HistoryFormat.containsEvent(first.group())) {
        text.skipNBytes(before.getBytes(UTF_8).length);
        byte[] blanks = before.replaceAll("[^\n]", " ").getBytes(UTF_8);
        return new SequenceInputStream(new ByteArrayInputStream(blanks), new EventsMember(text));
      }
    }
    return null;
  }

  @Override
  public int read() throws IOException {
    int c = isOver ? -1 : super.read();
    see(c);
    return c;
  }

  @Override
  public int read(byte[] into, int start, int length) throws IOException {
    int count = isOver ? -1 : super.read(into, start, length);
    for (int i = 0; i < count; i++) {
      see(into[start + i]);
      if (isOver) {
        return i + 1;
      }
    }
    return count;
  }

  private void see(int c) {
    if (isEscaped) {
      isEscaped = false;
    } else if (c == '\\') {
      isEscaped = true;
    } else if (c == '"') {
      isText = !isText;
    } else if (!isText) {
      depth += c == '[' || c == '(' ? 1 : c == ']' || c == ')' ? -1 : 0;
      isOver = depth == 0;
    }
  }
}
