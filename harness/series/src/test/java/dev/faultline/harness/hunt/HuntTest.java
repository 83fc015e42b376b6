package dev.faultline.harness.hunt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.results.campaign.Shard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hunts for bugs that are there, and for those that are not. */
@Tag("nightly")
class HuntTest {

  private static final Duration LONG_ENOUGH = Duration.ofMinutes(5);
  private static final Map<ScenarioKey<?>, String> SHORT =
      Map.of(LoadSettings.DURATION, "10s", LoadSettings.RATE, "100");

  @Test
  void findsABugThatIsThereAndStops() throws Exception {
    List<HuntedRun> runs =
        hunt(
            Map.of(ClusterSettings.DEVIATION, "leader-local-read", LoadSettings.DURATION, "20s"),
            100,
            true,
            1);
    assertThat(runs.getLast().run().verdict()).isEqualTo(Verdict.invalid());
    assertThat(runs.subList(0, runs.size() - 1))
        .noneMatch(run -> run.run().verdict() instanceof Verdict.Invalid);
  }

  @Test
  void aViolationAfterAnAbandonedRunCountsButDoesNotAdvanceTheHunt() throws Exception {
    HuntedRun run =
        hunt(Map.of(ClusterSettings.ARGUMENTS, "--max-inflight 0"), 1, true, 1).getFirst();
    HuntRecord record = new HuntRecord();

    assertThat(record.add(run.afterGap())).isTrue();
    assertThat(record.totals().invalidRuns()).isOne();
    assertThat(record.totals().lastRunNumber()).isZero();
  }

  @Test
  void aClusterThatDoesNotComeUpIsAFinding() throws Exception {
    HuntedRun run =
        hunt(Map.of(ClusterSettings.ARGUMENTS, "--max-inflight 0"), 1, true, 1).getFirst();
    assertThat(run.run().verdict()).isEqualTo(Verdict.invalid());
    assertThat(run.summary()).contains("did not come up", "--max-inflight must be at least 1");
  }

  /** The first election is held before clients begin. */
  @Test
  void aPromiseMayBeBrokenBeforeTheClusterIsUp() throws Exception {
    HuntedRun run =
        hunt(Map.of(ClusterSettings.DEVIATION, "vote-before-flush"), 1, true, 1).getFirst();
    assertThat(run.run().verdict()).isEqualTo(Verdict.invalid());
    assertThat(run.kind()).isEqualTo("logs: exited unasked: persistent-state");
  }

  @Test
  void aRunThatLastsLongerThanTheHuntIsGivenUp() throws Exception {
    List<HuntedRun> runs = new ArrayList<>();
    new Hunt(
            GivenOptions.ofOptions(
                Map.of(LoadSettings.DURATION, "100h", FaultSettings.EVERY, "1h")),
            new Seed(3),
            new Hunt.Limits(Duration.ofSeconds(1), 1, false),
            runs::add)
        .run(1);
    assertThat(runs).isEmpty();
  }

  @Test
  void drawnOptionsNeverContradictGivenOnes() throws Exception {
    ScenarioKey<?> keys = Scenario.key("keys").orElseThrow();
    List<HuntedRun> runs = hunt(Map.of(keys, "40", LoadSettings.DURATION, "1s"), 6, false, 1);
    assertThat(runs)
        .allSatisfy(run ->
            assertThat(run.generatedOptions()).containsEntry(LoadSettings.CONCURRENCY, "40"));
  }

  @Test
  void findsNothingInASoundServer() throws Exception {
    List<HuntedRun> runs = hunt(SHORT, 12, false, 2);
    assertThat(runs).hasSize(12);
    assertThat(runs)
        .allSatisfy(run -> assertThat(run.run().foundNothing()).as(run.summary()).isTrue());
  }

  @Test
  void theScenarioOfARunOfProcessesIsSimulatedToo() throws Exception {
    HuntedRun run =
        hunt(Map.of(ClusterSettings.CLUSTER, "process", LoadSettings.DURATION, "1s"), 1, false, 1)
            .getFirst();
    assertThat(run.generatedOptions()).containsEntry(ClusterSettings.CLUSTER, "simulated");
  }

  @Test
  void aRunFollowsFromItsNumberInWhateverThread() throws Exception {
    assertThat(histories(hunt(SHORT, 3, false, 2))).isEqualTo(histories(hunt(SHORT, 3, false, 1)));
  }

