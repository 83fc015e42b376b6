package dev.faultline.harness.confirm;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tests whether a new build fixes the finding of a stored run. */
public final class FixCheck {

  /**
   * What the runs of both builds have shown.
   *
   * @param failure a stored failing run of the new build
   */
  public record Result(FailureRates rates, FindingKind kind, Optional<RunDirectory> failure) {}

  private final NewBuild newBuild;
  private final @Nullable String oldProgram;
  private final Path out;
  private final Consumer<String> notes;
  private final StoredFinding finding;
  private final boolean lackedSystemFile;
  private final NearbyRuns nearby;
  private final Map<ScenarioKey<?>, String> changes;
  private final Optional<GivenOptions> oldOptions;

  /**
   * Reads {@code run}, or its minimized run in {@code out}, and identifies the two builds.
   *
   * @param oldProgram the program of the old build; null if it is the one that the run names
   * @throws UserError if the builds do not differ
   */
  public FixCheck(
      Path run, NewBuild newBuild, @Nullable String oldProgram, Path out, Consumer<String> notes)
      throws IOException {
    this.newBuild = newBuild;
    this.oldProgram = oldProgram;
    this.out = out;
    this.notes = notes;
    StoredFinding stored = StoredFinding.read(run);
    Optional<Path> minimized = stored.findMinimized(out);
    if (minimized.isPresent()) {
      notes.accept("using the minimized run " + ShellCommand.portablePath(minimized.get()));
      stored = StoredFinding.read(minimized.get());
    }
    RunDirectory originalRun = stored.report().directory();
    lackedSystemFile = StoredScenario.lacksSystemFile(stored.candidate().options());
    if (lackedSystemFile) {
      // The checksums will show whether this file also describes the old build.
      stored = StoredFinding.read(originalRun.path(), newBuild.system());
      StoredScenario.requireSystemFile(stored.candidate().options());
    }
    finding = stored;
    changes = newBuild.changes(finding.scenario(), lackedSystemFile);
    nearby = new NearbyRuns(finding.scenario(), finding.candidate().plan());
    oldOptions = oldBuild(finding.candidate().options(), nearby, originalRun);
  }

  /** Returns the run whose finding is tested. */
  public RunReport original() {
    return finding.report();
  }

  /** Runs each build at most {@code runs} times, or until {@code stopSignal} completes. Blocks. */
  public Result execute(
      int runs,
      Workers workers,
      CompletableFuture<Boolean> stopSignal,
      Consumer<FailureRates> progress)
      throws IOException, EnvironmentException {
    if (changes.containsKey(UpgradeSettings.UPGRADE_TO)) {
      notes.accept(
          "the nodes start on the same version as in the run, and are upgraded to "
              + changes.get(UpgradeSettings.UPGRADE_TO));
    }

    Candidate replay = newBuild.applyTo(finding.candidate(), lackedSystemFile);
    Optional<Candidate> unminimized =
        finding.unminimized().map(original -> newBuild.applyTo(original, lackedSystemFile));
    FindingKind kind = FindingKinds.allIn(finding.report().results()).getFirst();
    Confirmation confirmation =
        new Confirmation(kind, nearby, Optional.of(out), workers, stopSignal);
    confirmation.addOriginal(finding.outcome());
    confirmation.alsoRun(Retest.allFor(replay, unminimized));
    FailureRates rates = confirmation.compare(oldOptions, replay.options(), runs, progress);
    if (finding.lacksOriginal()) {
      rates =
          rates.unconfirmedBecause(
              "only the minimized scenario was tested, because an earlier version did not store its original; name the original run");
    }
    confirmation
        .movedFailpoints()
        .forEach((id, sites) ->
            notes.accept(
                "the call site of failpoint %s has moved in the new build, to %s"
                    .formatted(
                        id,
                        sites.stream()
                            .map(SitePattern::toString)
                            .collect(Collectors.joining(" and ")))));
    confirmation
        .failedRetest()
        .ifPresent(retest -> notes.accept("the new build failed " + retest.description()));
    Optional<RunDirectory> failure = confirmation.storeFailure(rates).map(RunReport::directory);
    if (failure.isEmpty()) {
      finding.restoreLatest(out);
    }
    return new Result(rates, kind, failure);
  }

  /** Returns the options of the build that had the finding; empty if it has been overwritten. */
  private Optional<GivenOptions> oldBuild(
      GivenOptions recorded, NearbyRuns nearby, RunDirectory originalRun) throws IOException {
    GivenOptions old =
        oldProgram == null ? recorded : recorded.with(ClusterSettings.PROGRAM, oldProgram);
    List<String> changed = changedPrograms(old, nearby, originalRun);
    // In an upgrade, the checksums show whether it was the first version that was rebuilt.
    if (oldProgram != null
        && !changed.isEmpty()
        && nearby.scenario().upgrade().target().isPresent()) {
      old = recorded.with(UpgradeSettings.UPGRADE_TO, oldProgram);
      changed = changedPrograms(old, nearby, originalRun);
    }
    if (changed.isEmpty()
        && newBuild.changes().isEmpty()
        && oldProgram == null
        && finding.scenario().restoredBuild().isEmpty()
        && changedPrograms(recorded.withPresentBuild(), nearby, originalRun).isEmpty()) {
      throw new UserError(
          ShellCommand.portablePath(originalRun.path()),
          "the run's programs have not changed; name the new build with --program, --image, --system, --plugin or --arguments");
    }
    if (!changed.isEmpty()) {
      notes.accept(
          oldProgram == null
              ? changed.getFirst() + " has changed since the run, so only the new build is tested"
              : "the run was recorded with a different " + changed.getFirst());
    }
    return changed.isEmpty() || oldProgram != null ? Optional.of(old) : Optional.empty();
  }

  private static List<String> changedPrograms(
      GivenOptions build, NearbyRuns nearby, RunDirectory originalRun) throws IOException {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(build.overlaidWith(nearby.options(0))))) {
      return ProgramChecksums.read(originalRun).missingFrom(ProgramChecksums.of(setup.request()));
    }
  }
}
