package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MappingProposalTest {
  @TempDir Path directory;

  private static String propose(ForeignFile file) throws IOException {
    return MappingProposal.of(file.path(), Optional.empty(), null);
  }

  /** Answers the questions as a user with a plain register would. */
  private static String complete(String proposal) {
    return proposal
        .replace("model: ?", "model: register")
        .replace("result: ?", "result: none")
        .replace("is: ?", "is: absent")
        .replace("- ? ", "- ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        {"seed":1,"ops":[
        {"worker":0,"Input":{"Op":"put","Key":"a","Value":1},"start_us":1,"end_us":2,"status":"ok","rtt":1},
        {"worker":0,"Input":{"Op":"get","Key":"a"},"start_us":3,"end_us":4,"status":"not_found","rtt":1}]}
        """,
        """
        {"run":{"config":{"nodes":[{"id":1}]},"calls":{"history":[
        {"worker":0,"op":"put","key":"a","value":1,"start_us":1,"end_us":2,"status":"ok"},
        {"worker":0,"op":"get","key":"a","start_us":3,"end_us":4,"status":"not_found"}]}}}
        """,
        """
        Results of Monday
        Thread;Method;K;Val;Got;Begin;Finish;Remark
        1;set;a;x;;1,5;2,5;first
        1;get;a;;y;3,5;4,5;
        """,
        """
        12:00 INFO {"p":"a","phase":"call","op":"write","v":1,"id":1,"ts":10}
        12:00 INFO starting
        12:00 INFO {"p":"a","phase":"return","op":"write","id":1,"ts":20}
        12:00 INFO {"p":"a","phase":"call","op":"read","id":2,"ts":30}
        12:00 INFO {"p":"a","phase":"return","op":"read","result":2,"id":2,"ts":40}
        """,
        """
        # Load test
        start=1 end=2 worker=a op=put value=1
        start=3 end=4 worker=a op=get value=2
        """,
        """
        time=1 worker=a phase=call op=put value=1
        time=2 worker=a phase=return op=put
        time=3 worker=a phase=call op=get
        time=4 worker=a phase=return op=get value=2
        """,
        """
        {:process 0 :type :invoke :f :write :value 1 :mood :calm}
        {:process 0 :type :ok :f :write :value 1}
        {:process 0 :type :invoke :f :read}
        {:process 0 :type :ok :f :read :value nil}
        """
      })
  void aFewAnswersLeadToTheVerdict(String history) throws IOException {
    ForeignFile file = ForeignFile.of(directory, "history", history);
    String proposal = propose(file);

    assertThatThrownBy(file::read)
        .isInstanceOfSatisfying(
            HistoryFormatException.class, e -> assertThat(e.needsMapping()).isTrue());
    assertThatThrownBy(() -> file.read(proposal)).hasMessageContaining("replace the ?");
    assertThat(file.judged(complete(proposal))).as(proposal).startsWith("INVALID");
  }

  @Test
  void anArgumentThatNoNameSuggestsIsAQuestion() throws IOException {
    String row = "{\"op\":\"put\",\"body\":1,\"call\":1,\"return\":2}";

    assertThat(propose(ForeignFile.of(directory, "history", row))).contains("put, argument: ?");
  }

  @Test
  void theResultsOfUpdatesAndOtherFieldsAreLeftToTheUser() throws IOException {
    ForeignFile file =
        ForeignFile.of(
            directory,
            "history",
            """
            {"op":"put","value":1,"result":0,"nx":true,"call":1,"return":2}
            {"op":"get","result":1,"call":3,"return":4}
            """);

    assertThat(propose(file))
        .contains("model: ?", "f: put, argument: .value, result: ?}", "  - ? .nx\n")
        .contains("f: get, result: .result}");
  }

  @Test
  void aListOfArgumentsIsLeftToTheUser() throws IOException {
    String rows =
        """
        {"op":"enqueue","args":["a"],"call":1,"return":2}
        {"op":"dequeue","args":[],"call":3,"return":4}
        """;

    assertThat(propose(ForeignFile.of(directory, "history", rows)))
        .contains("f: enqueue, argument: ?,", "f: dequeue, result: ?}", "- ? .args");
  }

  @Test
  void usersTextStaysText() throws IOException {
    ForeignFile file =
        ForeignFile.of(
            directory,
            "history",
            """
            {"op":"a}, f: x} #","value":1,"call":1,"return":2,"odd: [name] #\\n":1}
            """);

    String proposal = complete(propose(file)).replace("f: ?", "f: write");
    assertThat(file.read(proposal).f(0)).isEqualTo("write");
  }
}
