package dev.faultline.harness.campaign;

import com.google.common.collect.Lists;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.CampaignFile.MatrixEntry;
import dev.faultline.harness.campaign.CampaignFile.MatrixEntry.Choice;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.docker.Engine;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.run.setup.BuildFingerprint;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.UnusedBuildError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.SkippedConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Expands a campaign into cells, one per run. Every configuration of the matrix runs once before
 * any is repeated, so that a campaign that runs out of time has still covered them all. The entries
 * of the matrix take turns, beginning with upgrades.
 */
public final class CampaignPlan {

  /**
   * The keys that select the system rather than the test conditions. Configurations that differ
   * only in these get the same seeds.
   */
  private static final List<ScenarioKey<?>> SYSTEM_KEYS =
      List.of(
          ClusterSettings.SYSTEM,
          ClusterSettings.DEVIATION,
          ClusterSettings.PROGRAM,
          ClusterSettings.IMAGE,
          ClusterSettings.ARGUMENTS,
          UpgradeSettings.UPGRADE_TO);

  private static final int MAX_CELLS = 100_000;
  private static final int MAX_CONFIGURATION_NAME_LENGTH = 80;

  private final Map<ScenarioKey<?>, String> globalOverrides;
  private final Seed seed;
  private final List<CampaignCell> cells = new ArrayList<>();

  /** The scenarios whose compose images have yet to be inspected, by configuration name. */
  private final Map<String, Scenario> awaitingImageInspection = new LinkedHashMap<>();

  private final List<SkippedConfiguration> skipped = new ArrayList<>();

  /** The reason for which the campaign is refused if every configuration is skipped. */
  private @Nullable UserError firstSkipError;

  /** The images that each optional configuration needs, by configuration name. */
  private final Map<String, List<ContainerImage>> optionalImages = new LinkedHashMap<>();

  private final Set<String> cellsWithFixedSeeds = new LinkedHashSet<>();

  /** The position of each configuration in its matrix entry, by name. */
  private final Map<String, Integer> positions = new LinkedHashMap<>();

  private final boolean hasUpgradeEntries;
  private final boolean isBuiltIn;
  private final IgnoredOptions ignoredOptions = new IgnoredOptions();

  private CampaignPlan(CampaignFile file, Map<ScenarioKey<?>, String> globalOverrides, Seed seed) {
    this.hasUpgradeEntries =
        file.entries().stream()
            .anyMatch(entry ->
                isUpgradeEntry(entry.commonOptions())
                    || entry.axes().stream()
                        .anyMatch(axis -> isUpgradeEntry(axis.getFirst().options())));
    this.isBuiltIn = file.isBuiltIn();
    this.globalOverrides = globalOverrides;
    this.seed = seed;
  }

  /**
   * The planned runs of a campaign.
   *
   * @param skipped the configurations that are left out
   * @param cellsWithFixedSeeds the names of the cells whose seeds are listed in the file
   * @param warnings about options that have no effect on any run
   */
  public record PlannedRuns(
      List<CampaignCell> cells,
      List<SkippedConfiguration> skipped,
      Set<String> cellsWithFixedSeeds,
      List<String> warnings) {

    /** Returns the checksums that must be unchanged when the campaign is resumed. */
    public Campaign.Inputs inputs() throws IOException {
      Hasher runs = Hashing.sha256().newHasher();
      for (CampaignCell cell : cells) {
        runs.putUnencodedChars(
            cell.name()
                + cell.options()
                + (cellsWithFixedSeeds.contains(cell.name()) ? cell.seed() : ""));
      }
      return new Campaign.Inputs(
          runs.hash().toString(),
          BuildFingerprint.of(
              CampaignTime.firstRound(cells).stream().map(CampaignRunner::scenario).toList()));
    }
  }

