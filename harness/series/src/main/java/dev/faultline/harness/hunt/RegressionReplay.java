package dev.faultline.harness.hunt;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.SystemNames;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.PinnedImages;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.results.text.NumberText;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Replays the runs of a regression file at the start of a hunt.
 *
 * <p>If the programs or the simulation have changed since a run failed, its seed no longer
 * reproduces it, and a pass means little. Variations of the run are then tried too, as {@code
 * confirm} does.
 */
public final class RegressionReplay {

  private static final int MAX_VARIATIONS = 10;

  private final Hunt hunt;

  /** The cluster settings that are common to the hunt's runs. */
  private final ClusterSettings hunted;

  private final List<String> huntedArguments;
  private final PinnedImages huntedImages;
  private final String systemName;
  private final Optional<String> upgradeTarget;
  private final boolean isUnmodifiedServer;

  private int replayedRunCount;
  private int failedRunCount;
  private int passedWithChangedBuild;
  private int variationsTried;

  /**
   * Creates a replay for {@code hunt}.
   *
   * @param hunted the options common to the hunt's runs
   * @param isUnmodifiedServer whether it is an unmodified server
   */
  public RegressionReplay(Hunt hunt, Scenario hunted, boolean isUnmodifiedServer) {
    this.hunt = hunt;
    this.systemName = SystemNames.of(hunted);
    this.hunted = hunted.cluster();
    this.huntedArguments = hunted.storedArguments();
    this.huntedImages = hunted.systemCache().images();
    this.upgradeTarget = hunted.upgrade().target();
    this.isUnmodifiedServer = isUnmodifiedServer;
  }

  /**
   * Replays the runs that apply to the hunt, and tells {@code record} how many it could not.
   * Returns a summary; empty if there were none.
   */
  public Optional<String> replay(RegressionFile file, HuntRecord record)
      throws IOException, EnvironmentException {
    int applicable = 0;
    for (RegressionFile.Entry entry : file.entries()) {
      if (entry.system().equals(systemName)
          && StoredScenario.lacksSystemFile(GivenOptions.ofOptions(entry.options()))) {
        entry.options().put(ClusterSettings.SYSTEM, hunted.system()); // The file has moved.
      }
      Optional<SequencedMap<ScenarioKey<?>, String>> options = forHuntedSystem(entry.options());
      if (options.isPresent()) {
        applicable++;
        // With other arguments, the recorded seed means as little as with another build.
        boolean hasSameArguments =
            Objects.equals(
                options.get().get(ClusterSettings.ARGUMENTS),
                entry.options().get(ClusterSettings.ARGUMENTS));
        replay(
            GivenOptions.ofOptions(options.get()),
            hasSameArguments && !entry.hasEarlierSimulation()
                ? Optional.of(entry.build())
                : Optional.empty());
      }
    }
    record.recordSkipped("regression run", failedRunCount > 0 ? 0 : applicable - replayedRunCount);
    if (applicable == 0) {
      return Optional.empty();
    }
    String variations =
        "; %d had no violation after a change of the build, so %s tried too"
            .formatted(
                passedWithChangedBuild,
                NumberText.count(variationsTried, "variation")
                    + (variationsTried == 1 ? " was" : " were"));
    return Optional.of(
        "replayed %d of %s from %s: %d failed%s"
            .formatted(
                replayedRunCount,
                NumberText.count(applicable, "run"),
                file.path(),
                failedRunCount,
                passedWithChangedBuild == 0 ? "" : variations));
  }