  @Test
  void runsAreReportedInOrderAndCanBeResumed() throws Exception {
    List<HuntedRun> all = hunt(SHORT, 5, false, 3);
    assertThat(all).extracting(HuntedRun::number).containsExactly(1L, 2L, 3L, 4L, 5L);
    List<HuntedRun> rest = new ArrayList<>();
    create(SHORT, 5, false, rest::add).run(2, Shard.UNSHARDED, 3, new Corpus());
    assertThat(histories(rest)).isEqualTo(histories(all.subList(3, 5)));
  }

  @Test
  void aShardExecutesItsShareOfTheRuns() throws Exception {
    List<HuntedRun> whole = hunt(SHORT, 4, false, 2);
    List<HuntedRun> second = new ArrayList<>();
    create(SHORT, 4, false, second::add).run(2, new Shard(2, 2), 0, new Corpus());
    assertThat(histories(second)).isEqualTo(histories(List.of(whole.get(1), whole.get(3))));
  }

  @Test
  void runsFollowEarlierOnesWhateverIsMadeSideBySide() throws Exception {
    Map<ScenarioKey<?>, String> tiny =
        Map.of(LoadSettings.DURATION, "1s", LoadSettings.RATE, "20", ClusterSettings.NODES, "3");
    List<HuntedRun> runs = hunt(tiny, 80, false, 2);
    assertThat(runs)
        .anyMatch(run -> run.generatedOptions().containsKey(SimulatorFaultOptions.BRANCH));
    assertThat(histories(runs)).isEqualTo(histories(hunt(tiny, 80, false, 1)));
  }

  @Test
  void aRunIsTheSameUpToWhereItBranches() throws Exception {
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(SHORT);
    options.put(ClusterSettings.ELECTION, "500ms"); // The cluster is up in less than two seconds.
    HuntedRun plain = hunt(options, 1, false, 1).getFirst();
    options.putAll(plain.generatedOptions());
    options.put(SimulatorFaultOptions.BRANCH, "5s@0x1");
    List<HuntedRun> branched = new ArrayList<>();
    create(Map.of(), 1, false, branched::add).repeat(GivenOptions.ofOptions(options));
    List<String> before = histories(List.of(plain)).getFirst().lines().toList();
    List<String> after = histories(branched).getFirst().lines().toList();
    int same = 0;
    while (before.get(same).equals(after.get(same))) {
      same++;
    }
    // The history's clock begins when the cluster is up, a moment after the world's.
    assertThat(plain.run().history().timeNanos(same)).isBetween(3_000_000_000L, 6_000_000_000L);
  }

  @Test
  void aRunOfAnEarlierHuntIsRepeated() throws Exception {
    HuntedRun made = hunt(SHORT, 1, false, 1).getFirst();
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(SHORT);
    options.putAll(made.generatedOptions());
    List<HuntedRun> repeated = new ArrayList<>();
    create(Map.of(), 1, false, repeated::add).repeat(GivenOptions.ofOptions(options));
    assertThat(repeated).extracting(HuntedRun::number).containsExactly(0L);
    assertThat(histories(repeated)).isEqualTo(histories(List.of(made)));
  }

  @Test
  void aRunFollowsFromItsSeedInAnotherJvm() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String there = new String(other.getInputStream().readAllBytes(), UTF_8);
    assertThat(there).isEqualTo(histories(hunt(SHORT, 1, false, 1)).getFirst());
  }

  /** Prints the history of a run. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws Exception {
      System.out.writeBytes(histories(hunt(SHORT, 1, false, 1)).getFirst().getBytes(UTF_8));
      System.out.flush();
    }
  }

  private static List<HuntedRun> hunt(
      Map<ScenarioKey<?>, String> options, long most, boolean untilFound, int threads)
      throws Exception {
    List<HuntedRun> runs = new ArrayList<>();
    create(options, most, untilFound, runs::add).run(threads);
    return runs;
  }

  private static Hunt create(
      Map<ScenarioKey<?>, String> options, long most, boolean untilFound, Hunt.Listener listener)
      throws Exception {
    return new Hunt(
        GivenOptions.ofOptions(options),
        new Seed(3),
        new Hunt.Limits(LONG_ENOUGH, most, untilFound),
        listener);
  }

  private static List<String> histories(List<HuntedRun> runs) {
    return runs.stream()
        .sorted(Comparator.comparingLong(HuntedRun::number))
        .map(run -> lines(run.run().history()))
        .toList();
  }

  private static String lines(History history) {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < history.size(); i++) {
      HistoryLines.append(lines, i, history.event(i));
    }
    return lines.toString();
  }
}
