package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Compact storage for errors and metadata, which most events do not have.
 *
 * <p>Errors repeat, so they are interned. Metadata objects have few shapes (lists of member names),
 * which are also interned. Each record consists of one long with the error and shape numbers,
 * followed by one long for the value of each member.
 */
final class ErrorsAndMeta {

  private static final int HEADER_LONGS = 1;

  private final Interner<OperationError> errors = new Interner<>();
  private final Interner<List<String>> shapes = new Interner<>();
  private final ValuePool values;
  private final List<long[]> blocks = new ArrayList<>();
  private int usedLongs;

  ErrorsAndMeta(ValuePool values) {
    this.values = values;
  }

  /**
   * Stores a record and returns its handle, which is its offset plus 1. Handle 0 means no record.
   */
  int add(@Nullable OperationError error, Json.@Nullable Obj meta) {
    int offset = usedLongs;
    int shape = shapes.intern(meta == null ? null : List.copyOf(meta.members().keySet()));
    append((long) errors.intern(error) << Integer.SIZE | shape);
    if (meta != null) {
      for (Json value : meta.members().values()) {
        append(values.encode(value));
      }
    }
    return offset + 1;
  }

  @Nullable OperationError error(int handle) {
    return handle == 0 ? null : errors.value((int) (longAt(handle - 1) >>> Integer.SIZE));
  }

  Json.@Nullable Obj meta(int handle) {
    List<String> shape = handle == 0 ? null : shapes.value((int) longAt(handle - 1));
    if (shape == null) {
      return null;
    }
    Map<String, Json> members = new LinkedHashMap<>();
    for (int i = 0; i < shape.size(); i++) {
      members.put(shape.get(i), values.decode(longAt(handle - 1 + HEADER_LONGS + i)));
    }
    return new Json.Obj(members);
  }

  private void append(long word) {
    int slot = usedLongs & EventChunk.EVENT_MASK;
    if (slot == 0) {
      blocks.add(new long[EventChunk.EVENTS]);
    }
    blocks.getLast()[slot] = word;
    usedLongs = Math.incrementExact(usedLongs);
  }

  private long longAt(int offset) {
    return blocks.get(offset >>> EventChunk.EVENT_BITS)[offset & EventChunk.EVENT_MASK];
  }

  /** Numbers distinct values from 0, in the order of their first appearance. Null is number 0. */
  static final class Interner<T> {

    private final Map<T, Integer> numbers = new HashMap<>();
    private final List<@Nullable T> values = new ArrayList<>();

    private Integer nextNumber = 1;

    Interner() {
      values.add(null);
    }

    int intern(@Nullable T value) {
      if (value == null) {
        return 0;
      }
      // A single lookup, because hashing a long list costs as much as parsing it.
      Integer existing = numbers.putIfAbsent(value, nextNumber);
      if (existing != null) {
        return existing;
      }
      values.add(value);
      return nextNumber++;
    }

    int size() {
      return values.size();
    }

    @Nullable T value(int number) {
      return values.get(number);
    }
  }
}
