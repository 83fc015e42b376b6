package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulationLimitsTest {
  @TempDir Path directory;

  private ComposeProject read(String services, String ignored) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("compose.yaml"),
            """
            services: {%s}
            volumes: {data: {}, mine: {external: true}}
            x-faultline: {ignore-in-simulation: [%s]}
            """
                .formatted(services, ignored));
    return ComposeFile.read(file, List.of())
        .system(getClass().getClassLoader())
        .ability(ComposeProject.class)
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          mem_limit: 1g                            | mem_limit
          deploy: {resources: {limits: {cpus: 1}}} | cpus
          sysctls: {net.core.somaxconn: 5}         | sysctls
          privileged: true, tty: true              | tty, privileged
          security_opt: ['seccomp=my.json']        | security_opt
          domainname: example.test                 | domainname
          extra_hosts: ['out:host-gateway']        | host-gateway
          tmpfs: ['/run:size=1m']                  | tmpfs-options
          scale: 2, volumes: ['data:/data']        | shared-volume-faults
          scale: 2, volumes: ['./xy:/data']        | shared-volume-faults
          """)
  void aHarmlessSettingGetsAWarningUnlessTheFileListsIt(String setting, String names)
      throws IOException {
    String services = "a: {image: a, " + setting + "}";

    assertThat(SimulationLimits.check(read(services, "")).orElseThrow())
        .startsWith("the simulator does not apply ");
    assertThat(SimulationLimits.check(read(services, names))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a: {image: a, volumes: ['mine:/data']}               | external volume 'mine'
          a: {image: a, volumes: ['/:/host:ro']}               | the host's /
          a: {image: a, extra_hosts: ['out:nowhere']}          | not an IP address
          harness: {image: a}                                  | name 'harness'
          ../a: {image: a}                                     | name '../a'
          """)
  void someSettingsCannotBeIgnored(String services, String message) {
    String all = String.join(", ", SimulationLimits.IGNORABLE);

    assertThatThrownBy(() -> SimulationLimits.check(read(services, all)))
        .isInstanceOf(UserError.class)
        .hasMessageContainingAll("compose.yaml:1:", message);
  }

  @Test
  void nestedBindsShareOneCopyOnTheDiskOfTheirOnlyWriter() throws IOException {
    ComposeProject project =
        read(
            "a: {image: a, volumes: ['./x/y/z:/z', './x/y:/y', './x/c:/c:ro']}, b: {image: a, network_mode: bridge, volumes: ['./x:/x:ro']}",
            "");
    SharedVolumes volumes = new SharedVolumes(project.services());
    Service writer = project.service("a");

    assertThat(SimulationLimits.check(project)).isEmpty();
    assertThat(writer.mounts()).map(volumes::isShared).containsExactly(true, true, false);
    assertThat(writer.mounts())
        .map(volumes::rootOf)
        .containsOnly(directory.toRealPath().resolve("x"));
    assertThat(writer.mounts())
        .map(mount -> volumes.hasDiskFaults(mount, writer))
        .containsExactly(false, true, false);
  }

  @Test
  void aMisspelledSettingIsNotIgnored() {
    assertThatThrownBy(() -> read("a: {image: a}", "mem_limt"))
        .hasMessageContainingAll("compose.yaml:3:", "mem_limit");
  }

  @Test
  void aVolumeThatAJobPreparesIsOnTheDiskOfItsServer() throws IOException {
    ComposeProject project =
        read(
            "job: {image: a, volumes: ['data:/data'], privileged: false},"
                + " reader: {image: a, volumes: ['data:/data:ro']},"
                + " db: {image: a, volumes: ['data:/data'],"
                + " depends_on: {job: {condition: service_completed_successfully}}}",
            "");

    assertThat(SimulationLimits.check(project)).isEmpty();
    assertThat(
            new SharedVolumes(project.services())
                .concurrentWriters(project.service("db").mounts().getFirst()))
        .containsExactly("db");
  }

  @Test
  void theManualExplainsEverySettingThatCanBeIgnored() throws IOException {
    List<String> lines = Files.readAllLines(Path.of("../../docs/how-to/compose.md"));

    assertThat(SimulationLimits.IGNORABLE)
        .allMatch(name ->
            lines.stream()
                .anyMatch(line -> line.startsWith("|") && line.contains("`" + name + "`")));
  }
}
