package dev.faultline.harness.confirm;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.results.FindingKind;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The outcomes of the runs of one build.
 *
 * @param failed the number of runs with a violation that resembles the finding
 * @param passed the number of VALID runs
 * @param violations the number of INVALID runs by their kind of finding, related or not
 */
public record Tally(int runs, int failed, int passed, SortedMap<String, Integer> violations) {

  /** The tally of no runs. */
  public static final Tally EMPTY = new Tally(0, 0, 0, new TreeMap<>());

  public Tally {
    violations = Collections.unmodifiableSortedMap(new TreeMap<>(violations));
  }

  /** Returns this tally with one more run, which is compared with {@code finding}. */
  Tally plus(FindingKind finding, Verdict verdict, List<CheckResult> results) {
    SortedMap<String, Integer> kinds = new TreeMap<>(violations);
    List<FindingKind> found = FindingKind.allIn(results);
    found.stream()
        .filter(finding::resembles)
        .findFirst()
        .or(() -> found.stream().findFirst())
        .ifPresent(kind -> kinds.merge(kind.toString(), 1, Integer::sum));
    return new Tally(
        runs + 1,
        failed + (finding.isIn(results) ? 1 : 0),
        passed + (verdict instanceof Verdict.Valid ? 1 : 0),
        kinds);
  }

  /** Returns the number of runs that were inconclusive or had only unrelated violations. */
  int others() {
    return runs - failed - passed;
  }

  /** Returns a text such as {@code 14 of 20 runs fail}. */
  public String describe() {
    int invalid = violations.values().stream().mapToInt(Integer::intValue).sum();
    int unknown = runs - passed - invalid;
    return "%d of %d runs fail%s%s"
        .formatted(
            failed,
            runs,
            invalid > failed ? ", " + (invalid - failed) + " with another violation" : "",
            unknown > 0 ? ", " + unknown + " inconclusive" : "");
  }
}
