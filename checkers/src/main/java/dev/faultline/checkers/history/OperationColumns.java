package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a file, in its order. They are stored in columns, because collecting millions
 * of small objects takes as long as reading them.
 */
final class OperationColumns {
  private static final int CHUNK_BITS = 12;
  private static final int CHUNK_MASK = (1 << CHUNK_BITS) - 1;

  // The columns of numbers. An argument or a result is there if it is an integer.
  private static final int CALL = 0;
  private static final int RETURN = 1;
  private static final int CLIENT = 2;
  private static final int ARGUMENT = 3;
  private static final int RESULT = 4;
  private static final int NUMBERS = 5;

  private static final class Chunk {
    final long[] numbers = new long[NUMBERS << CHUNK_BITS];
    final @Nullable Json[] values = new @Nullable Json[2 << CHUNK_BITS];
    final @Nullable String[] keys = new @Nullable String[1 << CHUNK_BITS];

    /** The other components of each completion, which many operations share. */
    final Event[] kinds = new Event[1 << CHUNK_BITS];
  }

  private final List<Chunk> chunks = new ArrayList<>();
  private final Map<String, String> keys = new HashMap<>();
  private final Map<String, Event> lastKindByFunction = new HashMap<>();
  private final Map<List<@Nullable Object>, Event> kinds = new HashMap<>();
  private int size;

  void add(int client, long callTime, long returnTime, Json argument, Event completion) {
    int slot = size & CHUNK_MASK;
    if (slot == 0) {
      chunks.add(new Chunk());
    }
    Chunk chunk = chunks.getLast();
    chunk.numbers[slot * NUMBERS + CALL] = callTime;
    chunk.numbers[slot * NUMBERS + RETURN] = returnTime;
    chunk.numbers[slot * NUMBERS + CLIENT] = client;
    setValue(chunk, slot, ARGUMENT, argument);
    setValue(chunk, slot, RESULT, completion.value());
    String key = completion.key();
    String known = key == null ? null : keys.putIfAbsent(key, key);
    chunk.keys[slot] = known == null ? key : known;
    chunk.kinds[slot] = kindOf(completion);
    size = Math.incrementExact(size);
  }

  private Event kindOf(Event completion) {
    if (completion.error() != null || completion.meta() != null) {
      return completion;
    }
    Event kind = lastKindByFunction.get(completion.f());
    if (kind == null
        || kind.type() != completion.type()
        || !Objects.equals(kind.node(), completion.node())) {
      kind =
          kinds.computeIfAbsent(
              Arrays.asList(completion.f(), completion.type(), completion.node()), _ -> completion);
      lastKindByFunction.put(completion.f(), kind);
    }
    return kind;
  }

  private static void setValue(Chunk chunk, int slot, int column, Json value) {
    if (value instanceof Json.Int(long number)) {
      chunk.numbers[slot * NUMBERS + column] = number;
    } else {
      chunk.values[2 * slot + column - ARGUMENT] = value;
    }
  }

  int size() {
    return size;
  }

  int client(int operation) {
    return (int) number(operation, CLIENT);
  }

  long callTime(int operation) {
    return number(operation, CALL);
  }

  long returnTime(int operation) {
    return number(operation, RETURN);
  }

  Event invocation(int operation, int process, long timeNanos) {
    Chunk chunk = chunks.get(operation >>> CHUNK_BITS);
    Event kind = chunk.kinds[operation & CHUNK_MASK];
    return new Event(
        timeNanos,
        process,
        EventType.INVOKE,
        kind.f(),
        chunk.keys[operation & CHUNK_MASK],
        value(operation, ARGUMENT),
        kind.node(),
        null,
        null);
  }

  Event completion(int operation, int process, long timeNanos) {
    Chunk chunk = chunks.get(operation >>> CHUNK_BITS);
    Event kind = chunk.kinds[operation & CHUNK_MASK];
    return new Event(
        timeNanos,
        process,
        kind.type(),
        kind.f(),
        chunk.keys[operation & CHUNK_MASK],
        value(operation, RESULT),
        kind.node(),
        kind.error(),
        kind.meta());
  }

  /** Returns the operations in the order of their calls, and at equal times in that of the file. */
  int[] byCallTime() {
    long[] times = new long[size];
    Arrays.setAll(times, this::callTime);
    Arrays.sort(times);
    long[] ranked = new long[size];
    // Equal times get equal ranks, because the search takes the same steps for them.
    Arrays.setAll(ranked, i -> (long) Arrays.binarySearch(times, callTime(i)) << Integer.SIZE | i);
    Arrays.sort(ranked);
    int[] order = new int[size];
    Arrays.setAll(order, i -> (int) ranked[i]);
    return order;
  }

  private Json value(int operation, int column) {
    Json value =
        chunks.get(operation >>> CHUNK_BITS)
            .values[2 * (operation & CHUNK_MASK) + column - ARGUMENT];
    return value == null ? Json.of(number(operation, column)) : value;
  }

  private long number(int operation, int column) {
    return chunks.get(operation >>> CHUNK_BITS)
        .numbers[(operation & CHUNK_MASK) * NUMBERS + column];
  }
}
