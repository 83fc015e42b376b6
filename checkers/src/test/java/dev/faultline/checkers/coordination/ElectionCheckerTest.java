package dev.faultline.checkers.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import org.junit.jupiter.api.Test;

class ElectionCheckerTest {

  private final Script script = new Script().key("election1");

  @Test
  void leadersThatFollowEachOtherAreAsTheyShouldBe() {
    elected(3, 0, "41").did(3, "proclaim", "[41,1]").did(0, "observe", "null", "[41,1]");
    script.did(3, "resign", "null");
    elected(7, 100, "52").did(0, "observe", "null", "[52,0]");

    assertThat(result())
        .returns(Verdict.valid(), CheckResult::verdict)
        .returns(
            "2 leaders held office one at a time, and none of 2 observations was stale",
            CheckResult::summary);
  }

  @Test
  void aSecondLeaderWhileTheFirstOneHasItsLeaseIsFound() {
    elected(3, 0, "41");
    elected(7, 100, "52");

    Sentences.check(CoordinationAnomaly.TWO_HOLDERS, result());
  }

  @Test
  void aLeaderThatIsElectedAgainWithAnotherLeaseHasLostItsOfficeTooEarly() {
    elected(3, 0, "41");
    elected(3, 100, "52");

    assertThat(result().summary())
        .isEqualTo(
            "Mutual exclusion violated: client 3 was elected at 0.103 s, although it had not released what it acquired at 0.003 s, and had renewed its lease of 2.0 s at 0.000 s (key election1)");
  }

  @Test
  void anObserverWhoHearsAnOldWordIsFound() {
    elected(3, 0, "41").did(3, "proclaim", "[41,1]").did(0, "observe", "null", "[41,0]");

    Sentences.check(CoordinationAnomaly.STALE_OBSERVATION, result());
  }

  @Test
  void twoLeadersAtOneRevisionAreFoundWhateverTheClocksSay() {
    elected(3, 0, "41");
    script.invoke(0, "observe", "null").invoke(1, "observe", "null");
    script.ok(0, "[41,0]", "{\"revision\":60}").ok(1, "[52,0]", "{\"revision\":60}");

    Sentences.check(CoordinationAnomaly.STALE_OBSERVATION, result());
  }

  @Test
  void aLeaderThatNobodyCanFollowLeavesADoubt() {
    elected(3, 0, "41");
    script.at(30_000).invoke(0, "take-over", "null").at(31_000).fail(0, "gave-up");
    script.at(38_000).invoke(0, "take-over", "null").at(39_000).fail(0, "gave-up");

    String doubt =
        "election1: no candidate could replace the last leader for 8.0 s after 31.000 s, although all faults were healed and its lease is 2.0 s; this is inconclusive because each new cluster leader restarts the lease";
    assertThat(result().verdict()).isEqualTo(Verdict.unknown(doubt));
  }

  @Test
  void aClusterThatDoesNotAnswerIsNoLeaderThatNobodyCanFollow() {
    elected(3, 0, "41");
    script.at(30_000).invoke(0, "take-over", "null").at(31_000).info(0);
    script.at(38_000).invoke(5, "take-over", "null").at(39_000).info(5);

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aLongTryThatNobodyAnsweredUntilTheEndIsNoLeaderThatNobodyCanFollow() {
    elected(3, 0, "41");
    script.at(30_000).invoke(0, "take-over", "null").at(37_600).fail(0, "gave-up");

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void anObserverThatMissesTheLeaderIsFound() {
    elected(3, 0, "41").at(200).did(0, "observe", "null", "null");

    Sentences.check(CoordinationAnomaly.MISSED_LEADER, result());
  }

  @Test
  void anObserverMayHearOfNobodyOnceALeaseMayBeOverOrALeaderMayHaveGone() {
    elected(3, 0, "41").at(1_850).did(0, "observe", "null", "null");
    elected(7, 3_000, "52").invoke(7, "resign", "null").did(0, "observe", "null", "null").ok(7);

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void anObservedValueThatWasNeverProclaimedIsFound() {
    elected(3, 0, "41").invoke(3, "proclaim", "[41,1]").fail(3, "not-sent");
    script.invoke(0, "observe", "null").ok(0, "[41,1]", "{\"revision\":60}");

    Sentences.check(CoordinationAnomaly.UNPROCLAIMED_VALUE, result());
  }

  @Test
  void aWordWhoseAnswerWasLostMayBeHeard() {
    elected(3, 0, "41").invoke(3, "proclaim", "[41,1]").info(3);
    script.invoke(0, "observe", "null").ok(0, "[41,1]", "{\"revision\":60}");

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  private Script elected(int process, long millis, String leader) {
    return script.at(millis).did(process, "grant", "2").did(process, "campaign", "null", leader);
  }

  private CheckResult result() {
    return new ElectionChecker().check(script.history(), Budget.standard());
  }
}
