package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How operations are named, and when they happened. */
class OperationFormatterTest {

  @Test
  void operationsOfARegisterAreNamedByWhatTheyDid() {
    Script script = new Script().did(0, "write", "1").did(1, "cas", "[1,2]").did(2, "read", "2");
    script.invoke(3, "cas", "[3,4]").fail(3, "compare-failed").invoke(4, "read", "null").ok(4);
    assertThat(done("cas-register", script))
        .containsExactly(
            "client 0 wrote k=1 at 0.001 s",
            "client 1 changed k from 1 to 2 at 0.003 s",
            "client 2 read k=2 at 0.005 s",
            "client 3 was told that k was not 3 at 0.007 s",
            "client 4 read k as empty at 0.009 s");
    assertThat(written("cas-register", script)).startsWith("k=1", "k=2");
  }

  @Test
  void operationsOfOtherObjectsAreNamedByTheirCalls() {
    Script script = new Script().did(0, "add", "1").invoke(1, "add-and-get", "2").ok(1, "3");
    script.did(2, "read", "null", "3").invoke(3, "add", "4").info(3);
    assertThat(done("counter", script))
        .containsExactly(
            "client 0 called add 1 at 0.001 s",
            "client 1 called add-and-get 2 and got 3 at 0.003 s",
            "client 2 read 3 at 0.005 s",
            "client 3 called add 4 at 0.007 s");
    assertThat(done("mutex", new Script().did(5, "acquire", "null")))
        .containsExactly("client 5 called acquire at 0.001 s");
  }

  @Test
  void longValuesAreCutShort() {
    String hundredAndEighteen = "x".repeat(118);
    assertThat(OperationFormatter.abbreviatedJson(Json.of(hundredAndEighteen)))
        .isEqualTo("\"" + hundredAndEighteen + "\"");
    assertThat(OperationFormatter.abbreviatedJson(Json.of(hundredAndEighteen + "y")))
        .isEqualTo("\"" + hundredAndEighteen + "y… (121 characters)");
  }

  @Test
  void spansGoFromACompletionToAnInvocation() {
    Script script = new Script().did(0, "write", "1").at(20).did(1, "read", "1");
    History history = script.history();
    List<TimedOperation> operations = OneKey.operations(script);
    OperationFormatter wording = new OperationFormatter(history, OneKey.model("register"), true);
    assertThat(between(wording, operations.get(0), operations.get(1))).isEqualTo("18 ms");
    assertThat(wording.describeAt(operations.get(1).invocation(), "tried"))
        .endsWith("tried at 0.020 s");
    assertThat(wording.describeFailure(operations.get(1))).endsWith(" at 0.021 s");
  }

  @Test
  void whereThereAreNoTimesPlacesHaveToDo() {
    HistoryBuilder builder = new HistoryBuilder();
    for (int process = 0; process < 3; process++) {
      for (EventType type : List.of(EventType.INVOKE, EventType.OK)) {
        builder.append(new Event(0, process, type, "write", "k", Json.of(1), null, null, null));
      }
    }
    History history = builder.build();
    Model<?> model = OneKey.model("register");
    List<TimedOperation> operations = OneKey.operations(model, history);
    OperationFormatter wording = new OperationFormatter(history, model, true);
    assertThat(wording.describe(operations.get(1))).isEqualTo("client 1 wrote k=1 at #2");
    assertThat(between(wording, operations.get(0), operations.get(1))).isEqualTo("1 event");
    assertThat(between(wording, operations.get(0), operations.get(2))).isEqualTo("3 events");
  }

  @Test
  void failuresAreNamedByTheirCodes() {
    Script script = new Script().invoke(0, "write", "1").fail(0, "unavailable");
    script.did(1, "write", "2");
    History history = script.history();
    Model<?> model = OneKey.model("register");
    List<TimedOperation> all = OneKey.first(model, history).all(Limits.NONE);
    OperationFormatter wording = new OperationFormatter(history, model, true);
    assertThat(wording.describeFailure(all.getFirst())).endsWith(" with error unavailable");
    assertThat(wording.describeFailure(all.getLast())).isEqualTo("failed at 0.004 s");
  }

  private static String between(
      OperationFormatter wording, TimedOperation first, TimedOperation second) {
    return wording.timeBetween(first.completion(), second.invocation());
  }

  private static List<String> done(String model, Script script) {
    OperationFormatter wording =
        new OperationFormatter(script.history(), OneKey.model(model), true);
    return OneKey.operations(model, script).stream().map(wording::describe).toList();
  }

  private static List<String> written(String model, Script script) {
    OperationFormatter wording =
        new OperationFormatter(script.history(), OneKey.model(model), true);
    return OneKey.operations(model, script).stream().map(wording::describeWrite).toList();
  }
}
