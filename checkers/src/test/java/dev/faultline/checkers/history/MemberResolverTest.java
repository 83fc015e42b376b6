package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What others call the members of their events must not make a verdict wrong. */
class MemberResolverTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "result",
        "ret",
        "output",
        "Response",
        "reply",
        "returned",
        "return",
        "answer",
        "got",
        "return_value",
        "res"
      })
  void anAnswerMayHaveAMemberOfItsOwn(String name) throws IOException {
    for (String read : List.of("\"value\":null,", "\"value\":\"x\",", "")) {
      History history =
          read(
              """
              {"process":0,"type":"invoke","f":"write","value":1}
              {"process":0,"type":"ok","f":"write","value":1,"NAME":"OK"}
              {"process":1,"type":"invoke","f":"read",VALUE"NAME":null}
              {"process":1,"type":"ok","f":"read",VALUE"NAME":1}
              """
                  .replace("NAME", name)
                  .replace("VALUE", read));
      assertThat(history.value(1)).as("what was written").isEqualTo(Json.of(1));
      assertThat(history.value(3)).as(read).isEqualTo(Json.of(1));
      assertThat(history.doubt()).isEmpty();
    }
    History edn =
        read(
            "{:process 1 :type :invoke :f :read}\n{:process 1 :type :ok :f :read :%s [1 2]}"
                .formatted(name));
    assertThat(edn.value(1)).isEqualTo(JsonReader.parse("[1,2]"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"k", "path", "topic", "register", "Key", "object", "variable", "lock"})
  void aKeyMayBeCalledOtherwise(String name) throws IOException {
    String event = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"";
    assertThat(read(event + name + "\":\"a\"}\n").key(0)).isEqualTo("a");
    assertThat(read("{:process 0 :type :invoke :f :read :%s :a}".formatted(name)).key(0))
        .isEqualTo("a");
    String record = "{\"client\":1,\"op\":\"read\",\"call\":1,\"return\":2,\"";
    assertThat(read(record + name + "\":\"a\"}").key(0)).isEqualTo("a");
  }

  @Test
  void functionArgumentsAndAnswerMayStandAsInAProgram() throws IOException {
    History history =
        read(
            """
            {"process":0,"type":"invoke","op":{"method":"put","args":["x",1]}}
            {"process":0,"type":"ok","op":{"method":"put","args":["x",1]},"ret":"OK"}
            {"process":1,"type":"invoke","op":{"method":"get","args":["y"]}}
            {"process":1,"type":"ok","op":{"method":"get","args":["y"]},"ret":null}
            {"process":1,"type":"invoke","op":{"method":"get","args":["x"]}}
            {"process":1,"type":"ok","op":{"method":"get","args":["x"]},"ret":{"value":1,"took":3}}
            """);
    assertThat(IntStream.range(0, 6).mapToObj(history::key))
        .containsExactly("x", "x", "y", "y", "x", "x");
    assertThat(IntStream.range(0, 6).mapToObj(history::value))
        .containsExactly(Json.of(1), Json.of(1), Json.NULL, Json.NULL, Json.NULL, Json.of(1));
  }

  @Test
  void severalMembersMayNameOneObject() throws IOException {
    String read =
        "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"topic\":\"a\",\"partition\":3}\n";
    assertThat(read(read).key(0)).isEqualTo("[\"a\",3]");
  }

  @Test
  void shortAndLongNamesMeanTheSame() throws IOException {
    for (String event :
        List.of(
            "{\"p\":3,\"type\":\"invoke\",\"f\":\"write\",\"k\":\"x\",\"v\":1,\"t\":5}",
            "{\"worker\":3,\"event\":\"invoke\",\"type\":\"write\",\"key\":\"x\",\"arg\":1,\"ts\":5}",
            "{\"client_id\":3,\"Type\":\"Invoke\",\"Op\":\"write\",\"Key\":\"x\",\"Val\":1,"
                + "\"timestamp\":5}")) {
      assertThat(read(event + "\n").event(0))
          .as(event)
          .isEqualTo(new Event(5, 3, EventType.INVOKE, "write", "x", Json.of(1), null, null, null));
    }
  }

  /** A key that is not known for one would have the operations of all keys mixed. */
  @Test
  void anUnknownMemberMakesTheVerdictUnknown() throws IOException {
    String events =
        """
        {"process":0,"type":"invoke","f":"write","zone":"a","value":1}
        {"process":0,"type":"ok","f":"write","zone":"a","value":1}
        {"process":1,"type":"invoke","f":"read","zone":"b","value":null}
        {"process":1,"type":"ok","f":"read","zone":"b","value":null}
        """;
    String edn = events.replaceAll("\"(\\w+)\":", ":$1 ").replace(",", " ").replace("null", "nil");
    for (String text : List.of(events, edn)) {
      assertThat(judge(text, Map.of()).summary()).contains("\"zone\"", "--member zone=key");
      assertThat(judge(text, Map.of("zone", EventMember.KEY)).verdict().word()).isEqualTo("VALID");
      assertThat(judge(text, Map.of("zone", EventMember.IGNORED)).verdict().word())
          .isEqualTo("INVALID");
    }
  }

  @Test
  void anAnswerThatIsNotUnderstoodLeavesTheVerdictOpen() throws IOException {
    String events =
        """
        {"process":0,"type":"invoke","f":"write","value":1}
        {"process":0,"type":"ok","f":"write"}
        {"process":1,"type":"invoke","f":"read"}
        {"process":1,"type":"ok","f":"read","saw":1}
        """;
    assertThat(judge(events, Map.of()).summary()).contains("--member saw=");
    assertThat(judge(events, Map.of("saw", EventMember.RESULT)).verdict().word())
        .isEqualTo("VALID");
    String record =
        """
        {"client":0,"op":"write","value":1,"call":1,"return":2}
        {"client":1,"op":"read","saw":1,"call":3,"return":4}
        """;
    assertThat(judge(record, Map.of()).summary()).contains("--member saw=");
    assertThat(judge(record, Map.of("saw", EventMember.RESULT)).verdict().word())
        .isEqualTo("VALID");
  }

  /** What describes, is the same everywhere, or another one for each operation, costs nothing. */
  @Test
  void uninformativeMembersDoNotAffectTheVerdict() throws IOException {
    StringBuilder events = new StringBuilder();
    for (int i = 0; i < 20; i++) {
      String same =
          "\"process\":%d,\"f\":\"write\",\"value\":%d,\"suite\":\"a\",\"ticket\":\"q%d\""
              .formatted(i % 3, i, i);
      events
          .append("{\"type\":\"invoke\",\"host\":\"h%d\",%s}\n".formatted(i % 2, same))
          .append(
              "{\"type\":\"ok\",\"latency_ms\":%d,\"rtt\":0.%d,\"thread_name\":\"t%d\",%s}\n"
                  .formatted(i % 4, 3 + i % 5, i % 3, same));
    }
    events.append(
        """
        {"process":0,"type":"invoke","f":"read","value":null,"suite":"a","ticket":"r","debug":{"x":1}}
        {"process":0,"type":"ok","f":"read","value":19,"ticket":"r","suite":"a","tries":3}
        """);
    assertThat(judge(events.toString(), Map.of()).verdict().word()).isEqualTo("VALID");
  }

  /** Generators of Jepsen take one key after the other. */
  @Test
  void keysThatOnlyGrowCount() throws IOException {
    StringBuilder reads = new StringBuilder();
    for (int i = 0; i < 40; i++) {
      reads.append(
          "{\"process\":%d,\"type\":\"invoke\",\"f\":\"read\",\"shard\":%d}\n".formatted(i, i / 2));
    }
    assertThat(read(reads.toString()).doubt()).isPresent();
  }

  /** An operation that was refused may be called ok because it was answered. */
  @Test
  void aStatusThatDiffersCounts() throws IOException {
    String write =
        """
        {"process":0,"type":"invoke","f":"write","value":1}
        {"process":0,"type":"ok","f":"write","value":1,"status":%s}
        """;
    assertThat(read(write.formatted(200) + write.formatted(204)).doubt()).isEmpty();
    assertThat(read(write.formatted(200) + write.formatted(503)).type(3)).isEqualTo(EventType.INFO);
    assertThat(read(write.formatted("\"done\"") + write.formatted("\"moved\"")).doubt())
        .isPresent();
  }

  /** These end like a time, a measure or an identity, and may be keys. */
  @ParameterizedTest
  @ValueSource(
      strings = {"items", "columns", "format", "tenant_id", "cellId", "slot_index", "file"})
  void membersThatOnlyLookDescriptiveRaiseDoubt(String name) throws IOException {
    String event = "{\"process\":0,\"type\":\"%s\",\"f\":\"read\",\"value\":null,\"%s\":\"%s\"}\n";
    StringBuilder reads = new StringBuilder();
    for (String value : List.of("a", "b", "a")) {
      reads
          .append(event.formatted("invoke", name, value))
          .append(event.formatted("ok", name, value));
    }
    assertThat(read(reads.toString()).doubt()).isPresent();
  }

  /** A remark beside a value is one; without a value it may be what was meant. */
  @Test
  void aRemarkMayBeTheValue() throws IOException {
    String remarked =
        """
        {:process 0 :type :invoke :f :enqueue :value %1$s :message "a"}
        {:process 0 :type :ok :f :enqueue :value %1$s :message "a"}
        {:process 0 :type :invoke :f :enqueue :value %2$s :message "b"}
        {:process 0 :type :ok :f :enqueue :value %2$s :message "b"}
        """;
    assertThat(read(remarked.formatted("1", "2")).doubt()).isEmpty();
    assertThat(read(remarked.formatted("nil", "nil")).doubt()).isPresent();
  }

  @Test
  void aCompletionIsUnderstoodByItsInvocation() throws IOException {
    History history =
        read(
            """
            {"process":0,"type":"invoke","f":"enqueue"}
            {"process":0,"type":"ok","value":"a"}
            {"process":0,"type":"invoke","f":"write","value":2}
            {"process":0,"type":"ok","f":"write","value":false}
            {"process":0,"type":"invoke","f":"write","value":false}
            {"process":0,"type":"ok","f":"write","value":false}
            {"process":0,"type":"invoke","f":"cas","value":[1,2]}
            {"process":0,"type":"ok","f":"cas","value":[1,2],"error":"timeout"}
            {"process":0,"type":"invoke","f":"cas","old":1,"new":2}
            {"process":0,"type":"ok","f":"cas","success":false,"error":""}
            """);
    assertThat(history.f(1)).isEqualTo("enqueue");
    assertThat(history.value(0)).as("told at the end").isEqualTo(Json.of("a"));
    assertThat(history.type(3)).as("answered false").isEqualTo(EventType.INFO);
    assertThat(history.type(5)).as("repeats its argument").isEqualTo(EventType.OK);
    assertThat(history.type(7)).as("has an error").isEqualTo(EventType.INFO);
    assertThat(history.value(8)).isEqualTo(JsonReader.parse("[1,2]"));
    assertThat(history.type(9)).isEqualTo(EventType.OK);
    assertThat(history.value(9)).as("refused").isEqualTo(Json.of(false));
  }

  /** What an operation without an answer wrote may be what a read found. */
  @Test
  void anIndeterminateWriteOfAnUnknownValueMakesAViolationUnknown() throws IOException {
    String lost =
        """
        {:process 0 :type :invoke :f :enqueue :value nil}
        {:process 0 :type :ok :f :enqueue :value 1}
        {:process 1 :type :invoke :f :enqueue :value nil}
        {:process 1 :type :info :f :enqueue :value nil}
        {:process 2 :type :invoke :f :dequeue :value nil}
        {:process 2 :type :ok :f :dequeue :value %d}
        """;
    assertThat(judge(lost.formatted(1), Map.of()).verdict().word()).isEqualTo("VALID");
    assertThat(judge(lost.formatted(2), Map.of()).summary())
        .contains("1 operation of unknown outcome may have written a value");
  }

  @Test
  void concurrentOperationsOfOneProcessAreMatchedByTheirIds() throws IOException {
    History history =
        read(
            """
            {"process":0,"type":"invoke","f":"write","value":1,"id":"a"}
            {"process":0,"type":"invoke","f":"write","value":2,"id":"b"}
            {"process":0,"type":"ok","f":"write","id":"a"}
            {"process":0,"type":"invoke","f":"write","value":3,"id":"c"}
            {"process":0,"type":"ok","f":"write","id":"b"}
            {"process":0,"type":"ok","f":"write","id":"c"}
            """);
    assertThat(IntStream.range(0, 6).map(history::counterpart)).containsExactly(2, 4, 0, 5, 1, 3);
    assertThat(history.processName(history.process(1))).isEqualTo("0 (2)");
    String threads =
        """
        {"client":7,"thread":1,"type":"invoke","f":"read"}
        {"client":7,"thread":2,"type":"invoke","f":"read"}
        {"client":7,"thread":1,"type":"ok","f":"read"}
        """;
    assertThat(read(threads).counterpart(2)).isZero();
    assertThatThrownBy(() -> read(threads.replaceAll("\"thread\":.,", "")))
        .hasMessageContaining("process 7 invokes again");
  }

  @Test
  void timesMayBeDatesOrHaveFractions() throws IOException {
    String read = "{\"process\":%d,\"type\":\"invoke\",\"f\":\"read\",\"time\":%s}\n";
    for (List<String> times :
        List.of(
            List.of("\"2026-03-04T05:06:07.100Z\"", "\"2026-03-04T05:06:07.350Z\""),
            List.of("\"2026-03-04 05:06:07.1\"", "\"2026-03-04 05:06:07.35\""),
            List.of("\"2026-03-04T05:06:07.1+01:00\"", "\"2026-03-04T04:06:07.35Z\""),
            List.of("1700000000.5", "1700000000.75"),
            List.of("1700000000000.5", "1700000000250.5"))) {
      History history =
          read(read.formatted(0, times.getFirst()) + read.formatted(1, times.getLast()));
      assertThat(history.timeNanos(0)).as(times.toString()).isZero();
      assertThat(history.timeNanos(1)).as(times.toString()).isEqualTo(250_000_000);
    }
    assertThatThrownBy(() -> read(read.formatted(0, "\"noon\"")))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("time is \"noon\"; it must be an integer, in nanoseconds, or a date");
  }

  @Test
  void aKeyMayStandInAMapOrAlone() throws IOException {
    History history =
        read(
            """
            {:type :invoke, :f :write, :value {:key "a" :value 1}, :process 0}
            {:type :ok, :f :write, :value {:key "a" :value 1}, :process 0}
            {:type :invoke, :f :read, :value "b", :process 1}
            {:type :ok, :f :read, :value {:key "b" :value nil}, :process 1}
            {:type :invoke, :f :read, :value "a", :process 1}
            {:type :ok, :f :read, :value 1, :process 1}
            """);
    assertThat(IntStream.range(0, 6).mapToObj(history::key))
        .containsExactly("a", "a", "b", "b", "a", "a");
    assertThat(IntStream.range(0, 6).mapToObj(history::value))
        .containsExactly(Json.of(1), Json.of(1), Json.NULL, Json.NULL, Json.NULL, Json.of(1));
  }

  /** Before the first event and after the last one there may be a word about the run. */
  @Test
  void aLineAboutTheRunIsNoEvent() throws IOException {
    String about = "{\"version\":1,\"seed\":42,\"workload\":\"register\"}\n";
    String read = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n";
    assertThat(read(about + read + about).size()).isOne();
    assertThatThrownBy(() -> read(read + about + read.replace('0', '1')))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":2:1: member \"process\" is missing");
    assertThatThrownBy(() -> read(about)).hasMessageContaining(":1:1: member \"process\"");
  }

  @Test
  void oneRecordPerOperationGivesTheSameHistory() throws IOException {
    History history =
        read(
            """
            {"client":1,"op":"write","key":"x","value":1,"call":1,"return":2}
            {"client":2,"op":"read","key":"x","value":1,"call":3,"return":4}
            {"client":2,"op":"write","key":"x","value":2,"call":5,"return":6,"error":"timeout"}
            {"client":3,"op":"write","key":"x","value":3,"call":7}
            """);
    assertThat(history.size()).isEqualTo(7);
    assertThat(history.value(2)).isEqualTo(Json.NULL);
    assertThat(history.value(3)).isEqualTo(Json.of(1));
    assertThat(history.type(5)).isEqualTo(EventType.INFO);
    assertThat(history.counterpart(6)).isEqualTo(-1);
    String missing =
        "{\"Input\":{\"op\":\"get\",\"key\":\"x\",\"value\":\"\"},\"Call\":1,\"Output\":null,\"Return\":2}";
    assertThat(read(missing).value(1)).as("a missing key").isEqualTo(Json.NULL);
  }

  private CheckResult judge(String content, Map<String, EventMember> told) throws IOException {
    return new AutomaticChecker().check(read(content, told), Budget.standard());
  }

  private History read(String content) throws IOException {
    return read(content, Map.of());
  }

  private History read(String content, Map<String, EventMember> told) throws IOException {
    return HistoryImport.read(
        Files.writeString(directory.resolve("h"), content),
        Optional.empty(),
        Optional.empty(),
        told);
  }
}
