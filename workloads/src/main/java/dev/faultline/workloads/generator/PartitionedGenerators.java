package dev.faultline.workloads.generator;

import java.util.Arrays;
import java.util.function.Function;

/**
 * The combinators behind {@link Generators} that give each thread, or group of threads, its own
 * generator.
 */
final class PartitionedGenerators {

  private PartitionedGenerators() {}

  /**
   * A generator that is created lazily on the first query, when the available threads are known.
   */
  record Lazy(Function<ThreadSet, Generator> factory) implements Generator {

    @Override
    public Step next(Context context) {
      return factory.apply(context.threads()).next(context);
    }
  }

  /**
   * Runs a separate copy of a generator for each thread, or for each logical process of each
   * thread.
   */
  record EachThread(Generator original, boolean perProcess, Groups groups, GeneratorArray copies)
      implements Generator {

    static Generator of(Generator original, boolean perProcess) {
      return new Lazy(threads -> {
        Groups singletons = new Groups(threads, threads.size());
        return new EachThread(original, perProcess, singletons, singletons.copyPerGroup(original));
      });
    }

    @Override
    public Step next(Context context) {
      return copies.earliestStep(
          context.random().nextInt(groups.count()),
          context.nowNanos(),
          group -> {
            Context groupContext = context.within(groups.threads(group));
            Step step = copies.get(group).next(groupContext);
            // The operation in flight may still retire the process, whose successor starts a new
            // copy.
            return perProcess && groupContext.free().isEmpty() && step instanceof Step.Done
                ? Step.Pending.untilEvent(ChoiceGenerators.NOTHING)
                : step;
          },
          remaining -> new EachThread(original, perProcess, groups, remaining));
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      int group = groups.of(event.thread());
      boolean isNewProcess =
          group >= 0 && perProcess && context.process(event.thread()) != event.process();
      return new EachThread(
          original,
          perProcess,
          groups,
          isNewProcess ? copies.with(group, original) : groups.update(copies, context, event));
    }
  }

  /**
   * Runs groups of threads, each on its own key.
   *
   * <p>Modeled on Jepsen's {@code independent/concurrent-generator}: many short histories of
   * separate keys can be checked where one long history could not.
   */
  record PerKey(
      Groups groups,
      GeneratorArray generatorsByGroup,
      long nextKeyNumber,
      long keyCount,
      KeyedGenerator generatorFactory)
      implements Generator {

    static Generator of(int groupCount, long keyCount, KeyedGenerator generatorFactory) {
      if (groupCount < 1) {
        throw new IllegalArgumentException("groups must be at least 1, not " + groupCount);
      }
      return new Lazy(threads -> {
        Groups groups = new Groups(threads, groupCount);
        return new PerKey(
            groups, groups.copyPerGroup(ChoiceGenerators.NOTHING), 0, keyCount, generatorFactory);
      });
    }

    @Override
    public Step next(Context context) {
      if (context.free().isEmpty()) {
        return Step.Pending.untilEvent(this);
      }
      long[] key = {nextKeyNumber};
      return generatorsByGroup.earliestStep(
          // Start with the group of a random free thread, so that larger groups get a proportional
          // share.
          groups.of(context.free().any(context.random())),
          context.nowNanos(),
          group -> {
            if (!context.free().intersects(groups.threads(group))) {
              return Step.Pending.untilEvent(generatorsByGroup.get(group));
            }
            Context groupContext = context.within(groups.threads(group));
            Step step = generatorsByGroup.get(group).next(groupContext);
            while (step instanceof Step.Done && key[0] < keyCount) {
              step = generatorFactory.forKey(key[0]++, context.random()).next(groupContext);
            }
            return step;
          },
          remaining -> new PerKey(groups, remaining, key[0], keyCount, generatorFactory));
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return new PerKey(
          groups,
          groups.update(generatorsByGroup, context, event),
          nextKeyNumber,
          keyCount,
          generatorFactory);
    }
  }

  /**
   * A partition of threads into groups whose sizes differ by at most one. There are never more
   * groups than threads.
   */
  static final class Groups {

    private final ThreadSet[] threads;
    private final int[] groupOfThread;

    Groups(ThreadSet all, int requestedCount) {
      int count = Math.min(requestedCount, all.size());
      threads = new ThreadSet[count];
      groupOfThread = new int[all.get(all.size() - 1) + 1];
      Arrays.fill(groupOfThread, -1);
      for (int group = 0; group < count; group++) {
        int from = (int) ((long) all.size() * group / count);
        int to = (int) ((long) all.size() * (group + 1) / count);
        threads[group] = all.slice(from, to);
        int number = group;
        threads[group].forEach(thread -> groupOfThread[thread] = number);
      }
    }

    int count() {
      return threads.length;
    }

    ThreadSet threads(int group) {
      return threads[group];
    }

    /** Returns the group of {@code thread}, or -1. */
    int of(int thread) {
      return thread < groupOfThread.length ? groupOfThread[thread] : -1;
    }

    /** Returns parts in which every group starts with {@code generator}. */
    GeneratorArray copyPerGroup(Generator generator) {
      Generator[] parts = new Generator[threads.length];
      Arrays.fill(parts, generator);
      return new GeneratorArray(parts);
    }

    /** Passes {@code event} to the part of the group that contains the event's thread. */
    GeneratorArray update(GeneratorArray parts, Context context, OperationEvent event) {
      int group = of(event.thread());
      return group < 0
          ? parts
          : parts.with(group, parts.get(group).update(context.within(threads[group]), event));
    }
  }
}
