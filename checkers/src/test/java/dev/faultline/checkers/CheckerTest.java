package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import org.junit.jupiter.api.Test;

/** A history that was recorded in memory, as another test would. */
class CheckerTest {

  private static final OperationError LOST = new OperationError("timeout", "no answer", false);
  private static final OperationError REFUSED = new OperationError("full", "no room", true);

  private final HistoryBuilder recorded = new HistoryBuilder();
  private final Event write = Event.invoke(0, "write", "x", Json.of(1));
  private final Event read = Event.invoke(1, "read", "x", Json.NULL);

  @Test
  void anAcknowledgedWriteMayBeRead() {
    assertThat(verdictAfter(write.ok(Json.of(1)))).isEqualTo(Verdict.valid());
  }

  @Test
  void anIndeterminateWriteMayBeRead() {
    assertThat(verdictAfter(write.info(LOST))).isEqualTo(Verdict.valid());
  }

  @Test
  void aFailedWriteMustNotBeRead() {
    assertThat(verdictAfter(write.fail(REFUSED))).isEqualTo(Verdict.invalid());
  }

  /** Returns the verdict if the written value is read after the write ended so. */
  private Verdict verdictAfter(Event end) {
    recorded.append(write);
    recorded.append(end);
    recorded.append(read);
    recorded.append(read.ok(Json.of(1)));
    return new LinearizabilityChecker(Models.named("cas-register").orElseThrow())
        .check(recorded.build(), Budget.standard())
        .verdict();
  }
}