  /** Repeats one run, tries variations if it passes with a changed build, and counts the result. */
  private void replay(GivenOptions options, Optional<String> recordedBuildId)
      throws IOException, EnvironmentException {
    options.systemCache().images().prefer(huntedImages.digests());
    Optional<HuntedRun> run = hunt.repeat(options);
    if (run.isEmpty()) {
      return;
    }
    replayedRunCount++;
    if (!hasViolation(run)) {
      Optional<NearbyRuns> variations = variationsIfBuildChanged(options, recordedBuildId);
      passedWithChangedBuild += variations.isPresent() ? 1 : 0;
      for (int i = 0; variations.isPresent() && i < MAX_VARIATIONS && !hasViolation(run); i++) {
        run = hunt.repeat(options.overlaidWith(variations.get().options(i)));
        variationsTried += run.isPresent() ? 1 : 0;
      }
    }
    failedRunCount += hasViolation(run) ? 1 : 0;
  }

  private static boolean hasViolation(Optional<HuntedRun> run) {
    return run.filter(done -> done.run().verdict() instanceof Verdict.Invalid).isPresent();
  }

  private static Optional<NearbyRuns> variationsIfBuildChanged(
      GivenOptions options, Optional<String> recordedBuildId) {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(options))) {
      RunRequest request = setup.request();
      return recordedBuildId.equals(Optional.of(ProgramChecksums.of(request).id()))
          ? Optional.empty()
          : Optional.of(new NearbyRuns(request.scenario(), request.plan()));
    }
  }

  /**
   * Returns the options with which {@code run} is replayed; empty if it does not apply. A run of
   * any version of the hunted system uses the hunted version, program, image and arguments.
   * Unmodified servers may need a separate JVM, so their runs are replayed only by a hunt of the
   * same server.
   */
  private Optional<SequencedMap<ScenarioKey<?>, String>> forHuntedSystem(
      SequencedMap<ScenarioKey<?>, String> run) {
    Scenario recorded = Scenario.resolve(GivenOptions.ofOptions(run));
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(run);
    if (recorded.workload().equals(RulesWorkload.NAME)) {
      options.putIfAbsent(LoadSettings.UNIQUE_FROM, "1"); // Earlier releases listed no value.
    }
    if (BuiltInSystems.withoutVersion(recorded.cluster().system())
        .equals(BuiltInSystems.withoutVersion(hunted.system()))) {
      options.replace(ClusterSettings.SYSTEM, hunted.system());
      options.compute(
          ClusterSettings.PROGRAM, (key, old) -> hunted.options().program().orElse(null));
      options.compute(ClusterSettings.IMAGE, (key, old) -> hunted.options().image().orElse(null));
      // In a hunt of an upgrade, it is the new version that must pass.
      upgradeTarget.ifPresent(target ->
          options.put(
              recorded.upgrade().target().isEmpty()
                      && Files.exists(Path.of(target))
                      && ArchiveReference.parse(target).isEmpty()
                  ? ClusterSettings.PROGRAM
                  : UpgradeSettings.UPGRADE_TO,
              target));
      if (isUnmodifiedServer) {
        setArguments(options, recorded.storedArguments(), huntedArguments);
      }
      return Optional.of(options);
    }
    return !isUnmodifiedServer
            && recorded.system().file().isEmpty()
            && RunSetup.isSimulatedInProcess(recorded)
        ? Optional.of(options)
        : Optional.empty();
  }

  /**
   * Replaces the {@code recorded} arguments in {@code options} with those of the hunt, if it has
   * any. The variants that the earlier hunt chose are kept, unless this one sets them.
   */
  static void setArguments(
      Map<ScenarioKey<?>, String> options, List<String> recorded, List<String> huntArguments) {
    if (Collections.indexOfSubList(recorded, huntArguments) == 0) {
      return;
    }
    options.put(ClusterSettings.ARGUMENTS, String.join(" ", huntArguments));
    SystemVariants variants = SystemVariants.of(Scenario.resolve(GivenOptions.ofOptions(options)));
    List<String> arguments = new ArrayList<>(huntArguments);
    arguments.addAll(variants.variantsIn(Map.of(), recorded));
    options.put(ClusterSettings.ARGUMENTS, String.join(" ", arguments));
  }
}
