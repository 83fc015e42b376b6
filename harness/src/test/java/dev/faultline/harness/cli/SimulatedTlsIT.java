package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates etcd with TLS between its nodes and to its clients. */
@Tag("deterministic")
@Tag("nightly")
class SimulatedTlsIT {

  @TempDir private Path directory;

  @Test
  void oneSeedGivesOneHistory() throws Exception {
    assumeTrue(
        System.getProperty("os.arch").equals("amd64")
            && Files.isExecutable(Path.of("/usr/bin/etcd")));

    Path first = run("first");

    assertThat(first.resolve("logs/n1/node.log")).content().contains("https://");
    assertThat(run("second").resolve("history.ndjson"))
        .hasSameBinaryContentAs(first.resolve("history.ndjson"));
  }

  private Path run(String name) throws Exception {
    HarnessProcess.Ended ended =
        HarnessProcess.toItsEnd(
            List.of(
                "run",
                "--cluster=simulated",
                "--system=etcd",
                "--tls",
                "--nodes=3",
                "--duration=4s",
                "--rate=30",
                "--faults=kill,member",
                "--every=2s",
                "--seed=1",
                "--out=" + directory.resolve(name)));
    assertThat(ended.status()).as(ended.screen()).isZero();
    return directory.resolve(name).resolve("latest");
  }
}
