package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnusedOptionsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "faults     | kill    | plan     | plan.json | the plan",
        "every      | 3s      | plan     | plan.json | the plan",
        "fault-duration        | 3s      | faults   | none      | there are no faults",
        "txn-length | 3       | workload | register  | no transactions",
        "values     | small   | workload | append    | unique",
        "image      | my/raft | cluster  | process   | --cluster docker",
        "program    | /bin/x  | cluster  | docker    | --image"
      })
  void anOverriddenOptionGetsANote(
      String unused, String text, String decides, String said, String reason) {
    Map<ScenarioKey<?>, String> given = Map.of(key(unused), text, key(decides), said);
    Scenario scenario = Scenario.resolve(GivenOptions.ofOptions(given));
    assertThat(scenario.unusedWarnings(given.keySet()))
        .singleElement()
        .asString()
        .startsWith("--" + unused + " is ignored")
        .contains(reason);
  }

  @Test
  void aUsedOptionGetsNoNote() {
    Map<ScenarioKey<?>, String> given =
        Map.of(key("faults"), "kill", key("every"), "3s", key("values"), "small");
    Scenario scenario = Scenario.resolve(GivenOptions.ofOptions(given));
    assertThat(scenario.unusedWarnings(given.keySet())).isEmpty();
  }

  private static ScenarioKey<?> key(String word) {
    return Scenario.keys().stream()
        .filter(key -> key.word().equals(word))
        .findFirst()
        .orElseThrow();
  }
}
