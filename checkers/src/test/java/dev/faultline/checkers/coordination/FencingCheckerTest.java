package dev.faultline.checkers.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import org.junit.jupiter.api.Test;

class FencingCheckerTest {

  private final Script script = new Script().key("lock2");

  @Test
  void writesThatCameTooLateAndWereRefusedAreAsTheyShouldBe() {
    script.did(3, "acquire", "null", "41").did(3, "fenced-write", "41");
    script.did(7, "acquire", "null", "52").did(3, "fenced-write", "41");
    script.did(7, "fenced-write", "52").invoke(3, "fenced-write", "41").fail(3, "fenced-off");
    script.did(0, "read", "52");

    assertThat(result())
        .returns(Verdict.valid(), CheckResult::verdict)
        .returns(
            "2 tokens increased from holder to holder, and none of 3 writes followed a write with a greater token; 1 was refused",
            CheckResult::summary);
  }

  @Test
  void aWriteAfterOneWithAGreaterTokenIsFound() {
    script.did(3, "acquire", "null", "41").did(7, "acquire", "null", "52");
    script.did(7, "fenced-write", "52").did(3, "fenced-write", "41");

    Sentences.check(CoordinationAnomaly.STALE_ACCESS, result());
  }

  @Test
  void writesAtOneTimeMayHaveHappenedInAnyOrder() {
    script.did(3, "acquire", "null", "41").did(7, "acquire", "null", "52");
    script.invoke(3, "fenced-write", "41").did(7, "fenced-write", "52").ok(3);

    assertThat(result().verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aTokenThatIsNotGreaterIsFound() {
    script.did(3, "acquire", "null", "41").did(7, "acquire", "null", "41");

    Sentences.check(CoordinationAnomaly.STALE_TOKEN, result());
  }

  @Test
  void aTokenThatTwoGetWhoHaveWaitedTogetherIsFound() {
    script.invoke(3, "acquire", "null").invoke(7, "acquire", "null").ok(3, "41").ok(7, "41");
    script.did(3, "fenced-write", "41");

    Sentences.check(CoordinationAnomaly.STALE_TOKEN, result());
  }

  @Test
  void aReadThatMissesAWriteIsFound() {
    script.did(3, "acquire", "null", "41").did(3, "fenced-write", "41").did(0, "read", "null");

    Sentences.check(CoordinationAnomaly.STALE_ACCESS, result());
  }

  private CheckResult result() {
    return new FencingChecker().check(script.history(), Budget.standard());
  }
}
