package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.ledger.ProcessTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a store whose quirks could mislead a result, lose evidence or leak resources. */
@Tag("nightly")
class QuirksIT {

  private static final Path STORE = Path.of("src/test/resources/quirks/store.yaml");

  @TempDir Path directory;

  @BeforeEach
  void requirePython() {
    assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "python3 is missing");
  }

  private HarnessProcess run(String quirks, String faults, String option) throws IOException {
    return HarnessProcess.run(
        directory,
        Map.of(),
        "--system=" + STORE,
        "--arguments=quirks=" + quirks,
        "--faults=" + faults,
        option,
        "--seed=1");
  }

  @Test
  void aServerWithoutRoutesDuringItsStartPasses() throws Exception {
    HarnessProcess run = run("no-routes", "kill", "--workload=register");

    assertThat(run.status()).as(run.said()).isZero();
    assertThat(run.out()).contains("unchecked  empty answers of starting nodes");
  }

  @ParameterizedTest
  @CsvSource({"no-routes+forgets, write-once", "reads-early, register"})
  void dataThatIsReallyMissingIsFoundAndAllFilesAreKept(String quirks, String workload)
      throws Exception {
    HarnessProcess run = run(quirks + "+large", "kill", "--workload=" + workload);

    assertThat(run.status()).as(run.said()).isEqualTo(1);
    assertThat(run.directory().resolve("data/n1/large")).hasSize(9_000_000);
  }

  @Test
  void aPassNamesAnUnprobedFaultAndBufferedAssertions() throws Exception {
    HarnessProcess run = run("buffers", "backup", "--workload=register");

    assertThat(run.status()).as(run.said()).isZero();
    String analyzed = CommandLineFixture.run("analyze", run.directory().toString()).out();
    assertThat(List.of(run.out(), analyzed))
        .allSatisfy(screen ->
            assertThat(screen)
                .contains("unchecked  backup takes effect", "unchecked  last assertions"));
    assertThat(run.directory().resolve("run.json")).content().contains("\"unchecked\"");
  }

  @Test
  void noProcessOrMountOutlivesAKilledRun() throws Exception {
    assumeTrue(Files.isWritable(Path.of("/dev/fuse")), "/dev/fuse is missing");
    HarnessProcess run = run("daemon", "disk:slow", "--duration=5m").awaitMidRun();
    List<ProcessHandle> processes = run.descendants();
    Path mounts = Path.of("/proc/self/mounts");
    try {
      assertThat(processes).anyMatch(each -> each.info().command().orElse("").endsWith("/sleep"));
      assertThat(mounts).content().contains(directory.toString());
    } finally {
      run.endForcibly();
    }

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> processes.stream().allMatch(each -> ProcessTable.hasExited(each.pid())));
    assertThat(mounts).content().doesNotContain(directory.toString());
    assertThat(directory.resolve("state/ledgers")).isEmptyDirectory();
  }
}
