package dev.faultline.results.explain;

import dev.faultline.checkers.Verdict;
import dev.faultline.results.FindingKind;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Counts the outcomes of the runs of one variation or build.
 *
 * @param failed the number of runs that showed the finding
 * @param passed the number of VALID runs
 * @param inconclusive the number of UNKNOWN runs
 * @param violations for each kind of finding, related or not, the number of runs that had it
 */
public record Tally(
    int runs, int failed, int passed, int inconclusive, SortedMap<String, Integer> violations) {

  /** The tally of no runs. */
  public static final Tally EMPTY = new Tally(0, 0, 0, 0, new TreeMap<>());

  public Tally {
    violations = Collections.unmodifiableSortedMap(new TreeMap<>(violations));
  }

  /** Returns this tally with one more run, which had violations of the kinds {@code found}. */
  public Tally plus(boolean hasFailed, Verdict verdict, List<FindingKind> found) {
    SortedMap<String, Integer> kinds = new TreeMap<>(violations);
    found.forEach(kind -> kinds.merge(kind.toString(), 1, Integer::sum));
    return new Tally(
        runs + 1,
        failed + (hasFailed ? 1 : 0),
        passed + (!hasFailed && verdict instanceof Verdict.Valid ? 1 : 0),
        inconclusive + (!hasFailed && verdict instanceof Verdict.Unknown ? 1 : 0),
        kinds);
  }

  /** Returns how often the finding occurred. */
  public FailureRate rate() {
    return FailureRate.of(failed, runs);
  }

  /** Returns the number of runs that were inconclusive or had only unrelated violations. */
  public int others() {
    return runs - failed - passed;
  }

  /** Returns the number of runs that had only unrelated violations. */
  public int otherViolations() {
    return others() - inconclusive;
  }

  /** Returns a text such as {@code 14 of 20 runs fail}. */
  public String describe() {
    return "%d of %d runs fail%s%s"
        .formatted(
            failed,
            runs,
            otherViolations() > 0 ? ", " + otherViolations() + " with another violation" : "",
            inconclusive > 0 ? ", " + inconclusive + " inconclusive" : "");
  }
}
