package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * A run with a finding that is not the shortest of its kind, and so is not kept.
 *
 * @param number which of the hunt's runs it was
 * @param summary what it found, in a sentence
 * @param options the options that it had beside those of all runs
 */
public record OtherRun(
    @JsonProperty("run") long number,
    String summary,
    @JsonDeserialize(as = LinkedHashMap.class) SequencedMap<ScenarioKey<?>, String> options) {

  public OtherRun {
    options = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(options));
  }
}
