package dev.faultline.workloads.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.replicas.RevisionOrder;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Operation.Transaction;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.StoredOperation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdClientTest {

  private static final Operation READ = new Operation.Read("k7");
  private static final Operation WRITE = new Operation.Write("k7", -5);
  private static final Operation CAS = new Operation.CompareAndSet("k7", 3, 5);

  private final StoreInMemory store = new StoreInMemory();
  private final Client client = new EtcdClient(store);

  private static CallFailure leaderChanged() {
    return new CallFailure("UNAVAILABLE", "etcdserver: leader changed", true);
  }

  @Test
  void aReadSeesTheValueAndTheRevisions() {
    assertThat(invoke(READ)).isEqualTo(ok(Json.NULL, Map.of("revision", 1L)));
    store.set("k7", "16");
    store.set("k7", "17");
    store.set("k8", "0");
    assertThat(invoke(READ))
        .isEqualTo(ok(Json.of(17), Map.of("revision", 4L, "modRevision", 3L, "version", 2L)));
  }

  @Test
  void anInsertIntoAScannedRangeFailsTheTransaction() {
    store.interference =
        () -> {
          if (store.asked.size() == 2) {
            store.set("b", "1");
          }
        };
    Operation scanThenWrite =
        new RangeTransaction(
            List.of(
                new RangeTransaction.Scan(List.of("a", "b"), "c"),
                new RangeTransaction.Item(new MicroOperation.Write("x", 1))),
            false);
    assertThat(failed(scanThenWrite).code()).isEqualTo(OperationError.COMPARE_FAILED);
  }

  @Test
  void aReadOfAValueThatIsNoNumberShowsIt() {
    store.set("k7", "x\u0000");
    assertThat(((Outcome.Ok) invoke(READ)).value()).isEqualTo(Json.of("x\u0000"));
  }

  @Test
  void aWriteThatWasAcknowledgedIsOkWithItsArgument() {
    assertThat(invoke(WRITE)).isEqualTo(ok(Json.of(-5), Map.of("revision", 2L)));
    store.set("k7", "3");
    assertThat(invoke(CAS))
        .isEqualTo(ok(Json.array(Json.of(3), Json.of(5)), Map.of("revision", 4L)));
    assertThat(store.asked).as("each is one request").hasSize(2);
  }

  @Test
  void aFailedCompareIsDefiniteAndReportsTheActualValue() {
    assertThat(failed(CAS).message()).isEqualTo("k7 was absent at revision 1");
    store.set("k7", "4");
    assertThat(failed(CAS))
        .isEqualTo(
            new OperationError(OperationError.COMPARE_FAILED, "k7 was 4 at revision 2", true));
  }

  @Test
  void anIndefiniteFailureIsInfoForWritesAndFailForReads() {
    store.failure = leaderChanged();
    assertThat(invoke(WRITE)).isInstanceOf(Outcome.Info.class);
    assertThat(invoke(CAS)).isInstanceOf(Outcome.Info.class);
    assertThat(failed(READ).definite()).as("the table's word, not the operation's").isFalse();
  }

  @Test
  void aDefiniteFailureIsFailForEveryOperation() {
    store.failure = new CallFailure("FAILED_PRECONDITION", "etcdserver: not leader", true);
    for (Operation operation : new Operation[] {READ, WRITE, CAS}) {
      assertThat(failed(operation).definite()).isTrue();
    }
  }

  private static final Transaction APPEND =
      new Transaction(
          List.of(
              new MicroOperation.ReadList("x"),
              new MicroOperation.Append("x", 3),
              new MicroOperation.Append("y", 1),
              new MicroOperation.ReadList("x"),
              new MicroOperation.Append("x", 4)),
          false);

  @Test
  void aTransactionSeesItsOwnWrites() {
    store.set("x", "1,2");
    Outcome.Ok ok = (Outcome.Ok) invoke(APPEND);
    assertThat(JsonWriter.toString(ok.value()))
        .isEqualTo(
            "[[\"r\",\"x\",[1,2]],[\"append\",\"x\",3],[\"append\",\"y\",1],[\"r\",\"x\",[1,2,3]],"
                + "[\"append\",\"x\",4]]");
    assertThat(JsonWriter.toString(Objects.requireNonNull(ok.meta())))
        .isEqualTo("{\"revision\":3,\"modRevision\":[2,3,3,3,3]}");
    assertThat(JsonWriter.toString(((Outcome.Ok) invoke(APPEND)).value()))
        .startsWith("[[\"r\",\"x\",[1,2,3,4]]");
    assertThat(store.asked).as("a read and a write, twice").hasSize(4);
  }

  @Test
  void aTransactionIsRefusedIfAnotherClientWritesBetweenItsReadAndItsWrite() {
    for (String key : List.of("x", "y")) {
      store.asked.clear();
      store.interference =
          () -> {
            if (store.asked.size() == 2) {
              store.set(key, "7");
            }
          };
      OperationError error = failed(APPEND);
      assertThat(error.code()).isEqualTo(OperationError.COMPARE_FAILED);
      assertThat(error.definite()).isTrue();
    }
  }

  @Test
  void aFailureIsDefiniteBeforeTheWriteAndIndefiniteAfterIt() {
    store.failure = new CallFailure("DEADLINE_EXCEEDED", "", true);
    assertThat(failed(APPEND).definite()).isTrue();
    assertThat(store.asked).as("the write was never sent").hasSize(1);

    store.failure = null;
    store.interference = () -> store.failure = store.asked.size() == 3 ? leaderChanged() : null;
    assertThat(invoke(APPEND)).isInstanceOf(Outcome.Info.class);
  }

  @Test
  void aReadOnlyTransactionIsOneRequestAndReturnsModRevisions() {
    store.set("x", "torn");
    Transaction reads =
        new Transaction(List.of(new MicroOperation.Read("x"), new MicroOperation.Read("y")), true);
    Outcome.Ok ok = (Outcome.Ok) invoke(reads);
    assertThat(store.asked).hasSize(1);
    assertThat(store.asked.getFirst().toString()).contains("serializable: true");
    assertThat(JsonWriter.toString(ok.value()))
        .isEqualTo("[[\"r\",\"x\",\"torn\"],[\"r\",\"y\",null]]");
    assertThat(JsonWriter.toString(Objects.requireNonNull(ok.meta())))
        .isEqualTo("{\"revision\":2,\"local\":true,\"modRevision\":[2,0]}");
  }

  @Test
  void writesAloneAreOneRequestWithoutGuards() {
    Transaction writes =
        new Transaction(
            List.of(new MicroOperation.Write("k7", 1), new MicroOperation.Write("k7", 2)), false);
    assertThat(invoke(writes)).isInstanceOf(Outcome.Ok.class);
    assertThat(store.asked).hasSize(1);
    assertThat(((Outcome.Ok) invoke(READ)).value()).isEqualTo(Json.of(2));
  }

  /** Registers a name, and changes nothing if it is taken. */
  private record Register(String key) implements StoredOperation {

    @Override
    public String f() {
      return "register";
    }

    @Override
    public Json value() {
      return Json.NULL;
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public List<String> storedIn() {
      return List.of(key);
    }

    @Override
    public Effect on(Map<String, String> texts) {
      return texts.containsKey(key)
          ? new Effect.Seen(Json.of(false))
          : new Effect.Changed(Map.of(key, "taken"), Json.of(true));
    }
  }

  @Test
  void aStoredOperationThatChangesNothingNeedsNoNewRevision() {
    assertThat(hasInversion(new Register("ann"), new Register("ann"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 1_000})
  void theRevisionOfACustomOperationMayMeanAnything(long revision) {
    Operation custom =
        EtcdOperation.reading(
            "peek",
            "k7",
            Json.NULL,
            _ ->
                CompletableFuture.completedFuture(EtcdTransport.okAtRevision(Json.NULL, revision)));
    assertThat(hasInversion(WRITE, custom, READ)).isFalse();
  }

  private boolean hasInversion(Operation... operations) {
    HistoryBuilder history = new HistoryBuilder();
    for (Operation operation : operations) {
      Event invocation = Event.invoke(0, operation.f(), operation.key(), operation.value());
      Outcome.Ok ok = (Outcome.Ok) invoke(operation);
      history.append(invocation);
      history.append(
          new Event(
              0,
              0,
              EventType.OK,
              invocation.f(),
              invocation.key(),
              ok.value(),
              null,
              null,
              ok.meta()));
    }
    return RevisionOrder.firstInversion(history.build()).isPresent();
  }

  private Outcome invoke(Operation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  private OperationError failed(Operation operation) {
    return ((Outcome.Fail) invoke(operation)).error();
  }

  private static Outcome ok(Json value, Map<String, Long> meta) {
    Json.Obj members = new Json.Obj(Map.of());
    for (String name : List.of("revision", "modRevision", "version")) {
      members = meta.containsKey(name) ? members.with(name, Json.of(meta.get(name))) : members;
    }
    return new Outcome.Ok(value, members);
  }
}
