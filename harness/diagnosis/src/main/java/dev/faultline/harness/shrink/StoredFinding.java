package dev.faultline.harness.shrink;

import com.google.common.io.MoreFiles;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.run.replay.ReplayCheck;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The finding of a stored run, with the configuration needed to run it again on its own build. */
public record StoredFinding(RunReport report, Candidate candidate) {
  private static final String ORIGIN_FILE = "minimized-from.txt";

  /**
   * Reads the finding of the run in {@code directory}.
   *
   * @throws UserError if the run's verdict is not INVALID, or its files are invalid
   */
  public static StoredFinding read(Path directory) throws IOException {
    return read(directory, null);
  }

  /** Like {@link #read(Path)}, but {@code system} replaces the run's system unless it is null. */
  public static StoredFinding read(Path directory, @Nullable String system) throws IOException {
    RunDirectory run = RunDirectory.open(directory);
    GivenOptions options = StoredScenario.read(run, system);
    RunReport report = Reanalysis.of(run, Scenario.resolve(options), _ -> {});
    if (!(report.verdict() instanceof Verdict.Invalid)) {
      throw new UserError(
          report.directory().path().toString(),
          "this run is "
              + report.verdict().word()
              + "; only an INVALID run can be minimized or explained");
    }

    FaultPlan plan = new PlanSource.InFile(report.directory().planJson()).plan();
    return new StoredFinding(report, new Candidate(options.with(FaultSettings.PLAN, ""), plan));
  }

  /** Records that {@code minimized} is a smaller version of this run, perhaps with another bug. */
  void markAsOriginOf(RunDirectory minimized, boolean isSameBug) throws IOException {
    if (!lacksOriginal()) {
      UnminimizedRun.write(unminimized().orElse(candidate), minimized);
    }
    if (isSameBug) {
      Files.writeString(minimized.path().resolve(ORIGIN_FILE), originLine());
    }
  }

  /**
   * Returns this run as it was before any minimization; empty if it was not minimized, or {@link
   * #lacksOriginal}.
   */
  public Optional<Candidate> unminimized() throws IOException {
    return UnminimizedRun.read(report.directory(), candidate.options());
  }

  /** Returns whether this run is the result of {@code shrink}. */
  public boolean isMinimized() {
    return Files.exists(report.directory().story());
  }

  /** Returns whether this run was minimized by a release that did not store the original. */
  public boolean lacksOriginal() {
    return isMinimized() && !UnminimizedRun.isIn(report.directory());
  }

  /**
   * Returns the newest run that was minimized from this one, with the same bug and programs. It is
   * in {@code runsDirectory}, or else next to this one.
   */
  public Optional<Path> findMinimized(Path runsDirectory) throws IOException {
    Path ownParent = report.directory().path().toRealPath().resolveSibling("");
    for (Path parent : List.of(runsDirectory, ownParent)) {
      List<Path> runs = Files.isDirectory(parent) ? MoreFiles.listFiles(parent) : List.of();
      for (Path run : runs.stream().sorted(Comparator.reverseOrder()).toList()) {
        if (!Files.isSymbolicLink(run) && isOriginOf(new RunDirectory(run))) {
          return Optional.of(run);
        }
      }
    }
    return Optional.empty();
  }

  private boolean isOriginOf(RunDirectory run) throws IOException {
    Path origin = run.path().resolve(ORIGIN_FILE);
    return Files.isRegularFile(origin)
        && Files.readString(origin).equals(originLine())
        && UnminimizedRun.isIn(run)
        && ProgramChecksums.read(run)
            .missingFrom(ProgramChecksums.read(report.directory()))
            .isEmpty();
  }

  private String originLine() {
    return report.directory().path().getFileName() + " " + scenario().seed() + "\n";
  }

  /** Returns the scenario of the run. */
  public Scenario scenario() {
    return report.metadata().scenario();
  }

  public boolean isSimulated() {
    return candidate.isSimulated();
  }

  /** Returns the run with the project's present files and images, instead of its own build. */
  public Candidate withPresentBuild() {
    return new Candidate(candidate.options().withPresentBuild(), candidate.plan());
  }

  /** Returns whether the {@link #candidate} has the run's build, unchanged or restored. */
  public boolean isBuildAvailable() throws IOException {
    try (RunSetup setup = RunSetup.of(candidate.scenario().withPlan(candidate.plan()))) {
      return new ReplayCheck(report.directory(), setup.request()).hasSamePrograms();
    } catch (UserError _) {
      return false; // The system file, a plugin or a secret is missing.
    }
  }

  /** Returns the {@link ReplayCheck#buildNote} for the run. */
  public Optional<String> buildNote() throws IOException {
    if (!Files.exists(report.directory().checksums())) {
      return Optional.empty();
    }
    try (RunSetup setup = candidate.prepare(Path.of(""))) {
      return new ReplayCheck(report.directory(), setup.request()).buildNote();
    }
  }

  /**
   * Returns sentences that describe where a replay differs from the run, and which inputs have
   * changed.
   */
  public String explain(Divergence divergence) throws IOException {
    try (RunSetup setup = candidate.prepare(Path.of(""))) {
      return new ReplayCheck(report.directory(), setup.request()).explain(divergence);
    }
  }

  /** Returns what the run observed. */
  public RunOutcome outcome() {
    return RunOutcome.of(candidate, report);
  }

  /** Makes this run the latest again if it is in {@code out}, after later runs were deleted. */
  public void restoreLatest(Path out) throws IOException {
    Path parent = report.directory().path().toAbsolutePath().resolveSibling("");
    if (Files.isDirectory(out) && Files.isSameFile(out, parent)) {
      report.directory().makeLatest();
    }
  }

  /** Returns a matcher for the run's first violation. */
  public FindingMatcher matcher() {
    return new FindingMatcher(report.history(), report.results());
  }

  /**
   * Returns a short description of the run's size: its faults, nodes, clients, operations and
   * duration.
   */
  public String describeSize() {
    return new Reproduction(outcome(), scenario()).describeSize();
  }
}
