package dev.faultline.workloads.client;

import dev.faultline.checkers.json.Json;

/** One step of a transaction. */
public sealed interface MicroOperation {

  /** Returns the key that this step accesses. */
  String key();

  /** Returns the JSON form of this step in a history's invocation event. */
  Json json();

  /** Reads the register {@code key}. */
  record Read(String key) implements MicroOperation {
    @Override
    public Json json() {
      return read(key, Json.NULL);
    }
  }

  /** Reads the whole list of {@code key}. */
  record ReadList(String key) implements MicroOperation {
    @Override
    public Json json() {
      return read(key, Json.NULL);
    }
  }

  /**
   * Returns the JSON form, for a completion event, of a read of {@code key} that returned {@code
   * value}.
   */
  static Json read(String key, Json value) {
    return Json.array(Json.of("r"), Json.of(key), value);
  }

  /** Reports whether this step is a read. */
  default boolean isRead() {
    return switch (this) {
      case Read _ -> true;
      case ReadList _ -> true;
      case Append _ -> false;
      case Write _ -> false;
    };
  }

  /** Appends {@code element} to the list of {@code key}. */
  record Append(String key, long element) implements MicroOperation {
    @Override
    public Json json() {
      return Json.array(Json.of("append"), Json.of(key), Json.of(element));
    }
  }

  /** Sets the register {@code key} to {@code value}. */
  record Write(String key, long value) implements MicroOperation {
    @Override
    public Json json() {
      return Json.array(Json.of("w"), Json.of(key), Json.of(value));
    }
  }
}
