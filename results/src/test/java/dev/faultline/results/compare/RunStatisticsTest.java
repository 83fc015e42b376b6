package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.History;
import dev.faultline.results.compare.RunStatistics.ConditionStatistics;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.RunStatistics.FaultRecovery;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class RunStatisticsTest {

  private static final long MILLI = HistoryScript.MILLI;
  private static final Percentage THREE_DIGITS = Percentage.withPercentage(0.1);

  /** The main phase lasts from 1 s to 11 s; a partition from 4 s to 6 s, a kill from 5 s to 8 s. */
  private static HistoryScript overlapping() {
    return new HistoryScript()
        .ok(0, "write", 100, 900)
        .phase(1_000, "main")
        .ok(1, "read", 2_000, 2_010)
        .ok(1, "read", 3_000, 3_020)
        .fault("f1", "partition", "effective", 4_000, 6_000)
        .ok(2, "write", 3_990, 4_100)
        .fault("f2", "kill", "effective", 5_000, 8_000)
        .info(3, "write", 5_500, 6_500, "timeout")
        .ok(4, "read", 6_400, 6_600)
        .fail(1, "cas", 6_700, 6_710, "compare-failed", true)
        .fail(1, "write", 7_000, 7_010, "not-leader", true)
        .fail(1, "read", 7_100, 7_900, "timeout", false)
        .ok(5, "read", 8_200, 8_250)
        .invoke(6, "write", 9_000)
        .phase(11_000, "heal")
        .ok(7, "read", 11_500, 12_000);
  }

  private final RunStatistics statistics =
      RunStatistics.of(overlapping().build(), Duration.ofMillis(50));

  private static ConditionStatistics during(RunStatistics statistics, String kind) {
    return Objects.requireNonNull(statistics.conditions().get(kind), kind);
  }

  @Test
  void operationsOfTheWholeRunAreCountedByFunction() {
    assertThat(statistics.operations())
        .containsOnly(
            Map.entry("write", new OutcomeCounts(2, 1, 2)),
            Map.entry("read", new OutcomeCounts(5, 1, 0)),
            Map.entry("cas", new OutcomeCounts(0, 1, 0)));
  }

  @Test
  void throughputCountsCompletionsAndDividesByTheTimeOfTheCondition() {
    assertThat(during(statistics, "main phase").nanos()).isEqualTo(10_000 * MILLI);
    assertThat(during(statistics, "main phase").okPerSecond()).isEqualTo(0.5);
    // 10 s without the 4 s from 4 s to 8 s.
    assertThat(during(statistics, "outside faults").nanos()).isEqualTo(6_000 * MILLI);
    assertThat(during(statistics, "outside faults").okPerSecond()).isEqualTo(0.5);
    ConditionStatistics partition = during(statistics, "partition");
    ConditionStatistics kill = during(statistics, "kill");
    assertThat(partition.okPerSecond()).isEqualTo(0.5);
    assertThat(kill.okCompleted()).isEqualTo(1);
    assertThat(kill.nanos()).isEqualTo(3_000 * MILLI);
  }

  @Test
  void anOperationBelongsToEveryKindThatItMetAndElseToTheTimeOutside() {
    ConditionStatistics partition = during(statistics, "partition");
    ConditionStatistics kill = during(statistics, "kill");
    // The write that began just before, and the one that met both.
    assertThat(partition.total()).isEqualTo(2);
    assertThat(partition.answered()).isEqualTo(1);
    assertThat(kill.total()).isEqualTo(5);
    assertThat(kill.answered()).isEqualTo(2);
    // Two reads before, one after, and the write that nobody heard of again.
    assertThat(during(statistics, "outside faults").total()).isEqualTo(4);
    assertThat(during(statistics, "outside faults").answered()).isEqualTo(3);
    assertThat(during(statistics, "main phase").total()).isEqualTo(10);
  }

  @Test
  void latenciesAreThoseOfSuccesses() {
    ConditionStatistics kill = during(statistics, "kill");
    assertThat(kill.latencies().raw().count()).isEqualTo(1);
    assertThat(kill.latencies().raw().maxNanos()).isCloseTo(200 * MILLI, THREE_DIGITS);
    // 200, 150, 100 and 50 ms.
    assertThat(kill.latencies().corrected().count()).isEqualTo(4);
    Latencies.Quantiles outside = during(statistics, "outside faults").latencies().raw();
    assertThat(outside.count()).isEqualTo(3);
    assertThat(outside.p50Nanos()).isCloseTo(20 * MILLI, THREE_DIGITS);
    assertThat(outside.p90Nanos()).isCloseTo(50 * MILLI, THREE_DIGITS);
  }

  @Test
  void timesAroundAFaultRunToTheFirstSuccessOfAnOperationInvokedAfterIt() {
    assertThat(statistics.faults())
        .containsExactly(
            // After the start, what was invoked at 3.99 s does not count, but it ends no outage
            // that began at 4.1 s: served again at 6.6 s.
            new FaultRecovery(
                "partition",
                OptionalLong.of(2_600 * MILLI),
                OptionalLong.of(600 * MILLI),
                2_500 * MILLI),
            new FaultRecovery(
                "kill",
                OptionalLong.of(1_600 * MILLI),
                OptionalLong.of(250 * MILLI),
                // Served again at 8.25 s, and then not before 12 s.
                3_750 * MILLI));
  }

  @Test
  void successesBeforeAFaultIsActiveDoNotCountForIt() {
    History history =
        new HistoryScript()
            .slowFault("f1", "kill", 1_000, 2_000, 4_000)
            .ok(0, "read", 1_100, 1_200)
            .ok(0, "read", 1_900, 2_100)
            .ok(0, "read", 2_200, 3_500)
            .build();
    assertThat(RunStatistics.of(history, Duration.ZERO).faults().getFirst().firstOkAfterStart())
        .hasValue(1_500 * MILLI);
  }

  private static long outageMillis(HistoryScript script) {
    return RunStatistics.of(script.build(), Duration.ZERO).faults().getFirst().outageNanos()
        / MILLI;
  }

  @Test
  void anOutageEndsWithTheLoadAndNotWithTheFinalReads() {
    HistoryScript script =
        new HistoryScript()
            .phase(0, "main")
            .ok(1, "read", 900, 1_000)
            .fault("f1", "kill", "effective", 1_000, 3_100)
            .info(1, "write", 2_000, 3_200, "timeout")
            .phase(3_000, "heal")
            .phase(9_000, "final")
            .ok(2, "read", 9_000, 9_010);

    assertThat(outageMillis(script)).isEqualTo(2_200);
  }

  @Test
  void anOutageThatFollowsTheEndOfAFaultCountsUnlessAnotherFaultExplainsIt() {
    HistoryScript rejoined =
        new HistoryScript()
            .phase(0, "main")
            .fault("f1", "partition", "effective", 1_000, 2_000)
            .ok(1, "read", 1_100, 1_200)
            .ok(1, "read", 2_010, 2_020)
            .ok(1, "read", 2_100, 4_500)
            .ok(1, "read", 4_600, 9_000);
    assertThat(outageMillis(rejoined)).isEqualTo(2_480);

    assertThat(outageMillis(rejoined.fault("f2", "kill", "effective", 2_015, 3_000)))
        .isEqualTo(820);
  }

  @Test
  void eachFunctionHasFiguresOfItsOwn() {
    assertThat(statistics.functions()).containsOnlyKeys("read", "write", "cas");
    ConditionStatistics reads = of("read", "main phase");
    ConditionStatistics writes = of("write", "main phase");
    assertThat(reads.latencies().raw().count()).isEqualTo(4);
    assertThat(writes.latencies().raw().count()).isEqualTo(1);
    assertThat(writes.total() + reads.total()).isEqualTo(9);
    assertThat(of("read", "kill").answered()).isEqualTo(1);
  }

  private ConditionStatistics of(String f, String condition) {
    var conditions = Objects.requireNonNull(statistics.functions().get(f), f);
    return Objects.requireNonNull(conditions.get(condition), condition);
  }

  @Test
  void aRefusedCompareAndSetIsNoErrorAndAReadWithoutAnswerIsIndefinite() {
    assertThat(statistics.errors())
        .containsExactlyInAnyOrder(
            new ErrorCount("timeout", false, 2),
            new ErrorCount("not-leader", true, 1),
            new ErrorCount("unspecified", false, 1));
    assertThat(statistics.errors().getFirst()).isEqualTo(new ErrorCount("timeout", false, 2));
  }

  @Test
  void aSkippedFaultNeverWasAndOneWithoutEffectIsNeitherFaultNorCalm() {
    RunStatistics doubtful =
        RunStatistics.of(
            new HistoryScript()
                .phase(0, "main")
                .fault("f1", "kill", "skipped", 1_000, 2_000)
                .ok(1, "read", 1_500, 1_510)
                .fault("f2", "pause", "ineffective", 3_000, 4_000)
                .ok(1, "read", 3_500, 3_510)
                .phase(10_000, "heal")
                .build(),
            Duration.ZERO);

    assertThat(doubtful.conditions()).containsOnlyKeys("main phase", "outside faults");
    assertThat(doubtful.faults()).isEmpty();
    assertThat(during(doubtful, "outside faults").nanos()).isEqualTo(9_000 * MILLI);
    assertThat(during(doubtful, "outside faults").total()).isEqualTo(1);
    assertThat(during(doubtful, "main phase").total()).isEqualTo(2);
  }

  @Test
  void aFaultThatWasNeverRemovedLastsUntilTheMainPhaseEnds() {
    RunStatistics endless =
        RunStatistics.of(
            new HistoryScript()
                .phase(0, "main")
                .ok(1, "read", 100, 110)
                .endlessFault("f1", "kill", 1_000)
                .info(1, "write", 2_000, 3_000, "timeout")
                .phase(5_000, "heal")
                .build(),
            Duration.ZERO);

    ConditionStatistics kill = during(endless, "kill");
    assertThat(kill.nanos()).isEqualTo(4_000 * MILLI);
    assertThat(kill.latencies().raw().count()).isZero();
    assertThat(endless.faults())
        .containsExactly(
            new FaultRecovery("kill", OptionalLong.empty(), OptionalLong.empty(), 4_000 * MILLI));
  }

  @Test
  void leaderChangesAreOneLessThanLeaders() {
    assertThat(statistics.leaderChanges()).isNull();
    assertThat(
            RunStatistics.of(
                    new HistoryScript().phase(0, "leader").phase(5, "leader").build(),
                    Duration.ZERO)
                .leaderChanges())
        .isEqualTo(1);
  }

  @Test
  void anEmptyHistoryHasNoFigures() {
    RunStatistics none = RunStatistics.of(new HistoryScript().build(), Duration.ofMillis(1));

    assertThat(none.operations()).isEmpty();
    assertThat(during(none, "main phase").okPerSecond()).isZero();
    assertThat(none.errors()).isEmpty();
  }

  @Test
  void theExpectedIntervalIsTheTimeInWhichEachProcessGetsItsTurn() {
    assertThat(RunStatistics.expectedInterval(20, 400)).isEqualTo(Duration.ofMillis(50));
    assertThatThrownBy(() -> RunStatistics.expectedInterval(20, 0))
        .hasMessage("no schedule of 0.0 a second for 20 processes");
  }
}
