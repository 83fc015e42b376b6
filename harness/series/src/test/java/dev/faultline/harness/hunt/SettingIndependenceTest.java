package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A setting changes only what it names. The reference is the same hunt without the setting, which
 * must give the same runs in every other respect.
 */
@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class SettingIndependenceTest {
  private static final int RUNS = 30;

  private static final List<String> SYSTEMS =
      List.of(
          "program: sh\npeers: direct\nsnapshot-after: {writes: 50}",
          "program: sh\npeers: direct\nrun: {nodes: 1}",
          "program: '{java}'\narguments: [Store]\npeers: java\napi: http");

  @TempDir Path directory;

  static Stream<Arguments> settings() {
    return SYSTEMS.stream()
        .flatMap(system ->
            Stream.of(
                arguments(system, "--with lost-renames", "with lost-renames"),
                arguments(system, "--with write-reordering", "with write-reordering"),
                arguments(system, "--without drift", "without drift"),
                arguments(system, "--rate 7", "rate .*"),
                arguments(system, "--timeout 3s", "timeout .*"),
                arguments(system, "hunt: {snapshot-gap: 45s}", ""),
                arguments(system, "hunt: {write-rate: 2000}", ""),
                arguments(system, "hunt: {rates: [33]}", "rate .*")));
  }

  @ParameterizedTest
  @MethodSource("settings")
  void changesOnlyWhatItNames(String system, String setting, String named) throws IOException {
    String[] words = setting.substring(2).split(" ", 2);
    GivenOptions changed =
        setting.startsWith("--")
            ? store(system).with(Scenario.keyNamed(words[0]), words[1])
            : store(system + "\n" + setting);

    assertThat(choicesExcept(named, changed))
        .hasSameElementsAs(choicesExcept(named, store(system)));
  }

  private GivenOptions store(String keys) throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "store", ".yaml"),
            "name: store\nhttp: {read: 'GET /{key}', write: 'PUT /{key} {value}', leads: GET /leads}\n"
                + keys);
    return GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
  }

  /** Returns a line for each element of each option of each run. */
  private static List<String> choicesExcept(String pattern, GivenOptions given) {
    ScenarioGenerator generator = ScenarioGenerator.of(given);
    List<String> choices = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      for (var option : generator.generate(new Seed(run)).texts().entrySet()) {
        for (String element : option.getValue().split(",", -1)) {
          String choice = option.getKey().word() + " " + element;
          if (!choice.matches(pattern)) {
            choices.add(run + ": " + choice);
          }
        }
      }
    }
    return choices;
  }
}
