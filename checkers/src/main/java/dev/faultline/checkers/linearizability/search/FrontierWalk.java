package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.StateSpace;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One pass of the search. It advances through a {@link Timeline} and maintains a {@link Frontier}:
 * the configurations reachable by some linearization of the operations completed so far,
 * approximated if there are more than the width allows.
 */
final class FrontierWalk {

  /** How to approximate a frontier that exceeds the width. */
  enum Policy {
    /**
     * Drop the least promising configurations. This under-approximates: a linearization that is
     * found is valid, but one may be missed.
     */
    DROP,
    /**
     * Join similar configurations. This over-approximates: an empty frontier proves that no
     * linearization exists, but reaching the end does not prove that one does.
     */
    JOIN
  }

  enum Outcome {
    REACHED_TARGET,
    EMPTY_FRONTIER,
    /** There are too many distinct states for joining to bound the frontier. */
    OVERFLOWED
  }

  /**
   * The limit on intermediate configurations per completion when dropping, as a multiple of the
   * width.
   */
  private static final int MAX_INTERMEDIATE_FACTOR = 4;

  /**
   * The limit on intermediate configurations when joining, as a multiple of the width. It is needed
   * because only configurations with the same state can be joined.
   */
  private static final int MAX_JOINED_FACTOR = 256;

  /** The interval between checkpoints of the frontier, in events. */
  private static final int CHECKPOINT_INTERVAL = 64;

  /**
   * A saved frontier: its concatenated configurations, and whether none had been dropped so far.
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Checkpoint(long[] words, boolean nothingDropped) {}

  private final Timeline timeline;
  private final ConfigurationLayout layout;
  private final Policy policy;
  private final BudgetMeter meter;
  private final @Nullable LinearizationTrail trail;
  private final InFlight inFlight;
  private final Expansion expansion;
  private final TreeMap<Integer, Checkpoint> checkpointsByPosition = new TreeMap<>();
  private long checkpointWordCount;

  private Frontier current;

  /** The configurations in which the completing operation has been linearized. */
  private Frontier after;

  /** The configurations in which the completing operation can still be linearized. */
  private final Frontier before;

  private int position;

  /** The number of configurations to retain: in total when dropping, and per state when joining. */
  private int width;

  private boolean nothingDropped = true;
  private final long[] scratchConfiguration;

  FrontierWalk(
      Timeline timeline,
      ConfigurationLayout layout,
      Policy policy,
      BudgetMeter meter,
      @Nullable LinearizationTrail trail) {
    this.timeline = timeline;
    this.layout = layout;
    this.policy = policy;
    this.meter = meter;
    this.trail = trail;
    inFlight = new InFlight(timeline, layout.wordsPerSlotSet);
    expansion = new Expansion(timeline, layout, inFlight, trail);
    current = new Frontier(layout);
    after = new Frontier(layout);
    before = new Frontier(layout);
    scratchConfiguration = new long[layout.stride];
    var _ = current.add(scratchConfiguration);
    meter.trackMemory(this::memoryBytes);
  }

  /**
   * Returns the current position. After {@link Outcome#EMPTY_FRONTIER}, it is the completion at
   * which the frontier became empty.
   */
  int position() {
    return position;
  }

  /** Returns whether no configuration has been dropped. */
  boolean isExact() {
    return nothingDropped;
  }

  void setWidth(int width) {
    this.width = width;
  }

  /** Processes the events up to, but not including, position {@code target}. */
  Outcome advance(int target) {
    while (position < target) {
      if (position % CHECKPOINT_INTERVAL == 0) {
        saveCheckpoint();
      }
      int operation = timeline.operationAt(position);
      if (timeline.isCompletion(position)) {
        Outcome outcome = complete(operation);
        if (outcome != Outcome.REACHED_TARGET) {
          return outcome;
        }
      } else if (!timeline.isIndeterminate(operation)) {
        processInvocation(operation);
      }
      position++;
      inFlight.moveTo(position);
    }
    return Outcome.REACHED_TARGET;
  }

  /** Backtracks to the last checkpoint at or before {@code target}, or to the beginning. */
  void rewind(int target) {
    Map.Entry<Integer, Checkpoint> last =
        Objects.requireNonNull(checkpointsByPosition.floorEntry(Math.max(0, target)));
    while (position > last.getKey()) {
      meter.limits().checkPeriodically(position--);
      inFlight.moveTo(position);
    }
    nothingDropped = last.getValue().nothingDropped();
    long[] words = last.getValue().words();
    current.clear();
    for (int from = 0; from < words.length; from += layout.stride) {
      meter.limits().checkPeriodically(from / layout.stride);
      System.arraycopy(words, from, scratchConfiguration, 0, layout.stride);
      var _ = current.add(scratchConfiguration);
    }
  }

