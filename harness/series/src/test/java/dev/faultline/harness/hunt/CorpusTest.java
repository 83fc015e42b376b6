package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.base.Splitter;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker.BestGuidance;
import dev.faultline.checkers.assertions.GuidanceValue;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.harness.Seed;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Branch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CorpusTest {

  private static final long MILLI = 1_000_000;

  private final Corpus corpus = new Corpus();

  static HuntedRun run(long number, Map<String, Long> combinations) {
    return run(number, combinations, Map.of());
  }

  private static HuntedRun run(
      long number, Map<String, Long> combinations, Map<String, BestGuidance> nearest) {
    return new HuntedRun(
        number,
        new LinkedHashMap<>(Map.of(Scenario.SEED, Long.toString(number))),
        new SimulatedRun(
            new HistoryBuilder().build(),
            List.of(),
            Verdict.valid(),
            0,
            0,
            new TreeMap<>(),
            new TreeMap<>(combinations),
            new TreeMap<>(nearest),
            Map.of(),
            List.of()));
  }

  /** Returns what the runs with these numbers follow; some are fresh all the same. */
  private List<SequencedMap<ScenarioKey<?>, String>> followed(long from, long to) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(number -> corpus.chooseBranch(number, new Seed(number), Corpus.MAX_LAG_RUNS, 0.5))
        .flatMap(Optional::stream)
        .map(GivenOptions::texts)
        .toList();
  }

  @Test
  void laterRunsFollowOneThatGotWhereNoneHadBeen() {
    add(run(1, Map.of("a, then b", 5 * MILLI, "b, then a", 7 * MILLI + 1)));
    add(run(2, Map.of("a, then b", 3 * MILLI)));
    assertThat(followed(65, 164))
        .hasSizeBetween(30, 70)
        .allSatisfy(options ->
            assertThat(options)
                .containsEntry(Scenario.SEED, "1")
                .hasEntrySatisfying(
                    SimulatorFaultOptions.BRANCH, text -> assertThat(text).startsWith("8ms@0x")))
        .doesNotHaveDuplicates();
  }

  @Test
  void aRunThatCameNearerThanAllBeforeIsFollowed() {
    for (int number = 1; number <= 4; number++) {
      long length = List.of(3L, 7L, 5L, 7L).get(number - 1);
      GuidanceValue near = new GuidanceValue(length, 10, true);
      add(run(number, Map.of(), Map.of("queue", new BestGuidance(near, number * MILLI))));
    }
    assertThat(corpus.activeEntries())
        .extracting(Corpus.CorpusEntry::number, Corpus.CorpusEntry::atMillis)
        .containsExactly(tuple(1L, 2L), tuple(2L, 3L));
  }

  /** One step in ten clears a backlog, and the bug shows where a hundred in a row did not. */
  @Test
  void aNumberThatIsSeldomReachedIsReachedSooner() {
    long fresh = 0;
    long led = 0;
    for (int seed = 1; seed <= 10; seed++) {
      fresh += runsUntilFound(new Seed(seed), false);
      led += runsUntilFound(new Seed(seed), true);
    }
    assertThat(led * 5).isLessThan(fresh);
  }

  private static long runsUntilFound(Seed hunt, boolean isTold) {
    Corpus corpus = new Corpus();
    for (long number = 1; ; number++) {
      Seed seed = hunt.fork("run " + number);
      SequencedMap<ScenarioKey<?>, String> options =
          corpus
              .chooseBranch(number, seed, 1, 0.5)
              .map(GivenOptions::texts)
              .orElseGet(() -> new LinkedHashMap<>(Map.of(Scenario.SEED, seed.toString())));
      BestGuidance nearest = walk(options);
      if (nearest.value().left() >= 100) {
        return number;
      }
      HuntedRun made = run(number, Map.of(), isTold ? Map.of("backlog", nearest) : Map.of());
      made.generatedOptions().putAll(options);
      corpus.add(number, made);
    }
  }

  /** Returns how long the backlog got in a run of half a second, with a step each millisecond. */
  private static BestGuidance walk(Map<ScenarioKey<?>, String> options) {
    List<Branch> branches =
        Splitter.on(',')
            .omitEmptyStrings()
            .splitToStream(options.getOrDefault(SimulatorFaultOptions.BRANCH, ""))
            .map(Branch::parse)
            .toList();
    VirtualScheduler scheduler = new VirtualScheduler();
    RandomGenerator chance =
        Branch.reseedingRandom(
            scheduler, Seed.parse(String.valueOf(options.get(Scenario.SEED))).random(), branches);
    int backlog = 0;
    BestGuidance nearest = new BestGuidance(new GuidanceValue(0, 100, true), 0);
    for (int step = 0; step < 500; step++) {
      backlog = chance.nextInt(10) == 0 ? 0 : backlog + 1;
      if (backlog > nearest.value().left()) {
        nearest = new BestGuidance(new GuidanceValue(backlog, 100, true), scheduler.nowNanos());
      }
      scheduler.advance(MILLI);
    }
    return nearest;
  }

  @Test
  void aLeadThatLedNowhereIsGivenUp() {
    add(run(1, Map.of("a, then b", 5L)));
    assertThat(followed(322, 400)).isEmpty();
    add(run(320, Map.of()));
    assertThat(corpus.activeEntries()).hasSize(1);
    add(run(321, Map.of()));
    assertThat(corpus.activeEntries()).isEmpty();
  }

  @Test
  void runsThatMayBeMadeSideBySideDoNotFollowEachOther() {
    add(run(1, Map.of("a, then b", 5L)));
    assertThat(followed(2, 64)).isEmpty();
  }

  @Test
  void aBlockBeginsWithoutTheLeadsOfOthers() {
    add(run(Corpus.BLOCK_SIZE, Map.of("a, then b", 5L)));
    assertThat(followed(Corpus.BLOCK_SIZE + 65, Corpus.BLOCK_SIZE + 100)).isEmpty();
    add(run(Corpus.BLOCK_SIZE + 1, Map.of("a, then b", 5L)));
    assertThat(corpus.activeEntries())
        .extracting(Corpus.CorpusEntry::number)
        .containsExactly(Corpus.BLOCK_SIZE + 1L);
  }

  @Test
  void aRunThatFollowedAnotherMayBeFollowedItself() {
    HuntedRun deeper = run(1, Map.of("a, then b", 5 * MILLI));
    deeper.generatedOptions().put(SimulatorFaultOptions.BRANCH, "2ms@0x1");
    add(deeper);
    assertThat(followed(65, 70))
        .isNotEmpty()
        .allSatisfy(options ->
            assertThat(options.get(SimulatorFaultOptions.BRANCH)).matches("2ms@0x0*1,6ms@0x.*"));
  }

  private void add(HuntedRun run) {
    corpus.add(run.number(), run);
  }
}
