package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Static factory methods for generators. Combinators that take a single generator are methods of
 * {@link Generator}.
 */
public final class Generators {

  private Generators() {}

  /** Returns a generator that emits nothing. */
  public static Generator nothing() {
    return ChoiceGenerators.NOTHING;
  }

  /** Returns a generator that emits {@code operations} in order, each on any free thread. */
  public static Generator of(Operation... operations) {
    return new FromList(List.of(operations), 0);
  }

  /** Returns a generator that emits {@code operations} in order, each on any free thread. */
  public static Generator of(List<? extends Operation> operations) {
    return new FromList(List.copyOf(operations), 0);
  }

  /** Returns an endless generator of operations from {@code source}, each on any free thread. */
  public static Generator draw(OperationSource source) {
    return new FromSource(source);
  }

  /**
   * Returns a generator that runs {@code parts} in order, without waiting for operations in flight
   * between parts.
   */
  public static Generator sequence(Generator... parts) {
    return ChoiceGenerators.Chain.of(List.of(parts));
  }

  /**
   * Returns a generator that runs {@code phases} in order, and waits until every thread is idle
   * between phases.
   */
  public static Generator phases(Generator... phases) {
    List<Generator> parts = new ArrayList<>();
    for (Generator phase : phases) {
      parts.add(parts.isEmpty() ? phase : phase.synchronize());
    }
    return ChoiceGenerators.Chain.of(parts);
  }

  /**
   * Returns a generator that chooses one of {@code parts} uniformly at random for each operation.
   */
  public static Generator mix(Generator... parts) {
    int[] weights = new int[parts.length];
    Arrays.fill(weights, 1);
    return ChoiceGenerators.Mix.of(weights, parts);
  }

  /**
   * Returns a generator that chooses one of {@code parts} at random for each operation, in
   * proportion to {@code weights}. A pending part does not block the others, and a part that is
   * done is no longer chosen.
   *
   * @param weights one non-negative weight per part
   */
  public static Generator mix(int[] weights, Generator... parts) {
    return ChoiceGenerators.Mix.of(weights.clone(), parts);
  }

  /**
   * Returns a generator that emits the earliest invocation of any of {@code parts}. It is done when
   * all of them are.
   */
  public static Generator any(Generator... parts) {
    return new ChoiceGenerators.Any(new GeneratorArray(parts.clone()));
  }

  /**
   * Returns a generator that takes one operation from each part in turn. It is done as soon as any
   * part is.
   */
  public static Generator flipFlop(Generator... parts) {
    return new ChoiceGenerators.FlipFlop(new GeneratorArray(parts.clone()), 0);
  }

  /**
   * Starts a {@link Reservation} that dedicates the first {@code threads} threads to {@code
   * generator}.
   */
  public static Reservation reserve(int threads, Generator generator) {
    return Reservation.of(threads, generator);
  }

  /** Returns a generator that runs an independent copy of {@code generator} on each thread. */
  public static Generator eachThread(Generator generator) {
    return PartitionedGenerators.EachThread.of(generator, false);
  }

  /**
   * Returns a generator that runs an independent copy of {@code generator} for each logical
   * process. A thread whose process is retired starts a new copy.
   */
  public static Generator eachProcess(Generator generator) {
    return PartitionedGenerators.EachThread.of(generator, true);
  }

  /**
   * Returns a generator that divides the threads into {@code groups} groups of nearly equal size,
   * each working on its own key. When a key's generator is done, its group moves to the next key
   * immediately, although operations on the old key may still be in flight. The result never
   * finishes; see {@link Generator#timeLimit}.
   *
   * <p>A key's generator is queried only while its group has a free thread. It is notified of every
   * event of the group's threads, including late completions for the previous key.
   */
  public static Generator perKey(int groups, KeyedGenerator keys) {
    return perKey(groups, Long.MAX_VALUE, keys);
  }

  /** Like {@link #perKey(int, KeyedGenerator)}, but finishes after {@code keyCount} keys. */
  public static Generator perKey(int groups, long keyCount, KeyedGenerator keys) {
    return PartitionedGenerators.PerKey.of(groups, keyCount, keys);
  }

  /** Emits a fixed list of operations in order. */
  private record FromList(List<Operation> operations, int index) implements OnDemandGenerator {

    @Override
    public Step next(Context context) {
      return index == operations.size() ? Step.DONE : OnDemandGenerator.super.next(context);
    }

    @Override
    public NextOperation draw(Context context, int thread) {
      return new NextOperation(operations.get(index), new FromList(operations, index + 1));
    }
  }

  /** Emits operations from a function, forever. */
  private record FromSource(OperationSource source) implements OnDemandGenerator {

    @Override
    public NextOperation draw(Context context, int thread) {
      return new NextOperation(source.draw(context), this);
    }
  }
}
