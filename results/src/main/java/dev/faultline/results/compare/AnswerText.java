package dev.faultline.results.compare;

import dev.faultline.results.text.MarkdownDocument;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SideBySideTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Formats a comparison of answers for the terminal and for Markdown. */
public record AnswerText(AnswerComparison answers) {

  private static final int MAX_EXAMPLES_ON_SCREEN = 3;
  private static final int THOROUGH_REQUESTS = 4_000;
  private static final int MAX_PATH_WIDTH = 26;

  /** Returns the result for each compared system, and a sentence for each problem. */
  public List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    List<String> different = new ArrayList<>();
    List<String> same = new ArrayList<>();
    for (String system : others()) {
      long all =
          answers.differences().stream().filter(each -> each.system().equals(system)).count();
      long unaccepted =
          answers.unaccepted().stream().filter(each -> each.system().equals(system)).count();
      String accepted =
          all == unaccepted
              ? ""
              : ", apart from " + NumberText.count(all - unaccepted, "accepted difference");
      if (unaccepted > 0) {
        different.add(
            "%s answers differently from %s in %s%s."
                .formatted(
                    system, answers.reference(), NumberText.count(unaccepted, "way"), accepted));
      } else if (answers.problems().isEmpty()) {
        same.add(
            "%s answered %s as %s does%s."
                .formatted(
                    system,
                    NumberText.count(answers.requests(), "request"),
                    answers.reference(),
                    accepted));
      }
    }
    if (!different.isEmpty()) {
      sentences.add(String.join(" ", different)); // A headline shows only the first entries.
    }
    answers
        .problems()
        .forEach(problem -> sentences.add("The comparison of answers is incomplete: " + problem));
    sentences.addAll(same);
    if (answers.unexamined() > 0) {
      sentences.add(
          "There was no time to examine %s; --requests %s lifts the time limit."
              .formatted(
                  NumberText.count(answers.unexamined(), "further unequal answer"),
                  THOROUGH_REQUESTS));
    }
    return sentences;
  }

  private List<String> others() {
    return answers.versions().keySet().stream()
        .filter(each -> !each.equals(answers.reference()))
        .toList();
  }

  /** Returns every difference that is not accepted, and examples of the first few. */
  public List<String> lines(int width) {
    Map<List<Object>, List<AnswerComparison.Difference>> byExample = new LinkedHashMap<>();
    answers
        .unaccepted()
        .forEach(each ->
            byExample
                .computeIfAbsent(
                    List.of(each.system(), each.requests(), each.answered()),
                    _ -> new ArrayList<>())
                .add(each));
    List<String> lines = new ArrayList<>();
    int examples = 0;
    for (List<AnswerComparison.Difference> group : byExample.values()) {
      if (examples <= MAX_EXAMPLES_ON_SCREEN) {
        lines.add("");
      }
      group.forEach(each ->
          lines.addAll(
              ScreenText.wrap(
                  "  " + each.id() + " ",
                  (others().size() > 1 ? each.system() + ": " : "") + each.summary(),
                  width)));
      if (examples++ < MAX_EXAMPLES_ON_SCREEN) {
        lines.addAll(example(group.getFirst(), width));
      }
    }
    if (!lines.isEmpty()) {
      lines.add("");
      lines.addAll(
          ScreenText.wrap(
              "  ",
              "Sent %s; more, with --requests, may show further differences. To accept one, add '%s: REASON' to accepted.yaml."
                      .formatted(
                          NumberText.count(answers.requests(), "request"),
                          answers.unaccepted().getFirst().id())
                  + (answers.failsIfDifferent()
                      ? ""
                      : " Differences fail the comparison only with --fail-if-different."),
              width));
    } else if (answers.problems().isEmpty() && answers.requests() < THOROUGH_REQUESTS) {
      lines.addAll(
          ScreenText.wrap(
              "  ", "For rarer differences, add --requests " + THOROUGH_REQUESTS + ".", width));
    }
    return lines;
  }

  private List<String> example(AnswerComparison.Difference difference, int width) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < difference.requests().size(); i++) {
      lines.addAll(ScreenText.wrap("%5s ".formatted(i + 1), difference.requests().get(i), width));
    }
    if (!difference.minimal()) {
      lines.add("      (intermittent, or not fully minimized)");
    }
    String title = "answer to " + (difference.answered() + 1);
    int pathWidth =
        Math.clamp(
            difference.fields().stream().mapToInt(each -> each.path().length()).max().orElse(0),
            title.length(),
            MAX_PATH_WIDTH);
    addRow(
        "      " + title,
        pathWidth,
        List.of(answers.reference(), difference.system()),
        width,
        lines);
    for (AnswerComparison.Field field : difference.fields()) {
      boolean isEqual = field.expected().equals(field.actual());
      addRow(
          (isEqual ? "      " : "    ! ") + field.path(),
          pathWidth,
          List.of(field.expected(), isEqual ? "same" : field.actual()),
          width,
          lines);
    }
    difference.commands().forEach(command -> lines.add("    $ " + command));
    return lines;
  }

  private static void addRow(
      String label, int pathWidth, List<String> cells, int width, List<String> lines) {
    lines.addAll(SideBySideTable.layOut(label, pathWidth + 6, cells, width));
  }

  void writeTo(MarkdownDocument document) {
    document.heading("compatibility with " + MarkdownDocument.escape(answers.reference()));
    List<List<String>> rows =
        answers.features().stream()
            .filter(feature ->
                !feature.name().contains(".")
                    || feature.support().values().stream()
                        .anyMatch(each -> each != AnswerComparison.Support.SAME))
            .map(feature ->
                Stream.concat(
                        Stream.of(feature.name(), feature.kubernetes() ? "needed" : ""),
                        feature.support().values().stream().map(AnswerComparison.Support::label))
                    .toList())
            .toList();
    document.table(
        Stream.concat(
                Stream.of("call, or option that is not the same", "Kubernetes"), others().stream())
            .toList(),
        rows);
    for (AnswerComparison.Difference difference : answers.unaccepted()) {
      document.paragraph(
          "%s %s: %s".formatted(difference.id(), difference.system(), difference.summary()));
      document.code(String.join("\n", example(difference, ScreenText.WIDTH)));
    }
  }
}
