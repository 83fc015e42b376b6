package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.logs.LogRules;
import dev.faultline.harness.system.model.LogChecks;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogChecksReaderTest {

  @TempDir Path directory;

  @Test
  void rulesApplyOnlyToTheirRole() throws IOException {
    SystemDescription system = read("{programming-errors: fail, fatal: 'a{2}, b'}");
    assertThat(system.roleOf("db1").ability(LogChecks.class))
        .contains(new LogChecks(new LogRules(true, List.of("a{2}, b"))));
    assertThat(system.roleOf("app1").ability(LogChecks.class))
        .contains(new LogChecks(LogRules.NONE));
  }

  @Test
  void invalidRulesAreRejected() {
    assertThatThrownBy(() -> read("{fatal: '('}")).hasMessageContaining("not a regular expression");
    assertThatThrownBy(() -> read("{fatal: 'lost|'}")).hasMessageContaining("an empty line");
    assertThatThrownBy(() -> read("{programming-errors: yes}")).hasMessageContaining("warn");
  }

  private SystemDescription read(String logs) throws IOException {
    String text =
        """
        name: kv
        clients: app
        roles:
          app: {program: app, api: etcd-v3}
          db: {program: db, logs: %s}
        """
            .formatted(logs);
    return SystemFile.read(
        Files.writeString(directory.resolve("kv.yaml"), text), getClass().getClassLoader());
  }
}
