package dev.faultline.checkers.revisions;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** A small store that is used by a few clients, and sometimes tells one of them something wrong. */
final class RandomStore {

  /**
   * A write.
   *
   * @param begin where it begins in the history
   * @param end how it ended; of INFO nobody knows whether it happened
   * @param told the revision that its writer was told, if it ended OK
   */
  record Wrote(int begin, int done, EventType end, Map<String, Json> changes, long told) {}

  /** What a watch was told: a list of revision and changes. */
  record Watched(
      int begin, int done, long from, List<Told> told, String prefix, boolean isLongLived) {}

  record Told(long revision, Map<String, Json> changes) {}

  record Found(int begin, int done, long revision, Map<String, Json> found) {}

  private static final int PROCESSES = 3;
  private static final String[] KEYS = {"a", "b"};

  final List<Wrote> writes = new ArrayList<>();
  final List<Watched> watches = new ArrayList<>();
  final List<Found> reads = new ArrayList<>();

  private final RandomGenerator random;
  private final boolean everyWriteAnswered;

  /**
   * Whether it is as etcd, and never tells anything wrong: what changes nothing has no revision.
   */
  private final boolean isEtcd;

  private final Script script = new Script().key(null);
  private final List<Map<String, Json>> log = new ArrayList<>();
  private boolean hasLongLivedWatches;
  private int events;
  private long values;

  RandomStore(RandomGenerator random, boolean everyWriteAnswered) {
    this(random, everyWriteAnswered, false);
  }

  private RandomStore(RandomGenerator random, boolean everyWriteAnswered, boolean isEtcd) {
    this.random = random;
    this.everyWriteAnswered = everyWriteAnswered;
    this.isEtcd = isEtcd;
  }

  /** Returns a store that never tells anything wrong, and has no event for what is not there. */
  static RandomStore likeEtcd(RandomGenerator random) {
    return new RandomStore(random, false, true);
  }

  /**
   * Makes watches long-lived: polled in several segments, on one or all keys, from any revision.
   */
  RandomStore withLongLivedWatches() {
    hasLongLivedWatches = true;
    return this;
  }

  /** Returns the history of {@code steps} operations, of which up to three overlap. */
  History history(int steps) {
    int process = 0;
    for (int i = 0; i < steps; i++) {
      int together = 1 + random.nextInt(PROCESSES);
      List<Runnable> ends = new ArrayList<>();
      for (int j = 0; j < together; j++) {
        ends.add(
            switch (random.nextInt(5)) {
              case 0, 1, 2 -> write(process++);
              case 3 -> hasLongLivedWatches ? longLivedWatch(process++) : watch(process++);
              default -> read(process++);
            });
      }
      while (!ends.isEmpty()) {
        ends.remove(random.nextInt(ends.size())).run();
      }
    }
    return script.history();
  }

  private Runnable write(int process) {
    Map<String, Json> changes = new TreeMap<>();
    for (String key : KEYS) {
      if (random.nextBoolean()) {
        changes.put(key, Json.of(++values));
      }
    }
    if (changes.isEmpty() || random.nextInt(4) == 0) {
      changes.put(KEYS[0], Json.of(++values));
      changes.put(KEYS[1], Json.NULL);
    }
    if (random.nextInt(6) == 0) {
      changes = new TreeMap<>(Map.of(KEYS[1], Json.NULL));
    }
    return write(process, changes);
  }

  private Runnable write(int process, Map<String, Json> changes) {
    int begin = events++;
    script.invoke(process, "write", JsonWriter.toString(new Json.Obj(changes)));
    return () -> {
      boolean answered = everyWriteAnswered || random.nextInt(3) > 0;
      if (answered || random.nextBoolean()) {
        apply(changes);
      }
      int done = events++;
      if (answered) {
        long told =
            !isEtcd && random.nextInt(30) == 0 ? 1 + random.nextInt(log.size() + 1) : log.size();
        script.ok(
            process, JsonWriter.toString(new Json.Obj(changes)), "{\"revision\":" + told + "}");
        writes.add(new Wrote(begin, done, EventType.OK, changes, told));
      } else {
        script.info(process);
        writes.add(new Wrote(begin, done, EventType.INFO, changes, -1));
      }
    };
  }

  private void apply(Map<String, Json> changes) {
    Map<String, Json> effective = new TreeMap<>(changes);
    if (isEtcd) {
      Map<String, Json> state = state(log.size());
      effective
          .entrySet()
          .removeIf(one -> one.getValue().equals(Json.NULL) && !state.containsKey(one.getKey()));
    }
    if (!effective.isEmpty()) {
      log.add(effective);
    }
  }

  private Map<String, Json> state(int revision) {
    Map<String, Json> state = new TreeMap<>();
    log.subList(0, revision).forEach(state::putAll);
    state.values().removeIf(Json.NULL::equals);
    return state;
  }

