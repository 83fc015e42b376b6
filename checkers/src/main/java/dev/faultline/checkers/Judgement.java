package dev.faultline.checkers;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a check, from which a checker builds its {@code CheckResult}. The verdict is
 * INVALID if there are findings, otherwise UNKNOWN if {@code missing} is set, and otherwise VALID.
 *
 * @param findings the violations; the first one supplies the summary
 * @param praise the summary to use if the history is valid
 * @param missing why the history did not exercise the guarantee, or null if it did
 * @param details machine-readable statistics
 */
public record Judgement(
    List<Finding> findings, String praise, @Nullable String missing, Json.Obj details) {

  /** Creates an outcome without details. */
  public Judgement(List<Finding> findings, String praise, @Nullable String missing) {
    this(findings, praise, missing, new Json.Obj(Map.of()));
  }

  /** Returns a copy with one more numeric detail. */
  public Judgement with(String name, long number) {
    return with(name, Json.of(number));
  }

  public Judgement with(String name, Json detail) {
    return new Judgement(findings, praise, missing, details.with(name, detail));
  }

  /**
   * Converts this to the result of the named checker, which started when {@code System.nanoTime()}
   * was {@code startNanos}.
   */
  public CheckResult by(String checker, long startNanos) {
    return by(checker, startNanos, 0);
  }

  /**
   * Converts this to the result of the named checker. If there are findings and {@code more} is
   * positive, the summary ends with "and N more".
   */
  public CheckResult by(String checker, long startNanos, int more) {
    Verdict verdict = Verdict.valid();
    String summary = praise;
    if (!findings.isEmpty()) {
      verdict = Verdict.invalid();
      summary = findings.getFirst().claim() + (more > 0 ? "; and " + more + " more" : "");
    } else if (missing != null) {
      verdict = Verdict.unknown(missing);
      summary = missing;
    }
    return new CheckResult(
        checker, verdict, summary, findings, details, System.nanoTime() - startNanos, 0);
  }
}
