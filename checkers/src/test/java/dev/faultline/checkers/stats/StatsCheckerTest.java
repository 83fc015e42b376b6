package dev.faultline.checkers.stats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatsCheckerTest {

  private static final String KILL = "{\"id\":\"f1\",\"fault\":\"kill\",\"effect\":\"%s\"}";

  @Test
  void aRunThatServedAndSufferedIsValid() {
    assertThat(check(run("effective")).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void countsByFunctionAndOutcome() {
    CheckResult result =
        check(
            run("effective")
                .invoke(0, "cas", "[1,2]")
                .fail(0, "compare-failed")
                .invoke(0, "cas", "[1,2]")
                .info(0)
                .invoke(1, "cas", "[1,2]"));
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(JsonWriter.toString(result.details()))
        .contains("\"cas\":{\"ok\":0,\"fail\":1,\"info\":2}");
    assertThat(Property.allIn(result))
        .filteredOn(each -> each.name().equals("cas succeeds"))
        .map(Property::cause)
        .containsExactly(Cause.RARE);
  }

  @Test
  void writesThatFailEverSinceTheFaultsAreInconclusive() {
    Script script = run("effective");
    for (int i = 0; i < Property.MIN_CONCLUSIVE_ATTEMPTS; i++) {
      assertThat(check(script).verdict()).isEqualTo(Verdict.valid());
      script.did(0, "read", "1").invoke(0, "write", "2").fail(0, "http-503");
    }

    assertThat(RunProperties.of(List.of(check(script))).notShown())
        .map(Property::name)
        .containsExactly("write succeeds after healing");
    assertThat(check(script.did(0, "write", "3")).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void anIncompleteCheckGetsAWarning() {
    CheckResult result =
        check(
            run("effective")
                .nemesis(StatsChecker.INCOMPLETE_CHECK_FUNCTION, "\"progress was not required\""));

    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    Sentences.check(StatsChecker.Warning.INCOMPLETE_CHECK, result.findings().getFirst());
  }

  @Test
  void testCommandsMayGoOnFromBeforeTheFaultsUntilTheEnd() {
    Script script =
        new Script()
            .nemesis("phase", "{\"phase\":\"main\",\"faults\":[\"kill\"],\"rate\":0}")
            .invoke(0, "singleton_driver_a", "null")
            .invoke(1, "anytime_a", "null")
            .nemesis("start", KILL.formatted("pending"))
            .nemesis("stop", KILL.formatted("effective"))
            .fail(1, "exit 1")
            .phase("recovered");
    assertThat(reason(script)).isEqualTo("no operation succeeded: 1 ended with exit 1");
    CheckResult result = check(script.ok(0));
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.findings()).isEmpty();
  }

  @Test
  void aFaultBeforeAllWritesTestsNothing() {
    Script script =
        new Script()
            .invoke(0, "read", "null")
            .ok(0)
            .invoke(1, "write", "1")
            .nemesis("start", KILL.formatted("pending"))
            .nemesis("stop", KILL.formatted("effective"))
            .ok(1);

    assertThat(reason(script)).startsWith("no write succeeded before the first fault");
  }

  @Test
  void nothingSucceeded() {
    assertThat(reason(new Script().invoke(0, "write", "1").fail(0, "unavailable")))
        .isEqualTo("no operation succeeded: 1 ended with unavailable");
    assertThat(reason(new Script())).isEqualTo("no operation succeeded");
  }

  @Test
  void nothingSucceededBeforeTheFaults() {
    assertThat(
            reason(
                new Script()
                    .nemesis("start", KILL.formatted("pending"))
                    .did(0, "write", "1")
                    .nemesis("stop", KILL.formatted("effective"))))
        .isEqualTo("no operation succeeded before the first fault (f1, kill) at 0.001 s");
  }

  /** Reads are answered by a store that takes no write, and a fault shows nothing there. */
  @Test
  void noWriteSucceededBeforeTheFaults() {
    Script refusing =
        new Script()
            .did(0, "read", "null")
            .invoke(0, "write", "1")
            .fail(0, "http-415")
            .invoke(1, "write", "2")
            .fail(1, "http-415")
            .invoke(2, "read", "null")
            .fail(2, "timeout");
    assertThat(reason(refusing)).isEqualTo("no write succeeded: 2 ended with http-415");
    refusing.nemesis("start", KILL.formatted("pending")).did(0, "write", "3");
    assertThat(reason(refusing))
        .isEqualTo(
            "no write succeeded before the first fault (f1, kill) at 0.009 s: 2 ended with"
                + " http-415");
  }

  /** A compare-and-set is refused by a store that works, too. */
  @Test
  void aRefusedComparisonIsNoRefusedWrite() {
    Script compared = new Script().did(0, "read", "1").invoke(0, "cas", "[2,3]");
    assertThat(check(compared.fail(0, "compare-failed")).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void fewSuccessesOfManyThatWerePlannedProveNothing() {
    assertThat(check(slow(400, 1_300)).verdict()).isEqualTo(Verdict.valid());
    assertThat(reason(slow(400, 39)))
        .isEqualTo(
            "only 39 operations succeeded before healing, at a target rate of 400 per second, which is too few to find bugs");
    assertThat(check(slow(2, 39)).verdict())
        .as("a slow system, as planned")
        .isEqualTo(Verdict.valid());
  }

  /** Returns a run of 30 s in which so many operations succeeded. */
  private static Script slow(int planned, int succeeded) {
    Script script = new Script().nemesis("phase", "{\"phase\":\"main\",\"rate\":" + planned + "}");
    for (int i = 0; i < succeeded; i++) {
      script.did(0, "write", "1");
    }
    return script.at(30_000).phase("heal");
  }

  @Test
  void nothingSucceededAfterRecovery() {
    assertThat(
            reason(
                new Script()
                    .did(0, "write", "1")
                    .invoke(0, "write", "2")
                    .phase("heal")
                    .phase("recovered")
                    .ok(0)))
        .isEqualTo("no operation succeeded after the recovery at 0.005 s");
  }

  @Test
  void aFaultHadNoEffect() {
    assertThat(reason(run("ineffective"))).isEqualTo("fault f1 (kill) had no effect");
  }

  @Test
  void aPlannedKindWasAlwaysSkipped() {
    assertThat(reason(run("skipped"))).isEqualTo("the planned fault kill never took effect");
  }

  @Test
  void aPlannedKindNeverBegan() {
    Script script = new Script().nemesis("phase", "{\"phase\":\"main\",\"faults\":[\"kill\"]}");
    assertThat(reason(script.did(0, "write", "1"))).isEqualTo("the planned fault kill never began");
  }

  @Test
  void theReasonComesFromTheNemesis() {
    String skipped =
        "{\"id\":\"%s\",\"fault\":\"kill\",\"effect\":\"skipped\",\"seen\":\"no leader was"
            + " found\"}";
    Script script =
        new Script()
            .nemesis("phase", "{\"phase\":\"main\",\"faults\":[\"kill\"]}")
            .did(0, "write", "1")
            .nemesis("stop", skipped.formatted("f1"))
            .nemesis("stop", skipped.formatted("f2"));
    assertThat(reason(script))
        .isEqualTo("the planned fault kill never took effect: no leader was found");
  }

  @Test
  void theMostCommonReasonIsReportedOnceWithoutTheLeader() {
    String kill = "{\"id\":\"f%s\",\"fault\":\"kill\",\"effect\":\"%s\",\"seen\":\"%s\"}";
    Script script =
        new Script()
            .nemesis("phase", "{\"phase\":\"main\",\"faults\":[\"kill\"]}")
            .did(0, "write", "1");
    int term = 0;
    for (String why :
        List.of(
            "other faults hid it", "it was too short to be seen", "it was too short to be seen")) {
      String leader = "leader n1 of term " + ++term;
      script
          .nemesis("start", kill.formatted(term, "pending", leader))
          .nemesis("stop", kill.formatted(term, "skipped", leader + "; " + why));
    }
    assertThat(reason(script))
        .isEqualTo(
            "the planned fault kill never took effect: it was too short to verify (2 of 3 times)");
  }

  private static Script run(String effect) {
    return new Script()
        .nemesis("phase", "{\"phase\":\"main\",\"faults\":[\"kill\"]}")
        .did(0, "write", "1")
        .nemesis("start", KILL.formatted("pending"))
        .nemesis("stop", KILL.formatted(effect))
        .phase("heal")
        .phase("recovered")
        .did(0, "read", "1");
  }

  private static CheckResult check(Script script) {
    return new StatsChecker().check(new Recording(script.history(), null), Budget.standard());
  }

  private static String reason(Script script) {
    return check(script).verdict() instanceof Verdict.Unknown(String reason) ? reason : "none";
  }
}
