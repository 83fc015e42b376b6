package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates stores that run a loop without ever blocking. One that stays locked meanwhile must be
 * INVALID, and one whose loop ends or runs in the background must be VALID.
 *
 * <p>The system properties {@code hung.seed} and {@code hung.count} set the first seed and the
 * number of stores.
 */
@Tag("nightly")
@Tag("deterministic")
class GeneratedHungNodesIT {

  private static final List<String> LINUX_LOOPS =
      List.of("open", "access", "mkdir", "stat", "eof", "handoff", "fork", "count");
  private static final List<String> JAVA_LOOPS =
      List.of("open", "access", "mkdir", "handoff", "yield", "count");
  private static final int SIGTERM_EXIT_CODE = 143;

  @TempDir private static Path directory;

  @BeforeAll
  static void build() throws Exception {
    LoopingStore.build(directory);
  }

  static Stream<LoopingStore> stores() {
    long first = Long.getLong("hung.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("hung.count", 4))
        .mapToObj(GeneratedHungNodesIT::store);
  }

  /** Of four consecutive seeds, two give a hung store, one for each simulator. */
  private static LoopingStore store(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    boolean isJava = seed % 2 == 0;
    List<String> loops = isJava ? JAVA_LOOPS : LINUX_LOOPS;
    String loop = loops.get(random.nextInt(loops.size()));
    int write = random.nextInt(5, 30);
    if (seed % 4 < 2) {
      return new LoopingStore(isJava, loop, write, LoopingStore.ENDLESS, false);
    }
    return random.nextBoolean()
        ? new LoopingStore(isJava, loop, write, LoopingStore.ENDLESS, true)
        : new LoopingStore(
            isJava, loop, write, random.nextInt(loop.equals("fork") ? 5_000 : 100_000), false);
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aNodeThatNeverBlocksIsJudgedByWhatItServes(LoopingStore store) throws Exception {
    boolean isHung = store.iterations() == LoopingStore.ENDLESS && !store.isInBackground();
    Path out = Files.createTempDirectory(directory, "runs");

    HarnessProcess.Ended run =
        HarnessProcess.toItsEnd(
            List.of(
                "run",
                "--cluster=simulated",
                "--seed=1",
                "--recovery=15s",
                "--out=" + out,
                "--system=" + store.writeSystemFile(directory)));

    assertThat(run.status()).as(run.screen()).isEqualTo(isHung ? 1 : 0);
    assertThat(out.resolve("latest/logs/n1/node.log")).content().contains("loop begins");
    assertThat(run.screen().contains("No recovery")).as(run.screen()).isEqualTo(isHung);
  }

  /** The simulator cannot preempt code of the JDK. The hunt goes on in another JVM. */
  @Test
  @Tag("scheduled")
  void aHuntReportsEachStuckRunWithItsStacks() throws Exception {
    Path system =
        new LoopingStore(true, "jdk", 5, LoopingStore.ENDLESS, false).writeSystemFile(directory);
    Path out = directory.resolve("hunt");

    HarnessProcess.Ended hunt =
        HarnessProcess.toItsEnd(
            List.of(
                "hunt",
                "--system=" + system,
                "--runs=2",
                "--seed=1",
                "--workload=register",
                "--threads=1",
                "--out=" + out));

    assertThat(hunt.status()).as(hunt.screen()).isEqualTo(2);
    assertThat(hunt.screen())
        .containsIgnoringWhitespaces("the simulation is stuck")
        .containsIgnoringWhitespaces("reproduce");
    try (Stream<Path> files = Files.walk(out)) {
      assertThat(files.filter(file -> file.endsWith("logs/stacks.txt")))
          .isNotEmpty()
          .allSatisfy(stacks -> {
            assertThat(stacks).content().contains("LoopingStore.loop");
            assertThat(stacks.resolveSibling("../scenario.yaml").normalize())
                .content()
                .containsPattern("seed: .?0x");
          });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSignalEndsARunThatIsStuck(boolean isJava) throws Exception {
    LoopingStore store =
        new LoopingStore(isJava, isJava ? "jdk" : "compute", 5, LoopingStore.ENDLESS, false);
    HarnessProcess run =
        HarnessProcess.run(
            directory,
            Map.of(),
            "--cluster=simulated",
            "--seed=1",
            "--system=" + store.writeSystemFile(directory));
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .until(() ->
              Files.readString(run.directory().resolve("logs/n1/node.log"))
                  .contains("loop begins"));

      run.signal("TERM");

      assertThat(run.status()).as(run::said).isEqualTo(SIGTERM_EXIT_CODE);
      assertThat(run.said()).contains("UNKNOWN", "interrupted");
      assertThat(run.directory().resolve("logs/stacks.txt")).content().contains("loop");
    } finally {
      run.endForcibly();
    }
  }
}
