package dev.faultline.workloads.etcd;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.definiteFailure;
import static dev.faultline.workloads.etcd.EtcdTransport.okAtRevision;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.revisions.RevisionOperation;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Executes the operations of the watch and service discovery workloads, which rely on etcd's
 * revisions and leases.
 *
 * <p>Numbers are padded with trailing spaces to the size of a typical configuration value or
 * address, so that watch events fill buffers as they would in real use.
 */
record EtcdRevisions(EtcdTransport etcd) {

  private static final int PADDING_BYTES = 120;

  CompletionStage<Outcome> perform(RevisionOperation operation) {
    return switch (operation) {
      case RevisionOperation.Change change -> performChange(change, PADDING_BYTES);
      case RevisionOperation.TimedWatch watch -> new EtcdWatch(watch).perform(etcd);
      case RevisionOperation.ReadKeys(List<String> keys, boolean local) ->
          GuardedWrite.Snapshot.read(etcd, keys, List.of(), local)
              .thenApply(snapshot -> readOutcome(snapshot.revision(), snapshot.entries().values()));
      case RevisionOperation.ListKeys(String prefix) -> {
        GetOption all = GetOption.builder().isPrefix(true).build();
        yield etcd.call(client -> client.getKVClient().get(bytes(prefix), all))
            .thenApply(range -> readOutcome(range.getHeader().getRevision(), range.getKvs()));
      }
      case RevisionOperation.Compact(long revision) ->
          etcd.call(client -> client.getKVClient().compact(revision))
              .handle((_, failure) -> {
                if (failure == null || CallFailure.of(failure).status().equals("OUT_OF_RANGE")) {
                  return new Outcome.Ok(operation.value(), null);
                }
                throw CallFailure.of(failure);
              });
      case RevisionOperation.Register registration -> registerWithNewLease(registration);
      case RevisionOperation.Renew(String _, long lease) ->
          etcd.call(client -> client.getLeaseClient().keepAliveOnce(lease))
              .thenApply(renewed -> new Outcome.Ok(operation.value(), null));
      case RevisionOperation.Leave(String _, long lease) ->
          etcd.call(client -> client.getLeaseClient().revoke(lease))
              .thenApply(
                  revoked -> okAtRevision(operation.value(), revoked.getHeader().getRevision()));
    };
  }

  /**
   * Reads all keys with their metadata. The read is linearizable, but the node serves it from its
   * own store once that has caught up.
   */
  CompletionStage<Outcome> readReplica(long revision) {
    ByteSequence all = ByteSequence.from(new byte[1]); // As a range end, this means "unbounded".
    GetOption option = GetOption.builder().withRange(all).withRevision(revision).build();
    return etcd.call(client -> client.getKVClient().get(all, option))
        .thenApply(range -> {
          Map<String, String> contents = new TreeMap<>();
          range
              .getKvs()
              .forEach(keyValue -> contents.put(text(keyValue.getKey()), describe(keyValue)));
          return ReadReplica.atRevision(range.getHeader().getRevision(), contents);
        });
  }

  private static String describe(KeyValue keyValue) {
    return "revision %d, created %d, version %d, %svalue '%s' (%d bytes)"
        .formatted(
            keyValue.getModRevision(),
            keyValue.getCreateRevision(),
            keyValue.getVersion(),
            keyValue.getLease() == 0 ? "" : "lease " + Long.toHexString(keyValue.getLease()) + ", ",
            text(keyValue.getValue()).stripTrailing(),
            keyValue.getValue().size());
  }

  private static ByteSequence paddedValue(long number, int paddingBytes) {
    return bytes(number + " ".repeat(paddingBytes));
  }

  /**
   * Parses a key's value as a number, or returns it as a string so that a checker sees the corrupt
   * value.
   */
  static Json parseValue(KeyValue keyValue) {
    return EtcdClient.number(text(keyValue.getValue()).stripTrailing());
  }

  private static Outcome readOutcome(long revision, Collection<KeyValue> keys) {
    Map<String, Json> found = new TreeMap<>();
    keys.forEach(keyValue -> found.put(text(keyValue.getKey()), parseValue(keyValue)));
    return okAtRevision(new Json.Obj(found), revision);
  }

  CompletionStage<Outcome> performChange(RevisionOperation.Change change, int paddingBytes) {
    if (change.deletions().isEmpty() && change.puts().size() == 1) {
      Map.Entry<String, Long> entry = change.puts().entrySet().iterator().next();
      return etcd.call(client ->
              client
                  .getKVClient()
                  .put(bytes(entry.getKey()), paddedValue(entry.getValue(), paddingBytes)))
          .thenApply(put -> okAtRevision(change.value(), put.getHeader().getRevision()));
    }
    List<Cmp> guards = new ArrayList<>();
    List<Op> changes = new ArrayList<>();
    change
        .puts()
        .forEach((key, value) ->
            changes.add(Op.put(bytes(key), paddedValue(value, paddingBytes), PutOption.DEFAULT)));
    change
        .deletions()
        .forEach((key, expectedRevision) -> {
          guards.add(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(expectedRevision)));
          changes.add(Op.delete(bytes(key), DeleteOption.DEFAULT));
        });
    return etcd.transact(guards, changes)
        .thenApply(txn -> {
          long revision = txn.getHeader().getRevision();
          return txn.isSucceeded()
              ? okAtRevision(change.value(), revision)
              : definiteFailure(
                  OperationError.COMPARE_FAILED,
                  "a key to delete had changed as of revision " + revision);
        });
  }

  private CompletionStage<Outcome> registerWithNewLease(RevisionOperation.Register registration) {
    return etcd.call(client -> client.getLeaseClient().grant(registration.ttlSeconds()))
        .thenCompose(granted -> {
          PutOption withLease = PutOption.builder().withLeaseId(granted.getID()).build();
          Op put =
              Op.put(
                  bytes(registration.instance()),
                  paddedValue(registration.number(), PADDING_BYTES),
                  withLease);
          return etcd.transact(List.of(), List.of(put))
              .thenApply(response -> {
                Json revision = Json.of(response.getHeader().getRevision());
                return new Outcome.Ok(
                    registration.value(),
                    new Json.Obj(Map.of(RevisionOperation.REVISION, revision))
                        .with(RevisionOperation.LEASE, Json.of(granted.getID()))
                        .with("ttlSeconds", Json.of(granted.getTTL())));
              });
        });
  }
}
