package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventOrderResolverTest {

  /** Both events of the second write were written when it was over. */
  private static final String WRITTEN_LATE =
      """
      {:process 0, :type :invoke, :f :write, :value 1, :time 1000000}
      {:process 0, :type :ok, :f :write, :value 1, :time 2000000}
      {:process 1, :type :invoke, :f :write, :value 2, :time 3000000}
      {:process 1, :type :ok, :f :write, :value 2, :time 900000000}
      {:process 2, :type :invoke, :f :read, :value nil, :time 4000000}
      {:process 2, :type :ok, :f :read, :value 1, :time 5000000}
      """;

  @TempDir Path directory;

  @Test
  void nothingIsProvedByAnOrderThatMayBeWrong() throws IOException {
    CheckResult result = check(read(WRITTEN_LATE, Optional.empty()));
    assertThat(result.verdict().word()).isEqualTo("UNKNOWN");
    assertThat(result.summary())
        .isEqualTo(
            "line 5: time goes back from 0.900 s to 0.004 s; the history is INVALID in file order and VALID in timestamp order; choose with --ordered-by file or"
                + " --ordered-by time");
    assertThat(check(read(WRITTEN_LATE, Optional.of(EventOrder.FILE))).verdict().word())
        .isEqualTo("INVALID");
    assertThat(check(read(WRITTEN_LATE, Optional.of(EventOrder.TIME))).verdict().word())
        .isEqualTo("VALID");
  }

  @Test
  void aVerdictThatHoldsInBothOrdersIsDefinite() throws IOException {
    String neverWritten = WRITTEN_LATE.replace(":f :read, :value 1", ":f :read, :value 7");
    assertThat(check(read(neverWritten, Optional.empty())).verdict().word()).isEqualTo("INVALID");
    String latest = WRITTEN_LATE.replace(":f :read, :value 1", ":f :read, :value 2");
    assertThat(check(read(latest, Optional.empty())).verdict().word()).isEqualTo("VALID");
  }

  @Test
  void ourOwnFormatIsTreatedAlike() throws IOException {
    String lines =
        WRITTEN_LATE
            .replaceAll(" :(invoke|ok|write|read)", " \"$1\"")
            .replaceAll(":(process|type|f|value|time)", "\"$1\":")
            .replace("nil", "null");
    assertThat(check(read(lines, Optional.empty())).summary()).startsWith("line 5: time goes back");
    assertThat(check(read(lines, Optional.of(EventOrder.TIME))).verdict().word())
        .isEqualTo("VALID");
  }

  /** A client that does not wait for its answers, whose calls are written when they are over. */
  @Test
  void pipelinedOperationsOfOneProcessAreConcurrent() throws IOException {
    String pipelined =
        """
        {:process 0, :type :invoke, :f :write, :value 2, :time 2}
        {:process 0, :type :ok, :f :write, :value 2, :time 3}
        {:process 0, :type :invoke, :f :write, :value 1, :time 1}
        {:process 0, :type :ok, :f :write, :value 1, :time 4}
        {:process 1, :type :invoke, :f :read, :value nil, :time 5}
        {:process 1, :type :ok, :f :read, :value 2, :time 6}
        """;
    assertThat(check(read(pipelined, Optional.empty())).verdict().word()).isEqualTo("UNKNOWN");
    History timed = read(pipelined, Optional.of(EventOrder.TIME));
    assertThat(timed.process(1)).isNotEqualTo(timed.process(0));
    assertThat(check(timed).verdict().word()).isEqualTo("VALID");
  }

  @Test
  void inconsistentTimestampsAreKeptButNotUsed() throws IOException {
    History history =
        read(
            """
            {:process 0, :type :invoke, :f :write, :value 1, :time 9}
            {:process 0, :type :ok, :f :write, :value 1, :time 4}
            """,
            Optional.empty());
    assertThat(history.hasTimes()).isFalse();
    assertThat(history.timeNanos(0)).isZero();
    assertThat(history.recordedNanos(0)).isEqualTo(9);
    assertThat(history.recordedNanos(1)).isEqualTo(4);
    assertThat(history.otherOrder()).isEmpty();
  }

  /** Which of two invocations came first has no meaning as long as neither is over. */
  @Test
  void timesThatGoBackAmongInvocationsLeaveNoDoubt() throws IOException {
    History history =
        read(
            """
            {:process 0, :type :invoke, :f :write, :value 1, :time 9}
            {:process 1, :type :invoke, :f :write, :value 2, :time 8}
            {:process 0, :type :ok, :f :write, :value 1, :time 11}
            {:process 1, :type :ok, :f :write, :value 2, :time 10}
            {:process 1, :type :invoke, :f :read, :value nil, :time 12}
            """,
            Optional.empty());
    assertThat(history.otherOrder()).isEmpty();
  }

  @Test
  void eventsWithEqualTimestampsAreConcurrent() throws IOException {
    History history =
        read(
            """
            {:process 0, :type :invoke, :f :write, :value 1, :time 1}
            {:process 0, :type :ok, :f :write, :value 1, :time 5}
            {:process 0, :type :invoke, :f :write, :value 3, :time 5}
            {:process 1, :type :invoke, :f :read, :value nil, :time 5}
            {:process 0, :type :ok, :f :write, :value 3, :time 5}
            {:process 1, :type :ok, :f :read, :value nil, :time 6}
            """,
            Optional.of(EventOrder.TIME));
    assertThat(List.of(history.process(0), history.process(1), history.process(2)))
        .containsExactly(0, 1, 0);
    assertThat(history.type(4)).isEqualTo(EventType.OK);
    assertThat(check(history).verdict().word()).isEqualTo("VALID");
  }

  /** Lines of one process at one time, between which the file has an earlier one. */
  @Test
  void linesInAnyOrderAreReadByTheirTimes() throws IOException {
    History history =
        read(
            """
            {:process 0, :type :ok, :f :write, :value 1, :time 12}
            {:process 0, :type :invoke, :f :write, :value 1, :time 8}
            {:process 0, :type :invoke, :f :read, :value nil, :time 12}
            """,
            Optional.of(EventOrder.TIME));
    assertThat(List.of(history.type(0), history.type(1), history.type(2)))
        .containsExactly(EventType.INVOKE, EventType.OK, EventType.INVOKE);
  }

  private static CheckResult check(History history) {
    return new LinearizabilityChecker(Models.named("register").orElseThrow())
        .check(history, Budget.standard());
  }

  private History read(String content, Optional<EventOrder> order) throws IOException {
    return HistoryImport.read(
        Files.writeString(directory.resolve("h"), content), Optional.empty(), order);
  }
}
