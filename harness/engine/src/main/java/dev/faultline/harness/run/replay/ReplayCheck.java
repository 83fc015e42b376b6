package dev.faultline.harness.run.replay;

import com.google.common.io.MoreFiles;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Checksums;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.MovedFiles;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.StoredBuild;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.ExitCode;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports whether a run reproduces a stored one, and if it does not, which inputs have changed. */
public final class ReplayCheck {
  /** The number of recent runs that are searched for the one that is being replayed. */
  private static final int MAX_RUNS = 200;

  private static final int MAX_LISTED_FILES = 5;

  private final RunDirectory original;
  private final RunRequest request;
  private final List<String> changedPrograms;

  /** Prepares to compare a run of {@code request} with the stored run {@code original}. */
  public ReplayCheck(RunDirectory original, RunRequest request) throws IOException {
    this.original = original;
    this.request = request;
    ProgramChecksums recorded = ProgramChecksums.read(original);
    this.changedPrograms =
        recorded.byFile().isEmpty()
            ? List.of()
            : recorded.missingFrom(ProgramChecksums.of(request));
  }

  /**
   * Returns a check if {@code request} has the seed, the settings and the plan of a stored run.
   * That run is the one that contains {@code scenarioFile}, or else the oldest of the recent runs
   * of the same system.
   */
  public static Optional<ReplayCheck> find(RunRequest request, @Nullable Path scenarioFile) {
    try {
      if (scenarioFile != null) {
        RunDirectory named =
            new RunDirectory(RunDirectory.resolvePointer(scenarioFile.resolveSibling("")));
        if (hasSameSeedSettingsAndPlan(named, request, /* needsSameSystem= */ false)) {
          return Optional.of(new ReplayCheck(named, request));
        }
      }
      for (Path recent :
          MoreFiles.listFiles(request.runsDirectory()).stream()
              .sorted(Comparator.reverseOrder())
              .limit(MAX_RUNS)
              .sorted()
              .toList()) {
        RunDirectory run = new RunDirectory(recent);
        if (hasSameSeedSettingsAndPlan(run, request, /* needsSameSystem= */ true)) {
          return Optional.of(new ReplayCheck(run, request));
        }
      }
    } catch (IOException | StoredResultsException _) {
      // There are no earlier runs, or they are being deleted.
    }
    return Optional.empty();
  }

  private static boolean hasSameSeedSettingsAndPlan(
      RunDirectory run, RunRequest request, boolean needsSameSystem) {
    Scenario scenario = request.scenario();
    try {
      if (!Files.readString(run.scenarioYaml()).contains(scenario.seed().toString())) {
        return false; // Much faster than parsing.
      }
      GivenOptions options = GivenOptions.read(run.scenarioYaml());
      Scenario stored =
          Scenario.resolve(
              needsSameSystem
                  ? options
                  : options.with(ClusterSettings.SYSTEM, scenario.cluster().system()));
      PlanJson json = new PlanJson();
      return stored.cluster().system().equals(scenario.cluster().system())
          && StoredScenario.hasSameSettings(stored, scenario)
          && json.write(new PlanSource.InFile(run.planJson()).plan())
              .equals(json.write(request.plan()))
          && RunSummary.read(run.runJson()).exitCode() != ExitCode.INTERRUPTED.status();
    } catch (IOException | UserError | StoredResultsException _) {
      return false; // A damaged or unfinished earlier run must not prevent this one.
    }
  }

  /** Returns a sentence if {@code request} runs a stored build instead of the present one. */
  public static Optional<String> storedBuildNote(RunRequest request) {
    return Scenario.reasonIf(
        request.scenario().restoredBuild().isPresent()
            || ProgramChecksums.usesEarlierImage(request),
        "Using the run's stored build, because the present one differs.");
  }

  /** Returns whether the replay has all the programs that the run recorded. */
  public boolean hasSamePrograms() {
    return changedPrograms.isEmpty();
  }

