package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.crash.DiskModel;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.sites.BrokenSync;
import dev.faultline.harness.system.ProgramKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Simulator settings that add to or override what the seed determines. */
public record SimulatorFaultOptions(
    List<SimulatorFault> enabled,
    List<SimulatorFault> disabled,
    List<Branch> branches,
    List<SimulatorFeature> forcedFeatures,
    DiskModel diskModel,
    Optional<BrokenSync> brokenSync) {

  public static final ScenarioKey<List<SimulatorFault>> WITH =
      simulatorListKey(
          "with",
          "FAULTS",
          "Enable optional simulator faults: "
              + joinLabels(SimulatorFault.OPT_IN)
              + ". See 'list simulator-faults'.",
          text ->
              ScenarioKey.parseChoice(
                  text,
                  SimulatorFault.OPT_IN.toArray(SimulatorFault[]::new),
                  SimulatorFault::label),
          SimulatorFault::label);

  public static final ScenarioKey<List<SimulatorFault>> WITHOUT =
      simulatorListKey(
          "without",
          "FAULTS",
          "Disable simulator faults, such as power-loss. See 'list simulator-faults'.",
          text -> ScenarioKey.parseChoice(text, SimulatorFault.values(), SimulatorFault::label),
          SimulatorFault::label);

  public static final ScenarioKey<List<Branch>> BRANCH =
      simulatorListKey(
          "branch",
          "TIME@SEED",
          "Replay the seed up to TIME, then reseed with SEED. Hunts use this to explore variations of a run.",
          Branch::parse,
          Branch::toString);

  public static final ScenarioKey<List<SimulatorFeature>> ALWAYS =
      simulatorListKey(
          "always",
          "FEATURES",
          "Simulate background-faults or write-tracking for an unmodified server even if the fault plan does not need them. Set by shrink.",
          text -> ScenarioKey.parseChoice(text, SimulatorFeature.values(), SimulatorFeature::label),
          SimulatorFeature::label);

  public static final ScenarioKey<Optional<ProgramKind>> SIMULATED_AS =
      new ScenarioKey<Optional<ProgramKind>>(
              "simulated-as",
              "KIND",
              "",
              "Simulator for an unmodified server: java (in this JVM), linux (ptrace) or image (linux, inside its container image). Default: detected from its program.",
              (given, _) ->
                  given
                      .nonEmptyText()
                      .map(text ->
                          ScenarioKey.parseChoice(text, ProgramKind.values(), ProgramKind::word)),
              kind -> kind.map(ProgramKind::word).orElse(""))
          .unusedWhen(SimulatorFaultOptions::unusedReason);

  public static final ScenarioKey<DiskModel> DISK_MODEL =
      new ScenarioKey<DiskModel>(
              "disk-model",
              "NAME",
              DiskModel.ALL.label(),
              "File system whose power losses are simulated: ext4, xfs, btrfs or all",
              (given, _) ->
                  ScenarioKey.parseChoice(given.text(), DiskModel.values(), DiskModel::label),
              model -> model == DiskModel.ALL ? "" : model.label())
          .unusedWhen(SimulatorFaultOptions::unusedReason);

  public static final ScenarioKey<Optional<BrokenSync>> BREAK_SYNC =
      new ScenarioKey<Optional<BrokenSync>>(
              "break-sync",
              "HOW:SITE",
              "",
              "Skip or postpone the syncs at a call site, as in skip:fsync:db, to test whether that is detected.",
              (given, _) -> given.nonEmptyText().map(BrokenSync::parse),
              sync -> sync.map(each -> ScenarioKey.quoted(each.toString())).orElse(""))
          .unusedWhen(SimulatorFaultOptions::unusedReason);

  static final List<ScenarioKey<?>> KEYS =
      List.of(WITH, WITHOUT, BRANCH, ALWAYS, SIMULATED_AS, DISK_MODEL, BREAK_SYNC);

  /** Returns new rules for the power losses of one run. */
  public CrashRules crashRules() {
    return new CrashRules(
        diskModel,
        !disabled.contains(SimulatorFault.WRITE_REORDERING),
        enabled.contains(SimulatorFault.LOST_RENAMES)
            && !disabled.contains(SimulatorFault.LOST_RENAMES),
        !disabled.contains(SimulatorFault.UNSYNCED_STARTUP));
  }

  private static Optional<String> unusedReason(Scenario scenario) {
    return Scenario.reasonIf(
        scenario.cluster().kind() != ClusterKind.SIMULATED, "it requires --cluster simulated");
  }

  private static String joinLabels(List<SimulatorFault> faults) {
    return faults.stream().map(SimulatorFault::label).collect(Collectors.joining(", "));
  }

  private static <T> ScenarioKey<List<T>> simulatorListKey(
      String name,
      String helpPlaceholder,
      String description,
      Function<String, T> elementParser,
      Function<T, String> elementFormatter) {
    return new ScenarioKey<List<T>>(
            name,
            helpPlaceholder,
            "",
            description,
            (given, _) -> given.commaSeparatedElements().map(elementParser).distinct().toList(),
            all -> all.isEmpty() ? "" : all.stream().map(elementFormatter).toList().toString())
        .unusedWhen(SimulatorFaultOptions::unusedReason);
  }
}
