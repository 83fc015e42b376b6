package dev.faultline.checkers.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small random histories, judged by the checker and by trying every order. */
class RevisionOracleTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);

  private int valid;
  private int invalid;

  @Test
  @Tag("nightly")
  void verdictsAreThoseOfTryingEveryOrder() {
    for (int seed = 0; seed < HISTORIES; seed++) {
      judge(seed, true, true);
    }
    assertThat(Math.min(valid, invalid)).isGreaterThan(HISTORIES / 10);
  }

  /**
   * A read does not tell when an unanswered write happened that nobody watched, and whose a
   * deletion was is known of nobody.
   */
  @Test
  @Tag("nightly")
  void whereWritesWereNotAnsweredNothingIsInvalidThatAnyOrderExplains() {
    for (int seed = 0; seed < HISTORIES; seed++) {
      judge(seed, false, false);
    }
    assertThat(Math.min(valid, invalid)).isGreaterThan(HISTORIES / 10);
  }

  /** Nearly half of these would be INVALID if each deletion had to have an event. */
  @Test
  @Tag("nightly")
  void aStoreWithoutEventsForWhatIsNotThereIsNeverInvalid() {
    for (int seed = 0; seed < HISTORIES; seed++) {
      RandomStore store = RandomStore.likeEtcd(new SplittableRandom(seed));
      History history = (seed % 2 == 0 ? store : store.withLongLivedWatches()).history(4);
      CheckResult result = new RevisionChecker().check(history, Budget.standard());
      assertThat(result.verdict().word())
          .as("seed %d: %s", seed, result.summary())
          .isNotEqualTo("INVALID");
    }
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void longLivedWatchesAreJudgedInSegmentsAsTheyWouldBeWhole(boolean everyWriteAnswered) {
    for (int seed = 0; seed < HISTORIES; seed++) {
      var store = new RandomStore(new SplittableRandom(seed), everyWriteAnswered);
      judge(seed, store.withLongLivedWatches(), everyWriteAnswered);
    }
    assertThat(Math.min(valid, invalid)).isGreaterThan(HISTORIES / 10);
  }

  private void judge(int seed, boolean everyWriteAnswered, boolean complete) {
    judge(seed, new RandomStore(new SplittableRandom(seed), everyWriteAnswered), complete);
  }

  private void judge(int seed, RandomStore store, boolean complete) {
    History history = store.history(3);
    CheckResult result =
        RevisionChecker.assumingDeletedKeysExist().check(history, Budget.standard());
    assertThat(result.findings().toString()).doesNotContain("bug in Faultline");
    boolean explained = EveryOrder.explains(store);
    boolean refuted = result.verdict().word().equals("INVALID");
    if (explained || complete || tellsAll(store)) {
      assertThat(refuted).as("seed %d: %s", seed, result.summary()).isEqualTo(!explained);
    }
    if (explained) {
      valid++;
    } else {
      invalid++;
    }
  }

  private static boolean tellsAll(RandomStore store) {
    return store.reads.isEmpty()
        && store.watches.stream().allMatch(watch -> watch.prefix().isEmpty())
        && store.writes.stream()
            .noneMatch(write ->
                write.end() == EventType.INFO
                    && write.changes().values().stream().allMatch(Json.NULL::equals));
  }
}
