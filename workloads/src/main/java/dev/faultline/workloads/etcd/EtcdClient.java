package dev.faultline.workloads.etcd;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.definiteFailure;
import static dev.faultline.workloads.etcd.EtcdTransport.okAtRevision;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.replicas.RevisionOrder;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.client.StoredOperation.Effect;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.revisions.PaddedChange;
import dev.faultline.workloads.revisions.PollWatches;
import dev.faultline.workloads.revisions.RevisionOperation;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A client for one node that implements etcd's v3 API, over any transport. It translates operations
 * into calls, and responses into outcomes. Timeouts are left to the transport.
 *
 * <p>Values are stored as decimal numbers. Any other value cannot have been written by Faultline,
 * and is recorded in the history as a string so that a checker detects the corruption.
 */
public final class EtcdClient implements Client {

  private final EtcdTransport etcd;
  private final OpenWatches watches;

  /** Creates a client that uses {@code etcd}, and closes it when it is closed itself. */
  public EtcdClient(EtcdTransport etcd) {
    this.etcd = etcd;
    this.watches = new OpenWatches(etcd);
  }

  public static Set<Class<? extends Operation>> supports() {
    return new LinkedHashSet<>(
        List.of(
            Operation.Read.class,
            Operation.Write.class,
            Operation.CompareAndSet.class,
            Operation.Transaction.class,
            RangeTransaction.class,
            StoredOperation.class,
            LockOperation.class,
            RevisionOperation.class,
            PollWatches.class,
            ReadReplica.class,
            PaddedChange.class,
            EtcdOperation.class));
  }

  @Override
  public CompletionStage<Outcome> invoke(Operation operation) {
    return perform(operation)
        .exceptionally(failure -> ErrorTable.etcd().outcome(operation, CallFailure.of(failure)));
  }

  private CompletionStage<Outcome> perform(Operation operation) {
    return switch (operation) {
      case Operation.Read(String key) ->
          etcd.call(client -> client.getKVClient().get(bytes(key)))
              .thenApply(EtcdClient::readOutcome);
      case Operation.Write(String key, long value) ->
          etcd.call(client -> client.getKVClient().put(bytes(key), number(value)))
              .thenApply(
                  response -> okAtRevision(operation.value(), response.getHeader().getRevision()));
      case Operation.CompareAndSet cas -> compareAndSet(cas);
      case Operation.Transaction transaction -> new EtcdTransaction(transaction).perform(etcd);
      case RangeTransaction transaction -> new EtcdTransaction(transaction).perform(etcd);
      case StoredOperation stored ->
          GuardedWrite.perform(
              etcd, stored.storedIn(), false, snapshot -> toGuardedWrite(stored, snapshot));
      case LockOperation lock -> new EtcdLocks(etcd).perform(lock);
      case RevisionOperation change -> new EtcdRevisions(etcd).perform(change);
      case PaddedChange padded ->
          new EtcdRevisions(etcd).performChange(padded.change(), padded.paddingBytes());
      case PollWatches poll -> watches.poll(poll);
      case ReadReplica(long revision) -> new EtcdRevisions(etcd).readReplica(revision);
      case EtcdOperation custom when custom.hasOrderedRevision() -> custom.perform(etcd);
      case EtcdOperation custom -> custom.perform(etcd).thenApply(EtcdClient::markUnordered);
      case Operation.Other other ->
          CompletableFuture.completedFuture(
              definiteFailure(
                  "unsupported", "the etcd client does not support the operation " + other.f()));
    };
  }

  @Override
  public boolean pipelinesWrites() {
    return true;
  }

  @Override
  public CompletionStage<Void> close() {
    watches.close();
    return etcd.close();
  }

  private static Outcome readOutcome(GetResponse response) {
    KeyValue found = response.getKvs().isEmpty() ? null : response.getKvs().getFirst();
    Map<String, Json> meta = new LinkedHashMap<>();
    meta.put("revision", Json.of(response.getHeader().getRevision()));
    if (found != null) {
      meta.put("modRevision", Json.of(found.getModRevision()));
      meta.put("version", Json.of(found.getVersion()));
    }
    return new Outcome.Ok(
        found == null ? Json.NULL : number(text(found.getValue())), new Json.Obj(meta));
  }

  private CompletionStage<Outcome> compareAndSet(Operation.CompareAndSet cas) {
    ByteSequence key = bytes(cas.key());
    Cmp expected = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.value(number(cas.expected())));
    Op put = Op.put(key, number(cas.newValue()), PutOption.DEFAULT);
    return etcd.call(client ->
            client
                .getKVClient()
                .txn()
                .If(expected)
                .Then(put)
                .Else(Op.get(key, GetOption.DEFAULT))
                .commit())
        .thenApply(response ->
            response.isSucceeded()
                ? okAtRevision(cas.value(), response.getHeader().getRevision())
                : compareFailedOutcome(cas, response));
  }

  private static Outcome compareFailedOutcome(Operation.CompareAndSet cas, TxnResponse response) {
    List<KeyValue> found = response.getGetResponses().getFirst().getKvs();
    String actual = found.isEmpty() ? "absent" : text(found.getFirst().getValue());
    return definiteFailure(
        OperationError.COMPARE_FAILED,
        cas.key() + " was " + actual + " at revision " + response.getHeader().getRevision());
  }

  /** Exempts the revision of {@code outcome}, if it has one, from the {@link RevisionOrder}. */
  private static Outcome markUnordered(Outcome outcome) {
    return outcome instanceof Outcome.Ok(Json value, Json.Obj meta)
            && meta != null
            && meta.members().containsKey("revision")
        ? new Outcome.Ok(value, meta.with(RevisionOrder.UNORDERED, Json.of(true)))
        : outcome;
  }

  /**
   * Derives the write phase of {@code stored} from the values read. If the operation has the name
   * of a write but changes nothing, as in some custom workloads, its revision is marked as
   * unordered.
   */
  private static GuardedWrite toGuardedWrite(
      StoredOperation stored, GuardedWrite.Snapshot snapshot) {
    GuardedWrite write = toGuardedWrite(stored.on(snapshot.values()));
    return write.puts().isEmpty() && RevisionOrder.isWrite(stored.f())
        ? new GuardedWrite(Map.of(), revision -> markUnordered(write.outcome().apply(revision)))
        : write;
  }

  private static GuardedWrite toGuardedWrite(Effect effect) {
    return switch (effect) {
      case Effect.Seen(Json value) ->
          new GuardedWrite(Map.of(), revision -> okAtRevision(value, revision));
      case Effect.Refused(var error) -> new GuardedWrite(Map.of(), _ -> new Outcome.Fail(error));
      case Effect.Changed(Map<String, String> puts, Json value) ->
          new GuardedWrite(puts, revision -> okAtRevision(value, revision));
    };
  }

  /** Encodes {@code value} as decimal text. */
  private static ByteSequence number(long value) {
    return bytes(Long.toString(value));
  }

  /**
   * Parses {@code text} as a number, or returns it as a string so that a checker sees the corrupt
   * value.
   */
  static Json number(String text) {
    try {
      return Json.of(Long.parseLong(text));
    } catch (NumberFormatException _) {
      return Json.of(text);
    }
  }
}
