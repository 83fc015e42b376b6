package dev.faultline.workloads.client;

import dev.faultline.checkers.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operation that a workload generates and a client executes. */
public sealed interface Operation {

  /** Returns the function's name in a history. */
  String f();

  /** Returns the key that this operation accesses, or null if it accesses several or none. */
  default @Nullable String key() {
    return null;
  }

  /** Returns every key that this operation accesses. */
  default List<String> keys() {
    String key = key();
    return key == null ? List.of() : List.of(key);
  }

  /** Returns the argument that is recorded in the history's invocation event. */
  Json value();

  /** Reports whether this operation never changes the system's state. */
  boolean isReadOnly();

  /**
   * Reports whether this affects the whole cluster and not only some keys, as a compaction does.
   * With {@code --cluster existing}, such operations are left out of the workload.
   */
  default boolean isClusterWide() {
    return false;
  }

  /** Reads {@code key}, linearizably. */
  record Read(String key) implements Operation {
    @Override
    public String f() {
      return "read";
    }

    @Override
    public Json value() {
      return Json.NULL;
    }

    @Override
    public boolean isReadOnly() {
      return true;
    }
  }

  /** Sets {@code key} to {@code newValue}. */
  record Write(String key, long newValue) implements Operation {
    @Override
    public String f() {
      return "write";
    }

    @Override
    public Json value() {
      return Json.of(newValue);
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }
  }

  /** Sets {@code key} to {@code newValue} if it is {@code expected}. */
  record CompareAndSet(String key, long expected, long newValue) implements Operation {
    @Override
    public String f() {
      return "cas";
    }

    @Override
    public Json value() {
      return Json.array(Json.of(expected), Json.of(newValue));
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }
  }

  /**
   * A workload-specific operation. Clients that support it recognize it by its class. See {@link
   * StoredOperation} for operations that any key-value store can execute.
   */
  non-sealed interface Other extends Operation {}

  /**
   * Performs all {@code operations} in order, atomically.
   *
   * @param operations at least one step; either all access lists or all access registers
   * @param serializableReads whether reads may be served from the possibly stale state of a single
   *     node; the writes still take effect only if nothing that was read has changed since
   */
  record Transaction(List<MicroOperation> operations, boolean serializableReads)
      implements Operation {

    public Transaction {
      operations = List.copyOf(operations);
      if (operations.isEmpty()) {
        throw new IllegalArgumentException("a transaction needs at least one micro-operation");
      }
    }

    @Override
    public String f() {
      return "txn";
    }

    @Override
    public @Nullable String key() {
      return null;
    }

    @Override
    public List<String> keys() {
      return operations.stream().map(MicroOperation::key).distinct().toList();
    }

    @Override
    public Json value() {
      return new Json.Array(operations.stream().map(MicroOperation::json).toList());
    }

    @Override
    public boolean isReadOnly() {
      return operations.stream().allMatch(MicroOperation::isRead);
    }
  }
}
