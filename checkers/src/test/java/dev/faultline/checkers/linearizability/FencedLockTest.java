package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Locks that hand out tokens: which orders there are, and what refutes them all. */
class FencedLockTest {

  private final Script script = new Script();

  @Nested
  class Acquisitions {

    @Test
    void areOrderedByTokenEachWithARelease() {
      acquire("3").release("3").acquire("5").release("null").acquire("7");
      assertThat(decided()).isEqualTo("ordered");
    }

    @Test
    void areOrderedByTokenInWhateverOrderTheyWereInvoked() {
      script.invoke(0, "acquire", "null").invoke(1, "release", "null").invoke(2, "acquire", "null");
      script.ok(0, "5").ok(1).ok(2, "3");
      assertThat(decided()).isEqualTo("ordered");
    }

    @Test
    void areRefutedByTokensThatGoBack() {
      acquire("5").release("null").acquire("3");
      assertThat(conclusion()).isEqualTo("[0, 4]");
    }

    @Test
    void areRefutedByALockThatIsHeldWhateverTheTokens() {
      acquire("3").acquire("4");
      assertThat(conclusion()).isEqualTo("[0, 2]");
    }

    @Test
    void withoutATokenMayHaveHadAny() {
      acquire("null").release("null").acquire("3");
      assertThat(decided()).isEqualTo("ordered");
    }

    @Test
    void withoutAnAnswerMayBeReleased() {
      script.invoke(5, "acquire", "null").info(5);
      release("null");
      assertThat(decided()).isEqualTo("ordered");
      acquire("5");
      assertThat(decided()).isEqualTo("ordered");
    }
  }

  @Nested
  class Releases {

    @Test
    void thatNameNoTokenMayFollowAnyAcquisition() {
      acquire("3");
      script.invoke(5, "release", "null").invoke(6, "release", "null").ok(6);
      acquire("4");
      script.ok(5);
      assertThat(decided()).isEqualTo("ordered");
    }

    @Test
    void thatNameATokenFollowItsAcquisition() {
      acquire("3");
      script.invoke(5, "release", "4").invoke(6, "release", "null").invoke(7, "acquire", "null");
      script.ok(5).ok(7, "4").ok(6);
      assertThat(decided()).isEqualTo("ordered");
    }

    @Test
    void thatWereNotAnsweredNeedNotHaveHappened() {
      acquire("3");
      script.invoke(5, "release", "3").info(5);
      release("3");
      script.invoke(6, "release", "3").info(6);
      assertThat(decided()).isEqualTo("ordered");
    }

    @Test
    void ofOneTokenCannotFollowAnother() {
      acquire("3");
      script.invoke(5, "release", "4").invoke(6, "release", "4").invoke(7, "acquire", "null");
      script.ok(5).ok(6).ok(7, "4");
      assertThat(decided()).isEqualTo("no order");
    }
  }

  private FencedLockTest acquire(String token) {
    script.invoke(0, "acquire", "null").ok(0, token);
    return this;
  }

  private FencedLockTest release(String token) {
    script.did(0, "release", token);
    return this;
  }

  private String decided() {
    FencedLock lock = new FencedLock(/* refusesSpuriously= */ false);
    return OneKey.decided(lock, OneKey.operations(lock, script.history()));
  }

  private String conclusion() {
    return OneKey.conclusion(new FencedLock(/* refusesSpuriously= */ false), script);
  }
}
