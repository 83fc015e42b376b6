package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.harness.system.ProgramKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Simulator settings that add to or override what the seed determines. */
public record WorldOptions(List<WorldFault> added, List<WorldFault> spared, List<Branch> branches) {

  public static final ScenarioKey<List<WorldFault>> WITH =
      ofWorld(
          "with",
          "FAULTS",
          "Enable optional simulator faults: "
              + words(WorldFault.ASKED_FOR)
              + ". See 'list simulator-faults'.",
          text ->
              ScenarioKey.choose(
                  StoredNames.documentedFaults(text),
                  WorldFault.ASKED_FOR.toArray(WorldFault[]::new),
                  WorldFault::word),
          WorldFault::word);

  public static final ScenarioKey<List<WorldFault>> WITHOUT =
      ofWorld(
          "without",
          "FAULTS",
          "Disable simulator faults, such as power-loss. See 'list simulator-faults'.",
          text ->
              ScenarioKey.choose(
                  StoredNames.documentedFaults(text), WorldFault.values(), WorldFault::word),
          WorldFault::word);

  public static final ScenarioKey<List<Branch>> BRANCH =
      ofWorld(
          "branch",
          "TIME@SEED",
          "Replay the seed up to TIME, then reseed with SEED. Hunts use this to explore variations of a run.",
          Branch::parse,
          Branch::toString);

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
          .unusedWhere(WorldOptions::unlessSimulated);

  static final List<ScenarioKey<?>> KEYS = List.of(WITH, WITHOUT, BRANCH, SIMULATED_AS);

  private static Optional<String> unlessSimulated(Scenario scenario) {
    return Scenario.reason(
        scenario.cluster().kind() != ClusterKind.SIMULATED, "it requires --cluster simulated");
  }

  private static String words(List<WorldFault> faults) {
    return faults.stream().map(WorldFault::word).collect(Collectors.joining(", "));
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
        .unusedWhere(WorldOptions::unlessSimulated);
  }
}
