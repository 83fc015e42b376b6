package dev.faultline.lab;

import dev.faultline.checkers.json.Json;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A sequential in-memory object that generates random operations and executes them one at a time,
 * for building synthetic histories.
 */
interface SimulatedObject {

  /**
   * An operation that a client invokes.
   *
   * @param effect applies the operation at its linearization point, and returns the response, or
   *     null if the operation fails
   */
  record Request(String f, @Nullable String key, Json argument, Supplier<@Nullable Json> effect) {}

  Request next(SplittableRandom random);

  /**
   * Returns a response that is certain to be a violation, given the correct {@code response}.
   * Returns {@code response} itself if there is none.
   */
  default Json invalidResponse(Request request, Json response) {
    return response;
  }

  /**
   * Returns whether {@code request} may be given an unknown outcome without making a wrong response
   * legal.
   */
  default boolean mayBeLost(Request request) {
    return true;
  }

  /** Registers with read, write and compare-and-set operations. */
  final class Registers implements SimulatedObject {

    /** A value that is written exactly once, to the first register. */
    private static final Json SENTINEL = Json.of(Long.MAX_VALUE >> 8);

    /**
     * The number of writes after which an overwritten value is certain to be stale for every
     * process.
     */
    private static final int STALE_AFTER_WRITES = 500;

    private final @Nullable String[] keys;
    private final int distinctValues;
    private final Map<@Nullable String, Json> state = new HashMap<>(); // Never iterated.
    private long nextValue;
    private boolean isSentinelWritten;
    private int writesSinceSentinelOverwritten;

    /**
     * Creates {@code count} registers.
     *
     * @param distinctValues the number of distinct values to write, or 0 to make every write unique
     */
    Registers(int count, int distinctValues) {
      this.keys = new @Nullable String[count];
      this.distinctValues = distinctValues;
      for (int i = 0; i < count && count > 1; i++) {
        keys[i] = "k" + i;
      }
    }

    @Override
    public Request next(SplittableRandom random) {
      int index = random.nextInt(keys.length);
      String key = keys[index];
      return switch (random.nextInt(3)) {
        case 0 -> new Request("read", key, Json.NULL, () -> currentValue(key));
        case 1 -> {
          boolean isFirst = index == 0 && !isSentinelWritten;
          Json value = isFirst ? SENTINEL : nextValueToWrite(random);
          isSentinelWritten |= isFirst;
          yield new Request("write", key, value, () -> write(key, value, value));
        }
        default -> {
          // Choose an expected value that has a chance of matching.
          Json expected =
              distinctValues == 0 ? state.getOrDefault(key, Json.of(0)) : nextValueToWrite(random);
          Json value = nextValueToWrite(random);
          Json casArgument = Json.array(expected, value);
          yield new Request(
              "cas",
              key,
              casArgument,
              () -> currentValue(key).equals(expected) ? write(key, value, casArgument) : null);
        }
      };
    }

    private Json nextValueToWrite(SplittableRandom random) {
      return Json.of(distinctValues == 0 ? nextValue++ : random.nextInt(distinctValues));
    }

    private Json currentValue(@Nullable String key) {
      return state.getOrDefault(key, Json.NULL);
    }

    /** Stores {@code value}, and returns {@code response} unchanged. */
    private Json write(@Nullable String key, Json value, Json response) {
      writesSinceSentinelOverwritten +=
          writesSinceSentinelOverwritten > 0 || currentValue(key).equals(SENTINEL) ? 1 : 0;
      state.put(key, value);
      return response;
    }

    /**
     * Makes a read of the first register stale: it returns a value that was overwritten long ago.
     */
    @Override
    public Json invalidResponse(Request request, Json response) {
      boolean readsFirstKey = request.f().equals("read") && Objects.equals(keys[0], request.key());
      return readsFirstKey && writesSinceSentinelOverwritten > STALE_AFTER_WRITES
          ? SENTINEL
          : response;
    }

    @Override
    public boolean mayBeLost(Request request) {
      return !request.argument().equals(SENTINEL);
    }
  }

  /** A FIFO queue in which every enqueued value is unique. */
  final class Queue implements SimulatedObject {
    /** The number of dequeues after which the first value may be returned again as a violation. */
    private static final int STALE_AFTER_DEQUEUES = 64;

    private final Deque<Json> values = new ArrayDeque<>();
    private final Deque<Json> dequeued = new ArrayDeque<>();
    private long nextValue;

    @Override
    public Request next(SplittableRandom random) {
      if (random.nextBoolean()) {
        return new Request("dequeue", null, Json.NULL, this::dequeue);
      }
      Json value = Json.of(nextValue++);
      return new Request(
          "enqueue",
          null,
          value,
          () -> {
            values.addLast(value);
            return value;
          });
    }

    private Json dequeue() {
      Json value = values.pollFirst();
      if (value == null) {
        return Json.NULL;
      }
      dequeued.addLast(value);
      return value;
    }

    /** Makes a dequeue return a duplicate of a value that was dequeued long ago. */
    @Override
    public Json invalidResponse(Request request, Json response) {
      return request.f().equals("dequeue") && dequeued.size() > STALE_AFTER_DEQUEUES
          ? dequeued.getFirst()
          : response;
    }
  }

  /** A grow-only set that is occasionally read in full. */
  final class GrowingSet implements SimulatedObject {
    private static final int OPERATIONS_PER_FULL_READ = 5_000;

    private final Set<Json> elements = new LinkedHashSet<>();
    private long nextValue;

    @Override
    public Request next(SplittableRandom random) {
      if (random.nextInt(OPERATIONS_PER_FULL_READ) == 0) {
        return new Request("read", null, Json.NULL, () -> new Json.Array(List.copyOf(elements)));
      }
      if (random.nextBoolean()) {
        Json value = Json.of(random.nextLong(nextValue + 1));
        return new Request("contains", null, value, () -> Json.of(elements.contains(value)));
      }
      Json value = Json.of(nextValue++);
      return new Request(
          "add",
          null,
          value,
          () -> {
            elements.add(value);
            return Json.NULL;
          });
    }

    /** Omits the first element from a read of the whole set. */
    @Override
    public Json invalidResponse(Request request, Json response) {
      return response instanceof Json.Array(List<Json> seen) && !seen.isEmpty()
          ? new Json.Array(seen.subList(1, seen.size()))
          : response;
    }
  }
}
