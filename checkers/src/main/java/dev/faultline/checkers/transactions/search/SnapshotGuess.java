package dev.faultline.checkers.transactions.search;

import com.carrotsearch.hppc.IntArrayList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Guesses when each transaction took its snapshot, as a first order for the search.
 *
 * <p>If transactions committed in the order of their completions, that is the latest point that
 * explains all of its reads. Starting there matters for ambiguous reads. Repairing them one by one
 * would move deletes instead of snapshots, and so break other reads.
 */
final class SnapshotGuess {
  private static final int MAX_STEPS_BACK = 64;

  private final CommittedHistory history;
  private final List<List<AmbiguousRead>> ambiguousByReader;

  /** For each key, the writes of the transactions that seem to have committed, by their time. */
  private final List<NavigableMap<Integer, Integer>> writes;

  /** The same for indeterminate transactions that no read has needed so far. */
  private final List<NavigableMap<Integer, Integer>> optionalWrites;

  private final BitSet committed = new BitSet();

  SnapshotGuess(CommittedHistory history) {
    this.history = history;
    ambiguousByReader =
        Stream.<List<AmbiguousRead>>generate(ArrayList::new)
            .limit(history.transactionCount)
            .toList();
    history.ambiguousReads.forEach(read -> ambiguousByReader.get(read.reader()).add(read));
    writes =
        Stream.<NavigableMap<Integer, Integer>>generate(TreeMap::new).limit(history.keys).toList();
    optionalWrites =
        Stream.<NavigableMap<Integer, Integer>>generate(TreeMap::new).limit(history.keys).toList();
    for (int write = 0; write < history.writer.length; write++) {
      (history.isInitial(write) ? writes : optionalWrites)
          .get(history.key[write])
          .put(time(history.writer[write]), write);
    }
    IntStream.range(0, history.transactionCount)
        .filter(t -> history.completion[t] != CommittedHistory.NEVER)
        .forEach(this::commit);
    IntStream.of(history.source)
        .filter(write -> !history.isInitial(write))
        .forEach(write -> commit(history.writer[write]));
  }

  private int time(int transaction) {
    return transaction == CommittedHistory.NONE ? -1 : history.originalId[transaction];
  }

  private void commit(int t) {
    for (int write = history.firstWrite[t];
        !committed.get(t) && write < history.firstWrite[t + 1];
        write++) {
      optionalWrites.get(history.key[write]).remove(time(t));
      writes.get(history.key[write]).put(time(t), write);
    }
    committed.set(t);
  }

  /**
   * Returns the snapshots and commits in order, without the transactions that need not have
   * committed.
   */
  int[] order(Precedence precedence, int @Nullable [] sessionPredecessors) {
    for (int t = 0; t < history.transactionCount; t++) {
      IntArrayList needed = new IntArrayList();
      if (snapshot(t, null) < 0 && snapshot(t, needed) >= 0) {
        IntStream.of(needed.toArray()).forEach(this::commit);
      }
    }
    return committed.stream()
        .boxed()
        .flatMapToLong(t -> {
          int snapshot = snapshot(t, null);
          long start =
              snapshot < 0
                      || (sessionPredecessors != null && snapshot <= time(sessionPredecessors[t]))
                  ? time(t)
                  : snapshot;
          return LongStream.of(
              (2 * start) << Integer.SIZE | precedence.snapshotNode(t),
              (2L * time(t) + 1) << Integer.SIZE | precedence.commitNode(t));
        })
        .sorted()
        .mapToInt(packed -> (int) packed)
        .toArray();
  }

  /**
   * Returns the time of the first commit that {@code t} does not see, or -1 if no snapshot fits.
   *
   * @param needed if not null, receives further transactions that must have committed
   */
  private int snapshot(int t, @Nullable IntArrayList needed) {
    int latest = time(t);
    int mustSee = -1;
    for (int write = history.firstWrite[t]; write < history.firstWrite[t + 1]; write++) {
      mustSee = Math.max(mustSee, lastBefore(history.key[write], time(t)).getKey());
    }
    for (int read = history.firstRead[t]; read < history.firstRead[t + 1]; read++) {
      int written = time(history.writer[history.source[read]]);
      mustSee = Math.max(mustSee, written);
      latest =
          Math.min(
              latest,
              Objects.requireNonNullElse(
                  writes.get(history.key[history.source[read]]).higherKey(written), latest));
    }
    for (int step = 0; step < MAX_STEPS_BACK && latest > mustSee; step++) {
      int earlier = beforeContradictions(t, latest, needed);
      if (earlier == latest) {
        return latest;
      }
      latest = earlier;
    }
    return -1;
  }

  /**
   * Returns {@code snapshot} if it explains the ambiguous reads, and else the time of a write that
   * it must not see.
   */
  private int beforeContradictions(int t, int snapshot, @Nullable IntArrayList needed) {
    if (needed != null) {
      needed.resize(0);
    }
    for (AmbiguousRead read : ambiguousByReader.get(t)) {
      Map.Entry<Integer, Integer> seen = lastBefore(read.key(), snapshot);
      if (!read.hasPossibleSource(seen.getValue())) {
        Optional<Integer> hiding =
            optionalWrites.get(read.key()).subMap(seen.getKey(), snapshot).values().stream()
                .filter(read::hasPossibleSource)
                .findFirst();
        if (needed == null || hiding.isEmpty()) {
          return seen.getKey();
        }
        needed.add(history.writer[hiding.get()]);
      }
    }
    return snapshot;
  }

  private Map.Entry<Integer, Integer> lastBefore(int key, int time) {
    return Objects.requireNonNull(writes.get(key).lowerEntry(time));
  }
}
