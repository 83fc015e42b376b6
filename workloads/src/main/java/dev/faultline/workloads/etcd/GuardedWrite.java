package dev.faultline.workloads.etcd;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.definiteFailure;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import com.google.common.collect.Maps;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The write phase of an optimistic read-modify-write operation. Two phases are needed because a put
 * in an etcd transaction cannot use a value that the transaction reads. The write fails without
 * effect if any key that was read has been modified since.
 *
 * @param puts the new values by key
 * @param deletes the keys to delete
 * @param outcome creates the outcome from the revision of the write, or of the read if nothing is
 *     written
 */
record GuardedWrite(Map<String, String> puts, Set<String> deletes, LongFunction<Outcome> outcome) {
  GuardedWrite(Map<String, String> puts, LongFunction<Outcome> outcome) {
    this(puts, Set.of(), outcome);
  }

  /**
   * Reads {@code keys}, and then performs the write that {@code deriveWrite} derives from them.
   *
   * @param keys the keys to read; if empty, the read phase is skipped
   * @param serializable whether a node may serve the read from its local state
   */
  static CompletionStage<Outcome> perform(
      EtcdTransport etcd,
      List<String> keys,
      boolean serializable,
      Function<Snapshot, GuardedWrite> deriveWrite) {
    return perform(etcd, keys, List.of(), serializable, deriveWrite);
  }

  /**
   * Also reads the ranges of {@code scans}. The write is guarded by each of their keys, whether it
   * exists or not.
   */
  static CompletionStage<Outcome> perform(
      EtcdTransport etcd,
      List<String> keys,
      List<RangeTransaction.Scan> scans,
      boolean serializable,
      Function<Snapshot, GuardedWrite> deriveWrite) {
    List<String> guardedKeys =
        Stream.concat(
                keys.stream(), scans.stream().flatMap(scan -> scan.keys().stream()).distinct())
            .toList();
    Function<Snapshot, CompletionStage<Outcome>> writePhase =
        snapshot -> deriveWrite.apply(snapshot).writeIfUnmodified(etcd, guardedKeys, snapshot);
    return guardedKeys.isEmpty()
        ? writePhase.apply(new Snapshot(0, Map.of()))
        : Snapshot.read(etcd, keys, scans, serializable)
            .handle((snapshot, failure) ->
                failure == null
                    ? writePhase.apply(snapshot)
                    : CompletableFuture.completedFuture(readPhaseFailure(CallFailure.of(failure))))
            .thenCompose(Function.identity());
  }

  private CompletionStage<Outcome> writeIfUnmodified(
      EtcdTransport etcd, List<String> guardedKeys, Snapshot snapshot) {
    if (puts.isEmpty() && deletes.isEmpty()) {
      return CompletableFuture.completedFuture(outcome.apply(snapshot.revision()));
    }
    List<Cmp> guards =
        guardedKeys.stream()
            .map(key ->
                new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(snapshot.modRevision(key))))
            .toList();
    List<Op> writes = new ArrayList<>();
    puts.forEach((key, value) -> writes.add(Op.put(bytes(key), bytes(value), PutOption.DEFAULT)));
    deletes.forEach(key -> writes.add(Op.delete(bytes(key), DeleteOption.DEFAULT)));
    return etcd.transact(guards, writes)
        .thenApply(response -> {
          long revision = response.getHeader().getRevision();
          return response.isSucceeded()
              ? outcome.apply(revision)
              : definiteFailure(
                  OperationError.COMPARE_FAILED,
                  "a key that was read had been modified at revision " + revision);
        });
  }

  /**
   * Returns the outcome of an operation whose read phase failed. The failure is definite, because
   * nothing was written.
   */
  private static Outcome readPhaseFailure(CallFailure failure) {
    OperationError error = ErrorTable.etcd().classify(failure);
    return definiteFailure(error.code(), error.message() + " (nothing was written yet)");
  }

  /**
   * The values of several keys at one revision.
   *
   * @param entries the entries by key; keys that do not exist are omitted
   */
  record Snapshot(long revision, Map<String, KeyValue> entries) {

    /**
     * Reads {@code keys} and {@code scans} atomically. A single one is read with a plain range
     * request instead of a transaction, so that the server's read path is also exercised.
     *
     * @param serializable whether the node may serve the read from its possibly stale local state
     */
    static CompletionStage<Snapshot> read(
        EtcdTransport etcd,
        List<String> keys,
        List<RangeTransaction.Scan> scans,
        boolean serializable) {
      record Get(String key, GetOption option) {}
      List<Get> gets = new ArrayList<>();
      keys.forEach(key ->
          gets.add(new Get(key, GetOption.builder().withSerializable(serializable).build())));
      for (RangeTransaction.Scan scan : scans) {
        gets.add(
            new Get(
                scan.from(),
                GetOption.builder()
                    .withSerializable(serializable)
                    .withRange(bytes(scan.to()))
                    .build()));
      }
      if (gets.size() == 1) {
        Get only = gets.getFirst();
        return etcd.call(client -> client.getKVClient().get(bytes(only.key()), only.option()))
            .thenApply(range -> of(range.getHeader().getRevision(), List.of(range)));
      }
      List<Op> reads =
          gets.stream().<Op>map(get -> Op.get(bytes(get.key()), get.option())).toList();
      return etcd.transact(List.of(), reads)
          .thenApply(
              response -> of(response.getHeader().getRevision(), response.getGetResponses()));
    }

    private static Snapshot of(long revision, List<GetResponse> ranges) {
      Map<String, KeyValue> entries = new LinkedHashMap<>();
      for (GetResponse range : ranges) {
        range.getKvs().forEach(keyValue -> entries.put(text(keyValue.getKey()), keyValue));
      }
      return new Snapshot(revision, entries);
    }

    Map<String, String> values() {
      return new LinkedHashMap<>(
          Maps.transformValues(entries, keyValue -> text(keyValue.getValue())));
    }

    /** Returns the revision that last modified {@code key}, or 0 if the key does not exist. */
    long modRevision(String key) {
      KeyValue keyValue = entries.get(key);
      return keyValue == null ? 0 : keyValue.getModRevision();
    }
  }
}
