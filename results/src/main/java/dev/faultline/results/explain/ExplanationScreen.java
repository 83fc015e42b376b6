package dev.faultline.results.explain;

import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Renders the likely cause of an {@link Explanation} on one screen. The notes precede that screen.
 */
public final class ExplanationScreen {
  /** The 24 rows of a small terminal, less one for the prompt. */
  private static final int MAX_ROWS = 23;

  private static final int MAX_HEADLINE_ROWS = 4;

  /** Labelled rows, of which as many are shown as fit. */
  private static final class Section {
    final String label;
    final int maxRows;

    /** Lays the section out in the given number of rows. */
    final IntFunction<List<String>> layout;

    int rows;

    Section(String label, int maxRows, IntFunction<List<String>> layout) {
      this.label = label;
      this.maxRows = maxRows;
      this.layout = layout;
    }
  }

  private final Explanation explanation;
  private final int textWidth;
  private final List<Section> sections = new ArrayList<>();

  /**
   * The sections in the order in which they get further rows. One that occurs twice gets two in
   * each round.
   */
  private final List<Section> turns = new ArrayList<>();

  private ExplanationScreen(Explanation explanation, int width) {
    this.explanation = explanation;
    this.textWidth = width - ResultScreen.label("").length();
  }

  /** Returns the text for an explanation that has a {@link LikelyCause}. */
  public static String of(Explanation explanation, ScreenStyle terminal) {
    ScreenStyle style = new ScreenStyle(terminal.width(), Integer.MAX_VALUE, terminal.colour());
    ExplanationScreen content = new ExplanationScreen(explanation, style.width());
    content.addSections(Objects.requireNonNull(explanation.likelyCause()));
    String report =
        ShellCommand.portablePath(new RunDirectory(Path.of(explanation.run())).reportHtml());
    ResultScreen screen =
        new ResultScreen(
            style, "INVALID", shorten(explanation.claim(), MAX_HEADLINE_ROWS * content.textWidth));
    int usedRows =
        (int) screen.endWith("report", "").lines().count()
            + (ResultScreen.label("") + report).length() / style.width();
    screen.lines(content.render(MAX_ROWS - usedRows));
    return explanation.notes().stream()
            .flatMap(note -> style.wrap("note: ", note).stream())
            .map(line -> line + "\n")
            .collect(Collectors.joining())
        + screen.endWith("report", report);
  }

  private void addSections(LikelyCause cause) {
    Explanation.Panic exception = cause.exception();
    if (exception != null) {
      List<String> lines = new ArrayList<>(exception.lines());
      lines.set(0, exception.node() + ": " + lines.getFirst());
      addText("exception", 2, lines);
    }
    addText(
        "operation",
        1,
        explanation.operations().stream()
            .filter(each -> Objects.equals(cause.operation(), each.index()))
            .map(each ->
                "%s#%d at %s s, %s"
                    .formatted(
                        cause.inferred() ? "guess: " : "",
                        each.index(),
                        NumberText.seconds(each.startNanos()),
                        each.summary()))
            .toList());
    addText(
        "observed",
        2,
        cause.observations().isEmpty()
            ? List.of()
            : List.of(String.join(" ", cause.observations())));
    addText("faults", 2, cause.faults());
    if (cause.faults().isEmpty() && cause.messages().isEmpty()) {
      addLastSteps();
    }
    add(
        new Section(
            "calls",
            cause.messages().size(),
            rows ->
                cause.messages().stream()
                    .limit(rows)
                    .sorted(Comparator.comparingInt(Message::id))
                    .map(ExplanationScreen::describe)
                    .toList()),
        2);
    Explanation.Trace trace = explanation.trace();
    if (trace != null && !trace.stacks().isEmpty()) {
      addCode(trace.stacks().getFirst());
    }
    if (exception == null) {
      addLog(cause);
    }
    addText("more", 1, List.of("explain.txt, next to the report"));
  }

  /** Adds the end of the story, without its last step, which is the headline. */
  private void addLastSteps() {
    List<String> steps =
        explanation.story().stream()
            .map(step -> NumberText.seconds(step.nanos()) + " " + step.text())
            .toList();
    int end = Math.max(0, steps.size() - 1);
    add(new Section("last steps", end, rows -> steps.subList(end - rows, end)), 1);
  }

  private void addCode(Explanation.Stack stack) {
    if (!stack.applicationFrames().isEmpty()) {
      addRows("code", 2, stack.title(), stack.applicationFrames());
    }
  }

  private void addLog(LikelyCause cause) {
    Explanation.Logs logs = explanation.logs();
    // If the operation was followed, a stack trace that is not its exception is probably unrelated.
    if (cause.logLines().isEmpty() && cause.messages().isEmpty() && !logs.panics().isEmpty()) {
      Explanation.Panic panic = logs.panics().getFirst();
      addRows("log", 2, panic.node() + " logged a panic or an uncaught exception", panic.lines());
      return;
    }
    List<String> lines =
        (cause.logLines().isEmpty()
                ? logs.distinctive().stream().map(Explanation.DistinctiveLine::line)
                : cause.logLines().stream())
            .map(line -> line.node() + ": " + line.text().strip())
            .toList();
    add(new Section("log", lines.size(), rows -> lines.subList(0, rows)), 1);
  }

  private static String describe(Message message) {
    String note = message.deliveryNote();
    return "%s -> %s: %s%s"
        .formatted(
            message.from(), message.to(), note.isEmpty() ? "" : "[" + note + "] ", message.text());
  }

  private void addRows(String label, int weight, String title, List<String> items) {
    List<String> lines =
        Stream.concat(Stream.of(title + ":"), items.stream().map(item -> "  " + item.strip()))
            .toList();
    add(new Section(label, lines.size(), rows -> lines.subList(0, rows)), weight);
  }

  private void addText(String label, int weight, List<String> paragraphs) {
    List<String> lines =
        paragraphs.stream().flatMap(each -> ScreenText.wrap("", each, textWidth).stream()).toList();
    add(
        new Section(
            label,
            lines.size(),
            rows ->
                IntStream.range(0, rows)
                    .mapToObj(
                        i -> lines.get(i) + (i + 1 == rows && rows < lines.size() ? " …" : ""))
                    .toList()),
        weight);
  }

  private void add(Section section, int weight) {
    sections.add(section);
    turns.addAll(Collections.nCopies(weight, section));
  }

  private List<String> render(int maxRows) {
    int freeRows = maxRows;
    for (int round = 0; round < maxRows; round++) {
      for (Section section : turns) {
        if (freeRows > 0 && section.rows < section.maxRows) {
          section.rows++;
          freeRows--;
        }
      }
    }
    List<String> lines = new ArrayList<>();
    for (Section section : sections) {
      String label = section.label;
      for (String row : section.layout.apply(section.rows)) {
        lines.add(
            ResultScreen.label(label)
                + shorten(ControlCharacters.escape(row.replace('\t', ' ')), textWidth));
        label = "";
      }
    }
    return lines;
  }

  private static String shorten(String text, int width) {
    return ScreenText.displayWidth(text) <= width
        ? text
        : ScreenText.truncate(text, width - 1) + "…";
  }
}
