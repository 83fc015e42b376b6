package dev.faultline.results.text;

import java.util.List;

/** Builds a GitHub Markdown document, escaping text so that it is not interpreted as markup. */
public final class MarkdownDocument {

  private final StringBuilder text = new StringBuilder();

  /** Creates a document that begins with {@code title}. */
  public MarkdownDocument(String title) {
    text.append("## ").append(escape(title)).append("\n");
  }

  public void heading(String title) {
    text.append("\n### ").append(title).append("\n");
  }

  public void paragraph(String content) {
    text.append("\n").append(escape(content)).append("\n");
  }

  /** Adds a paragraph that shows {@code path}, a relative URL, as a link after {@code label}. */
  public void link(String label, String path) {
    String target = path.replace("(", "%28").replace(")", "%29");
    text.append("\n" + escape(label) + ": [" + escape(path) + "](" + target + ")\n");
  }

  /** Adds a table with the column headers {@code headers}. */
  public void table(List<String> headers, List<List<String>> rows) {
    text.append("\n").append(tableOf(headers, rows));
  }

  /** Adds {@code lines} as a code block, with a fence that they cannot close. */
  public void code(String lines) {
    String escaped = ControlCharacters.escape(SecretMask.OUTPUT.mask(lines));
    String fence = escaped.contains("```") ? "~~~~~~" : "```";
    while (escaped.contains(fence)) {
      fence += "~";
    }
    text.append(
        "\n" + fence + "text\n" + escaped + (escaped.endsWith("\n") ? "" : "\n") + fence + "\n");
  }

  @Override
  public String toString() {
    return ControlCharacters.escape(text.toString());
  }

  /**
   * Escapes Markdown syntax in {@code text} and collapses whitespace, so that it is safe in a table
   * cell.
   */
  public static String escape(String text) {
    return ControlCharacters.escape(SecretMask.OUTPUT.mask(text).replaceAll("\\s+", " "))
        .replaceAll("([\\\\`*_{}\\[\\]<>#|~])", "\\\\$1");
  }

  /** Returns a table, ending in a newline. */
  public static String tableOf(List<String> headers, List<List<String>> rows) {
    StringBuilder table = new StringBuilder(row(headers));
    table.append("|").append("---|".repeat(headers.size())).append("\n");
    rows.forEach(cells -> table.append(row(cells)));
    return table.toString();
  }

  /** Returns a table row with escaped cells, ending in a newline. */
  public static String row(List<String> cells) {
    return "| "
        + String.join(" | ", cells.stream().map(MarkdownDocument::escape).toList())
        + " |\n";
  }
}
