package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.system.file.SystemFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MisspelledArgumentsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "options: {mode: ok}",
        "{clients: app, roles: {app: {program: app, options: {mode: ok}}}}"
      })
  void onlyANearMissOfAnOptionGetsAWarning(String yaml) {
    Path path = Path.of("app.yaml");
    SystemChoice system =
        new SystemChoice.DefinitionFile(new SystemFile(path, YamlNode.parse(path, yaml)));

    assertThat(
            MisspelledArguments.warnings(
                system, List.of("mode=a", "mdoe=hunter2", "-mode=a", "threads=2", "mod")))
        .singleElement()
        .asString()
        .contains("'mdoe'", "did you mean 'mode'?")
        .doesNotContain("hunter2");
  }
}
