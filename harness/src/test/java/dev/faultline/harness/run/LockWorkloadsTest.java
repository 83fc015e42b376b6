package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Locks on the bundled server, which keeps its word: what goes wrong is up to the clients. */
class LockWorkloadsTest {

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({
    "lock,        service, 0",
    "lock,        recipe,  0",
    "fenced-lock, service, 20",
    "fenced-lock, recipe,  20"
  })
  void holdAsLongAsNobodySleepsOrTokensAreShown(String workload, String locking, String sleepers)
      throws Exception {
    assertThat(hunt(workload, Map.of("locking", locking, "stalled-holders", sleepers), 4))
        .allSatisfy(run -> assertThat(run.run().foundNothing()).as(run.summary()).isTrue());
  }

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"lock, 0", "fenced-lock, 20"})
  void holdersStallByDefaultOnlyIfTheyAreFenced(String workload, String percent) throws Exception {
    assertThat(simulate(workload, "")).isEqualTo(simulate(workload, percent));
    assertThat(simulate(workload, "")).isNotEqualTo(simulate(workload, "50"));
  }

  private static List<Event> simulate(String workload, String stalledHolders) throws Exception {
    Map<ScenarioKey<?>, String> options = new HashMap<>();
    Map.of("cluster", "simulated", "workload", workload, "duration", "5s", "seed", "1")
        .forEach((name, value) -> options.put(Scenario.key(name).orElseThrow(), value));
    if (!stalledHolders.isEmpty()) {
      options.put(Scenario.key("stalled-holders").orElseThrow(), stalledHolders);
    }
    try (RunSetup setup = RunSetup.of(Scenario.resolve(GivenOptions.ofOptions(options)))) {
      History history = SimulatedRun.of(setup.request()).history();
      return IntStream.range(0, history.size()).mapToObj(history::event).toList();
    }
  }

  /** In this run, every client that wins the lock during the faults loses the response. */
  @Test
  @Tag("nightly")
  void aLockThatWasOrphanedThroughoutTheFaultsChangesHandsAfterRecovery() throws Exception {
    Map<ScenarioKey<?>, String> options = new HashMap<>();
    """
    cluster=simulated; workload=lock; locking=recipe; keys=1; stalled-holders=0; nodes=5; concurrency=25
    rate=400; duration=10s; election=200ms; heartbeat=20ms; every=4s; fault-duration=500ms
    faults=partition,pause,slow,lossy,reset,disconnect; with=idle-clients,concurrent-reconfiguration
    arguments=--max-part-bytes 300 --snapshot-count 20 --snapshot-catchup-entries 5; seed=0x7c29c43544e032df
    """
        .lines()
        .flatMap(
            line -> Splitter.on("; ").withKeyValueSeparator('=').split(line).entrySet().stream())
        .forEach(
            option -> options.put(Scenario.key(option.getKey()).orElseThrow(), option.getValue()));

    try (RunSetup setup = RunSetup.of(Scenario.resolve(GivenOptions.ofOptions(options)))) {
      CheckResult locks =
          new LockChecker().check(SimulatedRun.of(setup.request()).history(), Budget.standard());

      assertThat(locks.verdict()).as(locks.summary()).isEqualTo(Verdict.valid());
    }
  }

  @Tag("nightly")
  @Test
  void leadersFollowEachOther() throws Exception {
    assertThat(hunt("election", Map.of(), 4))
        .allSatisfy(run -> assertThat(run.run().foundNothing()).as(run.summary()).isTrue());
  }

  @Tag("nightly")
  @Test
  void aServerThatGivesLocksToThoseWhoseLeaseHasEndedIsFound() throws Exception {
    HuntedRun last =
        hunt("lock", Map.of("stalled-holders", "0", "deviation", "lock-without-lease"), 60)
            .getLast();

    assertThat(last.checker()).as(last.summary()).isEqualTo(LockChecker.NAME);
  }

  @Test
  @Tag("nightly")
  void doNotHoldForThoseWhoSleepAndGoOn() throws Exception {
    HuntedRun last = hunt("lock", Map.of("stalled-holders", "20"), 10).getLast();

    assertThat(last.kind()).isEqualTo("locks: two-holders");
    CheckResult unasked = new AutomaticChecker().check(last.run().history(), Budget.standard());
    assertThat(unasked.summary()).isEqualTo(last.summary());
  }

  private static List<HuntedRun> hunt(String workload, Map<String, String> more, int most)
      throws Exception {
    Map<String, String> options = new HashMap<>(more);
    options.put("workload", workload);
    options.put("duration", "15s");
    return ShortHunt.of(most, options);
  }
}
