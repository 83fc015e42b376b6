package dev.faultline.harness.run.setup;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Warns when a stored run is replayed with other programs than it was recorded with. */
public final class ReplayCheck {

  /** The number of recent runs that are searched for the one that is being replayed. */
  private static final int MAX_RUNS = 200;

  private ReplayCheck() {}

  /**
   * Returns a sentence that names the programs in which {@code request} differs from the stored run
   * {@code original}; empty if they are the same, or if the run has no checksums.
   */
  public static Optional<String> changedPrograms(RunDirectory original, RunRequest request)
      throws IOException {
    ProgramChecksums recorded = ProgramChecksums.read(original);
    List<String> changed =
        recorded.byFile().isEmpty()
            ? List.of()
            : recorded.missingFrom(ProgramChecksums.of(request));
    if (changed.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s was recorded with a different %s%s."
            .formatted(
                ShellCommand.portablePath(original.path()),
                Path.of(changed.getFirst()).getFileName(),
                changed.size() > 1
                    ? " and " + NumberText.count(changed.size() - 1, "more file")
                    : ""));
  }

  private static Optional<String> warning(RunDirectory original, RunRequest request)
      throws IOException {
    String confirm =
        ShellCommand.of(List.of("confirm", ShellCommand.portablePath(original.path())));
    return changedPrograms(original, request)
        .map(changed ->
            "%s The same seed can now give another run, so VALID does not show that a bug is fixed; use '%s'"
                .formatted(changed, confirm));
  }

  /**
   * Returns a warning if {@code request} replays a stored run with other programs. That run is the
   * one that contains {@code scenarioFile}, or else the oldest of the recent runs with the same
   * system and seed.
   */
  public static Optional<String> warning(RunRequest request, @Nullable Path scenarioFile) {
    try {
      List<Path> candidates = new ArrayList<>();
      if (scenarioFile != null) {
        candidates.add(RunDirectory.resolvePointer(scenarioFile.resolveSibling("")));
      }
      if (Files.isDirectory(request.runsDirectory())) {
        MoreFiles.listFiles(request.runsDirectory()).stream()
            .sorted(Comparator.reverseOrder())
            .limit(MAX_RUNS)
            .sorted()
            .forEach(candidates::add);
      }
      for (Path candidate : candidates) {
        RunDirectory run = new RunDirectory(candidate);
        if (Files.exists(run.checksums()) && hasSameSeed(run, request.scenario())) {
          return warning(run, request);
        }
      }
    } catch (IOException | UserError unused) {
      // A damaged or disappearing earlier run must not prevent this one.
    }
    return Optional.empty();
  }

  private static boolean hasSameSeed(RunDirectory run, Scenario scenario) throws IOException {
    if (!Files.readString(run.scenarioYaml()).contains(scenario.seed().toString())) {
      return false; // Much faster than parsing.
    }
    GivenOptions stored = GivenOptions.read(run.scenarioYaml());
    return stored.text(Scenario.SEED).equals(Optional.of(scenario.seed().toString()))
        && stored.text(ClusterSettings.SYSTEM).equals(Optional.of(scenario.cluster().system()));
  }
}
