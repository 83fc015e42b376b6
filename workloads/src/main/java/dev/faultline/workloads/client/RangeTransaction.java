package dev.faultline.workloads.client;

import dev.faultline.checkers.json.Json;
import java.util.List;

/**
 * A transaction over registers that can also delete keys and scan ranges. It is a type of its own,
 * so that a client can support {@link Operation.Transaction} without it.
 *
 * @param serializableReads see {@link Operation.Transaction}
 */
public record RangeTransaction(List<Step> steps, boolean serializableReads)
    implements Operation.Other {
  public RangeTransaction {
    steps = List.copyOf(steps);
  }

  /** One step of the transaction. */
  public sealed interface Step {
    /** Returns the JSON form of this step in a history's invocation event. */
    Json json();

    /** Returns the keys that this step may access. */
    List<String> keys();
  }

  /** Reads or writes one key. */
  public record Item(MicroOperation operation) implements Step {
    @Override
    public Json json() {
      return operation.json();
    }

    @Override
    public List<String> keys() {
      return List.of(operation.key());
    }
  }

  /** Deletes {@code key} if it exists. */
  public record Delete(String key) implements Step {
    @Override
    public Json json() {
      return Json.array(Json.of("delete"), Json.of(key), Json.NULL);
    }

    @Override
    public List<String> keys() {
      return List.of(key);
    }
  }

  /**
   * Reads the rows from the first of {@code keys} (inclusive) to {@code to} (exclusive).
   *
   * @param keys all keys in the range that the workload can write, ascending
   */
  public record Scan(List<String> keys, String to) implements Step {
    public Scan {
      keys = List.copyOf(keys);
    }

    public String from() {
      return keys.getFirst();
    }

    @Override
    public Json json() {
      return completionJson(Json.NULL);
    }

    /**
     * Returns the JSON form for a completion event, in which each of {@code rows} is a key and its
     * value.
     */
    public Json completionJson(Json rows) {
      return Json.array(Json.of("scan"), Json.array(Json.of(from()), Json.of(to)), rows);
    }
  }

  @Override
  public String f() {
    return "txn";
  }

  @Override
  public List<String> keys() {
    return steps.stream().flatMap(step -> step.keys().stream()).distinct().toList();
  }

  @Override
  public Json value() {
    return new Json.Array(steps.stream().map(Step::json).toList());
  }

  @Override
  public boolean isReadOnly() {
    return steps.stream()
        .allMatch(
            step -> step instanceof Scan || (step instanceof Item item && item.operation.isRead()));
  }
}
