package dev.faultline.harness.system.blocking;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Executes operations on a key-value store with string values. A value encodes a number, a
 * space-separated list, or an object.
 *
 * @param <X> the exception that the store throws
 */
public abstract class StringStoreExecutor<X extends Exception> {

  /** The operation types that every such store supports. */
  public static final Set<Class<? extends Operation>> OPERATIONS =
      Collections.unmodifiableSet(
          new LinkedHashSet<>(
              List.of(
                  Operation.Read.class,
                  Operation.Write.class,
                  Operation.CompareAndSet.class,
                  Operation.Transaction.class,
                  StoredOperation.class)));

  /** Returns every key that {@code operation} may read. */
  public static List<String> keysOf(Operation operation) {
    return operation instanceof StoredOperation stored ? stored.storedIn() : operation.keys();
  }

  /** Returns the value of {@code key}, or null if it has none. */
  protected abstract @Nullable String read(String key) throws X;

  /** Sets {@code key} to {@code text}. */
  protected abstract void write(String key, String text) throws X;

  /** Appends {@code element} to the list stored under {@code key}. */
  protected void append(String key, long element) throws X {
    String before = read(key);
    write(key, before == null ? "" + element : before + " " + element);
  }

  /** Sets {@code key} to {@code value} if it equals {@code expected}; otherwise returns false. */
  protected boolean compareAndSet(String key, String expected, String value) throws X {
    if (!expected.equals(read(key))) {
      return false;
    }
    write(key, value);
    return true;
  }

  /**
   * Executes {@code operation}. Any outcome other than {@code Ok} means that nothing was changed.
   */
  public final Outcome perform(Operation operation) throws X {
    return switch (operation) {
      case Operation.Read(String key) -> new Outcome.Ok(parseNumber(read(key)), null);
      case Operation.Write(String key, long value) -> {
        write(key, "" + value);
        yield new Outcome.Ok(operation.value(), null);
      }
      case Operation.CompareAndSet(String key, long expected, long value) ->
          compareAndSet(key, "" + expected, "" + value)
              ? new Outcome.Ok(operation.value(), null)
              : new Outcome.Fail(
                  new OperationError(OperationError.COMPARE_FAILED, "it held another value", true));
      case Operation.Transaction transaction -> {
        List<Json> results = new ArrayList<>();
        for (MicroOperation step : transaction.operations()) {
          results.add(performStep(step));
        }
        yield new Outcome.Ok(new Json.Array(results), null);
      }
      case StoredOperation stored -> perform(stored);
      case Operation.Other other ->
          new Outcome.Fail(
              new OperationError("unsupported", "a store of texts has no " + other.f(), true));
    };
  }

  /** Executes one step of a transaction, and returns its form in the completion event. */
  protected final Json performStep(MicroOperation step) throws X {
    return switch (step) {
      case MicroOperation.Read(String key) -> MicroOperation.read(key, parseNumber(read(key)));
      case MicroOperation.ReadList(String key) -> {
        String text = read(key);
        yield MicroOperation.read(
            key,
            text == null || text.isBlank()
                ? Json.array()
                : new Json.Array(
                    Arrays.stream(text.strip().split("\\s+"))
                        .map(StringStoreExecutor::parseNumber)
                        .toList()));
      }
      case MicroOperation.Write(String key, long value) -> {
        write(key, "" + value);
        yield step.json();
      }
      case MicroOperation.Append(String key, long element) -> {
        append(key, element);
        yield step.json();
      }
    };
  }

  private Outcome perform(StoredOperation stored) throws X {
    Map<String, String> texts = new HashMap<>();
    for (String key : stored.storedIn()) {
      String text = read(key);
      if (text != null) {
        texts.put(key, text);
      }
    }
    return switch (stored.on(texts)) {
      case StoredOperation.Effect.Seen(Json value) -> new Outcome.Ok(value, null);
      case StoredOperation.Effect.Refused(OperationError error) -> new Outcome.Fail(error);
      case StoredOperation.Effect.Changed(Map<String, String> changed, Json value) -> {
        for (Map.Entry<String, String> entry : changed.entrySet()) {
          write(entry.getKey(), entry.getValue());
        }
        yield new Outcome.Ok(value, null);
      }
    };
  }

  /**
   * Parses {@code text} as an integer, also in forms such as 5.00 or 5e0. Any other text is
   * returned as a string, so that a checker sees the malformed value.
   */
  public static Json parseNumber(@Nullable String text) {
    if (text == null) {
      return Json.NULL;
    }
    try {
      return Json.of(new BigDecimal(text.strip()).longValueExact());
    } catch (ArithmeticException | NumberFormatException _) {
      return Json.of(text);
    }
  }
}
