package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.ProgramKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Simulator settings that add to or override what the seed determines. */
public record SimulatorFaultOptions(
    List<SimulatorFault> added,
    List<SimulatorFault> spared,
    List<Branch> branches,
    List<SimulatorFeature> always) {

  public static final ScenarioKey<List<SimulatorFault>> WITH =
      ofWorld(
          "with",
          "FAULTS",
          "Enable optional simulator faults: "
              + words(SimulatorFault.OPT_IN)
              + ". See 'list simulator-faults'.",
          text ->
              ScenarioKey.choose(
                  StoredNames.documentedFaults(text),
                  SimulatorFault.OPT_IN.toArray(SimulatorFault[]::new),
                  SimulatorFault::word),
          SimulatorFault::word);

  public static final ScenarioKey<List<SimulatorFault>> WITHOUT =
      ofWorld(
          "without",
          "FAULTS",
          "Disable simulator faults, such as power-loss. See 'list simulator-faults'.",
          text ->
              ScenarioKey.choose(
                  StoredNames.documentedFaults(text),
                  SimulatorFault.values(),
                  SimulatorFault::word),
          SimulatorFault::word);

  public static final ScenarioKey<List<Branch>> BRANCH =
      ofWorld(
          "branch",
          "TIME@SEED",
          "Replay the seed up to TIME, then reseed with SEED. Hunts use this to explore variations of a run.",
          Branch::parse,
          Branch::toString);

  public static final ScenarioKey<List<SimulatorFeature>> ALWAYS =
      ofWorld(
          "always",
          "FEATURES",
          "Simulate background-faults or write-tracking for an unmodified server even if the fault plan does not need them. Set by shrink.",
          text -> ScenarioKey.choose(text, SimulatorFeature.values(), SimulatorFeature::word),
          SimulatorFeature::word);

  public static final ScenarioKey<Optional<ProgramKind>> SIMULATED_AS =
      new ScenarioKey<Optional<ProgramKind>>(
              "simulated-as",
              "KIND",
              "",
              "Simulator for an unmodified server: java (in this JVM) or linux (ptrace). Default: detected from its program.",
              (given, unused) ->
                  given
                      .optional()
                      .map(text ->
                          ScenarioKey.choose(text, ProgramKind.values(), ProgramKind::word)),
              kind -> kind.map(ProgramKind::word).orElse(""))
          .unusedWhere(SimulatorFaultOptions::unlessSimulated);

  static final List<ScenarioKey<?>> KEYS = List.of(WITH, WITHOUT, BRANCH, ALWAYS, SIMULATED_AS);

  private static Optional<String> unlessSimulated(Scenario scenario) {
    return Scenario.reason(
        scenario.cluster().kind() != ClusterKind.SIMULATED, "it requires --cluster simulated");
  }

  private static String words(List<SimulatorFault> faults) {
    return faults.stream().map(SimulatorFault::word).collect(Collectors.joining(", "));
  }

  private static <T> ScenarioKey<List<T>> ofWorld(
      String word,
      String argument,
      String description,
      Function<String, T> reader,
      Function<T, String> writer) {
    return new ScenarioKey<List<T>>(
            word,
            argument,
            "",
            description,
            (given, unused) -> given.elements().map(reader).distinct().toList(),
            all -> all.isEmpty() ? "" : all.stream().map(writer).toList().toString())
        .unusedWhere(SimulatorFaultOptions::unlessSimulated);
  }
}
