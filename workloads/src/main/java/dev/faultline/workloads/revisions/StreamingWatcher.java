package dev.faultline.workloads.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.revisions.WatchSegment;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.revisions.PollWatches.Watch;
import dev.faultline.workloads.revisions.RevisionOperation.TimedWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The immutable state of one client that keeps watches open and polls them. It has a fixed list of
 * roles, and one watch for each. A watch that has served its purpose is replaced by a new one.
 *
 * @param watches the current watch of each role; empty before the first poll
 * @param stalledUntilNanos when the client reads its streams again
 */
record StreamingWatcher(
    Set<WatchStyle> styles,
    String prefix,
    List<OpenWatch> watches,
    long nextWatchId,
    long stalledUntilNanos) {

  /** The number of watches of each role on a shared stream. */
  private static final int SHARED_COPIES = 2;

  /** At one in this many polls, a slow client stops reading for a while. */
  private static final int STALLS_ONE_IN = 12;

  /** At one in this many polls, a stalled client replaces a {@code PAST} watch. */
  private static final int REPLACED_ONE_IN = 4;

  /** One in this many polls requests a progress notification, if those are enabled. */
  private static final int PROGRESS_ONE_IN = 4;

  /**
   * One in this many new watches uses one key's name as its prefix, instead of watching all keys.
   */
  private static final int SINGLE_KEY_ONE_IN = 4;

  /** How long a watch that should be replaced regularly waits for its first response. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /** A distance in revisions that no run covers. */
  private static final long FAR_FUTURE_OFFSET = 1_000_000_000;

  private enum Role {
    /** Stays open. After a compaction, it continues at the oldest revision that is left. */
    LONG_LIVED,
    /** Starts around the last compaction. It is replaced soon after its first response. */
    PAST,
    /** Starts up to 100 revisions ahead. It is replaced soon after its first response. */
    NEAR_FUTURE,
    /** Stays open, and must never receive anything. */
    FAR_FUTURE
  }

  /**
   * A watch and what it has received.
   *
   * @param spec has the revision at which the watch would resume
   * @param compactRevision the compaction revision with which the server cancelled it, or 0
   */
  private record OpenWatch(
      Role role, Watch spec, long openedNanos, boolean hasResponse, long compactRevision) {

    OpenWatch afterReceiving(WatchSegment segment) {
      long next =
          TimedWatch.nextRevision(new Outcome.Ok(segment.events(), null), spec.startRevision());
      return new OpenWatch(
          role,
          new Watch(spec.id(), spec.prefix(), next, spec.includePrevious()),
          openedNanos,
          hasResponse || next > spec.startRevision(),
          segment.compacted());
    }

    /**
     * Decides, partly at random, whether to replace this watch now. A stalled client also replaces
     * watches, so that some are created on a full stream.
     */
    boolean isFinished(long nowNanos, boolean isStalled, RandomGenerator random) {
      return compactRevision != 0
          || (role == Role.PAST && isStalled && random.nextInt(REPLACED_ONE_IN) == 0)
          || ((role == Role.PAST || role == Role.NEAR_FUTURE)
              && (hasResponse
                  ? random.nextBoolean()
                  : nowNanos - openedNanos > MAX_WAIT.toNanos()));
    }
  }

  static StreamingWatcher of(Set<WatchStyle> styles, String prefix) {
    return new StreamingWatcher(styles, prefix, List.of(), 1, 0);
  }

  private List<Role> rolesForStyles() {
    List<Role> roles = new ArrayList<>();
    for (int i = 0; i < (styles.contains(WatchStyle.SHARED) ? SHARED_COPIES : 1); i++) {
      if (styles.contains(WatchStyle.PAST)) {
        roles.add(Role.PAST);
      }
      if (styles.contains(WatchStyle.FUTURE)) {
        roles.add(Role.NEAR_FUTURE);
      }
      if (styles.contains(WatchStyle.LONG_LIVED)
          || !(styles.contains(WatchStyle.PAST) || styles.contains(WatchStyle.FUTURE))) {
        roles.add(Role.LONG_LIVED);
      }
    }
    if (styles.contains(WatchStyle.FUTURE)) {
      roles.add(Role.FAR_FUTURE);
    }
    return roles;
  }

  /** Returns the state for the next poll: with finished watches replaced, and perhaps stalled. */
  StreamingWatcher next(Writers writers, long nowNanos, RandomGenerator random) {
    List<Role> roles = rolesForStyles();
    List<OpenWatch> next = new ArrayList<>();
    long id = nextWatchId;
    for (int i = 0; i < roles.size(); i++) {
      Role role = roles.get(i);
      if (!watches.isEmpty()
          && !watches.get(i).isFinished(nowNanos, nowNanos < stalledUntilNanos, random)) {
        next.add(watches.get(i));
        continue;
      }
      long from =
          startRevision(
              role, watches.isEmpty() ? 0 : watches.get(i).compactRevision(), writers, random);
      String watchedPrefix =
          role != Role.FAR_FUTURE && id > 1 && random.nextInt(SINGLE_KEY_ONE_IN) == 0
              ? writers.keys().get(random.nextInt(writers.keys().size()))
              : prefix;
      Watch spec = new Watch(id++, watchedPrefix, Math.max(1, from), random.nextBoolean());
      next.add(new OpenWatch(role, spec, nowNanos, false, 0));
    }
    boolean stalls =
        styles.contains(WatchStyle.SLOW)
            && nowNanos >= stalledUntilNanos
            && random.nextInt(STALLS_ONE_IN) == 0;
    long until =
        stalls
            ? nowNanos + Duration.ofMillis(random.nextInt(300, 4_000)).toNanos()
            : stalledUntilNanos;
    return new StreamingWatcher(styles, prefix, next, id, until);
  }

  /**
   * Returns the start revision of a new watch.
   *
   * @param compactRevision the compaction revision that cancelled its predecessor, or 0
   */
  private static long startRevision(
      Role role, long compactRevision, Writers writers, RandomGenerator random) {
    long oldest = Math.max(compactRevision, writers.compaction().revision());
    return switch (role) {
      case LONG_LIVED -> compactRevision == 0 ? writers.latestRevision() + 1 : oldest;
      case PAST -> {
        long baseRevision =
            oldest > 0
                ? oldest
                : writers.latestRevision()
                    - random.nextInt(WatchWorkloadTemplate.RETAINED_REVISIONS);
        yield switch (random.nextInt(6)) {
          case 0 -> baseRevision - random.nextInt(2, 20);
          case 1 -> baseRevision - 1;
          case 2 -> baseRevision + 1;
          default -> baseRevision;
        };
      }
      case NEAR_FUTURE -> writers.latestRevision() + random.nextInt(2, 101);
      case FAR_FUTURE -> writers.latestRevision() + FAR_FUTURE_OFFSET;
    };
  }

  PollWatches createPollOperation(boolean requestsProgress, long nowNanos, RandomGenerator random) {
    return new PollWatches(
        watches.stream().map(OpenWatch::spec).toList(),
        styles.contains(WatchStyle.SHARED),
        nowNanos >= stalledUntilNanos,
        requestsProgress && random.nextInt(PROGRESS_ONE_IN) == 0,
        Duration.ofMillis(random.nextInt(50, 250)));
  }

  /** Returns the state after a poll has ended with {@code outcome}. */
  StreamingWatcher after(Outcome outcome) {
    if (!(outcome instanceof Outcome.Ok(Json segments, var _))) {
      return this;
    }
    List<OpenWatch> next = new ArrayList<>(watches);
    for (Json stored : Members.elements(segments)) {
      WatchSegment segment = WatchSegment.of(stored);
      next.replaceAll(
          watch -> watch.spec().id() == segment.id() ? watch.afterReceiving(segment) : watch);
    }
    return new StreamingWatcher(styles, prefix, next, nextWatchId, stalledUntilNanos);
  }
}
