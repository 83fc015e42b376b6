package dev.faultline.checkers.service;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.service.Subject.Scope;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports a gap that nothing excuses: one that is an {@linkplain Outages outage}, or that a {@link
 * FollowUp} could not close. Random failures must be too unlikely to explain it.
 */
public final class ServiceRule {
  /** So many failures of a repeated request need no statistics, because no load explains them. */
  public static final int MIN_RETRIES = 3;

  /** A gap must be less probable than this. The limit is low because a run has many gaps. */
  static final double SIGNIFICANCE = 1e-8;

  private static final int MIN_FAILURES_OF_KIND = 20;

  /** Values that fail at random succeed again more often than once in this many repeats. */
  private static final int REPEATS_PER_RECOVERY = 10;

  private static final String WITNESS_ADVICE =
      "; if that is intended, list the node under 'witnesses' or 'non-voters' in the system file";

  private ServiceRule() {}

  /** Returns the property of service that {@code history} fails to show, if any. */
  public static List<Property> judge(History history) {
    Deque<FollowUp> followUps = new ArrayDeque<>();
    boolean hasOutage = false;
    for (int index = 0; index < history.size(); index++) {
      if (isNemesis(history, index, ServiceEvents.FOLLOW_UP)) {
        followUps.add(FollowUp.of(history.event(index)));
      }
      hasOutage |= isNemesis(history, index, ServiceEvents.DISTURBANCES);
    }
    if (followUps.isEmpty() && !hasOutage) {
      return List.of();
    }
    ServiceView view = new ServiceView(Long.MAX_VALUE);
    for (int index = 0; index < history.size(); index++) {
      Event event = history.event(index);
      // A follow-up is recorded at its end. It begins after the completions at its start time.
      long startNanos = followUps.isEmpty() ? Long.MAX_VALUE : followUps.getFirst().startNanos();
      if (event.timeNanos() > startNanos
          || (event.timeNanos() == startNanos && event.type() == EventType.INVOKE)) {
        view.setFollowUp(followUps.remove());
      }
      view.add(event);
      if (isNemesis(history, index, ServiceEvents.RETRY)) {
        view.add(ServiceEvents.retryOf(event));
      } else if (isNemesis(history, index, ServiceEvents.FOLLOW_UP)
          && judgeFollowUp(view).isPresent()) {
        break;
      }
    }
    return judgeFollowUp(view).or(() -> judgeOutages(view)).stream().toList();
  }

  /** Reports an outage, or else a node that has never served what several others do. */
  public static Optional<Property> judgeOutages(ServiceView view) {
    Outages outages = view.outages();
    return outages
        .find()
        .map(gaps ->
            report(
                view,
                gaps,
                List.copyOf(outages.interruptions),
                gaps.getFirst().example(),
                gaps.stream().mapToLong(outages::unexcusedNanos).sum()))
        .or(() -> view.isImpaired ? Optional.empty() : judgeAbsentNodes(view));
  }

  private static Optional<Property> judgeAbsentNodes(ServiceView view) {
    return view.kinds.values().stream()
        .filter(kind -> kind.servingNodes.count() > 1)
        .flatMap(OperationKind::subjects)
        .filter(node -> !node.hasAnswered)
        .flatMap(node -> Stream.ofNullable(node.gap))
        .filter(gap -> gap.hasLasted(Outages.MIN_OUTAGE))
        .filter(gap ->
            StrictMath.pow(gap.assumedFailureRate(), gap.subject.failuresInHealthyCluster)
                < SIGNIFICANCE)
        .findFirst()
        .map(gap -> reportAbsentNode(gap, gap.example()));
  }

  private static Property reportAbsentNode(Gap gap, Attempt example) {
    return Property.notShown(
        propertyName(example.kind()),
        example.blamesClient() ? Cause.CLIENT : Cause.UNAVAILABLE,
        "%s never succeeded, although other nodes served it; %s failed, such as %s%s"
            .formatted(
                gap,
                Plurals.of(gap.failures, "attempt"),
                gap.describeErrors(example),
                WITNESS_ADVICE));
  }

  private static boolean isNemesis(History history, int index, String function) {
    return history.process(index) == Event.NEMESIS && history.f(index).equals(function);
  }

