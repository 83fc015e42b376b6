package dev.faultline.workloads.generator;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The combinators behind {@link Generators} that choose among several generators sharing the same
 * threads.
 */
final class ChoiceGenerators {

  private ChoiceGenerators() {}

  /** The empty generator. */
  static final Generator NOTHING = new Nothing();

  private record Nothing() implements Generator {

    @Override
    public Step next(Context context) {
      return Step.DONE;
    }
  }

  /** Runs generators in sequence. Only the current one is notified of events. */
  record Chain(Generator inner, List<Generator> following) implements GeneratorDecorator {

    static Generator of(List<Generator> parts) {
      return parts.isEmpty()
          ? NOTHING
          : new Chain(parts.getFirst(), List.copyOf(parts.subList(1, parts.size())));
    }

    @Override
    public Generator withInner(Generator next) {
      return new Chain(next, following);
    }

    @Override
    public Step next(Context context) {
      Step step = GeneratorDecorator.super.next(context);
      return step instanceof Step.Done ? of(following).next(context) : step;
    }
  }

  /**
   * Emits the earliest invocation of any part. Among parts that are ready now, each is equally
   * likely to be tried first.
   */
  record Any(GeneratorArray parts) implements Generator {

    @Override
    public Step next(Context context) {
      int count = parts.size();
      return parts.earliestStep(
          count < 2 ? 0 : context.random().nextInt(count),
          context.nowNanos(),
          part -> parts.get(part).next(context),
          Any::new);
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return new Any(parts.update(context, event));
    }
  }

  /** Alternates between the parts in round-robin order, one operation at a time. */
  record FlipFlop(GeneratorArray parts, int nextPartIndex) implements Generator {

    @Override
    public Step next(Context context) {
      return switch (parts.size() == 0 ? Step.DONE : parts.get(nextPartIndex).next(context)) {
        case Step.Emit(Invocation invocation, Generator rest) ->
            new Step.Emit(
                invocation,
                new FlipFlop(parts.with(nextPartIndex, rest), (nextPartIndex + 1) % parts.size()));
        case Step.Pending(Generator rest, long untilNanos) ->
            new Step.Pending(
                new FlipFlop(parts.with(nextPartIndex, rest), nextPartIndex), untilNanos);
        case Step.Done done -> done;
      };
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return new FlipFlop(parts.update(context, event), nextPartIndex);
    }
  }

  /**
   * Chooses a part at random, by weight, for each operation. The next choice is made when an
   * operation is emitted, and is kept until it is used. Choosing again on every query would skew
   * the distribution, because the generator is queried repeatedly while an invocation lies in the
   * future.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Mix(int[] weights, GeneratorArray parts, int chosenIndex) implements Generator {

    private static final int NO_INDEX = -1;

    static Generator of(int[] weights, Generator... parts) {
      if (weights.length != parts.length) {
        throw new IllegalArgumentException(
            weights.length + " weights for " + parts.length + " generators");
      }
      Generator[] enabled = parts.clone();
      for (int i = 0; i < parts.length; i++) {
        if (weights[i] < 0) {
          throw new IllegalArgumentException("a weight must be at least 0, not " + weights[i]);
        }
        enabled[i] = weights[i] == 0 ? NOTHING : parts[i];
      }
      return new Mix(weights, new GeneratorArray(enabled), NO_INDEX);
    }

    @Override
    public Step next(Context context) {
      int first = chosenIndex == NO_INDEX ? chooseIndex(context.random()) : chosenIndex;
      if (first == NO_INDEX) {
        return Step.DONE;
      }
      // The chosen part wins even with an invocation in the future. The others are used only while
      // it is pending.
      Step step =
          parts.earliestStep(
              first,
              Long.MAX_VALUE,
              part -> parts.get(part).next(context),
              remaining -> new Mix(weights, remaining, first));
      return step instanceof Step.Emit(Invocation invocation, Mix rest)
          ? new Step.Emit(
              invocation, new Mix(weights, rest.parts, rest.chooseIndex(context.random())))
          : step;
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return new Mix(weights, parts.update(context, event), chosenIndex);
    }

    private int chooseIndex(RandomGenerator random) {
      int total = 0;
      for (int i = 0; i < weights.length; i++) {
        total += weightUnlessDone(i);
      }
      if (total == 0) {
        return NO_INDEX;
      }
      int ticket = random.nextInt(total);
      int index = 0;
      while (ticket >= weightUnlessDone(index)) {
        ticket -= weightUnlessDone(index++);
      }
      return index;
    }

    private int weightUnlessDone(int index) {
      return parts.get(index) instanceof Nothing ? 0 : weights[index];
    }
  }
}
