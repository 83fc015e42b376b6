package dev.faultline.checkers.service;

import static java.util.stream.Collectors.toMap;

import dev.faultline.checkers.service.Subject.Scope;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reports to a running test what is failing now in {@code view}, so that it can wait or send more
 * requests. No verdict depends on these answers. Not thread-safe.
 */
public record OpenIntervals(ServiceView view) {
  /** A kind with at least one in this many successes can be expected to occur again soon. */
  private static final int FREQUENT_ONE_IN = 20;

  /** A key is broken if it fails this often in a row while its node serves other keys. */
  private static final int MIN_KEY_FAILURES = 5;

  /** So many failures between successes are a reason to test as many of their values. */
  private static final int TESTED_VALUES = 3;

  /** The highest probability of an argument's failures at which the workload continues for it. */
  private static final double PROBABILITY_WORTH_TESTING = 0.05;

  private static final long KEY_IDLE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long SLOW_REQUEST_NANOS = Duration.ofMillis(250).toNanos();

  /** Returns the gaps of the nodes that used to serve, and now fail with no fault active. */
  public List<Gap> ofNodes() {
    return view.gaps(Scope.NODE)
        .filter(gap -> gap.subject.successes > 0 && gap.evidence > 0)
        .toList();
  }

  /** Returns the gaps that more load should close, in a follow-up that began at {@code nanos}. */
  public Stream<Gap> underLoad(long nanos) {
    return Stream.concat(
        ofKinds(nanos),
        view.gaps(Scope.KEY, Scope.VALUE)
            .filter(gap -> gap.startNanos < nanos && gap.evidence > 1)
            .filter(gap -> Gap.probabilityOf(List.of(gap)) < PROBABILITY_WORTH_TESTING));
  }

  /**
   * Returns the gaps whose last request should be sent again: those of kinds, a few values, all
   * keys, and nodes that may be followers. The final reads have covered the arguments of reads.
   */
  public Stream<Gap> toRepeat(long nanos) {
    Stream<Gap> values =
        view.kinds.values().stream()
            .filter(kind -> kind.relapses >= TESTED_VALUES)
            .flatMap(kind -> worstFirst(kind.gaps(), Scope.VALUE).limit(TESTED_VALUES));
    Stream<Gap> refusals =
        view.kinds.values().stream()
            .filter(kind -> kind.latestGapSince(nanos).isEmpty())
            .flatMap(kind -> kind.latestRefusal().stream());
    return Stream.of(ofKinds(nanos), values, worstFirst(view.gaps(Scope.KEY), Scope.KEY), refusals)
        .flatMap(gaps -> gaps);
  }

  private Stream<Gap> ofKinds(long nanos) {
    return view.kinds.values().stream().flatMap(kind -> kind.latestGapSince(nanos).stream());
  }

  private static Stream<Gap> worstFirst(Stream<Gap> gaps, Scope scope) {
    return gaps.filter(gap -> gap.subject.scope == scope && !gap.lastFailure().isReadOnly())
        .sorted(
            Comparator.<Gap>comparingInt(gap -> gap.failures)
                .thenComparingLong(gap -> gap.lastFailure().invokedNanos())
                .reversed());
  }

  /** Returns whether each node needs a request for its own shard in order to close {@code gap}. */
  public boolean needsOwnShards(Gap gap) {
    return !gap.subject.isArgument() && view.shards.isSharded(gap.lastFailure());
  }

  /**
   * Returns whether a node may go on refusing the kind of {@code gap} only if a leader serves it.
   */
  public boolean mayBeLeftToLeader(Gap gap) {
    return !gap.subject.isArgument() && gap.subject.kind.latestRefusal().isPresent();
  }

  /** Returns whether everything that the workload often does has worked since {@code nanos}. */
  public boolean hasServedSince(long nanos) {
    long successes = view.kinds.values().stream().mapToLong(kind -> kind.all.successes).sum();
    return view.kinds.values().stream()
            .filter(kind -> kind.all.successes * FREQUENT_ONE_IN > successes)
            .allMatch(kind -> kind.subjects().anyMatch(each -> each.lastSuccessNanos >= nanos))
        && failingSince(nanos, Scope.NODE).noneMatch(gap -> gap.evidence > 0)
        && failingSince(nanos, Scope.KEY)
            .collect(toMap(gap -> gap.subject.trait, gap -> gap.evidence, Integer::sum))
            .values()
            .stream()
            .allMatch(count -> count < MIN_KEY_FAILURES);
  }

  /** Returns whether a slow request or a key that has just failed may yet turn out to be broken. */
  public boolean isUndecided(long sinceNanos, long nowNanos) {
    return view.pendingByProcess.values().stream()
            .anyMatch(request -> nowNanos - request.timeNanos() > SLOW_REQUEST_NANOS)
        || failingSince(sinceNanos, Scope.KEY)
            .anyMatch(gap -> gap.hasFailedSince(nowNanos - KEY_IDLE_NANOS));
  }

  private Stream<Gap> failingSince(long nanos, Scope scope) {
    return view.gaps(scope)
        .filter(gap -> gap.subject.lastSuccessNanos < nanos)
        .filter(gap -> gap.lastFailure().invokedNanos() >= nanos);
  }
}
