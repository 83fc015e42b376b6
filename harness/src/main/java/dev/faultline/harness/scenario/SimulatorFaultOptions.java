package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.compat.StoredNames;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.SimulatorFault;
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
    List<SimulatorFeature> forcedFeatures) {

  public static final ScenarioKey<List<SimulatorFault>> WITH =
      simulatorListKey(
          "with",
          "FAULTS",
          "Enable optional simulator faults: "
              + joinLabels(SimulatorFault.OPT_IN)
              + ". See 'list simulator-faults'.",
          text ->
              ScenarioKey.parseChoice(
                  StoredNames.documentedFaults(text),
                  SimulatorFault.OPT_IN.toArray(SimulatorFault[]::new),
                  SimulatorFault::label),
          SimulatorFault::label);

  public static final ScenarioKey<List<SimulatorFault>> WITHOUT =
      simulatorListKey(
          "without",
          "FAULTS",
          "Disable simulator faults, such as power-loss. See 'list simulator-faults'.",
          text ->
              ScenarioKey.parseChoice(
                  StoredNames.documentedFaults(text),
                  SimulatorFault.values(),
                  SimulatorFault::label),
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
              (given, unused) ->
                  given
                      .nonEmptyText()
                      .map(text ->
                          ScenarioKey.parseChoice(text, ProgramKind.values(), ProgramKind::word)),
              kind -> kind.map(ProgramKind::word).orElse(""))
          .unusedWhen(SimulatorFaultOptions::unusedReason);

  static final List<ScenarioKey<?>> KEYS = List.of(WITH, WITHOUT, BRANCH, ALWAYS, SIMULATED_AS);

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
            (given, unused) ->
                given.commaSeparatedElements().map(elementParser).distinct().toList(),
            all -> all.isEmpty() ? "" : all.stream().map(elementFormatter).toList().toString())
        .unusedWhen(SimulatorFaultOptions::unusedReason);
  }
}
