package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * A set of configurations at one position in the history, from which dominated configurations are
 * pruned.
 *
 * <p>All configurations are stored in one array, and those with the same state form a linked list.
 * A dominated configuration is marked as superseded and keeps its storage until {@link #clear}.
 */
final class Frontier {

  /** The maximum number of configurations with the same state that a new one is compared with. */
  private static final int MAX_COMPARISONS = 96;

  private static final int INITIAL_CONFIGURATIONS = 16;

  /**
   * Clearing shrinks the tables if the hash table is about this many times larger than its
   * contents.
   */
  private static final int SHRINK_RATIO = 64;

  /** The size above which a sort is slow enough that it must be cancellable. */
  private static final int SORT_CHUNK_SIZE = 1 << 14;

  private static final int NONE = -1;
  private static final long SUPERSEDED = -1;

  private final ConfigurationLayout layout;
  private final int identityWordCount;
  private final int wordsPerConfiguration;

  private long[] words;
  private int[] nextWithSameState;

  /** The most recently added configuration of each state, or {@link #NONE}. */
  private int[] heads = emptyTable(INITIAL_CONFIGURATIONS);

  /** An open-addressing hash set of configuration indexes, for detecting duplicates. */
  private int[] hashTable = emptyTable(2 * INITIAL_CONFIGURATIONS);

  private int size;
  private int liveCount;

  Frontier(ConfigurationLayout layout) {
    this.layout = layout;
    identityWordCount = layout.width;
    wordsPerConfiguration = layout.stride;
    words = new long[INITIAL_CONFIGURATIONS * wordsPerConfiguration];
    nextWithSameState = new int[INITIAL_CONFIGURATIONS];
  }

  private static int[] emptyTable(int length) {
    int[] table = new int[length];
    Arrays.fill(table, NONE);
    return table;
  }

  void clear() {
    for (int i = 0; i < size; i++) {
      if (isAlive(i)) {
        heads[(int) words[i * wordsPerConfiguration]] = NONE;
      }
    }
    if (hashTable.length > SHRINK_RATIO * (size + INITIAL_CONFIGURATIONS)) {
      // Shrink the tables. Otherwise one large frontier would slow down every later clear.
      heads = emptyTable(INITIAL_CONFIGURATIONS);
      hashTable = emptyTable(2 * INITIAL_CONFIGURATIONS);
      words = new long[INITIAL_CONFIGURATIONS * wordsPerConfiguration];
      nextWithSameState = new int[INITIAL_CONFIGURATIONS];
    }
    size = 0;
    liveCount = 0;
    Arrays.fill(hashTable, NONE);
  }

  /** Returns the number of stored configurations, including superseded ones. */
  int size() {
    return size;
  }

  int liveCount() {
    return liveCount;
  }

  boolean isAlive(int index) {
    return words[index * wordsPerConfiguration] != SUPERSEDED;
  }

  /**
   * Returns the words of all configurations; configuration {@code i} begins at {@link #offsetOf}.
   */
  long[] words() {
    return words;
  }

  int offsetOf(int index) {
    return index * wordsPerConfiguration;
  }

  void copyConfiguration(int index, long[] into) {
    System.arraycopy(words, index * wordsPerConfiguration, into, 0, wordsPerConfiguration);
  }

  long memoryBytes() {
    return (long) words.length * Long.BYTES
        + (long) Integer.BYTES * (nextWithSameState.length + heads.length + hashTable.length);
  }

  /**
   * Adds a configuration unless an existing one dominates it, and supersedes those that it
   * dominates. Returns whether it was added.
   */
  boolean add(long[] configuration) {
    if (2 * (size + 1) > hashTable.length) {
      growHashTable();
    }
    int slot = slot(configuration, 0);
    if (hashTable[slot] != NONE || !pruneUnlessDominated(configuration)) {
      return false;
    }
    if (size == nextWithSameState.length) {
      words = Arrays.copyOf(words, 2 * words.length);
      nextWithSameState = Arrays.copyOf(nextWithSameState, 2 * size);
    }
    int state = (int) configuration[0];
    System.arraycopy(configuration, 0, words, size * wordsPerConfiguration, wordsPerConfiguration);
    nextWithSameState[size] = heads[state];
    heads[state] = size;
    hashTable[slot] = size;
    size++;
    liveCount++;
    return true;
  }

  /**
   * Adds a configuration. If {@code maxSize} configurations with its state already exist, joins it
   * with the nearest of them instead. Returns whether a configuration was added.
   */
  boolean addOrJoin(long[] configuration, int maxSize) {
    int count = 0;
    int nearest = NONE;
    int minDistance = Integer.MAX_VALUE;
    for (int i = headOf((int) configuration[0]); i != NONE; i = nextWithSameState[i]) {
      if (isAlive(i)) {
        count++;
        if (layout.dominates(words, i * wordsPerConfiguration, configuration, 0)) {
          return false;
        }
        int distance = layout.hammingDistance(words, i * wordsPerConfiguration, configuration);
        if (distance < minDistance) {
          minDistance = distance;
          nearest = i;
        }
      }
    }
    if (count < maxSize) {
      return add(configuration);
    }
    long[] joined =
        Arrays.copyOfRange(
            words, nearest * wordsPerConfiguration, (nearest + 1) * wordsPerConfiguration);
    layout.join(joined, configuration);
    return add(joined);
  }

  /**
   * Returns false if a configuration with the same state dominates {@code configuration}. Also
   * removes the compared configurations that it dominates.
   */
  private boolean pruneUnlessDominated(long[] configuration) {
    int state = (int) configuration[0];
    int previous = NONE;
    int i = headOf(state);
    for (int compared = 0;
        i != NONE && compared < MAX_COMPARISONS;
        compared++, i = nextWithSameState[i]) {
      int from = i * wordsPerConfiguration;
      if (layout.dominates(words, from, configuration, 0)) {
        // By transitivity, this one also dominates those already removed for the new one.
        return false;
      }
      if (!layout.dominates(configuration, 0, words, from)) {
        previous = i;
        continue;
      }
      words[from] = SUPERSEDED;
      liveCount--;
      if (previous == NONE) {
        heads[state] = nextWithSameState[i];
      } else {
        nextWithSameState[previous] = nextWithSameState[i];
      }
    }
    return true;
  }

  /**
   * Returns the indexes of up to {@code count} most promising configurations, those with the lowest
   * cost. The best configuration of each state comes first, then the second best of each, and so
   * on.
   *
   * @throws BudgetExceededException if the deadline passes; there can be millions of configurations
   */
  int[] best(int count, InFlight inFlight, Limits limits) {
    long[] byCost = new long[liveCount];
    int found = 0;
    for (int i = 0; i < size; i++) {
      limits.checkPeriodically(i);
      if (isAlive(i)) {
        long cost = layout.cost(words, i * wordsPerConfiguration, inFlight);
        byCost[found++] = cost << Integer.SIZE | i;
      }
    }
    sort(byCost, 0, found, limits);
    long[] byRank = new long[found];
    Map<Long, Integer> ranks = new HashMap<>();
    for (int i = 0; i < found; i++) {
      limits.checkPeriodically(i);
      long rank = ranks.merge(words[(int) byCost[i] * wordsPerConfiguration], 1, Integer::sum);
      byRank[i] = rank << Integer.SIZE | i;
    }
    sort(byRank, 0, found, limits);
    return Arrays.stream(byRank, 0, Math.min(count, found))
        .mapToInt(key -> (int) byCost[(int) key])
        .toArray();
  }

  /**
   * Sorts in chunks and checks the deadline between them, because the JDK's sort cannot be
   * cancelled. That sort detects and merges the sorted runs.
   */
  private static void sort(long[] keys, int from, int to, Limits limits) {
    if (to - from > SORT_CHUNK_SIZE) {
      int middle = (from + to) >>> 1;
      sort(keys, from, middle, limits);
      sort(keys, middle, to, limits);
      limits.check();
    }
    Arrays.sort(keys, from, to);
  }

  /**
   * Returns the most recently added configuration with {@code state}, growing the table of list
   * heads if needed.
   */
  private int headOf(int state) {
    if (state >= heads.length) {
      int oldLength = heads.length;
      heads = Arrays.copyOf(heads, Math.max(state + 1, 2 * oldLength));
      Arrays.fill(heads, oldLength, heads.length, NONE);
    }
    return heads[state];
  }

  private void growHashTable() {
    hashTable = emptyTable(2 * hashTable.length);
    for (int i = 0; i < size; i++) {
      if (isAlive(i)) {
        hashTable[slot(words, i * wordsPerConfiguration)] = i;
      }
    }
  }

  /**
   * Returns the slot of {@link #hashTable} that holds a configuration, or the empty slot where it
   * belongs.
   */
  private int slot(long[] source, int from) {
    long hash = 0;
    for (int i = 0; i < identityWordCount; i++) {
      hash = (hash ^ source[from + i]) * 0x9e3779b97f4a7c15L;
      hash ^= hash >>> Integer.SIZE;
    }
    int slot = (int) hash & (hashTable.length - 1);
    while (hashTable[slot] != NONE
        && !storedConfigurationEquals(hashTable[slot] * wordsPerConfiguration, source, from)) {
      slot = (slot + 1) & (hashTable.length - 1);
    }
    return slot;
  }

  private boolean storedConfigurationEquals(int storedOffset, long[] source, int sourceOffset) {
    for (int i = 0; i < identityWordCount; i++) {
      if (words[storedOffset + i] != source[sourceOffset + i]) {
        return false;
      }
    }
    return true;
  }
}
