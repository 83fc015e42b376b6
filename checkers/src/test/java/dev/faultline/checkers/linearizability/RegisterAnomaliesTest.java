package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * When an anomaly of a register is named, and when it must not be. Process 9 makes the operation
 * that cannot be placed.
 */
class RegisterAnomaliesTest {

  private final Script script = new Script();

  @Nested
  class AValueThatOnlyAFailedWriteLeaves {

    @Test
    void isThatOfTheLatestFailure() {
      failed(0, "write", "5").did(1, "write", "6");
      failed(2, "write", "5").did(9, "read", "5");
      assertTold(ObjectAnomaly.ABORTED_READ);
      assertThat(further()).containsExactly(4);
    }

    @Test
    void isNotThatOfAFailureOfAnotherValue() {
      failed(0, "write", "4").did(9, "read", "5");
      assertTold(ObjectAnomaly.GARBAGE_READ);
    }

    @Test
    void isNotThatOfALaterFailure() {
      script.did(9, "read", "5");
      failed(0, "write", "5");
      assertTold(ObjectAnomaly.GARBAGE_READ);
    }

    @Test
    void mayBeThatOfAFailureStillInFlight() {
      script.invoke(9, "read", "null").invoke(0, "write", "5").ok(9, "5").fail(0, "unavailable");
      assertTold(ObjectAnomaly.ABORTED_READ);
    }

    @Test
    void isNotOneThatAnotherWriteLeaves() {
      script.did(0, "write", "5");
      failed(1, "write", "5").did(2, "write", "6").did(9, "read", "5");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isNotTheFirstValueOfAll() {
      failed(1, "write", "null").did(2, "write", "6").did(9, "read", "null");
      assertTold(ObjectAnomaly.STALE_READ);
    }
  }

  @Nested
  class AValueThatNobodyWrote {

    @Test
    void isNotOneThatTheBlockedOperationWouldLeaveItself() {
      script.did(9, "cas", "[5,5]");
      assertTold(ObjectAnomaly.GARBAGE_READ);
      assertThat(further()).isEmpty();
    }

    @Test
    void comesFromTheFutureIfItIsWrittenLater() {
      script.did(9, "read", "7").did(1, "write", "7").did(0, "write", "7");
      assertTold(ObjectAnomaly.FUTURE_READ);
      assertThat(further()).as("the first write of it").containsExactly(2);
    }

    @Test
    void comesFromNoFutureIfItWasThereFirst() {
      script.did(0, "write", "1").did(9, "read", "null").did(1, "write", "null");
      assertTold(ObjectAnomaly.STALE_READ);
      assertThat(further()).as("nobody wrote it").isEmpty();
    }
  }

  @Nested
  class TwoChangesOfOneValue {

    @Test
    void comeWithTheWriteOfTheValue() {
      script.did(0, "write", "1").did(1, "cas", "[1,2]").did(9, "cas", "[1,3]");
      assertTold(ObjectAnomaly.LOST_UPDATE);
      assertThat(further()).containsExactly(0);
    }

    @Test
    void areNamedWhicheverOperationShowsThatBothTookEffect() {
      script.did(0, "write", "1").invoke(1, "cas", "[1,2]").did(2, "cas", "[1,3]");
      script.did(9, "read", "2").ok(1);
      assertTold(ObjectAnomaly.LOST_UPDATE);
      assertThat(further()).containsExactly(0);
    }

    @Test
    void areNamedIfARefusalShowsIt() {
      script.did(0, "write", "1").invoke(1, "cas", "[1,2]").invoke(2, "cas", "[1,3]").ok(1).ok(2);
      script.invoke(9, "cas", "[3,4]").fail(9, "compare-failed");
      assertTold(ObjectAnomaly.LOST_UPDATE);
    }

    @Test
    void mayBeOfTheFirstValueOfAll() {
      script.did(0, "cas", "[null,1]").did(9, "cas", "[null,2]");
      assertTold(ObjectAnomaly.LOST_UPDATE);
      assertThat(further()).isEmpty();
    }