  /**
   * Expands {@code file} into cells.
   *
   * @param globalOverrides options that apply to all runs and override the file
   * @param seed the seed from which the runs' seeds are derived
   * @throws UserError if any configuration cannot be run
   */
  public static PlannedRuns of(
      CampaignFile file, Map<ScenarioKey<?>, String> globalOverrides, Seed seed) {
    CampaignPlan plan = new CampaignPlan(file, globalOverrides, seed);
    for (MatrixEntry entry : file.entries()) {
      plan.addCells(entry, file.name());
    }
    List<String> warnings = plan.ignoredOptions.check();
    plan.skipUnavailableContainers();
    plan.inspectImages();
    plan.cells.sort(
        Comparator.comparingInt(CampaignCell::repetition)
            .thenComparing(cell -> plan.positions.getOrDefault(cell.configuration(), 0))
            .thenComparing(cell -> !cell.options().containsKey(UpgradeSettings.UPGRADE_TO.word())));
    if (plan.cells.isEmpty() && plan.firstSkipError != null) {
      throw plan.firstSkipError;
    }
    return new PlannedRuns(
        List.copyOf(plan.cells), plan.skipped, plan.cellsWithFixedSeeds, warnings);
  }

  /** Inspects the images of compose files, now that every part is known to be valid. */
  private void inspectImages() {
    awaitingImageInspection.replaceAll(
        (_, scenario) -> RunSetup.withPossibleFaults(RunSetup.withFinalNodes(scenario)));
    cells.replaceAll(cell -> {
      Scenario inspected = awaitingImageInspection.get(cell.configuration());
      return inspected == null
          ? cell
          : newCell(
              cell.configuration(),
              cell.repetition(),
              Seed.parse(cell.seed()),
              inspected,
              cell.options());
    });
  }

  private void addCells(MatrixEntry entry, String campaignName) {
    double runs = entry.seeds().size();
    for (List<Choice> axis : entry.axes()) {
      runs *= axis.size();
      ScenarioKey<?> key = axis.getFirst().key();
      if (globalOverrides.containsKey(key)) {
        throw new UserError(
            "--" + key.word(),
            "cannot be overridden, because the campaign's matrix sets it ("
                + entry.location()
                + ")");
      }
    }
    if (runs + cells.size() > MAX_CELLS) {
      throw new UserError(
          entry.location(),
          "a campaign can have at most "
              + MAX_CELLS
              + " runs; use fewer seeds or a smaller matrix");
    }
    int positionInEntry = 0;
    for (List<Choice> combination : Lists.cartesianProduct(entry.axes())) {
      addCells(entry, combination, positionInEntry++, campaignName);
    }
  }

