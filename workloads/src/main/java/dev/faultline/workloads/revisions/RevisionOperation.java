package dev.faultline.workloads.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An operation on a store that gives each change a revision, and tells watchers of all of them.
 * Clients say by its class whether their system has it. Beside every answer stands the store's
 * {@link #REVISION}; reads answer with what each key holds.
 */
public sealed interface RevisionOperation extends Operation.Other {

  /** Where the revision of a change, or of what was read, is told. */
  String REVISION = "revision";

  /** Where the number of a new lease is told. */
  String LEASE = "lease";

  /**
   * Sets several keys at once, and deletes others.
   *
   * <p>A key is deleted only if it has not been changed since it was seen. So each deletion has a
   * revision of its own: etcd gives none to one that finds nothing.
   *
   * @param deletions the revision at which each key to be deleted was set last
   */
  record Change(Map<String, Long> puts, Map<String, Long> deletions) implements RevisionOperation {}

  /**
   * Watches all keys with a prefix for a while.
   *
   * <p>It is answered with what it was told, a list of {@code [revision, changes]}, or {@code
   * [revision, changes, previous]}; where there are no changes, all up to the revision was told.
   *
   * @param from the first revision to be told of
   * @param previous whether to be told too what keys held before
   * @param events how many are enough
   * @param patience how long to listen, from when the node has begun to watch
   * @param bookmark whether to ask the node then how far it has come, and go on until it answers
   */
  record Follow(
      String prefix, long from, boolean previous, int events, Duration patience, boolean bookmark)
      implements RevisionOperation {

    /** Where the reason is told why a watch is over. */
    public static final String END = "end";

    /** The first revision, or the next one, is compacted. */
    public static final String COMPACTED = "compacted";

    /** Returns the revision after the last that {@code outcome} tells of, or {@code from}. */
    static long next(Outcome outcome, long from) {
      long next = from;
      if (outcome instanceof Outcome.Ok(Json.Array(List<Json> parts), var unused)) {
        for (Json part : parts) {
          if (part instanceof Json.Array(List<Json> items)
              && items.getFirst() instanceof Json.Int(long revision)) {
            next = Math.max(next, revision + 1);
          }
        }
      }
      return next;
    }

    /** Tells whether the store had forgotten the past that was asked for. */
    static boolean isTooLate(Outcome outcome) {
      return outcome instanceof Outcome.Ok ok
          && ok.meta() != null
          && Json.of(COMPACTED).equals(ok.meta().members().get(END));
    }
  }

  /**
   * Reads several keys at one revision.
   *
   * @param keys all that there are; a checker takes one that is not found for deleted
   * @param local whether the node may answer from its own state, which may be old
   */
  record ReadKeys(List<String> keys, boolean local) implements RevisionOperation {}

  /** Reads all keys with a prefix at one revision. */
  record ListKeys(String prefix) implements RevisionOperation {}

  /**
   * Has the store forget its past. If it has done so already, by itself or for another client, that
   * is as good.
   *
   * @param revision the first that is kept
   */
  record Compact(long revision) implements RevisionOperation {}

  /** Makes an instance known, at its number as it were, for as long as its lease lasts. */
  record Register(String instance, long number, long ttlSeconds) implements RevisionOperation {}

  /** Says that an instance still lives, which changes no key. */
  record Renew(String instance, long lease) implements RevisionOperation {}

  /** Has an instance leave in order: its lease ends at once. */
  record Leave(String instance, long lease) implements RevisionOperation {}

  /** Returns the revision that was told with {@code outcome}, or 0, which stands for none. */
  static long revision(Outcome outcome) {
    return told(outcome, REVISION);
  }

  /** Returns a number that was told beside an answer, or 0. */
  static long told(Outcome outcome, String name) {
    return outcome instanceof Outcome.Ok ok
            && ok.meta() != null
            && ok.meta().members().get(name) instanceof Json.Int(long number)
        ? number
        : 0;
  }

  @Override
  default String f() {
    return switch (this) {
      case Change unused -> "write";
      case Follow unused -> "watch";
      case ReadKeys read -> read.local() ? "local-read" : "read";
      case ListKeys unused -> "read";
      case Compact unused -> "compact";
      case Register unused -> "register";
      case Renew unused -> "renew";
      case Leave unused -> "leave";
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
      case Follow watch -> Json.of(watch.from());
      case ReadKeys unused -> Json.NULL;
      case ListKeys unused -> Json.NULL;
      case Compact(long revision) -> Json.of(revision);
      case Register(String instance, long number, long unused) ->
          new Json.Obj(Map.of(instance, Json.of(number)));
      case Renew(String instance, long unused) -> Json.of(instance);
      case Leave(String instance, long unused) -> Json.of(instance);
    };
  }

  @Override
  default boolean isClusterWide() {
    return this instanceof Compact;
  }

  @Override
  default boolean isReadOnly() {
    return switch (this) {
      case Follow unused -> true;
      case ReadKeys unused -> true;
      case ListKeys unused -> true;
      case Renew unused -> true;
      default -> false;
    };
  }
}
