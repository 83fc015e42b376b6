package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.harness.system.ProgramKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a simulated world does that its seed does not say. */
public record WorldOptions(List<WorldFault> added, List<WorldFault> spared, List<Branch> branches) {

  public static final ScenarioKey<List<WorldFault>> WITH =
      ofWorld(
          "with",
          "FAULTS",
          "what a simulated world has beside what its seed brings: " + words(WorldFault.ASKED_FOR),
          text ->
              ScenarioKey.choose(
                  StoredNames.documentedFaults(text),
                  WorldFault.ASKED_FOR.toArray(WorldFault[]::new),
                  WorldFault::word),
          WorldFault::word,
          "only a simulated world has faults of its own");

  public static final ScenarioKey<List<WorldFault>> WITHOUT =
      ofWorld(
          "without",
          "FAULTS",
          "what a simulated world is spared: " + words(List.of(WorldFault.values())),
          text ->
              ScenarioKey.choose(
                  StoredNames.documentedFaults(text), WorldFault.values(), WorldFault::word),
          WorldFault::word,
          "only a simulated world has faults of its own");

  public static final ScenarioKey<List<Branch>> BRANCH =
      ofWorld(
          "branch",
          "TIME@BITS",
          "from when on chance in a simulated world follows other bits than the seed's",
          Branch::parse,
          Branch::toString,
          "only a simulated world can leave the course of its seed");

  public static final ScenarioKey<Optional<ProgramKind>> SIMULATED_AS =
      new ScenarioKey<Optional<ProgramKind>>(
              "simulated-as",
              "KIND",
              "",
              "java or linux: what a released server is taken for; chosen by its program unless"
                  + " said",
              (given, unused) ->
                  given
                      .optional()
                      .map(text ->
                          ScenarioKey.choose(text, ProgramKind.values(), ProgramKind::word)),
              kind -> kind.map(ProgramKind::word).orElse(""))
          .unusedWhere(scenario ->
              Scenario.reason(
                  scenario.cluster().kind() != ClusterKind.SIMULATED,
                  "it says how a released server is simulated"));

  static final List<ScenarioKey<?>> KEYS = List.of(WITH, WITHOUT, BRANCH, SIMULATED_AS);

  private static String words(List<WorldFault> faults) {
    return faults.stream().map(WorldFault::word).collect(Collectors.joining(", "));
  }

  private static <T> ScenarioKey<List<T>> ofWorld(
      String word,
      String argument,
      String description,
      Function<String, T> reader,
      Function<T, String> writer,
      String unused) {
    return new ScenarioKey<List<T>>(
            word,
            argument,
            "",
            description,
            (given, unused2) -> given.elements().map(reader).distinct().toList(),
            all -> all.isEmpty() ? "" : all.stream().map(writer).toList().toString())
        .unusedWhere(scenario ->
            Scenario.reason(scenario.cluster().kind() != ClusterKind.SIMULATED, unused));
  }
}
