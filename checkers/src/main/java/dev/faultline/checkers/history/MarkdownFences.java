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

  private static final Pattern TWO_ROWS = Pattern.compile("(?m)^\\[?\\{.*},?\\R\\{");
  private static final Pattern TABLE_HEADER =
      Pattern.compile("(?i)\\s*(\\w+ *[,;\\t] *)*(f|op) *[,;\\t]");

  private final Path file;
  private final LineInput lines;
  private long historyBlockStartLine;

  private MarkdownFences(Path file, InputStream text) {
    super(text);
    this.file = file;
    this.lines = new LineInput(file, text);
  }

  /**
   * Returns the fenced history in {@code text}, or null if {@code beginning}, its first characters,
   * shows none.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text) {
    if (!beginning.contains("```") && !beginning.contains("~~~")) {
      return null;
    }
    Matcher fences = FENCE.matcher(beginning);
    int blockStart = -1;
    while (fences.find()) {
      if (blockStart < 0) {
        blockStart = fences.end();
      } else if (holdsHistory(beginning.substring(blockStart, fences.start()))) {
        return new MarkdownFences(file, text);
      } else {
        blockStart = -1;
      }
    }
    return blockStart >= 0 && holdsHistory(beginning.substring(blockStart))
        ? new MarkdownFences(file, text)
        : null;
  }

  private static boolean holdsHistory(String content) {
    return HistoryFormat.DATA.matcher(content).lookingAt()
        ? HistoryFormat.containsEvent(content) || TWO_ROWS.matcher(content).find()
        : TABLE_HEADER.matcher(content).lookingAt();
  }

  @Override
  @Nullable String nextChunk() throws IOException {
    if (!lines.next()) {
      return null;
    }
    Matcher fence = FENCE.matcher(lines.text().stripTrailing());
    return fence.matches() ? "\n" + readBlock(fence.group(1)) : "\n";
  }

  /**
   * Reads up to the closing fence. Returns the content if it is a history, and otherwise as many
   * blank lines.
   */
  private String readBlock(String fence) throws IOException {
    long openingLine = lines.line();
    StringBuilder content = new StringBuilder();
    boolean isClosed = false;
    while (!isClosed && lines.next()) {
      String line = lines.text();
      isClosed =
          line.strip().startsWith(fence)
              && line.strip().chars().allMatch(c -> c == fence.charAt(0));
      content.append(isClosed ? "" : line).append(lines.isTerminated() ? "\n" : "");
    }
    String text = content.toString();
    if (!holdsHistory(text)) {
      return text.replaceAll("[^\n]", "");
    }
    if (historyBlockStartLine > 0) {
      throw new HistoryFormatException(
          file,
          "it contains several histories, in the code blocks at lines "
              + historyBlockStartLine
              + " and "
              + openingLine,
          "copy the one to check into a separate file");
    }
    historyBlockStartLine = openingLine;
    return text;
  }
}
