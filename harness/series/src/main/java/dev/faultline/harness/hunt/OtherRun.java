package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredOptions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * A run with a finding that is not stored, because a shorter run has the same kind of finding.
 *
 * @param number the run's number
 * @param summary its finding, in one sentence
 * @param options its options in addition to the common ones
 */
public record OtherRun(
    @JsonProperty("run") long number,
    String summary,
    @JsonDeserialize(converter = StoredOptions.class)
        SequencedMap<ScenarioKey<?>, String> options) {

  public OtherRun {
    options = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(options));
  }
}
