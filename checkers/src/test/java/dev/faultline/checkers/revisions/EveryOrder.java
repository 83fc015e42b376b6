package dev.faultline.checkers.revisions;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.RandomStore.Found;
import dev.faultline.checkers.revisions.RandomStore.Told;
import dev.faultline.checkers.revisions.RandomStore.Watched;
import dev.faultline.checkers.revisions.RandomStore.Wrote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Says whether any history of the store explains a small record, by trying them all: each write
 * that was not answered happened at any revision, or never.
 */
final class EveryOrder {

  private final RandomStore record;
  private final long most;

  private EveryOrder(RandomStore record) {
    this.record = record;
    this.most = record.writes.size() + 3L;
  }

  static boolean explains(RandomStore record) {
    TreeMap<Long, Wrote> log = new TreeMap<>();
    List<Wrote> unknown = new ArrayList<>();
    for (Wrote write : record.writes) {
      if (write.end() == EventType.INFO) {
        unknown.add(write);
      } else if (log.put(write.told(), write) != null) {
        return false;
      }
    }
    return new EveryOrder(record).explains(log, unknown);
  }

  private boolean explains(NavigableMap<Long, Wrote> log, List<Wrote> unknown) {
    if (unknown.isEmpty()) {
      return fits(log);
    }
    List<Wrote> rest = unknown.subList(1, unknown.size());
    if (explains(log, rest)) {
      return true;
    }
    for (long revision = 1; revision <= most; revision++) {
      if (!log.containsKey(revision)) {
        log.put(revision, unknown.getFirst());
        boolean found = explains(log, rest);
        log.remove(revision);
        if (found) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean fits(NavigableMap<Long, Wrote> log) {
    return log.entrySet().stream().allMatch(at -> at.getKey() > toldBefore(at.getValue().begin()))
        && record.watches.stream().allMatch(watch -> fits(watch, log))
        && record.reads.stream().allMatch(read -> fits(read, log));
  }

  /** Returns the highest revision that anybody had been told before an event. */
  private long toldBefore(int event) {
    long told = 0;
    for (Wrote write : record.writes) {
      told = write.done() < event ? Math.max(told, write.told()) : told;
    }
    for (Found read : record.reads) {
      told = read.done() < event ? Math.max(told, read.revision()) : told;
    }
    for (Watched watch : record.watches) {
      for (Told one : watch.told()) {
        told = watch.done() < event ? Math.max(told, one.revision()) : told;
      }
    }
    return told;
  }

  private static boolean fits(Watched watch, NavigableMap<Long, Wrote> log) {
    long next = watch.from();
    for (Told one : watch.told()) {
      boolean isBookmark = one.changes().isEmpty();
      if (isBookmark && watch.isLongLived() && one.revision() < watch.from() - 1) {
        return false;
      }
      if (isBookmark && one.revision() < next) {
        continue;
      }
      if (one.revision() < next) {
        return false;
      }
      long end = isBookmark ? one.revision() + 1 : one.revision();
      if (log.subMap(next, true, end, false).values().stream()
          .anyMatch(skipped -> !watched(watch, skipped).isEmpty())) {
        return false;
      }
      Wrote write = log.get(one.revision());
      if (!isBookmark
          && (write == null
              || write.begin() > watch.done()
              || !watched(watch, write).equals(one.changes()))) {
        return false;
      }
      next = one.revision() + 1;
    }
    return true;
  }

  private static Map<String, Json> watched(Watched watch, Wrote write) {
    Map<String, Json> changes = new TreeMap<>(write.changes());
    changes.keySet().removeIf(key -> !key.startsWith(watch.prefix()));
    return changes;
  }

  private boolean fits(Found read, NavigableMap<Long, Wrote> log) {
    Map<String, Json> state = new TreeMap<>();
    for (Wrote write : log.headMap(read.revision(), true).values()) {
      if (write.begin() > read.done()) {
        return false;
      }
      state.putAll(write.changes());
    }
    state.values().removeIf(Json.NULL::equals);
    return read.revision() >= toldBefore(read.begin()) && state.equals(read.found());
  }
}
