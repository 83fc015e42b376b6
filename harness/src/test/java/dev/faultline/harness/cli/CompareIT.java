package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.compare.SystemStatistics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Systems side by side, as a user sees them. */
@Tag("nightly")
class CompareIT {

  @TempDir Path directory;

  @Test
  @Tag("scheduled")
  void theBundledServerAndEtcdGetTheSamePlanAndOneTable() throws IOException {
    assumeThat(EtcdSystem.PROGRAM.onPath())
        .as("etcd is not on the path: nothing to compare with")
        .isPresent();
    Ran ran =
        run(
            "compare",
            "--systems",
            "raft,etcd",
            "--runs",
            "1",
            "--nodes",
            "3",
            "--duration",
            "5s",
            "--every",
            "2s",
            "--fault-duration",
            "1s",
            "--faults",
            "kill,partition",
            "--out",
            directory.toString());
    // UNKNOWN proves nothing either way: a fault may go unseen on a busy machine.
    assertThat(ran.status()).as(ran.out() + ran.err()).isIn(0, 2);
    assertThat(ran.out()).contains("raft", "etcd", "ok per second", "settings that differ");

    Path kept = directory.resolve("latest");
    SystemComparison comparison = SystemComparison.read(kept.resolve("compare.json"));
    assertThat(comparison.systems())
        .extracting(SystemStatistics::system)
        .containsExactly("raft", "etcd");
    assertThat(comparison.systems())
        .allSatisfy(system -> assertThat(system.allOperations().ok()).isPositive());
    assertThat(kept.resolve("compare.md")).content().contains("| raft", "etcd");
    List<String> plans = plans(kept.resolve("runs"));
    // An inconclusive round is repeated with another plan, for both systems.
    assertThat(plans).isNotEmpty().allMatch(plan -> Collections.frequency(plans, plan) == 2);
  }

  private static List<String> plans(Path runs) throws IOException {
    try (Stream<Path> all = Files.list(runs)) {
      return all.filter(path -> !Files.isSymbolicLink(path))
          .map(run -> {
            try {
              return Files.readString(run.resolve("plan.json"));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          })
          .toList();
    }
  }
}
