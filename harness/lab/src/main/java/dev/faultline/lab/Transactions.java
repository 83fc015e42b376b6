package dev.faultline.lab;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory database with a selectable isolation level, for generating transactional histories.
 * The workload follows Elle's generators: ten active keys, each half as likely as the previous one;
 * one to four micro-operations per transaction, half of them writes; and one transaction in fifty
 * fails.
 */
final class Transactions implements SimulatedObject {

  enum Isolation {
    /** Each transaction executes atomically. */
    VALID,
    /**
     * Snapshot isolation: each transaction reads the state at its invocation, and the first
     * committer wins.
     */
    SI,
    /**
     * Reads lag by a few versions, so the dependency graph forms one large strongly connected
     * component.
     */
    HUGE,
    /**
     * Like {@link #VALID}, except for one reader that sees one write of each of two transactions
     * that wrote the same two keys.
     */
    TORN
  }

  private static final int ACTIVE_KEY_COUNT = 10;
  private static final int MAX_STEPS = 4;
  private static final int MAX_READ_LAG_VERSIONS = 4;
  private static final int FAILS_ONE_IN = 50;
  private static final int WRITES_PER_KEY = 256;

  /** A key, its committed values in order, and the number of values assigned to writes so far. */
  private static final class Key {
    final Json name;
    final List<Json> values = new ArrayList<>();
    int lastAssignedValue;

    Key(long number) {
      name = Json.of(Long.toString(number));
    }
  }

  /**
   * A micro-operation of a transaction.
   *
   * @param written the value to write, or null for a read
   * @param versionsAtStart the number of versions that the key had when the transaction was invoked
   */
  private record Step(Key key, @Nullable Json written, int versionsAtStart) {}

  private final Workload workload;
  private final Isolation isolation;
  private final Key[] activeKeys = new Key[ACTIVE_KEY_COUNT];
  private final double blindWriteShare;
  private final int tornAt;
  private final List<List<Step>> tornWriters = new ArrayList<>();
  private long nextKey;
  private int requestCount;

  /**
   * Creates a database of lists or of registers, depending on {@code workload}.
   *
   * @param blindWriteShare the share of writes before which no read of the same key is inserted
   * @param tornAt the number of the first transaction of a {@link Isolation#TORN} read
   */
  Transactions(Workload workload, Isolation isolation, double blindWriteShare, int tornAt) {
    this.blindWriteShare = blindWriteShare;
    this.tornAt = tornAt;
    this.workload = workload;
    this.isolation = isolation;
    Arrays.setAll(activeKeys, _ -> new Key(nextKey++));
  }

  @Override
  public Request next(SplittableRandom random) {
    if (isolation == Isolation.TORN && ++requestCount >= tornAt && requestCount <= tornAt + 2) {
      return nextTornRequest();
    }
    List<Step> steps = new ArrayList<>();
    for (int remaining = 1 + random.nextInt(MAX_STEPS); remaining > 0; remaining--) {
      int index = Math.min(ACTIVE_KEY_COUNT - 1, Long.numberOfTrailingZeros(random.nextLong()));
      Key key = activeKeys[index];
      Json written = random.nextBoolean() ? Json.of(++key.lastAssignedValue) : null;
      if (written != null && blindWriteShare < 1 && random.nextDouble() >= blindWriteShare) {
        steps.add(new Step(key, null, key.values.size()));
      }
      steps.add(new Step(key, written, key.values.size()));
      if (key.lastAssignedValue == WRITES_PER_KEY) {
        activeKeys[index] = new Key(nextKey++);
      }
    }
    Json invocationValue =
        new Json.Array(steps.stream().map(step -> microOperation(step, Json.NULL)).toList());
    return new Request("txn", null, invocationValue, () -> commit(steps, random));
  }

  /** Returns the next of the two writers and the reader of a torn read. They use two cold keys. */
  private Request nextTornRequest() {
    if (tornWriters.size() < 2) {
      List<Step> writes =
          Stream.of(activeKeys[ACTIVE_KEY_COUNT - 1], activeKeys[ACTIVE_KEY_COUNT - 2])
              .map(key -> new Step(key, Json.of(-requestCount), 0))
              .toList();
      tornWriters.add(writes);
      Json value =
          new Json.Array(writes.stream().map(step -> microOperation(step, Json.NULL)).toList());
      return new Request("txn", null, value, () -> value);
    }
    List<Step> seen = List.of(tornWriters.get(0).get(0), tornWriters.get(1).get(1));
    return new Request(
        "txn",
        null,
        new Json.Array(
            seen.stream().map(write -> readMicroOperation(write.key, Json.NULL)).toList()),
        () ->
            new Json.Array(
                seen.stream()
                    .map(write ->
                        readMicroOperation(write.key, Objects.requireNonNull(write.written)))
                    .toList()));
  }

  private static Json readMicroOperation(Key key, Json valueRead) {
    return Json.array(Json.of("r"), key.name, valueRead);
  }

  private Json microOperation(Step step, Json valueIfRead) {
    return step.written == null
        ? readMicroOperation(step.key, valueIfRead)
        : Json.array(Json.of(workload.write()), step.key.name, step.written);
  }

  /** Executes a transaction, and returns its completed micro-operations, or null if it aborts. */
  private @Nullable Json commit(List<Step> steps, SplittableRandom random) {
    List<Step> writes = steps.stream().filter(step -> step.written != null).toList();
    boolean hasWriteConflict =
        isolation == Isolation.SI
            && writes.stream().anyMatch(write -> write.key.values.size() != write.versionsAtStart);
    if (hasWriteConflict || random.nextInt(FAILS_ONE_IN) == 0) {
      return null;
    }
    List<Json> results = new ArrayList<>();
    for (Step step : steps) {
      results.add(
          microOperation(step, visibleValue(step, steps.subList(0, results.size()), random)));
    }
    writes.forEach(write -> write.key.values.add(write.written));
    return new Json.Array(results);
  }

  /**
   * Returns the value that {@code step} reads, including the effects of {@code earlierSteps} in the
   * same transaction.
   */
  private Json visibleValue(Step step, List<Step> earlierSteps, SplittableRandom random) {
    List<Json> values = step.key.values;
    int count =
        switch (isolation) {
          case VALID, TORN -> values.size();
          case SI -> step.versionsAtStart;
          case HUGE -> Math.max(0, values.size() - random.nextInt(MAX_READ_LAG_VERSIONS));
        };
    List<Json> seen = new ArrayList<>(values.subList(0, count));
    earlierSteps.stream()
        .filter(earlier -> earlier.written != null && earlier.key == step.key)
        .forEach(earlier -> seen.add(earlier.written));
    return workload == Workload.APPEND
        ? new Json.Array(seen)
        : seen.isEmpty() ? Json.NULL : seen.getLast();
  }
}
