package dev.faultline.harness.cli;

import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A generated Markdown page, wrapped at 120 columns. */
final class ReferencePage {

  private static final int WIDTH = 120;
  private static final Pattern CODE =
      Pattern.compile(
          "(?<!\\w)'([^']+)'(?!\\w)|(?<![\\w-])(--[a-z][a-z-]*|\\*\\.\\w+|~/[\\w./]*\\w)");

  private final List<String> blocks = new ArrayList<>();

  ReferencePage(String title) {
    blocks.add("# " + title);
    blocks.add(
        "<!-- Generated from the code. To update it, run ReferencePagesTest with -Dreference.write=true. -->");
  }

  /** Converts help text to Markdown: options, file patterns and quoted commands become code. */
  static String markdown(String help) {
    return CODE.matcher(help).replaceAll("`$1$2`");
  }

  static String code(Object text) {
    return "`" + text + "`";
  }

  void heading(int level, String text) {
    blocks.add("#".repeat(level) + " " + text);
  }

  /** Adds paragraphs, which {@code text} separates by empty lines. */
  void text(String text) {
    for (String paragraph : text.strip().split("\n\n", -1)) {
      blocks.add(String.join("\n", ScreenText.wrap("", paragraph.replace('\n', ' '), WIDTH)));
    }
  }

  void preformatted(String language, List<String> lines) {
    if (!lines.isEmpty()) {
      blocks.add("```" + language + "\n" + String.join("\n", lines) + "\n```");
    }
  }

  /** Adds a list of terms, each with its description. Both are Markdown. */
  void definitions(Map<String, String> definitions) {
    List<String> lines = new ArrayList<>();
    definitions.forEach(
        (term, text) -> lines.addAll(ScreenText.wrap("- ", term + ": " + text, WIDTH)));
    if (!lines.isEmpty()) {
      blocks.add(String.join("\n", lines));
    }
  }

  void table(List<String> header, List<List<String>> rows) {
    List<String> lines =
        new ArrayList<>(List.of(row(header), row(Collections.nCopies(header.size(), "---"))));
    rows.forEach(cells -> lines.add(row(cells)));
    blocks.add(String.join("\n", lines));
  }

  private static String row(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  @Override
  public String toString() {
    return String.join("\n\n", blocks) + "\n";
  }
}
