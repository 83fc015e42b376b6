package dev.faultline.workloads.revisions;

import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.Supply;
import dev.faultline.workloads.revisions.RevisionOperation.Follow;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The common structure of workloads in which half of the clients change keys and half watch them.
 * Both are checked against the store's revisions.
 *
 * @param prefix the common prefix of all keys
 * @param look the operation that reads all keys
 * @param bookmarks whether watchers request progress notifications
 * @param changes the endless generator for the clients that do not watch
 */
record WatchedWorkload(
    String prefix, RevisionOperation look, boolean bookmarks, Generator changes) {

  /**
   * The number of revisions that a compaction keeps. A watcher that is no further behind can
   * resume. Slow systems produce this many in a few seconds, so a watcher that is partitioned for
   * that long finds its revision compacted.
   */
  static final int KEPT = 100;

  /** Means "no revision"; etcd's revisions start at 1. */
  static final long NONE = 0;

  /** Whether watchers request progress notifications. */
  static final Option<Boolean> BOOKMARKS =
      new Option<>(
          "bookmarks",
          "yes|no",
          "yes",
          "Whether watchers request progress notifications, which confirm that all events up to a revision were delivered.",
          "the workload has no watchers",
          WatchedWorkload::yesOrNo,
          value -> value ? "yes" : "no");

  private static boolean yesOrNo(String text) {
    return switch (text) {
      case "yes", "true" -> true;
      case "no", "false" -> false;
      default -> throw new IllegalArgumentException("'" + text + "' is not valid; use yes or no");
    };
  }

  static List<String> numbered(String prefix, int keys) {
    return IntStream.range(0, keys).mapToObj(number -> prefix + number).toList();
  }

  StandardWorkload named(String name, boolean trustsClocks, String... functions) {
    return new StandardWorkload(
        name,
        Set.of(RevisionOperation.Follow.class),
        List.of(functions),
        RevisionChecker.NAME,
        trustsClocks,
        (nodes, concurrency) -> mainPhase(concurrency),
        (nodes, used) ->
            FinalReads.throughEach(
                nodes.size(),
                new LastLook(this, NONE, LastLook.TRIES, false).delay(LastLook.PAUSE),
                LastLook.LIMIT));
  }

  /** Returns how many of the client threads watch. */
  static int watcherThreads(int concurrency) {
    if (concurrency < 2) {
      throw new IllegalArgumentException(
          "this workload needs a writer and a watcher; use --concurrency 2 or more");
    }
    return concurrency / 2;
  }

  private Generator mainPhase(int concurrency) {
    return Generators.reserve(
            watcherThreads(concurrency),
            new WatcherGenerator(prefix, look, bookmarks, new TreeMap<>()))
        .rest(changes);
  }

  /**
   * The final phase: reads all keys, and then replays the latest revisions with a watch.
   *
   * @param from the start revision of the watch, or {@link #NONE} until the read has succeeded
   */
  private record LastLook(WatchedWorkload of, long from, int triesLeft, boolean underWay)
      implements Supply {

    private static final int TRIES = 10;
    private static final int MAX_EVENTS = 100_000;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration LISTEN = Duration.ofMillis(300);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Override
    public Step next(Context context) {
      return triesLeft == 0
          ? Step.DONE
          : underWay ? Step.Pending.untilEvent(this) : Supply.super.next(context);
    }

    @Override
    public Draw draw(Context context, int thread) {
      Operation operation =
          from == NONE
              ? of.look
              : new Follow(of.prefix, from, true, MAX_EVENTS, LISTEN, of.bookmarks);
      return new Draw(operation, new LastLook(of, from, triesLeft - 1, true));
    }

    @Override
    public Generator after(OperationEvent.Completed completed) {
      if (!underWay) {
        return this;
      }
      Outcome outcome = completed.outcome();
      if (completed.operation() instanceof Follow && outcome instanceof Outcome.Ok) {
        return new LastLook(of, from, 0, false);
      }
      long read =
          completed.operation().equals(of.look) ? RevisionOperation.revision(outcome) : NONE;
      return new LastLook(of, read == NONE ? from : Math.max(1, read - KEPT), triesLeft, false);
    }
  }

  /**
   * Generates watches forever, as a cache would: read all keys, watch from the next revision, and
   * resume after the last revision received. A watcher whose revision has been compacted reads all
   * keys again.
   *
   * <p>Occasionally a watcher resumes from the position of another one, which may use a different
   * node, or from an earlier revision.
   *
   * @param places the next revision that each thread expects
   */
  private record WatcherGenerator(
      String prefix, Operation look, boolean bookmarks, SortedMap<Integer, Long> places)
      implements Supply {

    private static final int ELSEWHERE_ONE_IN = 4;
    private static final int FURTHER_BACK_ONE_IN = 8;
    private static final int ENOUGH = 1_000;
    private static final int FEW = 5;
    private static final int MIN_MILLIS = 50;
    private static final int MAX_MILLIS = 400;

    @Override
    public Draw draw(Context context, int thread) {
      Long place = places.get(thread);
      Operation operation = place == null ? look : watch(place, context.random());
      return new Draw(operation, this);
    }

    private Follow watch(long own, RandomGenerator random) {
      long from = own;
      if (random.nextInt(ELSEWHERE_ONE_IN) == 0) {
        from = List.copyOf(places.values()).get(random.nextInt(places.size()));
      }
      if (random.nextInt(FURTHER_BACK_ONE_IN) == 0) {
        from = Math.max(1, from - random.nextInt(WatchedWorkload.KEPT));
      }
      return new Follow(
          prefix,
          from,
          random.nextBoolean(),
          random.nextInt(FEW) == 0 ? FEW : ENOUGH,
          Duration.ofMillis(random.nextInt(MIN_MILLIS, MAX_MILLIS)),
          bookmarks);
    }

    @Override
    public Generator after(OperationEvent.Completed completed) {
      int thread = completed.thread();
      Outcome outcome = completed.outcome();
      SortedMap<Integer, Long> now = new TreeMap<>(places);
      if (completed.operation().equals(look) && RevisionOperation.revision(outcome) != NONE) {
        now.put(thread, RevisionOperation.revision(outcome) + 1);
      } else if (completed.operation() instanceof Follow watch) {
        if (Follow.isTooLate(outcome)) {
          now.remove(thread);
        } else {
          now.merge(thread, Follow.next(outcome, watch.from()), Math::max);
        }
      }
      return now.equals(places) ? this : new WatcherGenerator(prefix, look, bookmarks, now);
    }
  }
}
