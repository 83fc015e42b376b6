package dev.faultline.harness.scenario;

import dev.faultline.results.migration.EarlierOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import tools.jackson.databind.util.StdConverter;

/** Reads the options of a run, by name, from a file that any release has stored. */
public final class StoredOptions
    extends StdConverter<Map<String, String>, SequencedMap<ScenarioKey<?>, String>> {
  @Override
  public SequencedMap<ScenarioKey<?>, String> convert(Map<String, String> stored) {
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    new EarlierOptions()
        .convert(stored)
        .forEach((name, text) -> options.put(Scenario.keyNamed(name), text));
    return options;
  }
}
