package dev.faultline.checkers.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.replicas.ReplicaChecker;
import dev.faultline.checkers.stats.StatsChecker;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The facts are written as histories store them, so these tests also pin that format. */
class LivenessTest {
  private final Script script = new Script();

  private void fact(String type, String members) {
    script.nemesis("fact", ("{'type':'" + type + "'," + members + "}").replace('\'', '"'));
  }

  private List<String> unmet(Checker checker) {
    return Property.allIn(checker.check(script.history(), Budget.standard())).stream()
        .filter(property -> property.status() != Property.Status.HELD)
        .map(property -> property.name() + " " + property.status().label())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"30, false", "15, true"})
  void aMajorityStallsIfNoWriteSucceedsWithinTheLimit(int lastWriteSecond, boolean stalls) {
    fact("ProgressBegan", "'limitNanos':20000000000,'electionTimeoutNanos':5000000000");
    fact("Majority", "'nodes':['n1','n2','n3'],'requiredNanos':0");
    for (int second = 1; second <= 40; second++) {
      script.at(1_000L * second);
      String outcome = second <= lastWriteSecond ? "'ok'" : "'fail','code':'no-leader'";
      fact("ProgressProbe", "'reply':{'node':'n1','outcome':" + outcome + "}");
    }

    assertThat(unmet(new RecoveryChecker()).contains("progress violated")).isEqualTo(stalls);
  }

  @ParameterizedTest
  @CsvSource({"5, true", "100, false"})
  void aReplicaIsStuckIfItsPositionsSaySo(int lastPosition, boolean isStuck) {

    String rounds =
        IntStream.rangeClosed(1, 11)
            .mapToObj(second ->
                "{'timeNanos':%d000000000,'positions':{'applied':{'n1':%d,'n2':%d}}}"
                    .formatted(second, 50 + second, second < 11 ? 5 : lastPosition))
            .collect(Collectors.joining(","));
    fact("CatchUp", "'timeoutNanos':10000000000,'rounds':[" + rounds + "]");

    assertThat(unmet(new ReplicaChecker()).contains("replicas catch up violated"))
        .isEqualTo(isStuck);
  }

  @ParameterizedTest
  @CsvSource({"9, true", "8, false"})
  void aMemberListIsStaleOnlyOnANodeThatHasCaughtUp(int position, boolean isStale) {
    fact("CatchUp", "'rounds':[{'positions':{'applied':{'a':9,'b':9,'c':" + position + "}}}]");
    String round = "{'a':['a','b','c'],'b':['a','b','c'],'c':['a','c']}";
    String rounds = String.join(",", Collections.nCopies(11, round));
    fact("MemberLists", "'nodes':['a','b','c'],'rounds':[" + rounds + "]");

    assertThat(unmet(new ReplicaChecker()).contains("replicas agree violated")).isEqualTo(isStale);
  }

  @Test
  void storedConclusionsCountOnlyInAHistoryWithoutFacts() {
    script.nemesis(
        "replica-lag", "{\"node\":\"n2\",\"position\":5,\"highest\":9,\"stuckNanos\":7}");
    assertThat(unmet(new ReplicaChecker())).contains("replicas catch up violated");

    fact("CatchUp", "'rounds':[{'positions':{'applied':{'n1':9,'n2':9}}}]");
    assertThat(unmet(new ReplicaChecker())).doesNotContain("replicas catch up violated");
  }

  @Test
  void anEarlierWaitIsNoRecoveryAfterHealing() {
    script.did(0, "write", "1");
    fact("WaitBegan", "'stage':'ready'");
    fact("Readiness", "'roles':[]");
    fact("RecoveryPoll", "'poll':{'nodes':['n1'],'answers':[{'node':'n1','leader':'n1'}]}");
    script.phase("heal").phase("final");

    assertThat(unmet(new RecoveryChecker())).containsExactly("recovery not-shown");
  }

  @Test
  void anAbandonedFaultPlanIsNotShown() {
    script.did(0, "write", "1");
    fact("PlanAbandoned", "'failing':'write through n1'");

    assertThat(unmet(new StatsChecker())).contains("fault plan completes not-shown");
  }

  @Test
  void aPropertyThatAnEarlierReleaseStoredStillCounts() {
    Property stored = Property.notShown("fault plan completes", Cause.PLAN, "skipped");
    script.did(0, "write", "1").nemesis("property", JsonWriter.toString(stored.json()));

    assertThat(unmet(new StatsChecker())).contains("fault plan completes not-shown");
  }

  @Test
  void checksBeforeARestartFollowTheirAnswers() {
    script.did(0, "expect", "1").at(100).invoke(0, "expect", "1").fail(0, "timeout");
    fact("RulesQueried", "'occasion':'early'");
    fact("RulesQueried", "'occasion':'late','sinceNanos':50000000");
    fact("Reads", "'answered':3");
    assertThat(unmet(new StatsChecker()))
        .anyMatch(each -> each.contains("late"))
        .noneMatch(each -> each.contains("early") || each.contains("data before"));

    fact("Reads", "'answered':2,'unanswered':['read k1']");
    assertThat(unmet(new StatsChecker())).contains("data before a restart not-shown");
  }
}
