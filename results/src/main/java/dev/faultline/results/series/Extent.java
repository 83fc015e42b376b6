package dev.faultline.results.series;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.History;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much of a run was harmed.
 *
 * @param violations see {@link CheckResult#violationCount}
 * @param operations those that succeeded
 */
public record Extent(long violations, long operations) {
  public static final Extent NONE = new Extent(0, 0);

  private static final double CLEAR_FACTOR = 1.5;

  /** A build that adds less harm than this is not worth a red night. */
  private static final double WORSE_FACTOR = 1.2;

  /** Returns the extent of each kind of violation, together with the others of its harm. */
  static Map<String, Extent> byKind(History history, List<CheckResult> results) {
    Map<String, Long> counts = new TreeMap<>();
    for (CheckResult result : results) {
      for (FindingKind kind : FindingKinds.allIn(List.of(result))) {
        long count =
            result.violationCount(
                word -> Harm.haveSameClass(kind, new FindingKind(kind.checker(), word)));
        counts.put(kind.toString(), Math.max(1, count));
      }
    }
    long operations = counts.isEmpty() ? 0 : OutcomeCounts.of(history).ok();
    Map<String, Extent> all = new TreeMap<>();
    counts.forEach((kind, count) -> all.put(kind, new Extent(count, operations)));
    return all;
  }

  /** Returns the violations per operation. */
  public double share() {
    return (double) violations / Math.max(1, operations);
  }

  /**
   * A run that is merely faster has more violations, and one that is slower a larger share. Small
   * counts must also differ by two standard deviations.
   */
  public boolean clearlyExceeds(Extent other) {
    return violations > CLEAR_FACTOR * other.violations
        && violations > other.violations + 2 * Math.sqrt((double) other.violations)
        && share() > CLEAR_FACTOR * other.share();
  }

  /** Returns 1 if this clearly exceeds {@code other}, -1 if that exceeds this, and otherwise 0. */
  public int compareFaults(Extent other) {
    return Boolean.compare(clearlyExceeds(other), other.clearlyExceeds(this));
  }

  /**
   * Returns 1 if both the violations and their share are higher than in {@code old}, and -1 if
   * either is lower. A change of speed leaves one of the two as it was, so chance then gives -1
   * about as often as 1.
   */
  public int compareBuilds(Extent old) {
    if (old.violations > WORSE_FACTOR * violations || old.share() > WORSE_FACTOR * share()) {
      return -1;
    }
    return violations > WORSE_FACTOR * old.violations && share() > WORSE_FACTOR * old.share()
        ? 1
        : 0;
  }
}
