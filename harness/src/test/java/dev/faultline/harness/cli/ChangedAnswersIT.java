package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.mutation.Mutant;
import dev.faultline.harness.mutation.ProxiedEtcd;
import dev.faultline.harness.system.file.EtcdSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures how many random changes to etcd's answers {@code compare} reports. A change that it
 * never triggers counts as missed.
 *
 * <p>{@code -Dchanges.cases} cases run, {@code -Dchanges.parallel} at a time, with consecutive
 * seeds from {@code -Dchanges.seed}. To repeat a case, pass the seed that its line starts with. The
 * regular expression {@code -Dchanges.only} selects changes by their description.
 *
 * <p>Without {@code -Dchanges.cases}, this is a regression test of two changes that are known to be
 * caught. It then has no time limit, so that the load of the machine cannot decide it.
 */
@Tag("scheduled")
class ChangedAnswersIT {

  private static final long SEED = Long.getLong("changes.seed", 1_003);
  private static final int CASES = Integer.getInteger("changes.cases", 2);
  private static final int PARALLEL = Integer.getInteger("changes.parallel", 1);
  private static final Pattern ONLY = Pattern.compile(System.getProperty("changes.only", ""));
  private static final int EXIT_DIFFERENT = 3;

  @TempDir Path directory;

  private record Outcome(boolean caught, int alteredAnswers, int evidenceRequests) {}

  @BeforeAll
  static void requireEtcd() {
    assumeTrue(EtcdSystem.PROGRAM.onPath().isPresent(), "etcd is not installed");
  }

  @Test
  @Tag("scheduled")
  void unchangedAnswersAreTheSameEvenIfLargeOnesAreSlow() throws IOException {
    Ran ran = compare(ProxiedEtcd.withSlowLargeAnswers(Duration.ofSeconds(6)), SEED);
    System.out.println("control: exit " + ran.status());
    assertThat(ran.status()).as("%s%s", ran.out(), ran.err()).isZero();
    assertThat(differences(ran).size()).as(ran.out()).isZero();
  }

  @Test
  void changedAnswersAreCaughtWithShortEvidence() throws Exception {
    List<Outcome> outcomes = new ArrayList<>();
    try (ExecutorService pool = Executors.newFixedThreadPool(PARALLEL)) {
      List<Future<Outcome>> cases =
          LongStream.range(SEED, SEED + 1_000L * CASES)
              .filter(seed -> ONLY.matcher(Mutant.of(seed).toString()).find())
              .limit(CASES)
              .mapToObj(seed -> pool.submit(() -> runCase(seed)))
              .toList();
      for (Future<Outcome> running : cases) {
        outcomes.add(running.get());
      }
    }
    int[] evidence =
        outcomes.stream()
            .filter(Outcome::caught)
            .mapToInt(Outcome::evidenceRequests)
            .sorted()
            .toArray();
    int caught = evidence.length;
    double median =
        caught == 0 ? Double.NaN : (evidence[(caught - 1) / 2] + evidence[caught / 2]) / 2.0;
    System.out.printf(
        Locale.ROOT,
        "caught %d of %d, never triggered %d, median evidence %.1f requests%n",
        caught,
        CASES,
        outcomes.stream().filter(outcome -> outcome.alteredAnswers() == 0).count(),
        median);
    assertThat(100.0 * caught / CASES).as("percentage caught").isGreaterThanOrEqualTo(95);
    assertThat(median).as("median number of requests in the evidence").isBetween(1.0, 5.0);
  }

  private Outcome runCase(long seed) throws IOException {
    Mutant mutant = Mutant.of(seed);
    long startNanos = System.nanoTime();
    Ran ran = compare(new ProxiedEtcd(mutant), seed);
    JsonNode differences = differences(ran);
    int altered = mutant.alteredAnswers();
    // A difference without an altered answer is a false alarm.
    boolean caught = ran.status() == EXIT_DIFFERENT && !differences.isEmpty() && altered > 0;
    int evidence = differences.path(0).path("requests").size();
    System.out.printf(
        Locale.ROOT,
        "seed %d: %s: altered %d, %s (exit %d), differences %d, evidence %d, %.1f s%n",
        seed,
        mutant,
        altered,
        caught ? "caught" : "MISSED",
        ran.status(),
        differences.size(),
        evidence,
        (System.nanoTime() - startNanos) / 1e9);
    if (!caught && ran.status() != 0) {
      System.out.println(ran.err() + differences);
    }
    return new Outcome(caught, altered, evidence);
  }

  private Ran compare(ProxiedEtcd etcd, long seed) throws IOException {
    Path files = Files.createDirectory(directory.resolve("seed-" + seed));
    try (etcd) {
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "compare",
                  "--systems",
                  "etcd,changed=" + etcd.writeSystemFile(files),
                  "--nodes",
                  "1",
                  "--runs",
                  "0",
                  "--fail-if-different",
                  "--json",
                  "--out",
                  files.resolve("out").toString(),
                  "--seed",
                  Long.toString(seed)));
      if (System.getProperty("changes.cases") == null) {
        arguments.add("--requests=1");
      }
      return CommandLineFixture.run(arguments.toArray(String[]::new));
    }
  }

  private static JsonNode differences(Ran ran) {
    return JsonMapper.shared().readTree(ran.out()).path("answers").path("differences");
  }
}