  /** Reports what has kept failing throughout the current follow-up of {@code view}. */
  public static Optional<Property> judgeFollowUp(ServiceView view) {
    FollowUp followUp = view.followUp;
    if (followUp == null || view.isImpaired) {
      return Optional.empty();
    }
    long halfTimeNanos = followUp.startNanos() + followUp.limitNanos() / 2;
    // The oldest gap is the most general one: if a value fails, so does the last key that got it.
    // That of a kind comes last, because it also counts the retries of a single failing request.
    List<Gap> lasting =
        view.gaps(Scope.values())
            .filter(gap -> gap.subject.lastSuccessNanos < followUp.startNanos())
            .filter(gap -> gap.startNanos < halfTimeNanos && gap.hasFailedSince(halfTimeNanos))
            .sorted(
                Comparator.comparing((Gap gap) -> gap.subject.scope == Scope.KIND)
                    .thenComparingLong(gap -> gap.startNanos))
            .toList();
    return lasting.stream()
        // The gap of a kind stays open despite successes, so its retries prove nothing alone.
        .filter(gap ->
            (gap.retries >= MIN_RETRIES && gap.subject.scope != Scope.KIND)
                || isSignificant(gap, lasting))
        .findFirst()
        .map(gap ->
            report(
                view,
                List.of(gap),
                lasting,
                Objects.requireNonNullElse(gap.failureOfLastServer, gap.lastFailure()),
                gap.lastFailure().completedNanos() - gap.startNanos))
        .or(view.hangs()::judge);
  }

  private static boolean isSignificant(Gap gap, List<Gap> others) {
    OperationKind kind = gap.subject.kind;
    return switch (gap.subject.scope) {
      // Followers that refuse can cause most failures, but they never succeed in between.
      case KIND ->
          gap.failures >= MIN_FAILURES_OF_KIND
              && gap.failures > 2 * kind.successesInGap
              && kind.relapses >= MIN_RETRIES;
      // Simultaneous gaps of nodes add up. Among many kinds, a few would coincide by chance.
      case NODE ->
          Gap.probabilityOf(others.stream().filter(gap::isSameOrPeer).toList()) < SIGNIFICANCE;
      case KEY, VALUE, ON_NODE ->
          Gap.probabilityOf(List.of(gap)) < SIGNIFICANCE
              || (gap.evidence > 1 && failsWithSimilarValues(gap));
    };
  }

  /**
   * Each value of a wide range recurs too rarely for a conclusion of its own. Together they show
   * that an argument matters, if a value that has failed once almost always fails again.
   */
  private static boolean failsWithSimilarValues(Gap gap) {
    int repeats = 0;
    long recoveries = 0;
    for (Subject value : gap.subject.kind.subjects().toList()) {
      if (value.scope == Scope.VALUE && value.trait.names().equals(gap.subject.trait.names())) {
        repeats +=
            value.gap != null && value.gap.hasLasted(Outages.MIN_OUTAGE)
                ? value.gap.evidence - 1
                : 0;
        recoveries += Math.min(1, value.successes);
      }
    }
    return repeats > REPEATS_PER_RECOVERY * recoveries
        && StrictMath.pow(gap.assumedFailureRate(), repeats) < SIGNIFICANCE;
  }

  /** Describes a series of gaps that lasted {@code nanos} in all. The latest is the first. */
  private static Property report(
      ServiceView view, List<Gap> series, List<Gap> others, Attempt last, long nanos) {
    Gap gap = series.getFirst();
    if (gap.subject.scope == Scope.NODE
        && !gap.subject.hasAnswered
        && gap.subject.kind.servingNodes.haveServedRetriesTogether()) {
      return reportAbsentNode(gap, last);
    }
    return Property.notShown(
        propertyName(last.kind()),
        last.blamesClient() ? Cause.CLIENT : Cause.UNAVAILABLE,
        "from %s, %s %s for %s%s, which no fault excuses; %s failed, such as %s%s"
            .formatted(
                Times.instant(series.getLast().startNanos),
                gap.describeAmong(others),
                gap.subject.scope == Scope.KIND ? "failed in most attempts" : "kept failing",
                Times.duration(nanos),
                series.size() > 1 ? " in " + series.size() + " outages" : "",
                Plurals.of(series.stream().mapToInt(each -> each.failures).sum(), "attempt"),
                gap.describeErrors(last),
                advice(view, gap, last)));
  }

  private static String advice(ServiceView view, Gap gap, Attempt last) {
    if (last.code().equals("http-429")) {
      return "; if that is a rate limit, lower --rate";
    }
    boolean refusesSelectively = !last.isUnanswered() && gap.subject.kind.relapses >= MIN_RETRIES;
    return refusesSelectively
            && gap.nodes.size() == 1
            && gap.subject.kind.servingNodes.count() > 1
            && !view.shards.isSharded(last)
        ? "; if other nodes hold that data, declare 'sharded-by' in the system file"
        : "";
  }

  /** Returns whether this rule reported {@code property}. It reports none that held. */
  public static boolean hasReported(Property property) {
    return property.name().endsWith(propertyName(""));
  }

  static String propertyName(String kind) {
    return kind + " succeeds without faults";
  }
}
