package dev.faultline.checkers.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BlockedNodesTest {

  private static final long MILLI = 1_000_000;

  private final HistoryBuilder history = new HistoryBuilder();
  private long nanos;
  private int process;

  BlockedNodesTest() {
    call("n2", "grant", 1, EventType.OK, "");
    phase("recovered");
    phase("final");
  }

  private void phase(String name) {
    Json value = new Json.Obj(Map.of("phase", Json.of(name)));
    history.append(
        new Event(nanos, Event.NEMESIS, EventType.INFO, "phase", null, value, null, null, null));
  }

  /** Appends a call whose argument and result are 2, which for a grant is its TTL. */
  private void call(String node, String f, long millis, EventType type, String code) {
    process++;
    history.append(
        new Event(nanos, process, EventType.INVOKE, f, "e", Json.of(2), node, null, null));
    nanos += millis * MILLI;
    OperationError error =
        type == EventType.OK ? null : new OperationError(code, "", type == EventType.FAIL);
    history.append(new Event(nanos, process, type, f, "e", Json.of(2), node, error, null));
  }

  private void takeOver(String node) {
    call(node, "take-over", 10, EventType.OK, "");
  }

  private void giveUp(String node, int times, long millis) {
    for (int i = 0; i < times; i++) {
      call(node, "take-over", millis, EventType.FAIL, LockFunctions.GAVE_UP);
    }
  }

  private List<String> claims() {
    return new ElectionChecker()
        .check(history.build(), Budget.standard()).violations().stream()
            .map(Finding::claim)
            .toList();
  }

  @Test
  void aNodeThatKeepsRefusingWhatAnotherGrantedIsBlocked() {
    takeOver("n2");
    giveUp("n1", 15, 1_000);
    assertThat(claims())
        .singleElement()
        .asString()
        .startsWith("Node never grants a free lock: 15 attempts through n1 failed in 14");
  }

  @Test
  void aLockThatOneNodeAlwaysReportsAsTakenIsBlocked() {
    call("n2", "acquire", 10, EventType.OK, "");
    call("n2", "release", 10, EventType.OK, "");
    for (int i = 0; i < 100; i++) {
      call("n3", "acquire", 100, EventType.FAIL, LockFunctions.TAKEN);
    }
    assertThat(new LockChecker().check(history.build(), Budget.standard()).violations())
        .extracting(finding -> finding.about().nodes())
        .containsExactly(List.of("n3"));
  }

  @Test
  void refusalsBeforeTheOldLeaseIsKnownToBeGoneProveNothing() {
    giveUp("n1", 15, 1_000);
    assertThat(claims()).isEmpty();
  }

  @Test
  void refusalsCountOnlyAfterTheLastUse() {
    giveUp("n1", 9, 1_000);
    takeOver("n2");
    giveUp("n1", 6, 1_000);
    call("n3", "take-over", 1_000, EventType.INFO, "timeout");
    giveUp("n1", 6, 1_000);
    assertThat(claims()).isEmpty();
  }

  @Test
  void aNewClusterLeaderRestartsTheWait() {
    takeOver("n2");
    giveUp("n1", 6, 1_000);
    phase("leader");
    giveUp("n1", 6, 1_000);
    assertThat(claims()).isEmpty();
  }

  @Test
  void anImpatientClientAndAnUnreachableNodeProveNothing() {
    takeOver("n2");
    giveUp("n1", 100, 100);
    for (int i = 0; i < 15; i++) {
      call("n3", "take-over", 1_000, EventType.FAIL, "not-connected");
    }
    assertThat(claims()).isEmpty();
  }
}
