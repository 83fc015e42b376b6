package dev.faultline.checkers.service;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers a running test's questions about what is failing now in {@code view}, so that it can wait
 * or send more requests. No verdict depends on these answers. Not thread-safe.
 */
public record OpenIntervals(ServiceView view) {
  /** A kind with at least one in this many successes can be expected to occur again soon. */
  private static final int FREQUENT_ONE_IN = 20;

  /** A key is broken if it fails this often in a row while its node serves other keys. */
  private static final int MIN_KEY_FAILURES = 5;

  /** So many isolated failures of a kind are a reason to test whether their values matter. */
  private static final int MIN_ISOLATED_FAILURES = 3;

  /** The highest probability of an argument's failures at which the workload continues for it. */
  private static final double SUSPICIOUS_CHANCE = 0.05;

  private static final long KEY_IDLE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long SLOW_REQUEST_NANOS = Duration.ofMillis(250).toNanos();

  /** Notes that {@code node} restarts. */
  public void restarting(String node, long nowNanos) {
    view.disturbedUntil(nowNanos);
    for (OperationKind kind : view.kinds.values()) {
      Subject subject = kind.node(node);
      subject.hasRestartedSinceFailure = true;
      if (subject.gap != null) {
        subject.gap.wasRestarted = true;
      }
    }
  }

  /** Returns the gaps of the nodes whose place no other node has taken. */
  public List<Gap> ofNodes() {
    return gaps(kinds().flatMap(kind -> kind.nodes.values().stream()))
        .filter(view::lacksSubstitute)
        .toList();
  }

  /**
   * Returns the last failure of each kind that too few nodes have served since {@code nanos}, and
   * of each argument that had failed suspiciously often by then.
   */
  public List<Attempt> underLoad(long nanos) {
    return Stream.concat(
            kinds()
                .filter(
                    kind -> kind.isFailing(nanos, kind.servingNodes.count()) || kind.isUnreliable())
                .map(kind -> kind.all.lastFailure()),
            gaps(kinds().flatMap(OperationKind::arguments))
                .filter(gap -> gap.startNanos < nanos && gap.failures > 1)
                .filter(gap -> Gap.chanceOf(List.of(gap)) < SUSPICIOUS_CHANCE)
                .map(gap -> gap.lastFailure))
        .toList();
  }

  /** Returns the last failure of each kind that may not serve as it did, since {@code nanos}. */
  public List<Attempt> ofKinds(long nanos) {
    return kinds()
        .filter(kind -> kind.isFailing(nanos, view.likelyNodes(kind)) || kind.mustShowStreak())
        .map(kind -> kind.all.lastFailure())
        .toList();
  }

  /**
   * Returns the last failure of each key, and of a few values, that has not succeeded since. Those
   * with the most and the latest failures are first. The final reads have covered all reads.
   */
  public List<Attempt> ofArguments() {
    Stream<Subject> values =
        kinds()
            .filter(kind -> kind.isolatedFailures >= MIN_ISOLATED_FAILURES)
            .flatMap(kind -> failing(kind.values.values().stream()).limit(MIN_ISOLATED_FAILURES));
    return Stream.concat(values, failing(kinds().flatMap(kind -> kind.keys.values().stream())))
        .map(Subject::lastFailure)
        .toList();
  }

  private static Stream<Subject> failing(Stream<Subject> arguments) {
    return arguments
        .filter(argument -> argument.failuresInARow > 0 && !argument.kind.isReadOnly)
        .sorted(
            Comparator.<Subject>comparingLong(argument -> argument.failuresInARow)
                .thenComparingLong(argument -> argument.lastFailure().invokedNanos())
                .reversed());
  }

  /** Returns whether everything that the workload often does has worked since {@code nanos}. */
  public boolean hasServedSince(long nanos) {
    Map<String, Integer> failuresByKey =
        gaps(keysFailingSince(nanos))
            .collect(Collectors.toMap(gap -> gap.subject.name, gap -> gap.failures, Integer::sum));
    long successes = kinds().mapToLong(kind -> kind.all.successes).sum();
    return kinds()
            .noneMatch(kind ->
                (kind.all.successes * FREQUENT_ONE_IN > successes
                        && kind.nodesServingSince(nanos) == 0)
                    || hasFailedSince(kind, nanos))
        && failuresByKey.values().stream().allMatch(count -> count < MIN_KEY_FAILURES);
  }

  /**
   * If another node serves, the failures before a node's restart do not count, because roaming
   * clients need not return to it.
   */
  private static boolean hasFailedSince(OperationKind kind, long nanos) {
    return kind.isFailing(nanos, kind.servingNodes.count())
        && kind.all.lastFailure().invokedNanos() >= nanos
        && (kind.nodesServingSince(nanos) == 0
            || !kind.failingNodes().allMatch(node -> node.hasRestartedSinceFailure));
  }

  /** Returns whether a slow request or a key that has just failed may yet turn out to be broken. */
  public boolean isUndecided(long sinceNanos, long nowNanos) {
    return view.pendingByProcess.values().stream()
            .anyMatch(request -> nowNanos - request.timeNanos() > SLOW_REQUEST_NANOS)
        || keysFailingSince(sinceNanos)
            .anyMatch(key -> nowNanos - key.lastFailure().completedNanos() < KEY_IDLE_NANOS);
  }

  private Stream<Subject> keysFailingSince(long nanos) {
    return kinds()
        .flatMap(kind -> kind.keys.values().stream())
        .filter(key -> key.failuresInARow > 0 && key.lastSuccessNanos < nanos)
        .filter(key -> key.lastFailure().invokedNanos() >= nanos);
  }

  private Stream<OperationKind> kinds() {
    return view.kinds.values().stream();
  }

  private static Stream<Gap> gaps(Stream<Subject> subjects) {
    return subjects.flatMap(subject -> Optional.ofNullable(subject.gap).stream());
  }
}
