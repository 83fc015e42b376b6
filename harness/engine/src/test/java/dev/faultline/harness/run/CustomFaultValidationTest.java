package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CustomFaultValidationTest {

  @TempDir Path directory;

  private void prepare(String faults, String out) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"),
            """
            name: db
            program: sh
            peers: direct
            options: {flags: -a -b}
            http: {read: 'GET /{key}', write: 'PUT /{key} {value}'}
            run: {cas: 0}
            faults:
              option: {begin: 'true', end: 'echo ls {flags} | sh'}
              path: {begin: 'echo ls {data} | sh'}
              safe: {begin: 'echo {flags} {data} $(({pid} + {index})) {others:HOST}'}
            """);
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(ClusterSettings.SYSTEM, file.toString(), FaultSettings.FAULTS, faults)));
    RunSetup.of(scenario, directory.resolve(out), List.of()).close();
  }

  @Test
  void anOptionThatCannotBeQuotedIsRefusedBeforeTheRun() {
    assertThatThrownBy(() -> prepare("option", "runs"))
        .isInstanceOf(UserError.class)
        .hasMessageContainingAll("'option'", "the value '-a -b'");
  }

  @Test
  void theDataDirectoryIsCheckedWhereItWillBe() {
    assertThatNoException().isThrownBy(() -> prepare("path", "runs"));
    assertThatThrownBy(() -> prepare("path", "my runs"))
        .isInstanceOf(UserError.class)
        .hasMessageContainingAll("'path'", "my runs");
  }

  @Test
  void faultsThatAreNotSelectedAreNotChecked() {
    assertThatNoException().isThrownBy(() -> prepare("safe", "my runs"));
  }
}
