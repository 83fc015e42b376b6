package dev.faultline.harness.series;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.BuildKeeper;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Reproducer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The run that the state of a series keeps with a finding. It keeps the finding's build alive, and
 * later nights compare their builds with that.
 *
 * @param reproducer describes the same run for the build of any night
 */
record KeptFinding(StoredFinding run, Reproducer reproducer, boolean hasBuild) {
  private static final String FILE_NAME = "reproducer.json";
  private static final int VERSION = 1;

  /** The options that name a build. The arguments may name one too. */
  private static final List<ScenarioKey<?>> BUILD_KEYS =
      List.of(
          ClusterSettings.SYSTEM,
          ClusterSettings.PROGRAM,
          ClusterSettings.IMAGE,
          ClusterSettings.PLUGIN,
          UpgradeSettings.UPGRADE_TO);

  private record Stored(int version, Reproducer reproducer) {}

  /** Copies {@code run} to {@code directory}, without the nodes' data. */
  static void write(Path run, Reproducer reproducer, Path directory) throws IOException {
    Files.createDirectories(directory);
    for (Path entry : MoreFiles.listFiles(run)) {
      if (!entry.endsWith("data")) {
        new RunDirectory(entry).copyTo(directory.resolve(String.valueOf(entry.getFileName())));
      }
    }
    JsonFiles.write(directory.resolve(FILE_NAME), new Stored(VERSION, reproducer));
  }

  /**
   * Returns what {@code run} has noted about a build that was not stored, or was evicted for it.
   */
  static Optional<String> buildWarning(Path run) throws IOException {
    return RunResults.read(new RunDirectory(run).resultsJson()).checks().stream()
        .filter(result -> result.checker().equals(BuildKeeper.WARNING_SOURCE))
        .map(RunResults.Check::summary)
        .findFirst();
  }

  static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(FILE_NAME));
  }

  /** Returns empty if the run is missing or damaged, or its system no longer loads. */
  static Optional<KeptFinding> read(Path directory) {
    try {
      Stored stored = JsonFiles.read(directory.resolve(FILE_NAME), Stored.class, VERSION);
      StoredFinding run = StoredFinding.read(directory);
      return Optional.of(new KeptFinding(run, stored.reproducer, run.isBuildAvailable()));
    } catch (IOException | StoredResultsException | UserError _) {
      return Optional.empty();
    }
  }

  /** Returns the run on tonight's build or, if its configuration is gone, on the present files. */
  Candidate onPresentBuild(Configurations tonight) {
    return tonight.has(reproducer)
        ? new Candidate(tonight.candidate(reproducer).options(), run.candidate().plan())
        : run.withPresentBuild();
  }

  /**
   * Returns what moves a run like {@code failure} to the kept build. Empty if that is lost, or the
   * two runs are of different programs.
   */
  Optional<UnaryOperator<Candidate>> buildFor(Failure failure, Configurations tonight) {
    GivenOptions other = tonight.optionsOf(failure.reproducer());
    // If its configuration is gone, the one in which the finding occurs now has succeeded it.
    GivenOptions own = tonight.has(reproducer) ? tonight.optionsOf(reproducer) : other;
    if (!hasBuild || !BUILD_KEYS.stream().allMatch(key -> own.text(key).equals(other.text(key)))) {
      return Optional.empty();
    }
    GivenOptions old = run.candidate().options();
    // Arguments that differ between tonight's configurations belong to those, and not to a build.
    String arguments =
        Configurations.arguments(own).equals(Configurations.arguments(other))
            ? Configurations.withoutVariants(Configurations.arguments(old), reproducer)
            : Configurations.arguments(other);
    return Optional.of(candidate ->
        new Candidate(
            old.withoutAll(key -> !BUILD_KEYS.contains(key))
                .overlaidWith(candidate.options().withoutAll(BUILD_KEYS::contains))
                .with(
                    ClusterSettings.ARGUMENTS,
                    Configurations.withVariants(arguments, failure.reproducer())),
            candidate.plan()));
  }
}
