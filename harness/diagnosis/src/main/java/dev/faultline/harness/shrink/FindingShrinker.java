package dev.faultline.harness.shrink;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.shrink.ShrinkSearch.Attempts;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SecretMask;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Minimizes a stored failing run, and stores the smallest run that reproduces its finding. */
public final class FindingShrinker {

  /**
   * The maximum number of seeds to try for a simulated candidate whose own seed does not reproduce
   * the finding.
   */
  private static final int MAX_SEEDS = 64;

  private static final int INITIAL_SIMULATED_ATTEMPTS = 20;

  /** The checker name under which a stored run keeps the warnings of the search. */
  public static final String WARNING_SOURCE = "shrink";

  private final FindingMatcher matcher;
  private final StoredFinding original;
  private final Candidate candidate;
  private final boolean simulated;
  private final Path runsDirectory;
  private final int realClusterAttempts;
  private final TimeLimit limit;
  private final Consumer<String> progress;
  private final ExperimentRunner runner;
  private final Reproducer reproducer;

  /**
   * Creates a shrinker.
   *
   * @param runsDirectory the directory in which the smallest run is stored
   * @param realClusterAttempts the number of runs on a real cluster before a candidate counts as
   *     not reproducing the finding
   * @param progress receives a short description of the smallest reproducing run so far, and a note
   *     if the replay differs from the stored run
   */
  public FindingShrinker(
      StoredFinding finding,
      Path runsDirectory,
      int realClusterAttempts,
      TimeLimit limit,
      Workers workers,
      Consumer<String> progress) {
    this.matcher = finding.matcher();
    this.original = finding;
    this.candidate = finding.candidate();
    this.simulated = finding.isSimulated();
    this.runsDirectory = runsDirectory;
    this.realClusterAttempts = realClusterAttempts;
    this.limit = limit;
    this.progress = progress;
    this.runner = new ExperimentRunner(Optional.of(runsDirectory), workers, limit.expiration());
    this.reproducer = new Reproducer(matcher, candidate, runner);
  }

  /**
   * Searches until nothing more can be removed or the time limit is reached.
   *
   * @return the smallest run found; empty if the finding could not be reproduced
   */
  public Optional<MinimizedFinding> shrink() throws IOException, EnvironmentException {
    candidate.prepare(runsDirectory).close(); // Reports missing prerequisites, such as a plugin.
    Optional<Reproduction> first =
        reproducer.reproduce(
            candidate,
            simulated ? INITIAL_SIMULATED_ATTEMPTS : realClusterAttempts,
            Long.MAX_VALUE);
    Optional<Divergence> divergence = reproducer.divergenceFrom(original.report().history());
    if (divergence.isPresent()) {
      progress.accept(original.explain(divergence.get()));
    }
    if (first.isEmpty()) {
      original.restoreLatest(runsDirectory);
      return Optional.empty();
    }
    var attempts =
        simulated
            ? new Attempts(1, MAX_SEEDS)
            : new Attempts(realClusterAttempts, realClusterAttempts);
    return Optional.of(
        store(new ShrinkSearch(first.get(), reproducer, attempts, limit, progress).search()));
  }

  /**
   * Stores the first of {@code reductions} whose replay reproduces the finding, without a search.
   */
  public Optional<MinimizedFinding> shrinkTo(List<Candidate> reductions)
      throws IOException, EnvironmentException {
    for (Candidate reduction : reductions) {
      Optional<Reproduction> reproduction = reproducer.replay(reduction);
      if (reproduction.isPresent()) {
        return Optional.of(store(reproduction.get()));
      }
    }
    return Optional.empty();
  }

  private MinimizedFinding store(Reproduction smallest) throws IOException, EnvironmentException {
    RunOutcome.Stored stored = runner.store(smallest.outcome());
    RunReport report = stored.report();
    for (String warning : warnings(smallest)) {
      report = report.withWarning(WARNING_SOURCE, warning);
    }
    original.markAsOriginOf(report.directory(), matcher.caveats(smallest.violation()).isEmpty());
    return MinimizedFinding.of(report, stored.story());
  }

  private List<String> warnings(Reproduction smallest) {
    List<String> warnings = new ArrayList<>();
    List<String> caveats = matcher.caveats(smallest.violation());
    if (!caveats.isEmpty()) {
      warnings.add(
          "The minimized run may show a different bug: %s. Compare it with %s"
              .formatted(
                  String.join("; ", caveats),
                  ShellCommand.portablePath(original.report().directory().path())));
    }
    if (limit.isExpired() && smallest.candidate().equals(candidate)) {
      warnings.add("Nothing was removed from the run before the search ended. Raise --time-limit.");
    }
    if (!smallest.stepsAfterViolation().isEmpty()) {
      warnings.add(
          "Faults that begin after the violation cannot have caused it, but are still in the plan: "
              + String.join(", ", smallest.stepsAfterViolation()));
    }
    return warnings;
  }

  /** Returns the number of runs executed. */
  public long runs() {
    return reproducer.runs();
  }

  /**
   * A minimized finding.
   *
   * @param report the stored run that reproduces it
   * @param steps its story: an annotated trace of what happened
   */
  public record MinimizedFinding(RunReport report, List<StoryStep> steps) {

    /** Returns the story as lines wrapped to {@code width} columns. */
    public List<String> story(int width) {
      return Story.lines(steps, width);
    }

    /**
     * Stores the story of a run in its directory, and regenerates the report so that it includes
     * the story.
     */
    static MinimizedFinding of(RunReport report, List<StoryStep> steps) throws IOException {
      MinimizedFinding minimized = new MinimizedFinding(report, steps);
      String text = String.join("\n", minimized.story(ScreenText.WIDTH)) + "\n";
      Files.writeString(report.directory().story(), SecretMask.OUTPUT.mask(text));
      report.store();
      return minimized;
    }
  }
}