  private void addCells(
      MatrixEntry entry, List<Choice> choices, int positionInEntry, String campaignName) {
    GivenOptions given = entry.commonOptions();
    List<String> labels = new ArrayList<>();
    StringBuilder seedLabel = new StringBuilder();
    if (!entry.name().isEmpty()) {
      labels.add(entry.name());
    }
    for (Choice choice : choices) {
      given = given.overlaidWith(choice.options());
      labels.add(choice.label());
      if (!SYSTEM_KEYS.contains(choice.key())) {
        seedLabel.append(choice.seedLabel()).append(' ');
      }
    }
    given = isBuiltIn ? given.withFaultsAsDefault() : given;
    String configuration = labels.isEmpty() ? campaignName : String.join(".", labels);
    if (positions.putIfAbsent(configuration, positionInEntry) != null) {
      throw new UserError(
          entry.location(),
          "two configurations in the matrix are named '"
              + configuration
              + "'; give one of the matrix entries a 'name'");
    }
    if (configuration.length() > MAX_CONFIGURATION_NAME_LENGTH) {
      throw new UserError(
          entry.location(),
          "the configuration name '"
              + configuration
              + "' is too long; give the matrix entry a 'name' and fewer values");
    }
    Map<ScenarioKey<?>, String> overrides = new LinkedHashMap<>(overrides(given));
    if (entry.hunt().isPresent()) {
      if (!overrides
          .getOrDefault(ClusterSettings.CLUSTER, ClusterKind.SIMULATED.label())
          .equals(ClusterKind.SIMULATED.label())) {
        recordSkipped(
            configuration,
            "hunts are always simulated",
            new UserError("--cluster", "hunts are always simulated"));
        return;
      }
      overrides.put(ClusterSettings.CLUSTER, ClusterKind.SIMULATED.label());
    }
    counterpartFor(given.overlaidWith(GivenOptions.ofOptions(overrides)))
        .ifPresent(system -> overrides.put(ClusterSettings.SYSTEM, system));
    GivenOptions all = given.overlaidWith(GivenOptions.ofOptions(overrides));
    // A comparison of answers has no faults, and a hunt chooses its own, so the default ones need
    // not be possible.
    boolean hasDefaultFaults = all.text(FaultSettings.FAULTS).isEmpty();
    if ((entry.sameAnswersAs().isPresent() || entry.hunt().isPresent()) && hasDefaultFaults) {
      all = all.withValue(FaultSettings.FAULTS, List.of());
    }
    Scenario scenario = Scenario.resolve(all);
    if (isUpgradeEntry(given) && scenario.upgrade().target().isEmpty()) {
      recordSkipped(
          configuration,
          "an upgrade test needs --upgrade-to",
          new UserError(
              "--upgrade-to", "is required, because this campaign has only upgrade tests"));
      return;
    }
    if (globalOverrides.containsKey(ClusterSettings.DEVIATION) && !supportsDeviation(scenario)) {
      recordSkipped(
          configuration,
          "the system does not have this deviation",
          new UserError(
              "--deviation",
              "no system in this campaign has the deviation '%s'; see 'list deviations'"
                  .formatted(globalOverrides.get(ClusterSettings.DEVIATION))));
      return;
    }
    // An image or an upgrade that the user asked for must be tested.
    boolean isOptional =
        entry.optional()
            && scenario.cluster().kind() == ClusterKind.DOCKER
            && !overrides.containsKey(ClusterSettings.IMAGE)
            && scenario.upgrade().target().isEmpty();
    if (isOptional
        && RunSetup.querySystem(
            scenario, system -> system.image(scenario.cluster().options()).isEmpty())) {
      String reason = "the system has no container image";
      recordSkipped(configuration, reason, new UserError(entry.location(), reason));
      return;
    }
    Map<String, String> options = options(given, overrides, scenario);
    List<FaultSpec> possible;
    // Validate up front, so that a mistake does not surface only after hours.
    try (RunSetup setup = RunSetup.of(scenario)) {
      possible = setup.request().scenario().faults().kinds();
      if (possible.isEmpty() && !scenario.faults().kinds().isEmpty()) {
        String reason = "the cluster supports none of the faults";
        recordSkipped(configuration, reason, new UserError(entry.location(), reason));
        return;
      }
      if (!possible.equals(scenario.faults().kinds())) {
        options.replace(
            FaultSettings.FAULTS.word(),
            possible.stream().map(FaultSpec::toString).collect(Collectors.joining(",")));
      }
      if (entry.hunt().isEmpty()) {
        ignoredOptions.add(all, setup.request());
        IgnoredOptions.refusedKeys(all, setup.request()).forEach(key -> options.remove(key.word()));
      } else if (hasDefaultFaults) {
        options.remove(FaultSettings.FAULTS.word());
      }
      if (isOptional) {
        optionalImages.put(configuration, setup.request().images());
      }
    } catch (UserError e) {
      boolean isOptionalSimulation =
          entry.optional()
              && scenario.cluster().kind() == ClusterKind.SIMULATED
              && !RunSetup.hasSimulator(scenario, _ -> true);
      if (isOptionalSimulation
          || (e instanceof UnusedBuildError && scenario.upgrade().target().isEmpty())) {
        recordSkipped(configuration, e.problem(), e);
        return;
      }
      throw scenario.filePositions().containsValue(e.location())
              || e.getCause() instanceof EnvironmentException
          ? e
          : new UserError("the runs of " + configuration, String.valueOf(e.getMessage()));
    }

    entry.hunt().ifPresent(time -> options.put(CampaignCell.HUNT, HumanDuration.format(time)));
    entry.sameAnswersAs().ifPresent(reference -> options.put(AnswerCells.KEY, reference));
    if (scenario.provisionalOptions().isPresent()) {
      awaitingImageInspection.put(configuration, scenario);
    }
    for (int repetition = 1; repetition <= entry.seeds().size(); repetition++) {
      Seed derivedSeed = seed.fork(entry.name() + ": " + seedLabel + repetition);
      Seed runSeed = entry.seeds().get(repetition - 1).orElse(derivedSeed);
      cells.add(
          newCell(
              configuration,
              repetition,
              runSeed,
              scenario.withDefaultFaultsThatAre(possible::contains),
              options));
      if (repetition == 1 && entry.sameAnswersAs().isPresent()) {
        AnswerCells.validate(cells.getLast(), entry.location());
      }
      if (entry.seeds().get(repetition - 1).isPresent()) {
        cellsWithFixedSeeds.add(cells.getLast().name());
      }
    }
  }

