package dev.faultline.junit;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.SecretMask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The result of a run: its verdict, the evidence, and the location of its files. Immutable. */
public final class Report {

  private final Supplier<dev.faultline.harness.run.report.RunReport> run;

  Report(dev.faultline.harness.run.report.RunReport run) {
    this(() -> run);
  }

  /**
   * Creates a report whose run is supplied lazily. The run must finish before the report is read.
   */
  Report(Supplier<dev.faultline.harness.run.report.RunReport> run) {
    this.run = run;
  }

  dev.faultline.harness.run.report.RunReport run() {
    return run.get();
  }

  /** Returns the verdict on whether the system met its guarantees. */
  public Verdict verdict() {
    return run().verdict();
  }

  /**
   * Returns the findings of all checkers, the most severe first within each checker. Empty if there
   * are none.
   */
  public List<Finding> findings() {
    return run().results().stream().flatMap(result -> result.findings().stream()).toList();
  }

  /** Returns the result of each checker. */
  public List<CheckResult> results() {
    return run().results();
  }

  /** Returns the history of client operations and faults. */
  public History history() {
    return run().history();
  }

  /**
   * Returns how long the cluster took to recover after all faults were healed; empty if it did not
   * recover.
   */
  public Optional<Duration> recovery() {
    return Optional.ofNullable(run().summary().measurements().recoveryNanos())
        .map(Duration::ofNanos);
  }

  /** Returns the seed from which the run's random choices derived. */
  public String seed() {
    return run().metadata().scenario().seed().toString();
  }

  /** Returns the directory of the run: {@code report.html}, {@code history.ndjson}, logs. */
  public Path directory() {
    return run().directory().path();
  }

  /** Returns the final summary of the run, as the command line prints it. */
  public String text() {
    return ControlCharacters.escape(SecretMask.OUTPUT.mask(run().screen(ScreenStyle.STORED)))
        .stripTrailing();
  }

  /**
   * Asserts that the verdict is VALID: the run was conclusive and found no violation.
   *
   * @return this report, for further assertions
   * @throws AssertionError if a guarantee was violated or the run was inconclusive; the message is
   *     the {@linkplain #text final summary}, with the operations that prove a violation
   */
  public Report assertValid() {
    if (!(verdict() instanceof Verdict.Valid)) {
      throw new AssertionError(text());
    }
    return this;
  }

  /** Returns the final summary, like {@link #text}. */
  @Override
  public String toString() {
    return text();
  }
}
