package dev.faultline.workloads.client;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An operation on an object that is stored as text under one or more keys of a key-value store. It
 * is executed as an optimistic read-modify-write: the client reads the keys atomically, and writes
 * them only if none has changed since. Any client that can do this supports every kind of stored
 * object.
 */
public interface StoredOperation extends Operation.Other {

  /** Returns the keys under which the object is stored; at least one. */
  List<String> storedIn();

  /**
   * Returns whether this operation only reads, and need not read its keys atomically. It then also
   * works on stores without multi-key transactions.
   */
  default boolean readsKeysIndependently() {
    return false;
  }

  /**
   * Computes this operation's effect and result from the object's current state. Must be a pure
   * function, because the effect may never be applied.
   *
   * @param texts the value of each key; keys that do not exist are omitted
   */
  Effect on(Map<String, String> texts);

  /** The effect of an operation on a given state of the object. */
  sealed interface Effect {

    /**
     * The operation only reads the object.
     *
     * @param value the result to record in the history
     */
    record Seen(Json value) implements Effect {}

    /**
     * The operation modifies the object, unless another client has modified it since it was read.
     *
     * @param texts the new values by key; other keys are unchanged
     * @param value the result to record in the history
     */
    record Changed(Map<String, String> texts, Json value) implements Effect {

      /** Makes a defensive copy of {@code texts}. */
      public Changed {
        texts = Collections.unmodifiableMap(new LinkedHashMap<>(texts));
      }
    }

    /**
     * The operation is not allowed in this state, such as a withdrawal that exceeds the balance.
     *
     * @param error the reason, as a definite error
     */
    record Refused(OperationError error) implements Effect {}
  }
}