  /**
   * Returns the system that can simulate {@code --program}, if the in-process simulator was chosen.
   */
  private static Optional<String> counterpartFor(GivenOptions options) {
    if (options.text(ClusterSettings.PROGRAM).isEmpty()
        || options.value(ClusterSettings.CLUSTER) != ClusterKind.SIMULATED) {
      return Optional.empty();
    }
    return RunSetup.querySystem(
            Scenario.resolve(options),
            system ->
                system.ability(ProgramCounterpart.class).map(ProgramCounterpart::counterpartName))
        .filter(name ->
            RunSetup.hasSimulator(
                Scenario.resolve(options.with(ClusterSettings.SYSTEM, name)), _ -> true));
  }

  private void recordSkipped(String configuration, String reason, UserError errorIfAllSkipped) {
    skipped.add(new SkippedConfiguration(configuration, reason, false));
    if (firstSkipError == null) {
      firstSkipError = errorIfAllSkipped;
    }
  }

  /** Returns whether a part of the matrix is meant for {@code --upgrade-to}. */
  private static boolean isUpgradeEntry(GivenOptions given) {
    return given.text(UpgradeSettings.ROLLBACK).isPresent();
  }

  /**
   * Returns the command-line options for a configuration. If the campaign has entries for upgrades,
   * only those are upgraded. The others test the new version alone, if they can run it.
   */
  private Map<ScenarioKey<?>, String> overrides(GivenOptions given) {
    String target = globalOverrides.get(UpgradeSettings.UPGRADE_TO);
    if (target == null || !hasUpgradeEntries || isUpgradeEntry(given)) {
      return globalOverrides;
    }
    Map<ScenarioKey<?>, String> overrides = new LinkedHashMap<>(globalOverrides);
    overrides.keySet().removeAll(UpgradeSettings.KEYS);
    // These name the old version.
    overrides.remove(ClusterSettings.PROGRAM);
    overrides.remove(ClusterSettings.IMAGE);
    Scenario scenario = Scenario.resolve(given.overlaidWith(GivenOptions.ofOptions(overrides)));
    String version = target.replaceFirst("^.*:", "");
    if (ArchiveReference.parse(target).isPresent()) {
      overrides.put(ClusterSettings.IMAGE, target);
    } else if (Files.exists(Path.of(target))) {
      overrides.put(ClusterSettings.PROGRAM, target);
    } else if (scenario.system() instanceof SystemChoice.BuiltIn builtIn
        && version.matches("\\d.*")
        && (version.equals(target) || scenario.cluster().kind() != ClusterKind.DOCKER)) {
      overrides.put(
          ClusterSettings.SYSTEM, BuiltInSystems.withoutVersion(builtIn.name()) + ":" + version);
    } else {
      overrides.put(ClusterSettings.IMAGE, target);
    }
    return overrides;
  }

