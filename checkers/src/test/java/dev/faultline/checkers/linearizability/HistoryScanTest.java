package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is learnt while a history is read for the first time. */
class HistoryScanTest {

  @Test
  void countsClientEventsAndFaultsSeparately() {
    HistoryScan survey = new HistoryScan(Set.of(), Limits.NONE);
    Script script = new Script().nemesis("start", "1").key("a").did(0, "write", "1");
    assertThat(seen(survey, script.key(null).did(0, "write", "2").nemesis("stop", "1")))
        .isEqualTo(4);
    assertThat(survey.nemesisEventsByPosition).hasSize(2);
    assertThat(survey.clientOperationCount).isEqualTo(2);
    assertThat(survey.eventCount).isEqualTo(6);
    assertThat(survey.estimateKeyCount()).isEqualTo(2);
    assertThat(survey.hasTimestamps).isTrue();
  }

  @Test
  void countsOnlyTheKeysAskedFor() {
    HistoryScan survey = new HistoryScan(Set.of("a", "c", "d"), Limits.NONE);
    Script script = new Script().key("b").did(0, "write", "1").key("a").did(0, "write", "1");
    assertThat(seen(survey, script.key(null).did(0, "write", "2"))).isEqualTo(2);
    assertThat(survey.unseenSelectedKeys).containsExactly("c", "d");
    assertThat(survey.knownKeys).containsExactlyInAnyOrder("a", "b");
    assertThat(survey.estimateKeyCount()).isEqualTo(1);
    assertThat(survey.clientOperationCount).isEqualTo(3);
  }

  @Test
  void remembersNoMoreKeysThanCanBeMeant() {
    for (int keys : new int[] {49_999, 50_000, 50_001}) {
      HistoryScan survey = new HistoryScan(Set.of(), Limits.NONE);
      Event event = new Script().invoke(0, "write", "1").history().event(0);
      for (int i = 0; i < keys; i++) {
        survey.event(i, event, "k" + i);
      }
      assertThat(survey.estimateKeyCount()).isBetween(keys * 9 / 10, keys);
      assertThat(survey.knownKeys).hasSize(Math.min(keys, 50_000));
    }
  }

  @Test
  void aHistoryWithoutTimesHasNone() {
    HistoryScan survey = new HistoryScan(Set.of(), Limits.NONE);
    Script script = new Script().at(0).invoke(0, "write", "1");
    assertThat(seen(survey, script)).isEqualTo(1);
    assertThat(survey.hasTimestamps).isFalse();
  }

  @Test
  void looksAtTheClock() {
    HistoryScan survey = new HistoryScan(Set.of(), new Limits(0, 0, () -> 0));
    Event event = new Script().invoke(0, "write", "1").history().event(0);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 2_048; i++) {
                survey.event(i, event, "k");
              }
            })
        .isInstanceOf(BudgetExceededException.class);
    assertThat(survey.eventCount).isEqualTo(2_048);
  }

  /** Returns how many events are looked at. */
  private static int seen(HistoryScan survey, Script script) {
    History history = script.history();
    for (int i = 0; i < history.size(); i++) {
      survey.event(i, history.event(i), history.key(i));
    }
    return IntStream.of(survey.bucketSizes).sum();
  }
}
