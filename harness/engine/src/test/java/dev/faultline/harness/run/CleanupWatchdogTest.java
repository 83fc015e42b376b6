package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.disk.NodeDisk;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.nemeses.DiskState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanupWatchdogTest {
  private static final Path MOUNTS = Path.of("/proc/self/mounts");

  @TempDir Path directory;

  /** Mounts a stalled disk in the directory {@code args[0]}, and waits for a sync on it. */
  static final class StalledRun {
    public static void main(String[] args) throws Exception {
      try (var _ = new CleanupWatchdog();
          RunLedger ledger = RunLedger.open(RunLedger.directory(), "stalled")) {
        NodeDisk disk = NodeDisk.mount(Path.of(args[0], "n1"), ledger, new SplittableRandom(1));
        disk.setState(new DiskState(DiskState.STALL_DELAY, false, false, false), () -> true);
        Files.createFile(Path.of(args[0], "stalled"));
        disk.probe(true);
      }
    }

    private StalledRun() {}
  }

  @Test
  void aJvmThatIsKilledWhileItWaitsForItsOwnDiskExits() throws Exception {
    assumeTrue(
        DiskFaultSupport.mayMount() && Files.isWritable(Path.of("/dev/fuse")),
        "/dev/fuse is missing");
    ProcessBuilder command =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                StalledRun.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile());
    command.environment().put("FAULTLINE_STATE", directory.toString());
    Process run = command.start();
    try {
      await()
          .atMost(Duration.ofMinutes(1))
          .during(Duration.ofMillis(500))
          .until(() -> Files.exists(directory.resolve("stalled")));
      run.destroyForcibly();

      assertThat(run.waitFor(1, TimeUnit.MINUTES)).as("the JVM has exited").isTrue();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(directory.resolve("ledgers")).isEmptyDirectory());
      assertThat(MOUNTS).content().doesNotContain(directory.toString());
    } finally {
      run.destroyForcibly();
      // A mount that remains would block the deletion of the directory forever.
      new ProcessBuilder("umount", "-f", "-l", "-c", directory + "/n1.disk").start().waitFor();
    }
  }
}
