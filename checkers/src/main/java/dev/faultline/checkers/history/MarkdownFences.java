package dev.faultline.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a history from a fenced code block in Markdown, such as the text of an issue. All other
 * lines are replaced by blank lines.
 */
final class MarkdownFences extends GeneratedTextStream {

  private static final Pattern FENCE = Pattern.compile("(?m)^[ \\t]*(```+|~~~+).*$");

  private final Path file;
  private final LineInput lines;
  private long foundAt;

  private MarkdownFences(Path file, InputStream text) {
    super(text);
    this.file = file;
    this.lines = new LineInput(file, text);
  }

  static @Nullable InputStream in(Path file, String beginning, InputStream text) {
    if (!beginning.contains("```") && !beginning.contains("~~~")) {
      return null;
    }
    Matcher fences = FENCE.matcher(beginning);
    int open = -1;
    while (fences.find()) {
      if (open < 0) {
        open = fences.end();
      } else if (holdsHistory(beginning.substring(open, fences.start()))) {
        return new MarkdownFences(file, text);
      } else {
        open = -1;
      }
    }
    return open >= 0 && holdsHistory(beginning.substring(open))
        ? new MarkdownFences(file, text)
        : null;
  }

  private static boolean holdsHistory(String content) {
    return HistoryFormat.DATA.matcher(content).lookingAt()
        ? HistoryFormat.containsEvent(content)
        : OperationTable.isAt(content);
  }

  @Override
  @Nullable String next() throws IOException {
    if (!lines.next()) {
      return null;
    }
    Matcher fence = FENCE.matcher(lines.text().stripTrailing());
    return fence.matches() ? "\n" + content(fence.group(1)) : "\n";
  }

  /**
   * Reads up to the closing fence. Returns the content if it is a history, and otherwise as many
   * blank lines.
   */
  private String content(String mark) throws IOException {
    long opened = lines.line();
    StringBuilder content = new StringBuilder();
    boolean isClosed = false;
    while (!isClosed && lines.next()) {
      String line = lines.text();
      isClosed =
          line.strip().startsWith(mark) && line.strip().chars().allMatch(c -> c == mark.charAt(0));
      content.append(isClosed ? "" : line).append(lines.isTerminated() ? "\n" : "");
    }
    String text = content.toString();
    if (!holdsHistory(text)) {
      return text.replaceAll("[^\n]", "");
    }
    if (foundAt > 0) {
      throw new HistoryFormatException(
          file,
          "it contains several histories, in the code blocks at lines "
              + foundAt
              + " and "
              + opened,
          "copy the one to check into a separate file");
    }
    foundAt = opened;
    return text;
  }
}
