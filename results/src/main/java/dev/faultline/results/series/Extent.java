package dev.faultline.results.series;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much of a run was harmed.
 *
 * @param violations including those that a checker has only counted
 * @param operations those that succeeded
 */
public record Extent(long violations, long operations) {
  public static final Extent NONE = new Extent(0, 0);

  private static final double CLEAR_FACTOR = 1.5;

  /** Returns the extent of the violations of each checker that has any. */
  static Map<String, Extent> byChecker(History history, List<CheckResult> results) {
    Map<String, Extent> all = new TreeMap<>();
    for (CheckResult result : results) {
      if (result.verdict() instanceof Verdict.Invalid) {
        all.put(result.checker(), new Extent(violationsIn(result), OutcomeCounts.of(history).ok()));
      }
    }
    return all;
  }

  private static long violationsIn(CheckResult result) {
    long counted = Members.number(result.details(), "invalidKeys");
    if (Members.member(result.details(), "anomalies") instanceof Json.Obj(Map<String, Json> all)) {
      counted = all.values().stream().mapToLong(each -> Members.number(each, "count")).sum();
    }
    return Math.max(1, Math.max(result.violations().size(), counted));
  }

  /** Returns the violations per operation. */
  public double share() {
    return (double) violations / Math.max(1, operations);
  }

  /** A run that is merely faster has more violations, and one that is slower a larger share. */
  public boolean clearlyExceeds(Extent other) {
    return violations > CLEAR_FACTOR * other.violations && share() > CLEAR_FACTOR * other.share();
  }
}
