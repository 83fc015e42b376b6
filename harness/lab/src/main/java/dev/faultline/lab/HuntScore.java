package dev.faultline.lab;

import dev.faultline.results.text.NumberText;
import java.util.List;
import java.util.Map;

/**
 * The result of one hunt of the benchmark. Times are CPU seconds. Each map has the time at which a
 * bug first got that far, by the bug's name.
 *
 * @param bugs the bugs of the hunted build; empty for a control
 * @param otherFindings the kinds of the violations that were attributed to none of the bugs
 */
record HuntScore(
    List<String> bugs,
    double budget,
    double used,
    long runs,
    Map<String, Double> reached,
    Map<String, Double> triggered,
    Map<String, Double> reported,
    List<String> otherFindings) {

  String describe() {
    return "%s, %s s%s"
        .formatted(
            NumberText.count(runs, "run"),
            Math.round(used),
            bugs.isEmpty() ? "" : ", " + reported.size() + " reported");
  }

  /** A miss counts as the whole budget. */
  double timeToReport(String bug) {
    return Math.min(budget, reported.getOrDefault(bug, budget));
  }
}
