package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import dev.faultline.results.RunSummary;
import dev.faultline.results.Runs;
import dev.faultline.results.Wording;
import dev.faultline.results.compare.SlowdownLimits.LimitOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Conclusions of a comparison about speed. */
class ComparedSpeedTest {

  private static List<ComparedRun> slowWrites(double... factors) {
    List<ComparedRun> runs = new ArrayList<>();
    for (int round = 1; round <= factors.length; round++) {
      runs.add(judged("old", round, Comparisons.statistics(round, 400)));
      runs.add(judged("new", round, Comparisons.statistics(round, 400, factors[round - 1])));
    }
    return runs;
  }

  private static ComparedRun.Checked judged(String system, int round, RunStatistics statistics) {
    return Comparisons.judged(
        system, round, Comparisons.valid(), statistics, Comparisons.QUIET, Map.of());
  }

  /** Simulated nodes compute and write in no time. */
  @Test
  void simulatedReleasesAreComparedByPromisesAndRecovery() {
    List<ComparedRun> runs = new ArrayList<>();
    for (int round = 1; round <= 3; round++) {
      runs.add(simulated(judged("old", round, Comparisons.statistics(round, 900))));
      runs.add(simulated(judged("new", round, Comparisons.statistics(round, 400, 4))));
    }

    SystemComparison comparison = SystemComparison.of(runs, SlowdownLimits.NONE);

    Wording.check("compared: simulated", String.join("\n", comparison.conclusion()));
    assertThat(comparison.slowdowns()).isEmpty();
  }

  /** A release that syncs twice does not take longer in a simulation, but more. */
  @Test
  void simulatedReleasesAreComparedByWhatTheyTake() {
    List<ComparedRun> runs = new ArrayList<>();
    for (int round = 1; round <= 5; round++) {
      runs.add(taking("old", round, 2 * round, 12));
      runs.add(taking("new", round, 3.9 * round + 0.1, 12 + round % 2));
    }

    SystemComparison comparison = SystemComparison.of(runs, SlowdownLimits.NONE);

    assertThat(comparison.conclusion())
        .contains("In new, an acknowledged write took 2.0 times as many syncs as in old.")
        .noneMatch(sentence -> sentence.contains("messages"));
    assertThat(new ComparisonReport(comparison).markdown()).contains("ratio to old");
  }

  private static ComparedRun taking(String system, int round, double syncs, double messages) {
    ComparedRun.Checked run = judged(system, round, Comparisons.statistics(round, 400));
    return new ComparedRun.Checked(
        system,
        round,
        run.directory(),
        Runs.simulated(run.summary()),
        run.checks(),
        run.statistics(),
        run.metrics(),
        run.settings(),
        Map.of(RunMetric.WRITE_SYNCS, syncs, RunMetric.WRITE_MESSAGES, messages));
  }

  private static ComparedRun simulated(ComparedRun.Checked judged) {
    return with(judged, Runs.simulated(judged.summary()));
  }

  /** Returns the run as a harness would have recorded it that was late by {@code seconds}. */
  private static ComparedRun late(ComparedRun run, int seconds) {
    ComparedRun.Checked judged = (ComparedRun.Checked) run;
    return with(judged, Runs.late(judged.summary(), Duration.ofSeconds(seconds)));
  }

  private static ComparedRun with(ComparedRun.Checked judged, RunSummary summary) {
    return new ComparedRun.Checked(
        judged.system(),
        judged.round(),
        judged.directory(),
        summary,
        judged.checks(),
        judged.statistics(),
        judged.metrics(),
        judged.settings(),
        judged.simulatorMetrics());
  }

  @Test
  void slowerWritesAreReportedFirst() {
    SystemComparison comparison =
        SystemComparison.of(
            slowWrites(4, 4.2, 3.9), SlowdownLimits.parse("1.5", List.of("read", "write")));

    Wording.check("compared: slower writes", String.join("\n", comparison.conclusion()));
    assertThat(comparison.limits())
        .extracting(SlowdownLimits.Row::metric, SlowdownLimits.Row::outcome)
        .containsExactly(
            tuple("read", LimitOutcome.KEPT),
            tuple("write", LimitOutcome.MISSED),
            tuple("throughput", LimitOutcome.KEPT));
  }

  @Test
  void reportsWhatNoisyRoundsCannotDetect() {
    SystemComparison comparison =
        SystemComparison.of(slowWrites(0.7, 1, 1.6), SlowdownLimits.parse("1.5", List.of("read")));

    Wording.check(
        "compared: rounds that differ too much", String.join("\n", comparison.conclusion()));
  }

  @Test
  void aRoundInWhichTheHarnessWasLateIsNoEvidenceOfSpeed() {
    List<ComparedRun> runs = slowWrites(1, 1, 1, 900);
    runs.set(7, late(runs.get(7), 4));

    SystemComparison comparison = SystemComparison.of(runs, SlowdownLimits.NONE);

    assertThat(comparison.conclusion())
        .anySatisfy(
            said -> assertThat(said).startsWith("Round 4 is excluded from the speed comparison"));
    assertThat(comparison.systems())
        .allSatisfy(system ->
            assertThat(system.function("write", SystemStatistics.MAIN_PHASE))
                .hasValueSatisfying(row -> assertThat(row.raw().count()).isEqualTo(300)));
    assertThat(comparison.slowdowns()).extracting(Slowdown::rounds).containsOnly(3);
  }

  @Test
  void ifTheHarnessWasAlwaysLateNoLimitIsKept() {
    List<ComparedRun> runs = new ArrayList<>();
    slowWrites(1, 1).forEach(run -> runs.add(late(run, 2)));

    SystemComparison comparison =
        SystemComparison.of(runs, SlowdownLimits.parse("2", List.of("write")));

    assertThat(comparison.conclusion())
        .anySatisfy(said -> assertThat(said).startsWith("Only large differences in speed"));
    assertThat(comparison.limits())
        .isNotEmpty()
        .allSatisfy(limit -> assertThat(limit.outcome()).isEqualTo(LimitOutcome.UNDECIDED));
  }
}
