package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cli.HarnessProcess.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates each application of {@code docs/tutorial-application.md} with and without its fix.
 *
 * <p>The history of a seed depends on the installed packages and on {@code PATH}. Each run
 * therefore repeats the fault that exposes the bug often enough to hit it with almost any seed.
 */
@Tag("nightly")
@Tag("deterministic")
class ExampleApplicationsIT {

  private static final String POSTGRESQL = "/usr/lib/postgresql";
  private static final String PSYCOPG = "/usr/lib/python3/dist-packages/psycopg2";

  @TempDir Path directory;

  @Test
  @Tag("scheduled")
  void aLostReplyChargesTwice() throws Exception {
    assumeInstalled(POSTGRESQL, PSYCOPG);
    assertOnlyTheFixIsValid(
        "double-charge/payments.yaml",
        "--faults=lost-reply:app-db --every=200ms --fault-duration=500ms --duration=6s",
        "Operation applied more than once: charge with order=");
  }

  @Test
  @Tag("scheduled")
  void aDelayedWriteOutlivesItsLock() throws Exception {
    assumeInstalled("/usr/bin/redis-server", "/usr/lib/python3/dist-packages/redis");
    assertOnlyTheFixIsValid(
        "unfenced-lock/workers.yaml",
        "--faults=slow-call:worker-redis --every=300ms --fault-duration=1s --duration=20s",
        "Lost operation: add with entry=");
  }

  @Test
  @Tag("scheduled")
  void aCrashBeforePublishingLosesAMessage() throws Exception {
    assumeInstalled(POSTGRESQL, PSYCOPG, "/usr/sbin/nats-server");
    assertOnlyTheFixIsValid(
        "lost-message/shop.yaml",
        "--faults=call-crash:app-nats --every=2s --fault-duration=1500ms --duration=6s",
        "Lost operation: order with id=");
  }

  private static void assumeInstalled(String... paths) {
    for (String path : paths) {
      assumeTrue(Files.exists(Path.of(path)), path + " is not installed");
    }
  }

  private void assertOnlyTheFixIsValid(String example, String faults, String finding)
      throws IOException, InterruptedException {
    Ended broken = run(example, faults + " --arguments=fixed=no");
    assertThat(broken.status()).as(broken.screen()).isEqualTo(1);
    assertThat(broken.screen()).containsIgnoringWhitespaces(finding);

    Ended fixed = run(example, faults + " --arguments=fixed=yes");
    assertThat(fixed.status()).as(fixed.screen()).isZero();
  }

  private Ended run(String example, String options) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("run", "--system=harness/examples/" + example));
    words.addAll(List.of("--cluster=simulated", "--seed=1", "--rate=15", "--concurrency=4"));
    words.addAll(List.of(options.split(" ")));
    words.add("--out=" + directory);
    return HarnessProcess.toItsEnd(words);
  }
}
