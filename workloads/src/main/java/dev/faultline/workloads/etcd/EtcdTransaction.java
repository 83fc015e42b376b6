package dev.faultline.workloads.etcd;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.replicas.RevisionOrder;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.RangeTransaction.Delete;
import dev.faultline.workloads.client.RangeTransaction.Item;
import dev.faultline.workloads.client.RangeTransaction.Scan;
import dev.faultline.workloads.client.RangeTransaction.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Executes one transaction as a read followed by a guarded write. A read-only transaction needs
 * only the read, and one that only writes registers needs only the write. Lists are stored as
 * comma-separated elements.
 */
final class EtcdTransaction {
  private static final String COMMA = ",";
  private static final Pattern COMMAS = Pattern.compile(COMMA);

  /** A placeholder for the transaction's own revision, which is not known until it commits. */
  private static final long PENDING_COMMIT_REVISION = -1;

  private final RangeTransaction transaction;

  /** The rows as the transaction sees them, including its own changes. */
  private final NavigableMap<String, String> rows = new TreeMap<>();

  private final Map<String, String> puts = new LinkedHashMap<>();
  private final Set<String> deletes = new LinkedHashSet<>();

  EtcdTransaction(RangeTransaction transaction) {
    this.transaction = transaction;
  }

  EtcdTransaction(Operation.Transaction plain) {
    this(
        new RangeTransaction(
            plain.operations().stream().<Step>map(Item::new).toList(), plain.serializableReads()));
  }

  CompletionStage<Outcome> perform(EtcdTransport etcd) {
    Set<String> keys = new LinkedHashSet<>();
    List<Scan> scans = new ArrayList<>();
    for (Step step : transaction.steps()) {
      if (step instanceof Scan scan) {
        scans.add(scan);
      } else if (step instanceof Item(MicroOperation item)
          && !(item instanceof MicroOperation.Write)) {
        keys.add(item.key());
      }
    }
    return GuardedWrite.perform(
        etcd, List.copyOf(keys), scans, transaction.serializableReads(), this::deriveWrite);
  }

  /** Runs the steps against {@code snapshot}, and returns the resulting writes and outcome. */
  private GuardedWrite deriveWrite(GuardedWrite.Snapshot snapshot) {
    rows.putAll(snapshot.values());
    List<Json> values = new ArrayList<>();
    List<Long> revisions = new ArrayList<>();
    for (Step step : transaction.steps()) {
      values.add(apply(step));
      String key = step.keys().getFirst();
      boolean hasRevision = step instanceof Item && !deletes.contains(key);
      revisions.add(
          !hasRevision
              ? 0
              : puts.containsKey(key) ? PENDING_COMMIT_REVISION : snapshot.modRevision(key));
    }
    return new GuardedWrite(
        puts,
        deletes,
        revision -> {
          Stream<Json> modRevisions =
              revisions.stream()
                  .map(modRevision ->
                      Json.of(modRevision == PENDING_COMMIT_REVISION ? revision : modRevision));
          Json.Obj meta = new Json.Obj(Map.of("revision", Json.of(revision)));
          if (transaction.isReadOnly() && transaction.serializableReads()) {
            meta = meta.with(RevisionOrder.LOCAL, Json.of(true));
          }
          return new Outcome.Ok(
              new Json.Array(values),
              meta.with("modRevision", new Json.Array(modRevisions.toList())));
        });
  }

  /**
   * Applies {@code step} to the transaction's view, and returns its form in the completion event.
   */
  private Json apply(Step step) {
    return switch (step) {
      case Item(MicroOperation item) -> apply(item);
      case Delete(String key) -> {
        rows.remove(key);
        puts.remove(key);
        deletes.add(key);
        yield step.json();
      }
      case Scan scan ->
          scan.completionJson(
              new Json.Array(
                  rows.subMap(scan.from(), scan.to()).entrySet().stream()
                      .<Json>map(row ->
                          Json.array(Json.of(row.getKey()), EtcdClient.number(row.getValue())))
                      .toList()));
    };
  }

  /**
   * Applies {@code item} to the transaction's view, and returns its form in the completion event.
   */
  private Json apply(MicroOperation item) {
    String stored = rows.get(item.key());
    return switch (item) {
      case MicroOperation.Read(String key) ->
          MicroOperation.read(key, stored == null ? Json.NULL : EtcdClient.number(stored));
      case MicroOperation.ReadList(String key) ->
          MicroOperation.read(key, stored == null ? Json.NULL : parseList(stored));
      case MicroOperation.Write write -> put(item, Long.toString(write.value()));
      case MicroOperation.Append append ->
          put(item, (stored == null ? "" : stored + COMMA) + append.element());
    };
  }

  /** Buffers a write of {@code text} to the step's key, and returns the step's JSON form. */
  private Json put(MicroOperation item, String text) {
    rows.put(item.key(), text);
    puts.put(item.key(), text);
    deletes.remove(item.key());
    return item.json();
  }

  private static Json parseList(String stored) {
    return new Json.Array(COMMAS.splitAsStream(stored).map(EtcdClient::number).toList());
  }
}
