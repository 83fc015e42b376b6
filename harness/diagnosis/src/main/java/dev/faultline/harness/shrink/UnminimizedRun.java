package dev.faultline.harness.shrink;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredOptions;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The changes that turn a minimized run back into its original. They are stored with the minimized
 * run, so that they remain available if it is copied, or the original is deleted.
 *
 * @param version the version of the file's format
 * @param options the original's options that the minimized run lacks or has changed, by name
 * @param addedOptions the names of the options that only the minimized run has
 * @param plan the original's fault plan, as JSON
 */
record UnminimizedRun(
    int version, Map<String, String> options, List<String> addedOptions, String plan) {

  private static final int VERSION = 1;
  private static final String FILE = "unminimized.json";

  /** Stores in {@code minimized} how {@code original} differs from it. */
  static void write(Candidate original, RunDirectory minimized) throws IOException {
    Map<ScenarioKey<?>, String> before =
        original.options().withPresentBuild().without(FaultSettings.PLAN).texts();
    Map<ScenarioKey<?>, String> after =
        GivenOptions.read(minimized.scenarioYaml()).without(FaultSettings.PLAN).texts();
    Map<String, String> changed = new LinkedHashMap<>();
    before.forEach((key, text) -> {
      if (!text.equals(after.get(key))) {
        changed.put(key.word(), text);
      }
    });
    List<String> added =
        after.keySet().stream()
            .filter(key -> !before.containsKey(key))
            .map(ScenarioKey::word)
            .toList();
    String plan = new PlanJson().writeSingleLine(original.plan());
    JsonFiles.write(
        minimized.path().resolve(FILE), new UnminimizedRun(VERSION, changed, added, plan));
  }

  /** Returns the original of {@code run}, which has these options; empty if it has none. */
  static Optional<Candidate> read(RunDirectory run, GivenOptions options) throws IOException {
    if (!isIn(run)) {
      return Optional.empty();
    }
    Path file = run.path().resolve(FILE);
    UnminimizedRun stored = JsonFiles.read(file, UnminimizedRun.class, VERSION);
    return Optional.of(
        new Candidate(
            options
                .withoutAll(key -> stored.addedOptions.contains(key.word()))
                .overlaidWith(GivenOptions.ofOptions(new StoredOptions().convert(stored.options))),
            new PlanJson().read(stored.plan, file.toString())));
  }

  static boolean isIn(RunDirectory run) {
    return Files.exists(run.path().resolve(FILE));
  }
}
