package dev.faultline.checkers.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.json.JsonWriter;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupCheckTest {

  /**
   * Checks a history of steps. A sample is {@code n1 leader 3} or {@code n1 @POSITION HASH}; {@code
   * ?} marks it as unconfirmed and {@code !} as following a restart. {@code +kill} and {@code
   * -kill} start and stop a fault on n1.
   */
  private static CheckResult check(String steps, boolean isAsynchronous, String... fields) {
    Script script = new Script();
    script.nemesis(
        SampledGroup.FUNCTION,
        JsonWriter.toString(
            new SampledGroup(
                    "",
                    List.of("n1", "n2", "n3"),
                    List.of(fields),
                    List.of(StateCheck.values()),
                    isAsynchronous)
                .json()));
    for (String step : steps.split("; ", -1)) {
      if (step.matches("[+-].*")) {
        script.nemesis(
            step.startsWith("+") ? "start" : "stop",
            "{\"id\":\"f\",\"fault\":\"%s\",\"variant\":\"one\",\"targets\":[\"n1\"],\"custom\":%s,\"maintenance\":%s}"
                .formatted(
                    step.substring(1),
                    step.matches(".(restore|compact)"),
                    step.endsWith("compact")));
      } else if (step.contains(" ")) {
        script.nemesis(StateSample.FUNCTION, JsonWriter.toString(sample(step).json()));
      } else {
        script.nemesis("phase", "{\"phase\":\"" + step + "\"}");
      }
    }
    return new ReplicaChecker().check(script.history(), Budget.standard());
  }

  private static StateSample sample(String step) {
    String[] words = step.split(" @?", -1);
    OptionalLong none = OptionalLong.empty();
    boolean isChanging = step.endsWith("?");
    return step.contains("@")
        ? new StateSample(
            words[0],
            "",
            none,
            none,
            OptionalLong.of(Long.parseLong(words[1])),
            words[2],
            false,
            isChanging,
            false)
        : new StateSample(
            words[0],
            words[1],
            OptionalLong.of(Long.parseLong(words[2])),
            none,
            none,
            "",
            isChanging,
            false,
            step.endsWith("!"));
  }

  @ParameterizedTest
  @CsvSource({
    "TWO_LEADERS, n1 leader 2; +kill; n2 leader 2",
    "TWO_LEADERS, n1 leader 2; +compact; n2 leader 2",
    "DECREASED_TERM, n1 leader 2; +compact; -compact; n1 leader 1",
    "DECREASED_TERM, n1 follower 3; +partition; n1 follower 2",
    "DECREASED_TERM, n2 follower 3; +kill; n2 follower 2",
    "DECREASED_TERM, n1 leader 3; n1 candidate 1 !",
    "DIVERGED_CONTENTS, n1 @1 a; n1 @2 b; n1 @3 c; n2 @1 x; n2 @2 y; n2 @3 z; n1 @4 d; n2 @4 d"
  })
  void violationsAreFound(ReplicaAnomaly kind, String steps) {
    assertThat(check(steps, false).findings()).singleElement().matches(finding -> finding.is(kind));
  }

  @ParameterizedTest
  @CsvSource({
    "a stale leader, n2 leader 3; n1 leader 2",
    "a torn read, n2 leader 3; n1 leader 3 ?",
    "no term yet, n1 leader 0; n2 leader 0",
    "a pre-vote, n1 candidate 4; n1 follower 3",
    "an unsynced term, n1 follower 3; n1 follower 2 !",
    "a restart before a torn read, n1 follower 3; n1 follower 0 !; n1 follower 2",
    "a restart between polls, n1 follower 3; +failpoint; -failpoint; n1 follower 2",
    "a late answer, +kill; -kill; n1 follower 3; n1 follower 2",
    "a log being replayed, n1 leader 3; n1 follower 1 !",
    "a replacement, n1 leader 3; +member; -member; n1 follower 1; n1 follower 1; n1 follower 1; n1 candidate 2",
    "a node that has not joined, +member; -member; n1 leader 1; n1 leader 1; n2 leader 1; n1 leader 1",
    "a lost vote, n2 leader 3; +corrupt; -corrupt; n3 leader 3",
    "a custom fault, n2 leader 3; +restore; -restore; n3 leader 3; n2 leader 1",
    "a stall in mid-update, n1 @1 a; n2 @1 x; n2 @1 x; n2 @1 x",
    "separate stalls, n1 @1 a; n2 @1 x; n1 @2 b; n2 @2 y; n2 @2 b; n1 @3 c; n2 @3 z",
    "torn hashes, n1 @1 a; n1 @2 b; n1 @3 c; n2 @1 x ?; n2 @2 y ?; n2 @3 z ?",
    "another hash function, +upgrade; n1 @1 a; n1 @2 b; n1 @3 c; n2 @1 x; n2 @2 y; n2 @3 z"
  })
  void legalStatesPass(String cause, String steps) {
    assertThat(check(steps, false).verdict().word()).as(cause).isEqualTo("VALID");
  }

  @Test
  void asynchronousReplicasMustAgreeOnlyInTheEnd() {
    String failover = "n1 @1 a; n1 @2 b; n1 @3 c; n2 @1 x; n2 @2 y; n2 @3 z; recovered; final";
    String different = "; n1 @3 c; n2 @3 z".repeat(5);

    assertThat(check(failover + different + "; n1 @3 z", true).findings()).isEmpty();
    assertThat(check(failover + different, true).summary())
        .contains("different hashes for position 3");
  }

  @Test
  void aValueThatNoNodeReportsIsInconclusive() {
    CheckResult result = check("n1 leader 1", false, "term", "hash");

    assertThat(result.verdict().word()).isEqualTo("UNKNOWN");
    assertThat(result.summary()).contains("'hash'");
  }

  @Test
  void termChecksAgreeWithComparingAllPairs() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 300; round++) {
      List<String> steps =
          Stream.generate(() ->
                  "n%d %s %d"
                      .formatted(
                          random.nextInt(1, 4),
                          random.nextBoolean() ? "leader" : "follower",
                          random.nextInt(1, 4)))
              .limit(4)
              .toList();
      boolean isLegal = true;
      for (int later = 0; later < steps.size(); later++) {
        for (String earlier : steps.subList(0, later)) {
          StateSample a = sample(earlier);
          StateSample b = sample(steps.get(later));
          isLegal &=
              a.node().equals(b.node())
                  ? a.term().orElseThrow() <= b.term().orElseThrow()
                  : !(a.isLeader() && b.isLeader() && a.term().equals(b.term()));
        }
      }
      assertThat(check(String.join("; ", steps), false).findings().isEmpty())
          .as("%s", steps)
          .isEqualTo(isLegal);
    }
  }

  @ParameterizedTest
  @CsvSource({"compact", "restore", "kill"})
  void anExcusedRegressionIsAWarning(String fault) {
    CheckResult result = check("n1 follower 3; +" + fault + "; n1 follower 2", false);

    assertThat(result.verdict().word()).isEqualTo("VALID");
    assertThat(result.findings())
        .singleElement()
        .matches(finding -> finding.claim().contains("reported term 2"));
  }

  @Test
  void aPassSaysWhatWasSampled() {
    CheckResult result = check("n1 leader 2; n2 follower 2", false);
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(Property.allIn(result))
        .filteredOn(each -> each.cause() == Cause.UNCHECKED)
        .singleElement()
        .satisfies(each -> assertThat(each.detail()).contains("n1, n2, n3", "2 node states"));
  }

  @Test
  void aNodeThatMayBeAWitnessIsNamed() {
    assertThat(Property.allIn(check("n1 @1 a; n2 @1 a; n3 @0 z; recovered; final", false)))
        .filteredOn(each -> each.cause() == Cause.UNCHECKED)
        .map(Property::name)
        .containsExactly("node states between polls", "n3 catches up");
  }
}
