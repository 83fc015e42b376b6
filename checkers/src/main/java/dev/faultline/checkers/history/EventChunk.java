package dev.faultline.checkers.history;

import org.jspecify.annotations.Nullable;

/**
 * The columns of up to {@link #EVENTS} consecutive events.
 *
 * <p>A history is a list of chunks, so it can grow without copying.
 */
final class EventChunk {

  /**
   * Keeps each array below half of G1's smallest region size. Larger arrays would be humongous
   * objects that occupy whole regions, which would waste half of the memory.
   */
  static final int EVENT_BITS = 14;

  static final int EVENTS = 1 << EVENT_BITS;
  static final int EVENT_MASK = EVENTS - 1;

  /** The attributes that have few distinct combinations, and so are shared between events. */
  record Kind(int functionNumber, String f, @Nullable String node, EventType type) {}

  final long[] times = new long[EVENTS];

  /** Each event's value, as encoded by {@code ValuePool}. */
  final long[] values = new long[EVENTS];

  final int[] processes = new int[EVENTS];

  /** The interned number of each event's key; 0 if it has none. */
  final int[] keys = new int[EVENTS];

  /** The history index of each event's matching invocation or completion, or -1. */
  final int[] counterparts = new int[EVENTS];

  /** The number of each event's {@link Kind}. */
  final int[] kinds = new int[EVENTS];

  /**
   * For each event, 1 plus the offset of its record in {@link ErrorsAndMeta}. Null if no event in
   * this chunk has an error or metadata.
   */
  int @Nullable [] extras;
}
