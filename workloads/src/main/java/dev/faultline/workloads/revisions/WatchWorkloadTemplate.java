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
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.revisions.RevisionOperation.TimedWatch;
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
 * @param readAll the operation that reads all keys
 * @param requestsProgress whether watchers request progress notifications
 * @param changes the endless generator for the clients that do not watch
 */
record WatchWorkloadTemplate(
    String prefix, RevisionOperation readAll, boolean requestsProgress, Generator changes) {

  /**
   * The number of revisions that a compaction keeps. A watcher that is no further behind can
   * resume. Slow systems produce this many in a few seconds, so a watcher that is partitioned for
   * that long finds its revision compacted.
   */
  static final int RETAINED_REVISIONS = 100;

  /** Means "no revision"; etcd's revisions start at 1. */
  static final long NO_REVISION = 0;

  /** Whether watchers request progress notifications. */
  static final Option<Boolean> PROGRESS_REQUESTS =
      new Option<>(
          "progress-requests",
          "yes|no",
          "yes",
          "Whether watchers request progress notifications, which confirm that all events up to a revision were delivered.",
          "the workload has no watchers",
          WatchWorkloadTemplate::parseYesOrNo,
          value -> value ? "yes" : "no");

  private static boolean parseYesOrNo(String text) {
    return switch (text) {
      case "yes", "true" -> true;
      case "no", "false" -> false;
      default -> throw new IllegalArgumentException("'" + text + "' is not valid; use yes or no");
    };
  }

  static List<String> keyNames(String prefix, int keyCount) {
    return IntStream.range(0, keyCount).mapToObj(number -> prefix + number).toList();
  }

  StandardWorkload toWorkload(String name, boolean trustsClocks, String... operationNames) {
    return new StandardWorkload(
        name,
        Set.of(RevisionOperation.TimedWatch.class),
        List.of(operationNames),
        RevisionChecker.NAME,
        trustsClocks,
        (nodes, concurrency) -> mainPhase(concurrency),
        (nodes, usedKeys) ->
            FinalReads.onEachNode(
                nodes.size(),
                new FinalPhase(this, NO_REVISION, FinalPhase.MAX_ATTEMPTS, false)
                    .delay(FinalPhase.ATTEMPT_INTERVAL),
                FinalPhase.TIME_LIMIT));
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
            new WatcherGenerator(prefix, readAll, requestsProgress, new TreeMap<>()))
        .rest(changes);
  }

  /**
   * The final phase: reads all keys, and then replays the latest revisions with a watch.
   *
   * @param from the start revision of the watch, or {@link #NO_REVISION} until the read has
   *     succeeded
   */
  private record FinalPhase(
      WatchWorkloadTemplate workload, long from, int triesLeft, boolean inFlight)
      implements OnDemandGenerator {

    private static final int MAX_ATTEMPTS = 10;
    private static final int MAX_EVENTS = 100_000;
    private static final Duration ATTEMPT_INTERVAL = Duration.ofMillis(100);
    private static final Duration LISTEN_DURATION = Duration.ofMillis(300);
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    @Override
    public Step next(Context context) {
      return triesLeft == 0
          ? Step.DONE
          : inFlight ? Step.Pending.untilEvent(this) : OnDemandGenerator.super.next(context);
    }

    @Override
    public NextOperation draw(Context context, int thread) {
      Operation operation =
          from == NO_REVISION
              ? workload.readAll
              : new TimedWatch(
                  workload.prefix,
                  from,
                  true,
                  MAX_EVENTS,
                  LISTEN_DURATION,
                  workload.requestsProgress);
      return new NextOperation(operation, new FinalPhase(workload, from, triesLeft - 1, true));
    }

    @Override
    public Generator afterCompletion(OperationEvent.Completed completed) {
      if (!inFlight) {
        return this;
      }
      Outcome outcome = completed.outcome();
      if (completed.operation() instanceof TimedWatch && outcome instanceof Outcome.Ok) {
        return new FinalPhase(workload, from, 0, false);
      }
      long readRevision =
          completed.operation().equals(workload.readAll)
              ? RevisionOperation.revision(outcome)
              : NO_REVISION;
      return new FinalPhase(
          workload,
          readRevision == NO_REVISION ? from : Math.max(1, readRevision - RETAINED_REVISIONS),
          triesLeft,
          false);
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
   * @param nextRevisions the next revision that each thread expects
   */
  private record WatcherGenerator(
      String prefix,
      Operation readAll,
      boolean requestsProgress,
      SortedMap<Integer, Long> nextRevisions)
      implements OnDemandGenerator {

    /** One in this many watches starts at the next revision of a randomly chosen watcher. */
    private static final int OTHER_POSITION_ONE_IN = 4;

    /** One in this many watches moves its start revision back by a random amount. */
    private static final int REWIND_ONE_IN = 8;

    private static final int LARGE_EVENT_LIMIT = 1_000;
    private static final int SMALL_EVENT_LIMIT = 5;
    private static final int MIN_LISTEN_MILLIS = 50;
    private static final int MAX_LISTEN_MILLIS = 400;

    @Override
    public NextOperation draw(Context context, int thread) {
      Long nextRevision = nextRevisions.get(thread);
      Operation operation =
          nextRevision == null ? readAll : randomWatch(nextRevision, context.random());
      return new NextOperation(operation, this);
    }

    private TimedWatch randomWatch(long nextRevision, RandomGenerator random) {
      long from = nextRevision;
      if (random.nextInt(OTHER_POSITION_ONE_IN) == 0) {
        from = List.copyOf(nextRevisions.values()).get(random.nextInt(nextRevisions.size()));
      }
      if (random.nextInt(REWIND_ONE_IN) == 0) {
        from = Math.max(1, from - random.nextInt(WatchWorkloadTemplate.RETAINED_REVISIONS));
      }
      return new TimedWatch(
          prefix,
          from,
          random.nextBoolean(),
          random.nextInt(SMALL_EVENT_LIMIT) == 0 ? SMALL_EVENT_LIMIT : LARGE_EVENT_LIMIT,
          Duration.ofMillis(random.nextInt(MIN_LISTEN_MILLIS, MAX_LISTEN_MILLIS)),
          requestsProgress);
    }

    @Override
    public Generator afterCompletion(OperationEvent.Completed completed) {
      int thread = completed.thread();
      Outcome outcome = completed.outcome();
      SortedMap<Integer, Long> updated = new TreeMap<>(nextRevisions);
      if (completed.operation().equals(readAll)
          && RevisionOperation.revision(outcome) != NO_REVISION) {
        updated.put(thread, RevisionOperation.revision(outcome) + 1);
      } else if (completed.operation() instanceof TimedWatch watch) {
        if (TimedWatch.wasCompacted(outcome)) {
          updated.remove(thread);
        } else {
          updated.merge(thread, TimedWatch.nextRevision(outcome, watch.startRevision()), Math::max);
        }
      }
      return updated.equals(nextRevisions)
          ? this
          : new WatcherGenerator(prefix, readAll, requestsProgress, updated);
    }
  }
}
