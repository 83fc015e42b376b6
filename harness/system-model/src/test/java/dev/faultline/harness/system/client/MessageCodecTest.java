package dev.faultline.harness.system.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.ObjectOperation;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages are those of {@code docs/reference/client-protocol.md}. */
class MessageCodecTest {

  private static Operation operation(String name) {
    return switch (name) {
      case "read" -> new Operation.Read("k");
      case "write" -> new Operation.Write("k", 1);
      case "cas" -> new Operation.CompareAndSet("k", 1, 2);
      case "txn" -> new Operation.Transaction(List.of(new MicroOperation.ReadList("k")), false);
      case "add" ->
          ObjectOperation.change(
              "add", "k", Json.of(3), _ -> new StoredOperation.Effect.Seen(Json.NULL));
      case "dequeue" -> new QueueOperation.Dequeue("k");
      case "send" -> new LogOperation.Send("k", 7);
      case "poll" -> new LogOperation.Poll(new TreeMap<>(Map.of("k", 2L)));
      case "order" -> new NamedOperation.Change("own", Map.of("id", "7"));
      default -> new NamedOperation.RuleQuery("own", "each order.id exactly once", "");
    };
  }

  private static MessageCodec.Exchange exchange(ProgramWorkload workload, String name) {
    return new MessageCodec(
            workload, Map.of("own", new CustomMessage("mine", Map.of("number", "n"))), "p/")
        .exchange(operation(name));
  }

  private static Outcome outcome(
      ProgramWorkload workload, String name, String type, String fields) {
    Json.Obj body = ((Json.Obj) JsonReader.parse(fields)).with("type", Json.of(type));
    return exchange(workload, name).outcome(operation(name), new Reply(body.members()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          REGISTER | read    | {"key":"p/k"}                 | {"value":"4"}              | 4
          REGISTER | cas     | {"key":"p/k","from":1,"to":2} | {}                         | [1,2]
          APPEND   | txn     | {"txn":[["r","p/k",null]]}    | {"txn":[["r","p/k",null]]} | [["r","k",[]]]
          APPEND   | read    | {"txn":[["r","p/k",null]]}    | {"txn":[["r","p/k",[]]]}   | null
          SET      | add     | {"key":"p/k","element":3}     | {}                         | 3
          COUNTER  | add     | {"key":"p/k","delta":3}       | {}                         | 3
          QUEUE    | dequeue | {"key":"p/k"}                 | {"value":null}             | null
          LOG      | send    | {"key":"p/k","msg":7}         | {"offset":2}               | [["send","k",[2,7]]]
          LOG      | poll    | {"offsets":{"p/k":2}}         | {"msgs":{"p/k":[[2,7]]}}   | [["poll",{"k":[[2,7]]}]]
          LOG      | poll    | {"offsets":{"p/k":2}}         | {"msgs":{"p/k":[]}}        | [["poll",{}]]
          RULES    | order   | {"id":7}                      | {"n":"a1"}                 | {"id":7,"number":"a1"}
          RULES    | list    | {}                            | {"value":["7",8.0,"a"]}    | [7,8,"a"]
          """)
  void prefixesKeysInMessagesButNotInTheHistory(
      ProgramWorkload workload, String name, String request, String reply, String recorded) {
    assertThat(JsonWriter.toString(exchange(workload, name).request().fields())).isEqualTo(request);
    assertThat(outcome(workload, name, "ok", reply))
        .isEqualTo(new Outcome.Ok(JsonReader.parse(recorded), null));
  }

  @ParameterizedTest
  @CsvSource({
    "write, 0, Info, timeout",
    "write, 13, Info, crash",
    "write, 1000, Info, error-1000",
    "write, 11, Fail, temporarily-unavailable",
    "write, 22, Fail, precondition-failed",
    "cas, 20, Fail, compare-failed",
    "cas, 22, Fail, compare-failed",
    "cas, 30, Fail, txn-conflict",
    "read, 13, Fail, crash",
    "read, 20, Ok, Null"
  })
  void classifiesErrors(String name, int code, String kind, String detail) {
    assertThat(outcome(ProgramWorkload.REGISTER, name, "error", "{\"code\":" + code + "}"))
        .asString()
        .startsWith(kind)
        .contains(detail);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          REGISTER | read | {}                     | without 'value'
          REGISTER | read | {"value":"ERR"}        | instead of an integer
          APPEND   | txn  | {"txn":[]}             | an array of length 1
          APPEND   | txn  | {"txn":[["r","x",[]]]} | the result of
          LOG      | poll | {"msgs":{"x":[]}}      | one of the polled keys
          RULES    | order | {"n":null}            | a value for
          RULES    | list | {"value":[{"id":1}]}   | a number or a string
          """)
  void keepsMalformedResultsOutOfTheHistory(
      ProgramWorkload workload, String name, String reply, String message) {
    assertThatThrownBy(() -> outcome(workload, name, "ok", reply))
        .isInstanceOf(InvalidReplyException.class)
        .hasMessageContaining(message);
  }
}