  /**
   * Returns the last trail step of an arbitrary live configuration. Requires that a trail is
   * recorded.
   */
  long anyTrail() {
    int alive = 0;
    while (!current.isAlive(alive)) {
      alive++;
    }
    return current.words()[current.offsetOf(alive) + layout.width];
  }

  private void processInvocation(int operation) {
    int slot = timeline.slotOrClass[operation];
    int word = slot >> ConfigurationLayout.LOG2_BITS_PER_WORD;
    int call = timeline.callNumber(operation);
    StateSpace space = timeline.operations.space();
    long mayBit = space.isReadOnly(call) ? 0 : 1L << slot;
    long[] words = current.words();
    for (int i = 0; i < current.size(); i++) {
      meter.limits().checkPeriodically(i);
      if (current.isAlive(i)) {
        int from = current.offsetOf(i);
        words[from + layout.mayOffset + word] |= mayBit;
        int state = (int) words[from];
        if (space.step(state, call) != state) {
          words[from + layout.mustOffset + word] |= 1L << slot;
        } else if (trail != null) {
          words[from + layout.width] = trail.add(words[from + layout.width], operation);
        }
      }
    }
  }

  /**
   * Processes the completion of {@code operation}: replaces the frontier with the reachable
   * configurations in which it has been linearized.
   */
  private Outcome complete(int operation) {
    after.clear();
    before.clear();
    for (int i = 0; i < current.size(); i++) {
      meter.limits().checkPeriodically(i);
      if (current.isAlive(i)) {
        current.copyConfiguration(i, scratchConfiguration);
        addReached(scratchConfiguration, operation);
      }
    }
    if (before.size() == 0) {
      meter.tick(); // Nothing to expand, but the budget must still be checked.
    }
    Consumer<long[]> onSuccessor =
        reachedConfiguration -> addReached(reachedConfiguration, operation);
    for (int i = 0; i < before.size(); i++) {
      if (before.isAlive(i)) {
        meter.tick();
        if (policy == Policy.JOIN && before.liveCount() > MAX_JOINED_FACTOR * width) {
          return Outcome.OVERFLOWED;
        }
        before.copyConfiguration(i, scratchConfiguration);
        expansion.expand(scratchConfiguration, operation, onSuccessor);
      }
    }
    Frontier next = after;
    after = current;
    current = next;
    if (policy == Policy.DROP && current.liveCount() > width) {
      pruneToWidth();
    }
    return current.liveCount() > 0 ? Outcome.REACHED_TARGET : Outcome.EMPTY_FRONTIER;
  }

  /**
   * Adds a configuration to {@code before} if {@code operation} can still be linearized in it, and
   * to {@code after} if the operation is not required. Both can apply.
   */
  private void addReached(long[] reachedConfiguration, int operation) {
    int slot = timeline.slotOrClass[operation];
    int word = slot >> ConfigurationLayout.LOG2_BITS_PER_WORD;
    long bit = 1L << slot;
    boolean must = (reachedConfiguration[layout.mustOffset + word] & bit) != 0;
    if (must || (reachedConfiguration[layout.mayOffset + word] & bit) != 0) {
      if (policy == Policy.DROP && before.liveCount() >= MAX_INTERMEDIATE_FACTOR * width) {
        nothingDropped = false;
      } else {
        addAccordingToPolicy(reachedConfiguration, before);
      }
    }
    if (!must) {
      reachedConfiguration[layout.mayOffset + word] &= ~bit;
      addAccordingToPolicy(reachedConfiguration, after);
    }
  }

  private void addAccordingToPolicy(long[] reachedConfiguration, Frontier to) {
    var _ =
        policy == Policy.JOIN
            ? to.addOrJoin(reachedConfiguration, width)
            : to.add(reachedConfiguration);
  }

  private void pruneToWidth() {
    nothingDropped = false;
    after.clear();
    int chosen = 0;
    for (int index : current.best(width, inFlight, meter.limits())) {
      meter.limits().checkPeriodically(chosen++);
      current.copyConfiguration(index, scratchConfiguration);
      var _ = after.add(scratchConfiguration);
    }
    Frontier pruned = after;
    after = current;
    current = pruned;
  }

  private void saveCheckpoint() {
    long[] words = new long[current.liveCount() * layout.stride];
    int to = 0;
    for (int i = 0; i < current.size(); i++) {
      meter.limits().checkPeriodically(i);
      if (current.isAlive(i)) {
        System.arraycopy(current.words(), current.offsetOf(i), words, to, layout.stride);
        to += layout.stride;
      }
    }
    Checkpoint old = checkpointsByPosition.put(position, new Checkpoint(words, nothingDropped));
    checkpointWordCount += words.length - (old == null ? 0 : old.words().length);
  }

  private long memoryBytes() {
    return current.memoryBytes()
        + after.memoryBytes()
        + before.memoryBytes()
        + Long.BYTES * checkpointWordCount;
  }
}
