package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.HarnessProcess.Ended;
import dev.faultline.harness.docker.NeedsDocker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Follows a user from a plain Compose file to a hunt that tests the application. */
@NeedsDocker
@Tag("nightly")
@Tag("deterministic")
class ComposeInitIT {
  private static final String FILE =
      """
      services:
        web:
          image: faultline/net:latest
          pull_policy: never
          command: sh -c 'mkdir -p /www; echo [] > /www/items; exec httpd -f -p 80 -h /www'
          expose: [80]
        job: {image: faultline/net:latest, pull_policy: never, command: "true"}
        worker: {image: faultline/net:latest, pull_policy: never, command: sleep 9999, depends_on: {job: {condition: service_completed_successfully}}}
      """;

  @TempDir Path project;

  private Ended hunt(Path system, String... options) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of(
                "hunt",
                "--system=" + system,
                "--seed=1",
                "--runs=1",
                "--faults=pause",
                "--duration=4s",
                "--every=1s",
                "--fault-duration=200ms",
                "--out=" + project.resolve("runs"),
                "--regressions=" + project.resolve("regressions.txt")));
    words.addAll(List.of(options));
    return HarnessProcess.toItsEnd(words);
  }

  @Test
  void aHuntNeedsAWorkloadWhichInitPrepares() throws Exception {
    Path file = Files.writeString(project.resolve("compose.yaml"), FILE);
    Ended plain = hunt(file);
    assertThat(plain.status()).as(plain.screen()).isEqualTo(2);
    assertThat(plain.screen()).containsIgnoringWhitespaces("faultline init");
    Ended onlyRecovery = hunt(file, "--workload=none");
    assertThat(onlyRecovery.status()).as(onlyRecovery.screen()).isZero();
    assertThat(onlyRecovery.screen()).doesNotContain("any fault in");

    assertThat(
            HarnessProcess.toItsEnd(List.of("init", "--ci=gitlab", "--project=" + project))
                .status())
        .isZero();
    assertThat(file).hasContent(FILE);
    JsonNode jobs = new YAMLMapper().readTree(project.resolve(".gitlab-ci.yml"));
    assertThat(
            jobs.path(jobs.at("/faultline-shard/extends").asString()).at("/services/0").asString())
        .isEqualTo("docker:dind");

    Path system = project.resolve("chaos/system.yaml");

    // The server acknowledges this request, and stores nothing.
    Files.writeString(
        system,
        Files.readString(system)
            .replaceFirst("'POST .*", "GET /items?{n}")
            .replace("within: 2m", "within: 5s"));
    Ended edited = hunt(system, "--until-found");
    assertThat(edited.status()).as(edited.screen()).isEqualTo(1);
    assertThat(edited.screen()).containsIgnoringWhitespaces("Lost operation");
  }
}
