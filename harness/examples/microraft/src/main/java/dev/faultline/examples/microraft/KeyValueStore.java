package dev.faultline.examples.microraft;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import io.microraft.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The replicated state machine, which holds registers and lists. Log entries are the clients'
 * operations, unchanged.
 */
final class KeyValueStore implements StateMachine {

  private static final int CHUNKS = 3;

  /** A read-only operation, which does not go through the log. */
  record Query(Operation operation) {}

  /** The entry that a new leader appends at the start of its term. */
  private record NewTerm(String leader, long timeNanos) {}

  private final SimulatedMachine machine;
  private final SortedMap<String, Json> values = new TreeMap<>();

  KeyValueStore(SimulatedMachine machine) {
    this.machine = machine;
  }

  @Override
  public Object getNewTermOperation() {
    return new NewTerm(machine.node(), machine.nowNanos());
  }

  @Override
  public Object runOperation(long index, Object operation) {
    if (operation instanceof Query(Operation query)) {
      return perform(query);
    }
    machine.hold("all nodes apply the same entry at an index", "entry " + index, operation);
    return operation instanceof Operation entry ? perform(entry) : operation;
  }

  private Outcome perform(Operation operation) {
    return switch (operation) {
      case Operation.Read(String key) -> new Outcome.Ok(value(key), null);
      case Operation.Write(String key, long value) -> {
        values.put(key, Json.of(value));
        yield new Outcome.Ok(operation.value(), null);
      }
      case Operation.CompareAndSet(String key, long expected, long value) -> {
        if (!value(key).equals(Json.of(expected))) {
          yield new Outcome.Fail(
              new OperationError(OperationError.COMPARE_FAILED, "it had another value", true));
        }
        values.put(key, Json.of(value));
        yield new Outcome.Ok(operation.value(), null);
      }
      case Operation.Transaction transaction ->
          new Outcome.Ok(
              new Json.Array(transaction.operations().stream().map(this::perform).toList()), null);
      default -> throw new IllegalArgumentException("unsupported operation: " + operation.f());
    };
  }

  private Json perform(MicroOperation operation) {
    String key = operation.key();
    switch (operation) {
      case MicroOperation.Read _ -> {
        return MicroOperation.read(key, value(key));
      }
      case MicroOperation.ReadList _ -> {
        return MicroOperation.read(key, value(key));
      }
      case MicroOperation.Write(String _, long value) -> values.put(key, Json.of(value));
      case MicroOperation.Append(String _, long element) -> {
        List<Json> list = new ArrayList<>();
        if (value(key) instanceof Json.Array(List<Json> before)) {
          list.addAll(before);
        }
        list.add(Json.of(element));
        values.put(key, new Json.Array(list));
      }
    }
    return operation.json();
  }

  private Json value(String key) {
    return values.getOrDefault(key, Json.NULL);
  }

  /**
   * Splits the snapshot into several chunks. They are identical on every node, so that a follower
   * can fetch them from different nodes.
   */
  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    for (int i = 0; i < CHUNKS; i++) {
      int number = i;
      SortedMap<String, Json> chunk = new TreeMap<>(values);
      chunk.keySet().removeIf(key -> Math.floorMod(key.hashCode(), CHUNKS) != number);
      chunks.accept(chunk);
    }
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    values.clear();
    for (Object chunk : chunks) {
      ((Map<?, ?>) chunk).forEach((key, value) -> values.put((String) key, (Json) value));
    }
  }
}
