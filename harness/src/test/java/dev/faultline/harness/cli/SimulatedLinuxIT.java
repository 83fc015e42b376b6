package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.run.report.Reanalysis;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two nodes of a small C server, which listens on a fixed port, through the command line. */
@Tag("deterministic")
class SimulatedLinuxIT {

  @TempDir private static Path directory;
  private static HarnessProcess.Ended ended;
  private static Path run;

  @BeforeAll
  static void simulate() throws Exception {
    assumeTrue(
        System.getProperty("os.arch").equals("amd64")
            && Files.isExecutable(Path.of("/usr/bin/cc")));
    Path source = directory.resolve("server.c");
    try (InputStream text = SimulatedLinuxIT.class.getResourceAsStream("/fixed-port.c")) {
      Files.copy(Objects.requireNonNull(text), source);
    }
    Process compiler =
        new ProcessBuilder("cc", "-w", "-g", "-o", directory + "/server", source.toString())
            .inheritIO()
            .start();
    assertThat(compiler.waitFor()).isZero();
    Path system =
        Files.writeString(
            directory.resolve("system.yaml"),
            """
            name: fixed-port
            program: ./server
            arguments: [generate-code]
            ports: {client: 8080}
            peers: direct
            http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
            run: {nodes: 2, cas: 0, faults: none, duration: 2s, rate: 30, keys: 1}
            """);
    ended =
        HarnessProcess.toItsEnd(
            List.of(
                "run",
                "--cluster=simulated",
                "--system=" + system,
                "--seed=1",
                "--out=" + directory.resolve("runs")));
    run = directory.resolve("runs/latest").toRealPath();
  }

  @Test
  void eachNodeHasItsOwnHostNameAddressAndPorts() {
    assertThat(ended.status()).as(ended.screen()).isEqualTo(1);
    assertThat(ended.screen()).contains("Stale read");
    assertThat(run.resolve("logs/n1/node.log"))
        .content()
        .contains("host n1, n2 is 10.0.0.2", "eth0 is 10.0.0.1");
    assertThat(run.resolve("logs/n2/node.log")).content().contains("host n2", "eth0 is 10.0.0.2");
  }

  @Tag("nightly")
  @Test
  void theVerdictSaysThatTheRunMayNotBeReproducible() throws IOException {
    String warning = "this run may not be reproducible from its seed: n1: generated code";

    assertThat(ended.screen()).containsIgnoringWhitespaces(warning);
    assertThat(run.resolve("results.json")).content().contains(warning);
    assertThat(Reanalysis.of(run).results())
        .anyMatch(result -> result.summary().startsWith(warning));
  }

  @Test
  @Tag("nightly")
  void aViolationNamesWhatTheSimulatorIgnored() throws IOException {
    String warning = "the simulator ignored SO_KEEPALIVE";

    assertThat(ended.screen()).containsIgnoringWhitespaces(warning);
    assertThat(Reanalysis.of(run).results()).anyMatch(result -> result.summary().equals(warning));
  }

  @Test
  void aFailedRunKeepsItsData() {
    assertThat(run.resolve("data/n1/k0")).isNotEmptyFile();
  }

  @Tag("nightly")
  @Test
  void inspectWritesDataStacksCoresAndEvents() throws Exception {
    Path events = directory.resolve("events.txt");

    HarnessProcess.Ended inspected =
        HarnessProcess.toItsEnd(
            List.of(
                "inspect",
                run.toString(),
                "--at=20ms",
                "--events=" + events,
                "--events-nodes=n1",
                "--events-from=0s"));

    assertThat(inspected.status()).as(inspected.screen()).isZero();
    Path node = run.resolve("inspect/0.02s/n1");
    assertThat(node.resolve("data/k0")).hasContent("1");
    assertThat(run.resolve("inspect/0.02s/n2/data/k0")).doesNotExist();
    assertThat(node.resolve("stacks.txt"))
        .content()
        .contains("thread 101 of process 101 (server)", "    main");
    assertThat(Files.readAllLines(events))
        .allMatch(line -> line.matches("0\\.0[01]\\d{7} s  n1 .*"))
        .anyMatch(line -> line.contains("openat(AT_FDCWD, \"\", 0, 0) = ENOENT"))
        .anyMatch(line -> line.contains("<{data}/k0>"))
        .anyMatch(line -> line.contains("<TCP :8080 to harness:"));
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/gdb")), "gdb is not installed");
    Process gdb =
        new ProcessBuilder(
                "gdb",
                "-nx",
                "-batch",
                "-iex=set debuginfod enabled off",
                "-ex=bt",
                "-ex=print requests > 0",
                directory + "/server",
                node + "/core.101")
            .redirectErrorStream(true)
            .start();
    assertThat(new String(gdb.getInputStream().readAllBytes(), UTF_8))
        .contains(" in main (count=2", "$1 = 1");
  }
}