    @Test
    void areNotAChangeAndARead() {
      script.did(0, "write", "1").did(1, "cas", "[1,2]").did(9, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void areNotAReadAndAChange() {
      script.did(0, "write", "1").did(1, "read", "1").did(2, "write", "2").did(9, "cas", "[1,3]");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void areNotAChangeAndOneThatLeftWhatItFound() {
      script.did(0, "write", "1").did(1, "cas", "[1,1]").did(2, "write", "2");
      script.did(9, "cas", "[1,3]");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void areNotChangesOfTwoValues() {
      script.did(0, "write", "0").did(1, "cas", "[0,1]").did(2, "write", "2");
      script.did(9, "cas", "[1,3]");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void areNotAChangeAndOneWithoutAnswer() {
      script.did(0, "write", "1").invoke(1, "cas", "[1,2]").info(1).did(9, "cas", "[1,3]");
      assertThat(named()).isEmpty();
    }

    @Test
    void areNoWonderIfTheValueWasThereTwice() {
      script.did(0, "write", "1").did(1, "cas", "[1,2]").did(0, "write", "1");
      script.did(1, "cas", "[1,3]").did(9, "cas", "[1,4]");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void areNoWonderIfTheFirstValueCameBack() {
      script.did(0, "cas", "[null,1]").did(1, "write", "null").did(0, "cas", "[null,2]");
      script.did(9, "cas", "[null,3]");
      assertTold(ObjectAnomaly.STALE_READ);
    }
  }

  @Nested
  class AWriteThatSeemsLost {

    @Test
    void comesWithTheLastWriteOfWhatWasSeenInstead() {
      script.did(0, "write", "1").did(1, "write", "1").did(2, "write", "2").did(9, "read", "1");
      script.did(3, "read", "1");
      assertTold(ObjectAnomaly.LOST_WRITE);
      assertThat(further()).containsExactly(2);
    }

    @Test
    void wasNotSeenByAnOperationWithoutAnswer() {
      script.did(0, "write", "1").did(2, "write", "2").invoke(4, "cas", "[2,3]").info(4);
      script.did(9, "read", "1").did(3, "read", "1");
      assertTold(ObjectAnomaly.LOST_WRITE);
    }

    @Test
    void isNotLostIfItWasSeen() {
      script.did(0, "write", "1").did(2, "write", "2").did(9, "read", "1").did(3, "read", "1");
      script.did(4, "read", "2");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isNotLostIfTheOldValueWasWrittenAgain() {
      script.did(0, "write", "1").did(2, "write", "2").did(9, "read", "1").did(4, "write", "1");
      script.did(3, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isLostIfTheOnlyNodeKeepsMissingIt() {
      script.did(0, "write", "1").did(2, "write", "2").did(9, "read", "1").did(9, "read", "1");
      assertTold(ObjectAnomaly.LOST_WRITE);
    }

    @Test
    void isNotLostForOneWhoSawTheOldValueBefore() {
      script.did(0, "write", "1").did(3, "read", "1").did(2, "write", "2").did(9, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isNotLostIfOnlyOneReadReturnsTheOldValue() {
      script.did(0, "write", "1").did(2, "write", "2").did(9, "read", "1").did(4, "write", "3");
      script.did(4, "read", "3").did(3, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isNotLostForOneWhoSawAnotherValue() {
      script.did(0, "write", "1").did(2, "write", "2").did(9, "read", "1").did(4, "write", "3");
      script.did(3, "read", "3");
      assertTold(ObjectAnomaly.STALE_READ);
    }
  }

  @Nested
  class AValueThatCameBack {

    @Test
    void isSeenAgainAndTheNewerOneNoMore() {
      script.did(0, "write", "1").did(1, "write", "2").did(2, "read", "2").did(9, "read", "1");
      script.did(3, "read", "1").did(4, "read", "1");
      assertTold(ObjectAnomaly.REVIVED_VALUE);
      assertThat(further()).as("its write, and who saw it first").containsExactly(0, 8);
    }

    @Test
    void hadBeenThereIfItWasSeenThoughItsWriteHadNoAnswer() {
      script.invoke(0, "write", "1").info(0).did(2, "read", "1").did(1, "write", "2");
      script.did(9, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isOnlyStaleIfOnlyOneReadReturnsIt() {
      script.did(0, "write", "1").did(1, "write", "2").did(2, "read", "2").did(9, "read", "1");
      script.did(1, "write", "3").did(2, "read", "3").did(3, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void wasWrittenByNobodyIfItIsWhatThereWasAtFirst() {
      script.did(1, "write", "2").did(2, "read", "2").did(9, "read", "null").did(3, "read", "null");
      assertTold(ObjectAnomaly.REVIVED_VALUE);
    }

    @Test
    void isOnlyStaleIfNobodySeesItAgain() {
      script.did(0, "write", "1").did(3, "read", "1").did(1, "write", "2").did(2, "read", "2");
      script.did(9, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
      assertThat(further()).containsExactly(0);
    }

    @Test
    void isOnlyStaleIfTheNewerOneIsSeenAgain() {
      script.did(0, "write", "1").did(1, "write", "2").did(2, "read", "2").did(9, "read", "1");
      script.did(3, "read", "1").did(4, "read", "2");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isOnlyStaleIfTheNewerOneHadNotCertainlyBeenSeen() {
      script.did(0, "write", "1").did(1, "write", "2").invoke(2, "read", "null");
      script.did(9, "read", "1").ok(2, "2").did(3, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isALostWriteIfItWasWrittenTwice() {
      script.did(0, "write", "1").did(0, "write", "1").did(1, "write", "2").did(2, "read", "2");
      script.did(9, "read", "1").did(3, "read", "1");
      assertTold(ObjectAnomaly.LOST_WRITE);
    }

    @Test
    void isOnlyStaleIfItIsWrittenAgainBeforeItIsSeenAgain() {
      script.did(0, "write", "1").did(1, "write", "2").did(2, "read", "2").did(9, "read", "1");
      script.invoke(3, "read", "null").invoke(4, "write", "1").ok(3, "1").info(4);
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void mayBeWrittenAgainLater() {
      script.did(0, "write", "1").did(1, "write", "2").did(2, "read", "2").did(9, "read", "1");
      script.did(3, "read", "1").did(4, "write", "1");
      assertTold(ObjectAnomaly.REVIVED_VALUE);
    }

    @Test
    void cannotComeBackIfNothingReplacedIt() {
      script.did(0, "write", "1").did(9, "read", "1").did(3, "read", "1");
      assertThat(named()).isEmpty();
    }
  }

  @Nested
  class AStaleRead {

    @Test
    void cameAfterTheLatestOfTheWritesThatReplacedTheValue() {
      script.did(0, "write", "1").did(0, "write", "2").did(0, "write", "3").did(9, "read", "1");
      assertTold(ObjectAnomaly.STALE_READ);
    }

    @Test
    void isNotStaleBecauseOfAWriteWithoutAnswer() {
      script.did(0, "write", "1").invoke(1, "write", "2").info(1).did(9, "read", "1");
      assertThat(named()).isEmpty();
    }

    @Test
    void isNotStaleBecauseOfAWriteThatItOverlaps() {
      script.did(0, "write", "1").invoke(1, "write", "2").did(9, "read", "1").ok(1);
      assertThat(named()).isEmpty();
    }

    @Test
    void isNotStaleIfTheValueMayHaveBeenWrittenAfterwards() {
      script.did(0, "write", "1").invoke(3, "write", "1").did(1, "write", "2").ok(3);
      script.did(9, "read", "1");
      assertThat(named()).isEmpty();
    }
  }

  @Nested
  class AnOlderValueAfterANewerOne {

    @Test
    void cameAfterTheLastOperationThatSawTheNewerOne() {
      script.did(0, "write", "1").invoke(1, "write", "2").did(2, "read", "2").did(3, "read", "2");
      script.did(9, "read", "1");
      assertTold(ObjectAnomaly.NONMONOTONIC_READ);
      assertThat(further()).containsExactly(0);
    }

    @Test
    void isOlderIfItHadBeenSeenBefore() {
      script.invoke(0, "write", "1").invoke(1, "write", "2").did(3, "read", "1");
      script.did(2, "read", "2").did(9, "read", "1");
      assertTold(ObjectAnomaly.NONMONOTONIC_READ);
    }

    @Test
    void isOlderIfItWasThereFirst() {
      script.invoke(0, "write", "1").did(2, "read", "1").did(9, "read", "null");
      assertTold(ObjectAnomaly.NONMONOTONIC_READ);
    }

    @Test
    void isNotOlderIfItMayHaveComeLast() {
      script.invoke(0, "write", "1").invoke(1, "write", "2").did(2, "read", "2");
      script.did(9, "read", "1");
      assertThat(named()).isEmpty();
    }

    @Test
    void isNotOlderIfItWasWrittenTwice() {
      script.did(0, "write", "1").invoke(3, "write", "1").invoke(1, "write", "2");
      script.did(2, "read", "2").did(9, "read", "1");
      assertThat(named()).isEmpty();
    }

    @Test
    void isNotOlderThanWhatWasSeenMeanwhile() {
      script.did(0, "write", "1").invoke(1, "write", "2").invoke(2, "read", "null");
      script.did(9, "read", "1").ok(2, "2");
      assertThat(named()).isEmpty();
    }

    @Test
    void isNotOlderThanItself() {
      script.did(0, "write", "1").invoke(1, "write", "2").did(2, "read", "1").did(9, "read", "1");
      assertThat(named()).isEmpty();
    }

    @Test
    void isNotOlderThanWhatItsOwnWriterSaw() {
      script.did(3, "read", "1").did(0, "cas", "[2,1]").did(9, "read", "1");
      assertThat(named()).isEmpty();
    }
  }

  @Test
  void aLargeCounterexampleGetsNoName() {
    script.did(0, "write", "1").did(1, "write", "2");
    for (int i = 0; i < 97; i++) {
      script.did(2, "read", "2");
    }
    script.did(9, "read", "1");
    assertTold(ObjectAnomaly.STALE_READ);
    Script more = new Script();
    for (int i = 0; i < 100; i++) {
      more.did(2, "write", "2");
    }
    assertThat(find(more.did(9, "read", "1").history())).isEmpty();
  }

  /** A step is a node with a write or read and its value, or a node that loses power. */
  @ParameterizedTest
  @CsvSource({
    "n1:write:2 n2:read:1 n2:read:1, STALE_READ, LOST_WRITE",
    "n1:write:2 n1:read:2 n2:read:1 n2:read:1, STALE_READ, REVIVED_VALUE",
    "n1:write:2 n2:read:1 n1:read:1, LOST_WRITE, LOST_WRITE",
    "n1:write:2 n1 n1:read:1, LOST_WRITE, STALE_READ",
    "n1:write:2 n1:read:2 n1 n1:read:1 n1:read:1, LOST_WRITE, REVIVED_VALUE",
    "n1:write:2 n1 n1:read:1 n1:read:2, STALE_READ, STALE_READ",
    "n1:write:2 n2 n2:read:1, STALE_READ, STALE_READ"
  })
  void aWriteIsLostOnlyIfNoNodeHasIt(String steps, ObjectAnomaly kind, ObjectAnomaly formerly) {
    HistoryBuilder history = new HistoryBuilder();
    int staleReader = 9;
    for (String step : ("n1:write:1 " + steps).split(" ", -1)) {
      String[] words = step.split(":", -1);
      if (words.length == 1) {
        Json phase =
            new Json.Obj(Map.of("phase", Json.of(Phase.POWER_FAILED)))
                .with(Phase.NODES, Json.array(Json.of(step)));
        history.append(
            new Event(0, Event.NEMESIS, EventType.INFO, "phase", null, phase, null, null, null));
        continue;
      }
      int process = step.endsWith("read:1") ? staleReader++ : 0;
      Json value = Json.of(Long.parseLong(words[2]));
      for (EventType type : List.of(EventType.INVOKE, EventType.OK)) {
        history.append(new Event(0, process, type, words[1], "k", value, words[0], null, null));
      }
    }
    Explanation named = find(history.build()).orElseThrow();
    assertThat(named.kind()).isEqualTo(kind);
    assertThat(named.legacyKind()).isEqualTo(formerly);
  }

  private Script failed(int process, String f, String value) {
    return script.invoke(process, f, value).fail(process, "unavailable");
  }

  private Optional<Explanation> named() {
    return find(script.history());
  }

  private void assertTold(ObjectAnomaly kind) {
    Explanation named = named().orElseThrow();
    assertThat(named.kind()).isEqualTo(kind);
    Sentences.check(kind, kind.headline(named.sentence()));
  }

  /** Returns the invocations of the operations that are shown beside those kept. */
  private List<Integer> further() {
    return named().orElseThrow().additionalOperations().stream()
        .map(TimedOperation::invocation)
        .toList();
  }

  /** Keeps all operations invoked before that of process 9 completed. */
  private static Optional<Explanation> find(History history) {
    Model<?> model = OneKey.model("cas-register");
    List<TimedOperation> operations = OneKey.operations(model, history);
    TimedOperation blocked =
        operations.stream()
            .filter(operation -> history.process(operation.invocation()) == 9)
            .findFirst()
            .orElseThrow();
    List<TimedOperation> kept =
        operations.stream()
            .filter(operation -> operation.invocation() < blocked.completion())
            .map(o -> o.completion() <= blocked.completion() ? o : o.asIndeterminate())
            .toList();
    List<TimedOperation> all = OneKey.first(model, history).all(Limits.NONE);
    OperationFormatter wording = new OperationFormatter(history, model, true);
    return RegisterAnomalies.find(model, new ModelViolation(kept, blocked, all, wording));
  }
}
