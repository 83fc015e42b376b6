package dev.faultline.workloads.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An operation on a store that assigns a revision to each change and delivers all changes to
 * watchers. Clients declare support for each operation by its class. The metadata of a result
 * contains the store's {@link #REVISION}, and reads return the value of each key.
 */
public sealed interface RevisionOperation extends Operation.Other {

  /** The metadata field that holds the revision of a change or a read. */
  String REVISION = "revision";

  /** The metadata field that holds the ID of a newly granted lease. */
  String LEASE = "lease";

  /**
   * Atomically puts some keys and deletes others.
   *
   * <p>A key is deleted only if it has not changed since it was observed. This ensures that each
   * deletion gets its own revision; etcd assigns none to a deletion of a missing key.
   *
   * @param deletions the expected mod revision of each key to delete
   */
  record Change(Map<String, Long> puts, Map<String, Long> deletions) implements RevisionOperation {}

  /**
   * Watches all keys with a prefix for a limited time.
   *
   * <p>The result lists the received events as {@code [revision, changes]} or {@code [revision,
   * changes, previous]}. An entry without changes is a progress notification: all events up to its
   * revision have been delivered.
   *
   * @param startRevision the start revision
   * @param includePrevious whether to request the keys' previous values
   * @param maxEvents the number of events after which the watch ends
   * @param listenDuration how long to listen after the node has created the watch
   * @param requestsProgress whether to then request a progress notification, and continue until it
   *     arrives
   */
  record TimedWatch(
      String prefix,
      long startRevision,
      boolean includePrevious,
      int maxEvents,
      Duration listenDuration,
      boolean requestsProgress)
      implements RevisionOperation {

    /** The metadata field that holds the reason why a watch ended. */
    public static final String END_REASON = "end";

    /** The end reason for a watch whose start revision, or next revision, has been compacted. */
    public static final String COMPACTED = "compacted";

    /**
     * Returns the revision after the last one in {@code outcome}, but at least {@code
     * startRevision}.
     */
    static long nextRevision(Outcome outcome, long startRevision) {
      long next = startRevision;
      if (outcome instanceof Outcome.Ok(Json.Array(List<Json> parts), var _)) {
        for (Json part : parts) {
          if (part instanceof Json.Array(List<Json> items)
              && items.getFirst() instanceof Json.Int(long revision)) {
            next = Math.max(next, revision + 1);
          }
        }
      }
      return next;
    }

    /** Reports whether the watch ended because the requested revision had been compacted. */
    static boolean wasCompacted(Outcome outcome) {
      return outcome instanceof Outcome.Ok ok
          && ok.meta() != null
          && Json.of(COMPACTED).equals(ok.meta().members().get(END_REASON));
    }
  }

  /**
   * Reads several keys at one revision.
   *
   * @param keys all of the workload's keys; the checker treats a key that is missing from the
   *     result as deleted
   * @param local whether the node may serve the read from its possibly stale local state
   */
  record ReadKeys(List<String> keys, boolean local) implements RevisionOperation {}

  /** Reads all keys with a prefix at one revision. */
  record ListKeys(String prefix) implements RevisionOperation {}

  /**
   * Compacts the store's history. Also succeeds if the store has already compacted that far, on its
   * own or for another client.
   *
   * @param revision the oldest revision to keep
   */
  record Compact(long revision) implements RevisionOperation {}

  /**
   * Registers a service instance for as long as its lease lasts. {@code number} stands in for its
   * address.
   */
  record Register(String instance, long number, long ttlSeconds) implements RevisionOperation {}

  /** Renews an instance's lease. No key changes. */
  record Renew(String instance, long lease) implements RevisionOperation {}

  /** Deregisters an instance gracefully, by revoking its lease. */
  record Leave(String instance, long lease) implements RevisionOperation {}

  /** Returns the revision in the metadata of {@code outcome}, or 0 if there is none. */
  static long revision(Outcome outcome) {
    return metaLong(outcome, REVISION);
  }

  /** Returns the integer metadata field {@code name} of {@code outcome}, or 0 if there is none. */
  static long metaLong(Outcome outcome, String name) {
    return outcome instanceof Outcome.Ok ok
            && ok.meta() != null
            && ok.meta().members().get(name) instanceof Json.Int(long number)
        ? number
        : 0;
  }

  @Override
  default String f() {
    return switch (this) {
      case Change _ -> "write";
      case TimedWatch _ -> "watch";
      case ReadKeys read -> read.local() ? "local-read" : "read";
      case ListKeys _ -> "read";
      case Compact _ -> "compact";
      case Register _ -> "register";
      case Renew _ -> "renew";
      case Leave _ -> "leave";
    };
  }

  @Override
  default Json value() {
    return switch (this) {
      case Change(Map<String, Long> puts, Map<String, Long> deletions) -> {
        Map<String, Json> changes = new LinkedHashMap<>();
        puts.forEach((key, value) -> changes.put(key, Json.of(value)));
        deletions.keySet().forEach(key -> changes.put(key, Json.NULL));
        yield new Json.Obj(changes);
      }
      case TimedWatch watch -> Json.of(watch.startRevision());
      case ReadKeys _ -> Json.NULL;
      case ListKeys _ -> Json.NULL;
      case Compact(long revision) -> Json.of(revision);
      case Register(String instance, long number, long _) ->
          new Json.Obj(Map.of(instance, Json.of(number)));
      case Renew(String instance, long _) -> Json.of(instance);
      case Leave(String instance, long _) -> Json.of(instance);
    };
  }

  @Override
  default boolean isClusterWide() {
    return this instanceof Compact;
  }

  @Override
  default boolean isReadOnly() {
    return switch (this) {
      case TimedWatch _ -> true;
      case ReadKeys _ -> true;
      case ListKeys _ -> true;
      case Renew _ -> true;
      default -> false;
    };
  }
}
