package dev.faultline.harness.confirm;

import com.google.common.hash.Hashing;
import dev.faultline.checkers.CheckResult;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.BuildFingerprint;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.series.FixProgress;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tests whether a new build fixes the finding of a stored run, for {@code confirm} or a night. */
public final class FixCheck {
  private static final String PROGRESS_FILE = "confirm.json";
  private static final int VERSION = 1;

  /**
   * What the runs of both builds have shown.
   *
   * @param failure a stored failing run of the new build
   */
  public record Result(
      FailureRates rates, FindingKind kind, Optional<FailedRun> failure, FixProgress progress) {}

  /** A stored run, and what repeats it. */
  public record FailedRun(Candidate candidate, RunReport report) {}

  /** The progress of {@code confirm}, and a checksum of the two builds that it applies to. */
  private record StoredProgress(int version, String builds, FixProgress progress) {}

  private final StoredFinding finding;
  private final Optional<GivenOptions> oldOptions;

  /** Moves a run to the new build. Empty if only the old build's failure rate is measured. */
  private final Optional<UnaryOperator<Candidate>> toNewBuild;

  private final Predicate<List<CheckResult>> isOfOthers;
  private final Path out;
  private final Consumer<String> notes;

  /**
   * Prepares the test of a night.
   *
   * @param onNewBuild the finding's run on that night's build; empty to run only the old build
   * @param isOfOthers whether all violations in the results of a run belong to other findings
   */
  public FixCheck(
      StoredFinding finding,
      Optional<Candidate> onNewBuild,
      Predicate<List<CheckResult>> isOfOthers,
      Path out)
      throws IOException {
    this.finding = finding;
    this.oldOptions =
        finding.isBuildAvailable() ? Optional.of(finding.candidate().options()) : Optional.empty();
    this.toNewBuild = onNewBuild.map(run -> _ -> run);
    this.isOfOthers = isOfOthers;
    this.out = out;
    this.notes = _ -> {};
  }

  /**
   * Reads {@code run}, or its minimized run in {@code out}, and identifies the two builds.
   *
   * @param oldProgram the program of the old build; null if it is the one that the run names
   * @throws UserError if the builds do not differ
   */
  public FixCheck(
      Path run, NewBuild newBuild, @Nullable String oldProgram, Path out, Consumer<String> notes)
      throws IOException {
    this.isOfOthers = _ -> false;
    this.out = out;
    this.notes = notes;
    StoredFinding stored = StoredFinding.read(run);
    Optional<Path> minimized = stored.findMinimized(out);
    if (minimized.isPresent()) {
      notes.accept("using the minimized run " + ShellCommand.portablePath(minimized.get()));
      stored = StoredFinding.read(minimized.get());
    }
    RunDirectory originalRun = stored.report().directory();
    boolean lackedSystemFile = StoredScenario.lacksSystemFile(stored.candidate().options());
    if (lackedSystemFile) {
      // The checksums will show whether this file also describes the old build.
      stored = StoredFinding.read(originalRun.path(), newBuild.system());
      StoredScenario.requireSystemFile(stored.candidate().options());
    }
    finding = stored;
    String target =
        newBuild.changes(finding.scenario(), lackedSystemFile).get(UpgradeSettings.UPGRADE_TO);
    if (target != null) {
      notes.accept(
          "the nodes start on the same version as in the run, and are upgraded to " + target);
    }
    oldOptions = oldBuild(finding.candidate().options(), newBuild, oldProgram, originalRun);
    toNewBuild = Optional.of(each -> newBuild.applyTo(each, lackedSystemFile));
  }

  /** Returns the run whose finding is tested. */
  public RunReport original() {
    return finding.report();
  }

  /**
   * Executes {@code confirm}. It continues the runs of earlier commands with the same builds, and
   * stores its own in the finding's directory.
   */
  public Result execute(
      int runs, Workers workers, CompletableFuture<?> stopSignal, Consumer<FailureRates> listener)
      throws IOException, EnvironmentException {
    Path file = original().directory().path().resolve(PROGRESS_FILE);
    Scenario changed = toNewBuild.orElseThrow().apply(finding.candidate()).scenario();
    List<Object> parts =
        List.of(
            BuildFingerprint.of(List.of(changed.withPlan(finding.candidate().plan()))),
            changed.storedArguments(),
            changed.cluster().options().deviation(),
            oldOptions.isPresent());
    String builds = Hashing.sha256().hashUnencodedChars(parts.toString()).toString();
    FixProgress earlier = FixProgress.NONE;
    if (Files.exists(file)) {
      StoredProgress stored = JsonFiles.read(file, StoredProgress.class, VERSION);
      earlier = stored.builds.equals(builds) ? stored.progress : earlier;
    }
    if (earlier.newBuild().passed() > 0) {
      notes.accept(
          "continuing after " + NumberText.count(earlier.newBuild().runs(), "earlier run"));
    }
    Result result = execute(earlier, /* isThorough= */ true, runs, workers, stopSignal, listener);
    if (Files.isWritable(original().directory().path())) {
      JsonFiles.write(file, new StoredProgress(VERSION, builds, result.progress()));
    }
    return result;
  }

  /**
   * Runs each build at most {@code runs} more times, or until {@code stopSignal} completes. Blocks.
   *
   * @param isThorough whether the first two minutes may be spent on more than the required runs
   */
  public Result execute(
      FixProgress earlier,
      boolean isThorough,
      int runs,
      Workers workers,
      CompletableFuture<?> stopSignal,
      Consumer<FailureRates> listener)
      throws IOException, EnvironmentException {
    FindingKind kind = FindingKinds.allIn(finding.report().results()).getFirst();
    Confirmation confirmation =
        new Confirmation(
            kind, isOfOthers, nearby(), earlier, Optional.of(out), workers, stopSignal);
    confirmation.addOriginal(finding.outcome());
    Optional<Candidate> replay = toNewBuild.map(build -> build.apply(finding.candidate()));
    if (replay.isPresent()) {
      // The old build may need no more runs, so only a replay shows the call sites that it reaches.
      if (earlier.oldBuild().runs() > 0
          && oldOptions.isPresent()
          && Files.exists(original().directory().sites())) {
        new ExperimentRunner(Optional.empty(), workers, stopSignal)
            .runOnce(new Candidate(oldOptions.get(), finding.candidate().plan()))
            .ifPresent(confirmation::addOriginal);
      }
      confirmation.alsoRun(
          Retest.allFor(replay.get(), finding.unminimized().map(toNewBuild.get())));
    }
    if (!isThorough || replay.isEmpty()) {
      confirmation.hurry();
    }
    FailureRates rates =
        confirmation.compare(oldOptions, replay.map(Candidate::options), runs, listener);
    FixProgress progress = confirmation.progress(rates);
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
    Optional<FailedRun> failure = confirmation.storeFailure(rates);
    if (failure.isEmpty()) {
      finding.restoreLatest(out);
    }
    return new Result(rates, kind, failure, progress);
  }

  private NearbyRuns nearby() {
    return new NearbyRuns(finding.scenario(), finding.candidate().plan());
  }

  /** Returns the options of the build that had the finding; empty if it has been overwritten. */
  private Optional<GivenOptions> oldBuild(
      GivenOptions recorded,
      NewBuild newBuild,
      @Nullable String oldProgram,
      RunDirectory originalRun)
      throws IOException {
    NearbyRuns nearby = nearby();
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
