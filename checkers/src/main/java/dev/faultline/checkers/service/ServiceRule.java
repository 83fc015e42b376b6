package dev.faultline.checkers.service;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.stats.FrequentErrors;
import dev.faultline.checkers.stats.OperationProperties;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Judges the intervals without success that nothing excuses. See the package documentation. */
public final class ServiceRule {
  /** The highest probability of a gap that is not put down to chance. A run has many gaps. */
  private static final double SIGNIFICANCE = 1e-8;

  // Followers that refuse and load shedding can make most attempts of a correct system fail.
  private static final double MIN_FAILURE_RATE = 0.5;
  private static final double MAX_FAILURE_RATE = 0.9;

  /** Values that fail by chance succeed again more often than once in this many repeats. */
  private static final int REPEATS_PER_RECOVERY = 10;

  private final ServiceView view;

  ServiceRule(ServiceView view) {
    this.view = view;
  }

  /** Returns the properties of service that {@code history} fails to show. */
  public static List<Property> judge(History history) {
    // Each conclusion needs one of these events, which most runs lack.
    if (IntStream.range(0, history.size())
        .filter(event -> history.process(event) == Event.NEMESIS)
        .mapToObj(history::f)
        .noneMatch(f -> f.equals(ServiceEvents.CALM) || f.equals(ServiceEvents.FOLLOW_UP))) {
      return List.of();
    }
    ServiceView view = new ServiceView(Long.MAX_VALUE);
    inOrderOfOccurrence(history).forEach(index -> view.add(history.event(index)));
    List<Property> lasting = view.lastingFailures();
    return lasting.isEmpty() ? new ServiceRule(view).judgeOutages().stream().toList() : lasting;
  }

  /** Returns the indexes of the events. A follow-up is stored only after its first requests. */
  private static List<Integer> inOrderOfOccurrence(History history) {
    List<Integer> order = new ArrayList<>();
    for (int index = 0; index < history.size(); index++) {
      int position = index;
      if (history.process(index) == Event.NEMESIS
          && history.f(index).equals(ServiceEvents.FOLLOW_UP)) {
        long startNanos = ServiceEvents.backdated(history.event(index)).timeNanos();
        while (position > 0
            && (history.timeNanos(position - 1) > startNanos
                || (history.timeNanos(position - 1) == startNanos
                    && history.type(position - 1) == EventType.INVOKE))) {
          position--;
        }
      }
      order.add(position, index);
    }
    return order;
  }

  /** Reports the first outage whose failures are too many for chance. */
  private Optional<Property> judgeOutages() {
    return view.outages.stream()
        .filter(gap -> gap.isConfirmed && Gap.chanceOf(withSimultaneous(gap)) < SIGNIFICANCE)
        .findFirst()
        .map(gap -> report(gap.subject.kind.name + " succeeds without faults", gap));
  }

  /** A silent node causes few failures of each kind, so the outages of nodes add up. */
  private List<Gap> withSimultaneous(Gap gap) {
    return gap.subject.scope == Subject.Scope.NODE
        ? view.outages.stream()
            .filter(other -> other.subject.scope == Subject.Scope.NODE && gap.overlaps(other))
            .toList()
        : List.of(gap);
  }

  /** Reports what the current follow-up has not seen succeed. */
  List<Property> judgeFollowUp() {
    FollowUp followUp = view.followUp;
    if (followUp == null || view.isImpaired) {
      return List.of();
    }
    // A run that is killed may end in the middle of a follow-up.
    boolean hasLasted = view.nowNanos - followUp.startNanos() >= followUp.limitNanos() / 2;
    List<Optional<Property>> found = new ArrayList<>();
    switch (followUp.target()) {
      case HANGS -> found.add(view.hangs().judge());
      case KIND, REQUEST -> {
        if (hasLasted) {
          view.trialsByKind.values().forEach(trial -> found.add(trial.judgeRepetition()));
        }
      }
      case WORKLOAD -> {
        if (hasLasted) {
          found.add(
              judgeArguments(followUp.startNanos())
                  .or(() -> judgeRareValues(followUp.startNanos())));
        }
        double usualFailureRate = usualFailureRate(followUp.startNanos());
        view.trialsByKind.values().forEach(each -> found.add(each.judgeWorkload(usualFailureRate)));
      }
    }
    return found.stream().flatMap(Optional::stream).toList();
  }

  private Optional<Property> judgeArguments(long startNanos) {
    return view.kinds.values().stream()
        .flatMap(OperationKind::arguments)
        .flatMap(argument -> Stream.ofNullable(argument.gap))
        .filter(gap -> gap.startNanos < startNanos)
        .filter(gap -> gap.hasFailedSince((startNanos + view.nowNanos) / 2))
        .filter(gap -> Gap.chanceOf(List.of(gap)) < SIGNIFICANCE)
        .findFirst()
        .map(gap -> report(OperationProperties.afterHealing(gap.subject.kind.name), gap));
  }

  /**
   * Each value of a wide range recurs too rarely for a conclusion of its own. Together they show
   * that an argument matters, if a value that has failed once almost always fails again.
   */
  private Optional<Property> judgeRareValues(long startNanos) {
    for (OperationKind kind : view.kinds.values()) {
      Map<String, List<Subject>> byArgument =
          kind.values.values().stream()
              .collect(groupingBy(value -> value.name.split("=", 2)[0], TreeMap::new, toList()));
      for (List<Subject> values : byArgument.values()) {
        List<Gap> gaps =
            values.stream()
                .flatMap(value -> Stream.ofNullable(value.gap))
                .filter(gap -> gap.hasLasted(Gap.MIN_OUTAGE) && gap.hasFailedSince(startNanos))
                .sorted(Comparator.comparingInt(gap -> -gap.failures))
                .toList();
        int repeats = gaps.stream().mapToInt(gap -> gap.failures - 1).sum();
        long recoveries = values.stream().filter(value -> value.successes > 0).count();
        if (repeats > REPEATS_PER_RECOVERY * recoveries
            && Math.pow(gaps.getFirst().subject.failureRateOutside(gaps.getFirst()), repeats)
                < SIGNIFICANCE) {
          return Optional.of(report(OperationProperties.afterHealing(kind.name), gaps.getFirst()));
        }
      }
    }
    return Optional.empty();
  }

  private double usualFailureRate(long sinceNanos) {
    long nodes =
        view.kinds.values().stream().flatMap(k -> k.nodes.keySet().stream()).distinct().count();
    double rate = 1 - 1.0 / nodes;
    for (OperationKind kind : view.kinds.values()) {
      Trial trial = view.trialsByKind.get(kind.name);
      if (trial != null
          && !kind.isFailing(sinceNanos, kind.servingNodes.count())
          && !kind.isUnreliable()) {
        rate = Math.max(rate, trial.failureRate());
      }
    }
    return Math.clamp(rate, MIN_FAILURE_RATE, MAX_FAILURE_RATE);
  }

  private static Property report(String name, Gap gap) {
    return Property.notShown(
        name,
        Cause.UNAVAILABLE,
        describe(
            "from %s, %s kept failing".formatted(Times.instant(gap.startNanos), gap),
            gap.lastFailure.completedNanos() - gap.startNanos,
            gap.failures,
            gap.lastFailure));
  }

  static String describe(String claim, long nanos, long failures, Attempt last) {
    return "%s for %s with no fault active; the last of %s ended with %s"
        .formatted(
            claim,
            Times.duration(nanos),
            Plurals.of(failures, "failed attempt"),
            FrequentErrors.describe(Objects.requireNonNull(last.error())));
  }
}
