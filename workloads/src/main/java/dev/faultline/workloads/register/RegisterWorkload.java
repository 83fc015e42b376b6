package dev.faultline.workloads.register;

import dev.faultline.checkers.Labelled;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorDecorator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationLimit;
import dev.faultline.workloads.generator.Step;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * The workload of reads, writes and compare-and-sets on single keys. See the package documentation.
 *
 * @param keys the number of keys that are active at once; the threads are divided among them
 * @param operationsPerKey the maximum number of operations on a key before its threads move to a
 *     new one; each key gets between 90% and 100% of it. Failures that do not observe the key do
 *     not count. With several keys and unique values, some keys stay in use for the whole run
 * @param readerFraction the fraction of each key's threads that only read, from 0 to 1; the number
 *     is rounded down, and at least one thread writes
 * @param casWeight the number of compare-and-sets that the other threads make per two writes and
 *     one read
 */
public record RegisterWorkload(
    int keys, int operationsPerKey, Values values, double readerFraction, int casWeight)
    implements Workload {

  /** Which values are written. */
  public enum Values implements Labelled {
    /**
     * Every value is written only once per run. A read identifies the write that it saw, so
     * violations are detected more often and faster, and are easier to understand.
     */
    UNIQUE,
    /** Values from 0 to 4, so that a compare-and-set often matches. */
    SMALL;

    private static Values fromLabel(String label) {
      return switch (label) {
        case "unique" -> UNIQUE;
        case "small" -> SMALL;
        default ->
            throw new IllegalArgumentException("'" + label + "' is not valid; use unique or small");
      };
    }
  }

  private static final Option<Values> VALUES =
      new Option<>(
          "values",
          "KIND",
          "unique",
          "Values to write: unique (each written once) or small (0 to 4, reused).",
          "only the register workload has a choice of values; others write unique values",
          Values::fromLabel,
          Values::label);

  public static final Option<Integer> READER_PERCENT =
      Option.number(
          "readers",
          "50",
          "Percentage of clients that only read. Each key keeps at least one writer.",
          "it applies only to the register workload",
          0,
          100);

  private static final Option<Integer> CAS_WEIGHT =
      Option.number(
          "cas",
          "2",
          "Compare-and-set operations per two writes. Use 0 if the system has no compare-and-set.",
          "it applies only to the register workload",
          0,
          100);

  /** The factory of the {@code register} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          "register",
          "Read, write and compare-and-set single keys. Checks linearizability.",
          List.of(Option.KEYS, Option.OPERATIONS_PER_KEY, VALUES, READER_PERCENT, CAS_WEIGHT),
          options ->
              new RegisterWorkload(
                  options.of(Option.KEYS),
                  options.of(Option.OPERATIONS_PER_KEY),
                  options.of(VALUES),
                  options.of(READER_PERCENT) / 100.0,
                  options.of(CAS_WEIGHT)));

  private static final int READ_WEIGHT = 1;
  private static final int WRITE_WEIGHT = 2;
  private static final int SMALL_VALUE_COUNT = 5;

  /** One in this many keys stays in use for the whole run. */
  private static final int LONG_LIVED_KEY_ONE_IN = 4;

  /** One in this many reads by read-only threads revisits an earlier key. */
  private static final int OLD_KEY_READ_ONE_IN = 10;

  @Override
  public String name() {
    return "register";
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return new LinkedHashSet<>(
        casWeight == 0
            ? List.of(Operation.Read.class, Operation.Write.class)
            : List.of(Operation.Read.class, Operation.Write.class, Operation.CompareAndSet.class));
  }

  @Override
  public String model() {
    return "cas-register";
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    Option.requireThreads(keys, concurrency);
    // Groups differ by one thread at most; the smaller size decides, so that every group writes.
    int threadsPerKey = concurrency / keys;
    int readerCount = Math.min((int) (threadsPerKey * readerFraction), threadsPerKey - 1);
    Generator perKey =
        Generators.perKey(
            keys,
            (keyNumber, random) -> keyGenerator(keyNumber, threadsPerKey, readerCount, random));
    return values == Values.UNIQUE ? new UniqueValues(perKey, 1) : perKey;
  }

  /** Returns the name of the key with this number, such as {@code k3}. */
  private static String name(long keyNumber) {
    return "k" + keyNumber;
  }

  /** Returns the generator for one key and its group of threads. */
  private Generator keyGenerator(
      long keyNumber, int threadCount, int readerCount, RandomGenerator random) {
    String key = name(keyNumber);
    Generator reads = Generators.draw(_ -> new Operation.Read(key));
    Generator readerReads =
        Generators.draw(
            context -> new Operation.Read(currentOrRandomEarlierKey(keyNumber, context.random())));
    Generator writes =
        Generators.draw(context -> new Operation.Write(key, randomSmallValue(context.random())));
    // AdaptiveKeyGenerator fills in the expected value.
    Generator casOperations =
        Generators.draw(
            context -> new Operation.CompareAndSet(key, 0, randomSmallValue(context.random())));
    int[] weights = {READ_WEIGHT, WRITE_WEIGHT, casWeight};
    // Rotate the readers with each key, or some nodes would never receive writes.
    IntPredicate isReader = thread -> (thread + keyNumber) % threadCount < readerCount;
    // Odd keys keep writing during an outage, to show what happens to delayed writes.
    Generator group =
        new AdaptiveKeyGenerator(
            key,
            keyNumber % 2 == 0,
            Generators.any(
                readerReads.onThreads(isReader),
                Generators.mix(weights, reads, writes, casOperations).onThreads(isReader.negate())),
            List.of(),
            0);
    return isLongLived(keyNumber)
        ? group
        : OperationLimit.jittered(key, group, operationsPerKey, random);
  }

  /**
   * Reports whether the key stays in use for the whole run. This needs unique values, because a
   * long history of small values is too ambiguous to check.
   */
  private boolean isLongLived(long keyNumber) {
    return values == Values.UNIQUE
        && keys > 1
        && keyNumber < Math.max(1, keys / LONG_LIVED_KEY_ONE_IN);
  }

  private static String currentOrRandomEarlierKey(long keyNumber, RandomGenerator random) {
    return keyNumber > 0 && random.nextInt(OLD_KEY_READ_ONE_IN) == 0
        ? name(random.nextLong(keyNumber))
        : name(keyNumber);
  }

  private static long randomSmallValue(RandomGenerator random) {
    return random.nextInt(SMALL_VALUE_COUNT);
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> usedKeys) {
    return FinalReads.onEachNode(nodes.size(), usedKeys.stream().map(Operation.Read::new).toList());
  }

  /** Replaces each written value with a unique number, from one counter for all keys. */
  record UniqueValues(Generator inner, long nextValue) implements GeneratorDecorator {

    @Override
    public Generator withInner(Generator next) {
      return new UniqueValues(next, nextValue);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return switch (invocation.operation()) {
        case Operation.Write(String key, long _) ->
            emitAndIncrementValue(new Operation.Write(key, nextValue), invocation, rest);
        case Operation.CompareAndSet(String key, long expected, long _) ->
            emitAndIncrementValue(
                new Operation.CompareAndSet(key, expected, nextValue), invocation, rest);
        case Operation _ -> GeneratorDecorator.super.emit(context, invocation, rest);
      };
    }

    private Step emitAndIncrementValue(Operation operation, Invocation invocation, Generator rest) {
      return new Step.Emit(
          GeneratorDecorator.withOperation(operation, invocation),
          new UniqueValues(rest, nextValue + 1));
    }
  }
}
