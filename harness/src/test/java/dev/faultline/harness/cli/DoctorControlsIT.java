package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorControlsIT {

  @TempDir Path out;

  /** With seed 30, a disk fault would stop the only node before the second control can kill it. */
  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"process, 1", "simulated, 30"})
  void theBundledServerPassesBothControls(String cluster, String seed) {
    Ran ran =
        CommandLineFixture.run(
            "doctor",
            "--system",
            "raft",
            "--cluster",
            cluster,
            "--nodes",
            "1",
            "--seed",
            seed,
            "--out",
            out.toString());

    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    assertThat(ran.out()).containsSubsequence("VALID", "INVALID", "Both controls passed");
    // In simulation, an invariant stops the node before a client can notice the loss.
    assertThat(ran.out().contains("checker found nothing")).isEqualTo(cluster.equals("simulated"));
  }
}
