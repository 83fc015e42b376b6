package dev.faultline.checkers.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import org.junit.jupiter.api.Test;

/** Locks that broke, written by hand, and those that only look like it. */
class LockCheckerTest {

  private final Script script = new Script().key("lock2");

  @Test
  void aHolderThatSleptAndWentOnIsFound() {
    leased(3, 0).did(3, "acquire", "null", "41").at(300).did(3, "write", "41");
    leased(7, 2_500).did(7, "acquire", "null", "52");
    script.at(4_000).did(3, "write", "41");

    Sentences.check(CoordinationAnomaly.TWO_HOLDERS, result());
    assertThat(result().findings().getFirst().events()).containsExactly(0, 1, 2, 3, 8, 9, 10, 11);
  }

  @Test
  void aLockThatIsGivenAwayBeforeItsLeaseCanHaveEndedIsFound() {
    leased(3, 0).did(3, "acquire", "null", "41").at(1_000).did(3, "renew", "null", "2");
    leased(7, 2_500).did(7, "acquire", "null", "52");

    Sentences.check(CoordinationAnomaly.TWO_HOLDERS, result());
  }

  @Test
  void aLeaseThatIsGoneBeforeItsTimeIsFound() {
    leased(3, 0).at(1_000).invoke(3, "renew", "null").fail(3, "not-found");

    Sentences.check(CoordinationAnomaly.LOST_LEASE, result());
  }

  @Test
  void aLeaseThatMayHaveEndedProvesNothing() {
    leased(3, 0).did(3, "acquire", "null", "41");
    leased(7, 1_800).did(7, "acquire", "null", "52");

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aLockWithAnIndeterminateReleaseMayBeAcquired() {
    leased(3, 0).did(3, "acquire", "null", "41").invoke(3, "release", "null");
    leased(7, 100).did(7, "acquire", "null", "52");
    script.info(3);

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aLockWhoseReleaseFailedIsStillHeld() {
    leased(3, 0).did(3, "acquire", "null", "41").invoke(3, "release", "null").fail(3, "not-sent");
    leased(7, 100).did(7, "acquire", "null", "52");

    assertThat(result().verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void nothingIsKnownOfLocksThatMayBeOverAtOnce() {
    script.did(3, "acquire", "null", "41").did(7, "acquire", "null", "52");

    assertThat(result().verdict())
        .isEqualTo(
            Verdict.unknown(
                "no lock holder had a lease or wrote anything, so any lock may have expired"));
  }

  @Test
  void nothingIsConcludedFromTimesThatAHistoryDoesNotHave() {
    leased(3, 0).did(3, "acquire", "null", "41");
    leased(7, 100).did(7, "acquire", "null", "52");
    History timed = script.history();
    HistoryBuilder untimed = new HistoryBuilder();
    for (int i = 0; i < timed.size(); i++) {
      untimed.append(timed.event(i).at(0));
    }

    assertThat(new LockChecker().check(untimed.build(), Budget.standard()).verdict())
        .isEqualTo(
            Verdict.unknown("the history has no timestamps, which are needed to check leases"));
  }

  @Test
  void aRenewalThatMayHaveFailedProvesNothing() {
    leased(3, 0).did(3, "acquire", "null", "41").at(1_500).invoke(3, "renew", "null").info(3);
    leased(7, 2_500).did(7, "acquire", "null", "52");

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void anAnswerThatComesWhenItsLeaseIsOverTakesTheLockFromNobody() {
    leased(3, 0).invoke(3, "acquire", "null");
    leased(7, 2_500).did(7, "acquire", "null", "52");
    script.ok(3, "41");

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aWaiterWithoutALeaseThatIsGivenALockThatAnotherHasIsFound() {
    leased(7, 0).did(7, "acquire", "null", "52").at(1_000).did(7, "renew", "null", "2");
    script.at(1_100).invoke(3, "acquire", "null").ok(3, "41");

    assertThat(result().verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void nothingIsKnownOfLocksThatNobodyGot() {
    script.invoke(0, "acquire", "null").info(0);

    assertThat(result().verdict()).isEqualTo(Verdict.unknown("no client ever acquired a lock"));
  }

  private Script leased(int process, long millis) {
    return script.at(millis).did(process, "grant", "2");
  }

  private CheckResult result() {
    return new LockChecker().check(script.history(), Budget.standard());
  }
}
