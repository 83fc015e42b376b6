package dev.faultline.junit;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.series.HuntOutcome;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.SecretMask;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of a {@linkplain Faultline#hunt(int, java.util.function.Consumer) hunt}. Immutable.
 */
public final class HuntResult {

  private final HuntOutcome result;
  private final String output;
  private final String seed;
  private final Path directory;

  HuntResult(HuntOutcome result, List<String> notes, String seed, Path directory) {
    this.result = result;
    String text =
        notes.stream().map(note -> "note: " + note + "\n").collect(Collectors.joining())
            + result.text(/* withDetails= */ true);
    this.output = SecretMask.OUTPUT.mask(ControlCharacters.escape(text)).strip();
    this.seed = seed;
    this.directory = directory;
  }

  /**
   * Returns INVALID if a run found a violation, and otherwise UNKNOWN if a run could not be
   * checked, the runs tested too little, or the hunt was interrupted.
   */
  public Verdict verdict() {
    return result.verdict();
  }

  /** Returns the number of finished runs. */
  public long runs() {
    return result.runs();
  }

  /** Returns the seed that repeats this hunt if it is passed to {@link ScenarioBuilder#seed}. */
  public String seed() {
    return seed;
  }

  /** Returns the directory with {@code hunt.json} and the stored runs. */
  public Path directory() {
    return directory;
  }

  /**
   * Returns the directory of the run that made the hunt fail, for commands such as {@code explain};
   * empty if none is stored.
   */
  public Optional<Path> failedRun() {
    return result.failedRun();
  }

  /**
   * Returns the verdict and the seed, followed by the findings and statistics as the command line
   * prints them.
   */
  public String text() {
    String reason = verdict() instanceof Verdict.Unknown unknown ? ": " + unknown.reason() : "";
    return "The hunt with seed " + seed + " is " + verdict().word() + reason + "\n\n" + output;
  }

  /**
   * Asserts that the verdict is VALID.
   *
   * @return this result, for further assertions
   * @throws AssertionError otherwise, with the {@link #text} as its message
   */
  public HuntResult assertValid() {
    if (!(verdict() instanceof Verdict.Valid)) {
      throw new AssertionError(text());
    }
    return this;
  }

  /** Returns the {@link #text}. */
  @Override
  public String toString() {
    return text();
  }
}