  private Runnable watch(int process) {
    long from = 1L + random.nextInt(log.size() + 1);
    int begin = events++;
    script.invoke(process, "watch", Long.toString(from));
    return () -> {
      List<Told> told = new ArrayList<>();
      long through = Math.min(log.size(), from - 1 + random.nextInt(5));
      for (long revision = from; revision <= through; revision++) {
        told.add(new Told(revision, log.get((int) revision - 1)));
      }
      if (random.nextBoolean() && through >= from) {
        told.add(new Told(through, Map.of()));
      }
      if (!isEtcd && random.nextInt(3) == 0) {
        spoil(told);
      }
      script.ok(process, json(told));
      watches.add(new Watched(begin, events++, from, told, "", false));
    };
  }

  private Runnable longLivedWatch(int process) {
    long from = 1L + random.nextInt(log.size() + 3);
    long createdAt = log.size();
    String prefix = random.nextBoolean() ? "" : KEYS[random.nextInt(KEYS.length)];
    int begin = events++;
    script.invoke(process, RevisionChecker.POLL_WATCHES, "null");
    return () -> {
      List<Told> told = new ArrayList<>();
      boolean ignoresStart = !isEtcd && random.nextInt(10) == 0;
      for (long revision = ignoresStart ? 1 : from; revision <= log.size(); revision++) {
        Map<String, Json> changes = new TreeMap<>(log.get((int) revision - 1));
        changes.keySet().removeIf(key -> !key.startsWith(prefix));
        if (!changes.isEmpty()) {
          told.add(new Told(revision, changes));
        }
        if (random.nextInt(3) == 0) {
          told.add(new Told(revision, Map.of()));
        }
      }
      if (!isEtcd && random.nextInt(3) == 0) {
        spoil(told);
      }
      if (told.stream()
          .flatMap(one -> one.changes().keySet().stream())
          .anyMatch(key -> !key.startsWith(prefix))) {
        told.clear();
      }
      long lastEvent = 0;
      long lastProgress = 0;
      for (int next = 0; ; ) {
        List<Told> part = told.subList(next, random.nextInt(next, told.size() + 1));
        next += part.size();
        long compacted = next == told.size() && random.nextBoolean() ? log.size() : 0;
        var segment =
            new WatchSegment(
                1,
                prefix,
                from,
                createdAt,
                lastEvent,
                lastProgress,
                JsonReader.parse(json(part)),
                compacted);
        script.ok(process, JsonWriter.toString(Json.array(segment.json())));
        if (next == told.size()) {
          break;
        }
        for (Told one : part) {
          lastProgress = Math.max(lastProgress, one.changes().isEmpty() ? one.revision() : 0);
          lastEvent = Math.max(lastEvent, one.changes().isEmpty() ? 0 : one.revision());
        }
        script.invoke(process, RevisionChecker.POLL_WATCHES, "null");
        events += 2;
      }
      watches.add(new Watched(begin, events++, from, told, prefix, true));
    };
  }

  private void spoil(List<Told> told) {
    if (told.isEmpty()) {
      return;
    }
    int at = random.nextInt(told.size());
    Told one = told.get(at);
    switch (random.nextInt(5)) {
      case 0 -> told.remove(at);
      case 1 -> told.add(random.nextInt(told.size() + 1), one);
      case 2 -> told.set(at, new Told(one.revision() + random.nextInt(-1, 2), one.changes()));
      case 3 -> {
        Map<String, Json> less = new LinkedHashMap<>(one.changes());
        less.remove(KEYS[random.nextInt(KEYS.length)]);
        told.set(at, new Told(one.revision(), less));
      }
      default -> {
        Map<String, Json> other = new LinkedHashMap<>(one.changes());
        other.put(KEYS[0], Json.of(1 + random.nextLong(values)));
        told.set(at, new Told(one.revision(), other));
      }
    }
  }

  private Runnable read(int process) {
    int begin = events++;
    script.invoke(process, "read", "null");
    return () -> {
      long revision = log.size();
      if (!isEtcd && random.nextInt(10) == 0) {
        revision = random.nextLong(revision + 1);
      }
      Map<String, Json> found = state((int) revision);
      if (!isEtcd && random.nextInt(10) == 0) {
        found.put(KEYS[0], Json.of(1 + random.nextLong(values + 1)));
      }
      script.ok(
          process, JsonWriter.toString(new Json.Obj(found)), "{\"revision\":" + revision + "}");
      reads.add(new Found(begin, events++, revision, found));
    };
  }

  private static String json(List<Told> told) {
    return JsonWriter.toString(
        new Json.Array(
            told.stream()
                .<Json>map(one -> Json.array(Json.of(one.revision()), new Json.Obj(one.changes())))
                .toList()));
  }
}
