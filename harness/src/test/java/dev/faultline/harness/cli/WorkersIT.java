package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the processes of a hunt that needs a worker. */
@Tag("nightly")
class WorkersIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path directory;

  @Test
  void aKilledWorkerCostsOneRunAndAKilledHuntLeavesNoWorker() throws Exception {
    assumeTrue(Runtime.version().feature() == 25, "the Java simulator needs Java 25");
    Path screen = directory.resolve("screen.txt");
    Process hunt = startEndlessHunt("raft-server");
    try {
      await().atMost(TIMEOUT).until(() -> runDirectories() == 1);
      hunt.children().forEach(ProcessHandle::destroyForcibly);
      await().atMost(TIMEOUT).until(() -> runDirectories() == 2);
      assertThat(screen).content().contains("run 1: the run was lost").doesNotContain("INVALID");

      ProcessHandle replacement = hunt.children().findFirst().orElseThrow();
      hunt.destroyForcibly();
      await().atMost(TIMEOUT).until(() -> !replacement.isAlive());
      assertThat(runDirectories()).as("only the lost run is kept").isOne();
    } finally {
      hunt.destroyForcibly();
    }
  }

  /** Counts the runs whose first node has started. */
  private long runDirectories() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(entry -> Files.exists(new RunDirectory(entry).logs("n1"))).count();
    }
  }

  @Test
  void aKilledHuntThatSimulatesInItsOwnJvmLeavesNoFiles() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/etcd")), "needs etcd");
    Process hunt = startEndlessHunt("etcd");
    try {
      Path data =
          await()
              .atMost(TIMEOUT)
              .until(() -> lockedScratchFolder(hunt), Optional::isPresent)
              .orElseThrow();
      assertThat(data).exists();

      hunt.destroyForcibly();

      await().atMost(TIMEOUT).until(() -> !Files.exists(data));
    } finally {
      hunt.destroyForcibly();
    }
  }

  /** Returns the scratch folder whose lock {@code jvm} holds, once a node has data in it. */
  private static Optional<Path> lockedScratchFolder(Process jvm) throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + jvm.pid() + "/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        Path file = Path.of(descriptor.toFile().getCanonicalPath());
        if (file.endsWith("lock") && Files.exists(file.resolveSibling("run/n1/member"))) {
          return Optional.of(file.resolveSibling(""));
        }
      }
    }
    return Optional.empty();
  }

  private Process startEndlessHunt(String system) throws IOException {
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    command.addAll(
        List.of(
            "hunt",
            "--system=" + system,
            "--threads=1",
            "--runs=2",
            "--seed=1",
            "--duration=100h",
            "--every=1h",
            "--out=" + directory));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("screen.txt").toFile())
        .start();
  }
}
