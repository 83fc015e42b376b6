package dev.faultline.junit;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.ScreenStyle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells how a run went: its verdict, what proves it, and where all of it is kept. Stays the same.
 */
public final class Report {

  private final Supplier<dev.faultline.harness.run.RunReport> run;

  Report(dev.faultline.harness.run.RunReport run) {
    this(() -> run);
  }

  /** Tells of a run that is over before anybody asks. */
  Report(Supplier<dev.faultline.harness.run.RunReport> run) {
    this.run = run;
  }

  dev.faultline.harness.run.RunReport run() {
    return run.get();
  }

  /** Returns whether the system kept its promises. */
  public Verdict verdict() {
    return run().verdict();
  }

  /**
   * Returns what was found, worst first within each checker. Empty if there is nothing to be said.
   */
  public List<Finding> findings() {
    return run().results().stream().flatMap(result -> result.findings().stream()).toList();
  }

  /** Returns what each checker said. */
  public List<CheckResult> results() {
    return run().results();
  }

  /** Returns what clients and faults did. */
  public History history() {
    return run().history();
  }

  /** Returns how long the cluster took to recover once all was healed; empty if it did not. */
  public Optional<Duration> recovery() {
    return Optional.ofNullable(run().summary().recoveryNanos()).map(Duration::ofNanos);
  }

  /** Returns what everything random in the run came from. */
  public String seed() {
    return run().about().scenario().seed().toString();
  }

  /** Returns the directory of the run: {@code report.html}, {@code history.ndjson}, logs. */
  public Path directory() {
    return run().directory().path();
  }

  /** Returns the last screen of the run, as the command line prints it. */
  public String text() {
    return ControlCharacters.escape(run().screen(ScreenStyle.STORED)).stripTrailing();
  }

  /**
   * Requires that the run was a test, and that the system passed it.
   *
   * @return this report, for further assertions
   * @throws AssertionError if a promise was broken, or that cannot be told; its message is the
   *     {@linkplain #text last screen} with the operations that prove it
   */
  public Report assertValid() {
    if (!(verdict() instanceof Verdict.Valid)) {
      throw new AssertionError(text());
    }
    return this;
  }

  /** Returns the last screen, as {@link #text} does. */
  @Override
  public String toString() {
    return text();
  }
}
