package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.coordination.CoordinationAnomaly;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.revisions.RevisionAnomaly;
import org.junit.jupiter.api.Test;

/** Fails if renaming a constant or its enum changes a released label. */
class StoredLabelsTest {
  @Test
  void kindsKeepTheirLabels() {
    assertThat(ObjectAnomaly.DUPLICATE_DELIVERY.word()).isEqualTo("taken-twice");
    assertThat(ObjectAnomaly.OUT_OF_ORDER_DELIVERY.word()).isEqualTo("overtaken");
    assertThat(ObjectAnomaly.LOST_MESSAGE.word()).isEqualTo("never-taken");
    assertThat(ObjectAnomaly.NOT_LINEARIZABLE.word()).isEqualTo("no-order");
    assertThat(CoordinationAnomaly.STALE_OBSERVATION.word()).isEqualTo("stale-word");
    assertThat(CoordinationAnomaly.UNPROCLAIMED_VALUE.word()).isEqualTo("garbage-word");
    assertThat(RevisionAnomaly.UNREQUESTED_EVENT.word()).isEqualTo("unasked-change");
    assertThat(RevisionAnomaly.PROGRESS_BEFORE_START.word()).isEqualTo("unasked-progress");
    assertThat(RevisionAnomaly.OUT_OF_ORDER_EVENT.word()).isEqualTo("disordered-change");
    assertThat(RevisionAnomaly.STALE_REGISTRATION.word()).isEqualTo("lingering-instance");
    assertThat(AssertionsChecker.Failure.FAILED_ASSERTION.word()).isEqualTo("broken-assertion");
    assertThat(CommandsChecker.Failure.INVALID_HISTORY.word()).isEqualTo("broken-history");
    assertThat(LogsChecker.LogAnomaly.EXITED.word()).isEqualTo("exited unasked");
    assertThat(LogsChecker.LogAnomaly.INTERNAL_ERROR.word())
        .isEqualTo("answered a request with an internal error");
    assertThat(LogsChecker.LogAnomaly.LOGGED_ERROR.word()).isEqualTo("logged an alarm");
  }

  @Test
  void assertionOutcomesAndMembersKeepTheirLabels() {
    assertThat(Assertion.Outcome.values())
        .extracting(StoredLabels::of)
        .containsExactly("broken", "reached", "expected", "nearer", "unreadable", "setup_complete");
  }
}