  /** Returns the {@link #storedBuildNote}, and sentences about the programs that differ. */
  public Optional<String> buildNote() throws IOException {
    Optional<String> loss =
        Scenario.reasonIf(
            !hasSamePrograms() && StoredBuild.isLost(original),
            "Its build is missing from " + RunDirectory.BUILDS + ", or damaged.");
    return Stream.of(storedBuildNote(request), changedPrograms(), loss)
        .flatMap(Optional::stream)
        .reduce((first, second) -> first + " " + second);
  }

  private Optional<String> changedPrograms() {
    return changedPrograms.stream()
        .findFirst()
        .map(first ->
            "%s was recorded with a different %s%s."
                .formatted(
                    ShellCommand.portablePath(original.path()),
                    first.startsWith(Checksums.IMAGE_PREFIX) ? first : Path.of(first).getFileName(),
                    changedPrograms.size() > 1
                        ? " and " + NumberText.count(changedPrograms.size() - 1, "more file")
                        : ""));
  }

  /** Returns the notes about a finished {@code replay}. Only simulated histories are compared. */
  public List<String> compare(RunReport replay) {
    List<String> notes = new ArrayList<>();
    String name = ShellCommand.portablePath(original.path());
    try {
      RunSummary stored = RunSummary.read(original.runJson());
      if (stored.isSimulated() && replay.exitCode() != ExitCode.INTERRUPTED) {
        Optional<Divergence> divergence =
            Divergence.of(HistoryReader.read(original.historyNdjson()), replay.history());
        notes.add(
            divergence.isEmpty()
                ? "The replay matches the history of " + name
                : "This is a replay of "
                    + name
                    + ". "
                    + explain(divergence.get(), HostInputs.read(replay.directory())));
      }
      if (stored.exitCode() == ExitCode.INVALID.status()
          && replay.exitCode() == ExitCode.VALID
          && !changedPrograms.isEmpty()) {
        notes.add(
            "With changed programs, one VALID run does not show that the bug is fixed; use '%s'"
                .formatted(ShellCommand.of(List.of("confirm", name))));
      }
    } catch (IOException | StoredResultsException e) {
      notes.add("The replay cannot be compared with " + name + ": " + e.getMessage());
    }
    return notes;
  }

  /** Returns sentences that describe where a replay differs, and which inputs have changed. */
  public String explain(Divergence divergence) throws IOException {
    return explain(divergence, Optional.empty());
  }

  private String explain(Divergence divergence, Optional<HostInputs> replayHostInputs)
      throws IOException {
    MovedFiles moved = new MovedFiles(original);
    Set<String> files = new LinkedHashSet<>();
    changedPrograms.forEach(
        file -> files.add(moved.find(Path.of(file)).map(ShellCommand::portablePath).orElse(file)));
    Optional<HostInputs> recorded = HostInputs.read(original);
    if (recorded.isPresent()) {
      files.addAll(recorded.get().fileChanges(moved, request.scenario().restoredBuild()));
      replayHostInputs.ifPresent(inputs -> files.addAll(inputs.filesUnknownTo(recorded.get())));
    }
    List<String> changes = new ArrayList<>(files.stream().limit(MAX_LISTED_FILES).toList());
    if (files.size() > MAX_LISTED_FILES) {
      changes.add(NumberText.count(files.size() - MAX_LISTED_FILES, "more file"));
    }
    recorded.ifPresent(inputs -> changes.addAll(inputs.platformChanges()));
    String cause =
        !changes.isEmpty()
            ? "Changed inputs: " + String.join(", ", changes) + "."
            : recorded.isPresent()
                ? "No recorded input has changed. Another build of Faultline, or a new file in a directory that a program lists, can cause this; see 'Determinism' in docs/explanation/simulation.md."
                : "The run has no record of its host, so it may be from an earlier release of Faultline.";
    return divergence.describe() + " " + cause;
  }
}
