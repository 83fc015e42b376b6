package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Revisions put what etcd answered in a row; what was lost goes where it is missing. */
class LostTransactionsTest {

  private static final String ORDERED = "ordered";
  private static final String NOT_LINEARIZABLE = "no order";

  private final EtcdKv model = new EtcdKv();
  private final List<TimedOperation> operations = new ArrayList<>();

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(doubles = {0.01, 0.1, 0.2})
  void decidesWhereAnswersWereLost(double lost) {
    for (int seed = 0; seed < 10; seed++) {
      List<TimedOperation> honest = LongHistories.of(model, 400, 12, lost, new Random(seed));
      assertThat(decided(honest)).as("seed " + seed).isInstanceOf(SearchResult.Linearizable.class);
      assertThat(decided(withOnePutTooMany(honest)))
          .as("seed " + seed)
          .isInstanceOf(SearchResult.NotLinearizable.class);
    }
  }

  /** Lets the last get that found something find a version that nobody can have reached. */
  private static List<TimedOperation> withOnePutTooMany(List<TimedOperation> honest) {
    List<TimedOperation> spoilt = new ArrayList<>(honest);
    for (int i = honest.size() - 1; i >= 0; i--) {
      Call call = honest.get(i).call();
      EtcdKv.Entry found =
          call.answer() == Call.Answer.OK
              ? EtcdKv.entry(EtcdKv.responses(call).getFirst().value())
              : null;
      if (found != null) {
        Json seen = Json.array(found.value(), Json.of(honest.size()), Json.of(found.modRevision()));
        EtcdKv.Step part = EtcdKv.parseSteps(call).getFirst();
        Json answer = Json.array(Json.array(Json.of(part.function()), part.key(), seen));
        Json result = Json.array(EtcdKv.revision(call), answer);
        spoilt.set(
            i,
            new TimedOperation(
                honest.get(i).invocation(),
                honest.get(i).completion(),
                new Call(call.f(), call.argument(), result, Call.Answer.OK)));
        return spoilt;
      }
    }
    throw new AssertionError("nobody found anything");
  }

  @Test
  void anUnreportedRevisionBelongsToAnUnansweredTransaction() {
    lost(0, put("x", 1));
    did(1, 2, put("y", 2), 3);
    assertThat(conclusion()).isEqualTo(ORDERED);
    did(3, 4, put("y", 3), 5);
    assertThat(conclusion()).as("nobody made revision 4").isEqualTo(NOT_LINEARIZABLE);
  }

  @Test
  void aTransactionInvokedLaterCannotOwnTheRevision() {
    did(0, 1, put("y", 2), 3);
    lost(2, put("x", 1));
    assertThat(conclusion()).isEqualTo(NOT_LINEARIZABLE);
  }

  @Test
  void theVersionDeterminesHowManyPutsAreMissing() {
    lost(0, put("x", 1));
    lost(1, put("z", 1));
    did(2, 3, put("x", 2), 3);
    did(4, 5, put("y", 1), 5);
    operations.add(got(6, 7, "x", "[2,2,3]", 5));
    assertThat(conclusion()).as("x, x, z, y").isEqualTo(ORDERED);
    operations.set(4, got(6, 7, "x", "[2,1,3]", 5));
    assertThat(conclusion())
        .as("z, x, x, y would leave x alone no more")
        .isEqualTo(NOT_LINEARIZABLE);
  }

  @Test
  void aListValueIsNotMistakenForRevisions() {
    did(0, 1, "[[\"put\",\"x\",[1,2,3]]]", 2);
    operations.add(got(2, 3, "x", "[1,2,3]", 2));
    did(4, 5, put("x", 2), 3);
    assertThat(conclusion()).isEqualTo(ORDERED);
  }

  @Test
  void aKeyThatIsThereAnewWasDeletedBefore() {
    did(0, 1, put("x", 1), 2);
    lost(2, put("z", 1));
    lost(3, "[[\"delete\",\"x\",null]]");
    did(4, 5, put("x", 2), 4);
    operations.add(got(6, 7, "x", "[2,1,4]", 4));
    assertThat(conclusion()).isEqualTo(ORDERED);
    operations.remove(2);
    assertThat(conclusion()).as("nobody deleted it").isEqualTo(NOT_LINEARIZABLE);
  }

  @Test
  void aRejectedTransactionIsOrderedWhereItsConditionFails() {
    did(0, 1, put("x", 1), 2);
    String call = "txn [[\"if-value\",\"x\",1],[\"put\",\"x\",5]] refused";
    operations.add(new TimedOperation(2, 5, Told.call(call)));
    assertThat(conclusion()).as("it held").isEqualTo(NOT_LINEARIZABLE);
    did(3, 4, put("x", 2), 3);
    assertThat(conclusion()).isEqualTo(ORDERED);
  }

  @Test
  void aChangeNeedNotReportItsRevision() {
    operations.add(
        new TimedOperation(
            0, 1, Told.call("txn " + put("x", 1) + " -> [null," + put("x", 1) + "]")));
    assertThat(conclusion()).isEqualTo(ORDERED);
  }

  private void did(int invocation, int completion, String parts, int revision) {
    String call = "txn " + parts + " -> [" + revision + "," + parts + "]";
    operations.add(new TimedOperation(invocation, completion, Told.call(call)));
  }

  private void lost(int invocation, String parts) {
    operations.add(
        new TimedOperation(invocation, Operations.NEVER, Told.call("txn " + parts + " lost")));
  }

  private static TimedOperation got(
      int invocation, int completion, String key, String seen, int revision) {
    return new TimedOperation(
        invocation,
        completion,
        Told.call(
            "txn [[\"get\",\"%s\",null]] -> [%d,[[\"get\",\"%s\",%s]]]"
                .formatted(key, revision, key, seen)));
  }

  private static String put(String key, int value) {
    return "[[\"put\",\"" + key + "\"," + value + "]]";
  }

  private String conclusion() {
    return decided(operations) instanceof SearchResult.Linearizable ? ORDERED : NOT_LINEARIZABLE;
  }

  private SearchResult decided(List<TimedOperation> some) {
    Limits limits = new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 64 << 20);
    return Linearization.decide(OperationEncoder.encode(model, some), limits);
  }
}
