package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Verdict;
import dev.faultline.results.Runs;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.Wording;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.SystemComparison.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class SystemComparisonTest {

  @TempDir Path directory;

  private static ComparedRun notStarted(String system, int round) {
    return new ComparedRun.NotStarted(system, round, "no image answers to that name", Map.of());
  }

  @Test
  void comesBackFromItsFileAsItWas() throws IOException {
    Path file = directory.resolve("compare.json");
    List<SystemComparison> comparisons =
        List.of(
            Comparisons.twoSystems(),
            Comparisons.brokenPromise(),
            SystemComparison.of(List.of(notStarted("raft", 1)), SlowdownLimits.NONE));
    for (SystemComparison comparison : comparisons) {
      comparison.write(file);

      assertThat(SystemComparison.read(file)).isEqualTo(comparison);
    }
  }

  @Test
  void membersThatEarlierReleasesFilledAreStillThere() throws IOException {
    Path file = directory.resolve("compare.json");
    Comparisons.twoSystems().write(file);
    assertThat(Files.readString(file))
        .contains("\"leaderChanges\" : 18", "\"walFsyncP99\" : {", "\"peerRoundTripP99\" : null");
  }

  @Test
  void aFileOfAnOlderReleaseIsReadWhole() throws IOException {
    Path file = directory.resolve("compare.json");
    SystemComparison now = Comparisons.twoSystems();
    now.write(file);
    ObjectNode stored = (ObjectNode) JsonMapper.shared().readTree(Files.readString(file));
    stored.remove("slowdowns");
    stored.putNull("limits");
    stored.get("systems").forEach(system -> ((ObjectNode) system).remove("functions"));
    Files.writeString(file, stored.toString());

    SystemComparison read = SystemComparison.read(file);

    assertThat(read.slowdowns()).isEmpty();
    assertThat(read.limits()).isEmpty();
    assertThat(read.systems()).hasSameSizeAs(now.systems());
    assertThat(read.systems()).allMatch(system -> system.functions().isEmpty());
    assertThat(read.conclusion()).isEqualTo(now.conclusion());
  }

  @Test
  void aFileOfAnotherVersionIsRefused() throws IOException {
    Path file = directory.resolve("compare.json");
    Comparisons.twoSystems().write(file);
    Files.writeString(file, Files.readString(file).replace("\"version\" : 1,", "\"version\" : 2,"));

    assertThatThrownBy(() -> SystemComparison.read(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("version 2 of this file");
  }

  @Test
  void namesAWinnerOnlyIfTheDifferenceIsSignificant() {
    assertThat(Comparisons.twoSystems().conclusion().get(1))
        .endsWith("etcd recovers more slowly from kill.");
  }

  @Test
  void aFasterSystemThatBrokeItsPromisesIsNeverNamedWithoutSayingSo() {
    SystemComparison comparison = Comparisons.brokenPromise();

    assertThat(comparison.conclusion().getFirst()).contains("etcd had violations");
    assertThat(comparison.conclusion().get(1))
        .contains("etcd, which had violations, recovers faster from kill");
    SystemStatistics etcd = comparison.systems().getLast();
    assertThat(etcd.counterexample())
        .isEqualTo(
            new SystemStatistics.Counterexample(
                2, "linearizable", Runs.staleRead().claim(), "results/runs/etcd-2"));
    assertThat(etcd.checks())
        .contains(new SystemStatistics.CheckRow("linearizable", Map.of("VALID", 2, "INVALID", 1)));
  }

  @Test
  void runsThatFailedOrProvedNothingAreNamedSo() {
    SystemComparison comparison =
        SystemComparison.of(
            List.of(
                notStarted("etcd", 1),
                notStarted("etcd", 2),
                Comparisons.judged(
                    "raft",
                    1,
                    List.of(Runs.result("stats", Verdict.unknown("no kill struck"), "vacuous")),
                    Comparisons.statistics(1, 400),
                    Comparisons.NO_METRICS,
                    Map.of()),
                Comparisons.judged(
                    "raft",
                    2,
                    Comparisons.valid(),
                    Comparisons.statistics(2, 400),
                    Comparisons.NO_METRICS,
                    Map.of())),
            SlowdownLimits.NONE);

    Wording.check(
        "compared: runs that failed or proved nothing", String.join("\n", comparison.conclusion()));
  }

  @Test
  void theHeadlineNamesSkippedAnswers() {
    SystemComparison comparison =
        SystemComparison.of(List.of(notStarted("raft", 1)), SlowdownLimits.NONE);

    assertThat(new ComparisonReport(comparison.withSkippedAnswers("no room")).headline())
        .contains("Skipped the comparison of answers: no room.");
  }

  @Test
  void missingMeasurementsAreExplainedBeforeLimits() {
    SystemComparison comparison =
        SystemComparison.of(
            List.of(
                Comparisons.judged(
                    "raft",
                    1,
                    Comparisons.valid(),
                    Comparisons.statistics(1, 400),
                    Comparisons.NO_METRICS,
                    Map.of()),
                notStarted("etcd", 1)),
            SlowdownLimits.parse("2", List.of("write")));

    Wording.check(
        "compared: a limit, and nothing measured", String.join("\n", comparison.conclusion()));
  }

  @Test
  void oneRunEachMakesNoWinner() {
    SystemComparison comparison =
        SystemComparison.of(
            List.of(
                Comparisons.judged(
                    "raft",
                    1,
                    Comparisons.valid(),
                    Comparisons.statistics(1, 400),
                    Comparisons.QUIET,
                    Map.of()),
                Comparisons.judged(
                    "etcd",
                    1,
                    Comparisons.valid(),
                    Comparisons.statistics(1, 9_000),
                    Comparisons.QUIET,
                    Map.of()),
                Comparisons.judged(
                    "zookeeper",
                    1,
                    Comparisons.valid(),
                    Comparisons.statistics(1, 900),
                    Comparisons.QUIET,
                    Map.of())),
            SlowdownLimits.NONE);

    assertThat(comparison.conclusion())
        .contains("One round is too few to compare speed; too few faults to compare recovery.")
        .doesNotHaveDuplicates();
  }

  @Test
  void aFileOfTheFirstReleaseIsStillRead() throws IOException {
    Path file = directory.resolve("compare.json");
    Files.writeString(
        file,
        """
        {"version": 1, "conclusion": ["fine"], "settings": [], "systems": [{
          "system": "raft", "description": "raft", "runs": [], "checks": [], "counterexample": null,
          "operations": {}, "conditions": [], "recovery": [], "leaderChanges": null, "errors": [],
          "alerts": [], "metrics": {
            "answers": 0, "malformedLines": 0, "watchedNanos": 0, "calmNanos": 0,
            "longestWithoutLeaderNanos": null, "leaderChanges": null, "calmLeaderChanges": null,
            "failedProposals": 12, "calmFailedProposals": null, "highestPending": null,
            "calmHighestPending": null, "walFsyncP99": null, "peerRoundTripP99": null,
            "calmPeerRoundTripP99": null, "alerts": []}}]}
        """);

    SystemComparison comparison = SystemComparison.read(file);

    assertThat(comparison.slowdowns()).isEmpty();
    assertThat(comparison.limits()).isEmpty();
    assertThat(comparison.systems().getFirst().functions()).isEmpty();
    assertThat(comparison.systems().getFirst().metrics().former())
        .containsEntry("failedProposals", 12)
        .containsEntry("calmNanos", 0);
  }

  @Test
  void roundsAreAddedUp() {
    SystemStatistics etcd = Comparisons.twoSystems().systems().getLast();

    assertThat(etcd.allOperations().total()).isEqualTo(3 * 24_118);
    assertThat(etcd.errors().getFirst()).isEqualTo(new ErrorCount("timeout", false, 600));
    assertThat(etcd.leaderChanges()).isEqualTo(new Spread(3, 5, 6, 7));
    assertThat(etcd.condition("kill"))
        .hasValueSatisfying(kill -> {
          assertThat(kill.answered()).isEqualTo(6_006);
          assertThat(kill.raw().count()).isEqualTo(300);
          assertThat(Objects.requireNonNull(kill.okPerSecond()).median()).isEqualTo(250.25);
        });
    assertThat(etcd.metrics().leaderChanges()).isEqualTo(27);
    assertThat(etcd.metrics().memoryBytes()).isEqualTo(48_000_000);
    assertThat(etcd.metrics().walFsyncP99()).isEqualTo(Comparisons.LOUD.walFsyncP99());
  }

  @Test
  void differentOrUnreportedSettingsAreNotLikeForLike() {
    ComparedRun first =
        new ComparedRun.NotStarted("a", 1, "", Map.of("nodes", "3", "fsync", "yes"));
    ComparedRun second =
        new ComparedRun.NotStarted("a", 2, "", Map.of("nodes", "5", "fsync", "yes"));
    ComparedRun other = new ComparedRun.NotStarted("b", 1, "", Map.of("nodes", "5"));

    List<Setting> settings =
        SystemComparison.of(List.of(first, second, other), SlowdownLimits.NONE).settings();

    assertThat(settings)
        .containsExactlyInAnyOrder(
            new Setting("nodes", Map.of("a", "3 / 5", "b", "5"), false),
            new Setting("fsync", Map.of("a", "yes", "b", SystemComparison.UNREPORTED), false));
    assertThat(SystemComparison.of(List.of(first), SlowdownLimits.NONE).settings())
        .allMatch(Setting::same);
  }

  @Test
  void roundsThatDifferAlikeAreLikeForLike() {
    List<ComparedRun> runs = new ArrayList<>();
    for (String system : List.of("a", "b")) {
      runs.add(new ComparedRun.NotStarted(system, 1, "", Map.of("nodes", "3")));
      runs.add(new ComparedRun.NotStarted(system, 2, "", Map.of("nodes", "5")));
    }
    assertThat(SystemComparison.of(runs, SlowdownLimits.NONE).settings()).allMatch(Setting::same);
  }

  @Test
  void aRunWithoutAnySuccessHasFiguresOfNothing() {
    RunStatistics none =
        RunStatistics.of(
            new HistoryScript()
                .phase(0, "main")
                .fail(1, "write", 10, 20, "not-connected", true)
                .fault("f1", "kill", "effective", 100, 200)
                .phase(1_000, "heal")
                .build(),
            Duration.ofMillis(5));
    SystemComparison comparison =
        SystemComparison.of(
            List.of(
                Comparisons.judged(
                    "raft", 1, Comparisons.valid(), none, Comparisons.NO_METRICS, Map.of())),
            SlowdownLimits.NONE);

    SystemStatistics raft = comparison.systems().getFirst();
    assertThat(raft.recoveryFrom("kill"))
        .hasValueSatisfying(
            kill -> assertThat(kill.afterEnd()).isEqualTo(new TimeSpread(0, 1, null, null, null)));
    assertThat(raft.condition("kill"))
        .hasValueSatisfying(kill -> {
          assertThat(kill.total()).isZero();
          assertThat(kill.okPerSecond()).isEqualTo(new Spread(1, 0, 0, 0));
        });
  }

  @Test
  void thereMustBeARun() {
    assertThatThrownBy(() -> SystemComparison.of(List.of(), SlowdownLimits.NONE))
        .hasMessage("there is no run to compare");
  }
}
