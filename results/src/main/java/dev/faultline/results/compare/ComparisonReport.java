package dev.faultline.results.compare;

import static java.util.stream.Collectors.joining;

import dev.faultline.results.ExitCode;
import dev.faultline.results.compare.SystemComparison.Setting;
import dev.faultline.results.compare.SystemStatistics.Counterexample;
import dev.faultline.results.text.MarkdownDocument;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ShellCommand;
import dev.faultline.results.text.SideBySideTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The content of a comparison's report: summary sentences, and a table with the statistics of all
 * systems. The final screen, {@code compare.md} and {@code compare.html} are all rendered from it,
 * so a row that is added here appears in each.
 */
public final class ComparisonReport {

  /** The names of the settings that describe the test: its workload and its faults. */
  public static final String WORKLOAD = "workload";

  public static final String FAULTS = "faults";

  /** The reason for the verdict, followed by the counterexample or the difference in speed. */
  private static final int HEADLINE_SENTENCES = 2;

  private final SystemComparison comparison;
  private final List<SystemStatistics> systems;
  private final List<String> sentences = new ArrayList<>();
  private final SideBySideTable<SystemStatistics> table;

  public ComparisonReport(SystemComparison comparison) {
    this.comparison = comparison;
    this.systems = comparison.systems();
    this.table = ComparisonTable.of(comparison);
    List<String> conclusion = comparison.conclusion();
    int first = Math.min(1, conclusion.size());
    sentences.addAll(conclusion.subList(0, first));
    systems.forEach(this::addCounterexample);
    sentences.addAll(conclusion.subList(first, conclusion.size()));
    addWorkloadSentence();
  }

  public String verdict() {
    ExitCode verdict = comparison.verdict();
    AnswerComparison answers = comparison.answers();
    boolean isDifferent =
        answers != null
            && !answers.unaccepted().isEmpty()
            && (verdict == ExitCode.VALID
                ? systems.isEmpty()
                : verdict == ExitCode.LIMIT_MISSED
                    && SlowdownLimits.exitCode(comparison.limits()) == ExitCode.VALID);
    return isDifferent ? "DIFFERENT" : verdict.label();
  }

  /** Returns the first sentences, which explain the verdict. */
  public String headline() {
    return sentences.stream().limit(HEADLINE_SENTENCES).collect(joining(" "));
  }

  public List<String> sentences() {
    return sentences;
  }

  public SideBySideTable<SystemStatistics> table() {
    return table;
  }

  /** Returns the final screen, ending in a newline. */
  public String screen(ScreenStyle style, Path directory) {
    ResultScreen screen = new ResultScreen(style, verdict(), headline());
    sentences.stream()
        .skip(HEADLINE_SENTENCES)
        .forEach(sentence -> screen.lines(style.wrap("  ", sentence)));
    answerText().ifPresent(answers -> screen.lines(answers.lines(style.width())));
    if (!systems.isEmpty()) {
      if (comparison.answers() != null) {
        screen.lines(List.of(""));
      }
      screen.lines(table.lines(style.width()).stream().map(style::colourVerdicts).toList());
    }
    return screen.endWith("report", ShellCommand.portablePath(directory.resolve("compare.html")));
  }

  private Optional<AnswerText> answerText() {
    return Optional.ofNullable(comparison.answers()).map(AnswerText::new);
  }

  public String markdown() {
    AnswerComparison answers = comparison.answers();
    String names =
        String.join(
            ", ",
            answers != null && systems.isEmpty()
                ? answers.versions().keySet()
                : systems.stream().map(SystemStatistics::system).toList());
    MarkdownDocument document = new MarkdownDocument("Faultline: " + names);
    document.paragraph(verdict());
    sentences.forEach(document::paragraph);
    answerText().ifPresent(text -> text.writeTo(document));
    table.writeTo(document);
    return document.toString();
  }

  /**
   * Adds a sentence about the common workload and faults. Files of older releases lack these
   * settings.
   */
  private void addWorkloadSentence() {
    Map<String, String> commonSettings = new HashMap<>();
    comparison.settings().stream()
        .filter(Setting::same)
        .forEach(setting ->
            commonSettings.put(setting.name(), setting.values().values().iterator().next()));
    if (commonSettings.getOrDefault(FAULTS, "").contains(SystemComparison.VALUE_SEPARATOR)) {
      return; // The faults differ between rounds.
    }
    if (commonSettings.containsKey(WORKLOAD) && commonSettings.containsKey(FAULTS)) {
      sentences.add(
          "All systems ran the %s workload with %s."
              .formatted(commonSettings.get(WORKLOAD), commonSettings.get(FAULTS)));
    }
  }

  private void addCounterexample(SystemStatistics system) {
    Counterexample found = system.counterexample();
    if (found != null) {
      String claim = ComparisonTable.truncate(found.claim());
      sentences.add(
          "%s, round %s: %s; see %s"
              .formatted(system.system(), found.round(), claim, found.directory()));
    }
  }
}
