package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.recognition.ModelTable;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Collects global statistics, such as the keys and their event counts, in one streaming pass over a
 * history.
 */
final class HistoryScan implements HistoryReader.EventVisitor {

  /** The maximum number of key names to store, for messages and spelling suggestions. */
  private static final int MAX_KEYS = 50_000;

  /** The maximum number of nemesis events to store. More would not help to explain a violation. */
  private static final int MAX_FAULTS = 100_000;

  /** The number of hash buckets for keys. It is large enough that two large keys rarely collide. */
  static final int BUCKETS = 1 << 20;

  private final Set<String> selectedKeys;
  final Set<String> unseenSelectedKeys;
  final Set<String> knownKeys = new HashSet<>();
  final ModelTable models = new ModelTable();
  final Observations observations = new Observations();
  final Map<Integer, Event> nemesisEventsByPosition = new TreeMap<>();

  /** The number of events in each bucket, counting only the selected keys. */
  final int[] bucketSizes = new int[BUCKETS];

  private final Limits limits;
  long clientOperationCount;
  int eventCount;
  boolean hasTimestamps;
  boolean isTruncated;

  /** The last ambiguity that the reader reported in the file, or null if there was none. */
  @Nullable Doubt doubt;

  private @Nullable String lastKey;

  /** Creates a scan of the keys in {@code selectedKeys}, or of all keys if the set is empty. */
  HistoryScan(Set<String> selectedKeys, Limits limits) {
    this.selectedKeys = selectedKeys;
    this.unseenSelectedKeys = new TreeSet<>(selectedKeys);
    this.limits = limits;
  }

  @Override
  public void event(int position, Event event, @Nullable String key) {
    limits.checkPeriodically(eventCount++);
    hasTimestamps |= event.timeNanos() > 0;
    observations.event(position, event, key);
    if (event.isNemesis()) {
      if (nemesisEventsByPosition.size() < MAX_FAULTS) {
        nemesisEventsByPosition.put(position, event);
      }
      return;
    }
    models.observe(event.process(), event.type(), event.f(), key, event.value());
    clientOperationCount += event.type() == EventType.INVOKE ? 1 : 0;
    if (key != null && !key.equals(lastKey)) {
      lastKey = key;
      unseenSelectedKeys.remove(key);
      if (knownKeys.size() < MAX_KEYS) {
        knownKeys.add(key);
      }
    }
    if (isSelected(key)) {
      bucketSizes[bucket(key)]++;
    }
  }

  @Override
  public void onTruncated() {
    isTruncated = true;
  }

  @Override
  public void onAmbiguity(Doubt doubt) {
    this.doubt = doubt;
  }

  boolean isSelected(@Nullable String key) {
    return selectedKeys.isEmpty() || (key != null && selectedKeys.contains(key));
  }

  /** Estimates the number of selected keys by counting non-empty buckets. */
  int estimateKeyCount() {
    return (int) IntStream.of(bucketSizes).filter(size -> size > 0).count();
  }

  /** Returns the hash bucket of {@code key}. Bucket 0 is reserved for operations without a key. */
  static int bucket(@Nullable String key) {
    return key == null ? 0 : 1 + Math.floorMod(key.hashCode() * 0x9e3779b9, BUCKETS - 1);
  }
}
