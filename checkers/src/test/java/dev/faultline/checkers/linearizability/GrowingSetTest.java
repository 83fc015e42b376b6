package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import org.junit.jupiter.api.Test;

/** What the reads of a set that only grows say of when its elements were added. */
class GrowingSetTest {

  private final Script script = new Script();

  @Test
  void aReadOfOneElementTwiceContradictsItself() {
    script.did(0, "add", "1").did(1, "read", "[1,1]");
    assertThat(conclusion()).isEqualTo("[2]");
  }

  @Test
  void aReadOfWhatNobodyAddsContradictsItself() {
    script.did(0, "add", "1").did(1, "read", "[1,2]").did(1, "read", "[1]");
    assertThat(conclusion()).isEqualTo("[2]");
  }

  @Test
  void readsThatEachSawWhatTheOtherDidNotContradictEachOther() {
    script.invoke(0, "add", "1").invoke(2, "add", "2").invoke(3, "read", "null");
    script.did(1, "read", "[2]").ok(3, "[1]");
    assertThat(conclusion()).isEqualTo("[2, 3]");
  }

  @Test
  void readsOfTheSameMayComeInAnyOrder() {
    script.did(1, "read", "[]").invoke(0, "add", "1").did(1, "read", "[1]").did(2, "read", "[1]");
    assertThat(conclusion()).isEqualTo("ordered");
    script.did(2, "read", "[]");
    assertThat(conclusion()).isEqualTo("[3, 7]");
  }

  @Test
  void aReadThatSeesAnElementSeesAllEarlierOnes() {
    script.did(0, "add", "1").did(0, "add", "2").did(1, "read", "null", "[2]");
    assertThat(conclusion()).isEqualTo("[0, 4]");
  }

  @Test
  void elementsOfOneStageMayBeAddedInAnyOrder() {
    script.invoke(0, "add", "1").did(2, "add", "2").did(1, "read", "[2,1]").ok(0);
    assertThat(conclusion()).isEqualTo("ordered");
  }

  @Test
  void aReadCannotSeeALaterAddition() {
    script.did(1, "read", "[1]").did(0, "add", "1");
    assertThat(conclusion()).isEqualTo("[0, 2]");
  }

  @Test
  void aReadSeparatesWhatItSawFromWhatItDidNot() {
    // The read came after 2 was added, which completed after 1 had been.
    script.did(0, "add", "1").did(0, "add", "2").did(3, "contains", "2").did(1, "read", "[2]");
    assertThat(conclusion()).isEqualTo("[0, 6]");
  }

  @Test
  void aReadThatMissedWhatHadBeenFoundIsPartOfTheEvidence() {
    script.invoke(0, "add", "0").info(0).invoke(1, "contains", "0").invoke(2, "read", "null");
    script.ok(1, "true").invoke(3, "add", "1").info(3).ok(2, "[1]");
    assertThat(conclusion()).isEqualTo("[2, 3, 5]");
  }

  @Test
  void aFoundElementIsNotMissedAfterwards() {
    script.invoke(0, "add", "1").did(1, "contains", "1", "true");
    script.did(2, "contains", "1", "false");
    assertThat(conclusion()).isEqualTo("[1, 3]");
  }

  @Test
  void aMissedElementMayBeAddedByASecondAdd() {
    script.invoke(0, "add", "1").info(0).did(2, "contains", "1", "false");
    script.did(3, "add", "1").did(2, "contains", "1", "true");
    assertThat(conclusion()).isEqualTo("ordered");
  }

  @Test
  void anAddThatNobodySawNeedNotHaveHappened() {
    script.invoke(0, "add", "1").info(0).did(1, "read", "[]");
    assertThat(conclusion()).isEqualTo("ordered");
  }

  @Test
  void anAddThatAnswersWithItsListIsNoRead() {
    script.did(0, "add", "[1,2]", "[1,2]").did(1, "contains", "[1,2]", "[1,2]");
    script.did(1, "read", "null", "[[1,2]]");
    assertThat(conclusion()).isEqualTo("ordered");
  }

  @Test
  void removalsAndAddsWithResultsAreUndecided() {
    assertThat(conclusion(new Script().did(0, "add", "1").did(0, "remove", "1")))
        .isEqualTo("undecided");
    assertThat(conclusion(new Script().did(0, "add", "1", "true"))).isEqualTo("undecided");
  }

  private String conclusion() {
    return conclusion(script);
  }

  private static String conclusion(Script script) {
    return OneKey.conclusion(OneKey.model("set"), script);
  }
}