  private static boolean supportsDeviation(Scenario scenario) {
    Optional<String> deviation = scenario.cluster().options().deviation();
    return deviation.isEmpty()
        || RunSetup.querySystem(
            scenario,
            system ->
                system.info().deviations().stream()
                    .anyMatch(bug -> bug.name().equals(deviation.get())));
  }

  /** Skips the optional configurations whose engine or images are missing. Pulls nothing. */
  private void skipUnavailableContainers() {
    optionalImages.forEach((configuration, images) -> {
      try {
        Engine engine = Engine.connect();
        for (ContainerImage image : images) {
          if (!engine.hasOrCanBuild(image)) {
            throw new EnvironmentException(
                "the container engine does not have the image " + image.reference(),
                "Build or pull it.");
          }
        }
      } catch (EnvironmentException e) {
        cells.removeIf(cell -> cell.configuration().equals(configuration));
        awaitingImageInspection.remove(configuration);
        recordSkipped(configuration, e.what(), new UserError(e));
      }
    });
  }

  /** Returns the explicitly given options with absolute paths. */
  private Map<String, String> options(
      GivenOptions given, Map<ScenarioKey<?>, String> overrides, Scenario scenario) {
    Map<String, String> options = new LinkedHashMap<>();
    for (ScenarioKey<?> key : scenario.allKeys()) {
      String override = overrides.get(key);
      (override == null ? given.text(key) : Optional.of(override))
          .ifPresent(text -> options.put(key.word(), text));
    }
    options.keySet().removeAll(List.of(Scenario.NAME.word(), Scenario.SEED.word()));
    if (scenario.system() instanceof SystemChoice.UserFile) {
      options.put(ClusterSettings.SYSTEM.word(), scenario.cluster().system());
    }
    if (!scenario.cluster().plugins().isEmpty()) {
      options.put(
          ClusterSettings.PLUGIN.word(),
          scenario.cluster().plugins().stream()
              .map(Path::toString)
              .collect(Collectors.joining(",")));
    }
    scenario
        .load()
        .commands()
        .ifPresent(folder -> options.put(LoadSettings.COMMANDS.word(), folder.toString()));
    // The text of a YAML list has commas between its elements, but arguments need blanks.
    options.computeIfPresent(
        ClusterSettings.ARGUMENTS.word(),
        (_, text) -> String.join(" ", scenario.storedArguments()));
    if (scenario.faults().kinds().isEmpty()) {
      options.put(FaultSettings.FAULTS.word(), "none");
    }
    return options;
  }

  private static CampaignCell newCell(
      String configuration,
      int repetition,
      Seed seed,
      Scenario scenario,
      Map<String, String> options) {
    ClusterSettings cluster = scenario.cluster();
    Optional<Duration> hunt =
        Optional.ofNullable(options.get(CampaignCell.HUNT)).map(HumanDuration::parse);
    return new CampaignCell(
        configuration,
        repetition,
        seed.toString(),
        options,
        scenario.system() instanceof SystemChoice.UserFile file
            ? file.baseName()
            : cluster.system(),
        cluster.options().deviation().orElse(null),
        cluster.kind().label(),
        cluster.nodes(),
        options.containsKey(AnswerCells.KEY)
            ? AnswerCells.WORKLOAD
            : hunt.isPresent() ? CampaignCell.HUNT : scenario.workload(),
        scenario.faults().kinds().stream().map(FaultSpec::toString).toList(),
        hunt.orElseGet(() -> CampaignTime.estimate(cluster.kind(), scenario.load().duration()))
            .toNanos(),
        null,
        List.of());
  }
}
