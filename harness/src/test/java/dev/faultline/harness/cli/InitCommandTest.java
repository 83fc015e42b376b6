package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code faultline init} writes the right files. {@link InitIT} runs them. */
class InitCommandTest {

  @TempDir Path project;

  @ParameterizedTest
  @CsvSource({
    "github, .github/workflows/faultline.yml",
    "gitlab, .gitlab-ci.yml",
    "jenkins, Jenkinsfile"
  })
  void ciJobBuildsAndTestsTheProject(String service, String job) {
    Ran ran = CommandLineFixture.run("init", "--ci", service, "--project", project.toString());

    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(project.resolve(job))
        .content()
        .containsSubsequence("chaos/build.sh", "campaign chaos/nightly.yaml", "junit.xml");
    assertThat(project.resolve("chaos/build.sh")).isExecutable();
    assertThat(project.resolve("chaos/schemas/system.schema.json")).isNotEmptyFile();
  }

  @Test
  void buildScriptUsesTheProjectsBuildTool() throws IOException {
    Files.createFile(project.resolve("Cargo.toml"));

    CommandLineFixture.run("init", "--ci", "none", "--project", project.toString());

    assertThat(project.resolve("chaos/build.sh")).content().endsWith("\ncargo build --release\n");
    assertThat(project.resolve(".github")).doesNotExist();
  }

  @Test
  void writesNothingIfAnyFileExists() throws IOException {
    Path existing = Files.writeString(project.resolve(".gitlab-ci.yml"), "mine");

    Ran ran = CommandLineFixture.run("init", "--ci", "gitlab", "--project", project.toString());

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).containsIgnoringWhitespaces("--ci none");
    assertThat(existing).hasContent("mine");
    assertThat(project.resolve("chaos")).doesNotExist();
  }
}
