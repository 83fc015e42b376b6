package dev.faultline.checkers.service;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Adds up the time that clients have lost in the gaps of a run. An <em>outage</em> is five seconds
 * of one subject within a minute. Not thread-safe.
 */
public final class Outages {
  /** So much lost time is an outage. Elections and garbage collections are shorter. */
  static final Duration MIN_OUTAGE = Duration.ofSeconds(5);

  /** A system may still react to a fault for this long, even though it has served again. */
  static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  static final long MIN_INTERRUPTION_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Prefers all nodes to one, a node to its keys, a longer gap of a node, and a key to a pair of
   * arguments.
   */
  private static final Comparator<Gap> MOST_TELLING_FIRST =
      Comparator.comparing((Gap gap) -> gap.subject.isArgument())
          .thenComparing(gap -> gap.subject != gap.subject.kind.cluster)
          .thenComparingLong(gap -> gap.subject.isArgument() ? 0 : -gap.totalNanos())
          .thenComparing(gap -> gap.subject.kind.isAnyKind())
          .thenComparingInt(gap -> gap.subject.isArgument() ? -gap.failures : 0);

  /** A period with a disturbance that is not a planned fault. */
  private record Period(long fromNanos, long untilNanos) {}

  private final List<Period> disturbances = new ArrayList<>();

  /** The gaps that have lasted a second. */
  final Set<Gap> interruptions = new LinkedHashSet<>();

  Outages() {}

  void add(Gap gap) {
    if (gap.lostNanos >= MIN_INTERRUPTION_NANOS || gap.totalNanos() >= MIN_OUTAGE.toNanos()) {
      interruptions.add(gap);
    }
  }

  /** Notes a disturbance, such as a pause of the test machine. It excuses what a fault would. */
  public void disturbed(long fromNanos, long untilNanos) {
    Period period = new Period(fromNanos, untilNanos);
    while (!disturbances.isEmpty() && disturbances.getLast().untilNanos >= period.fromNanos) {
      Period last = disturbances.removeLast();
      period =
          new Period(
              Math.min(last.fromNanos, period.fromNanos),
              Math.max(last.untilNanos, period.untilNanos));
    }
    disturbances.add(period);
  }

  /** Returns the value of the event that records the disturbances at the time {@code nowNanos}. */
  public Json disturbancesAt(long nowNanos) {
    return new Json.Array(
        disturbances.stream()
            .<Json>map(each ->
                new Json.Obj(Map.of(ServiceEvents.AGE, Json.of(nowNanos - each.untilNanos)))
                    .with("nanos", Json.of(each.untilNanos - each.fromNanos)))
            .toList());
  }

  void addDisturbances(Json recorded, long nowNanos) {
    for (Json period : Members.elements(recorded)) {
      long untilNanos = nowNanos - Members.number(period, ServiceEvents.AGE);
      disturbed(untilNanos - Members.number(period, "nanos"), untilNanos);
    }
  }

  /** Returns the gaps of an outage, the latest first. */
  public Optional<List<Gap>> find() {
    return interruptions.stream()
        .sorted(MOST_TELLING_FIRST)
        .map(List::of)
        .filter(this::isOutage)
        .findFirst()
        .or(this::findSeries);
  }

  private Optional<List<Gap>> findSeries() {
    // Gaps that only late answers separate are one slow period, in which the longest counts.
    Map<List<Object>, Gap> longest = new LinkedHashMap<>();
    interruptions.stream()
        .filter(gap -> unexcusedNanos(gap) >= MIN_INTERRUPTION_NANOS)
        .filter(gap -> chanceOf(gap) < Gap.SUSPICIOUS_PROBABILITY)
        .forEach(gap ->
            longest.merge(
                List.of(gap.subject, gap.servedNanos),
                gap,
                BinaryOperator.maxBy(Comparator.comparingLong(this::unexcusedNanos))));
    Map<Subject, List<Gap>> bySubject =
        longest.values().stream()
            .collect(groupingBy(gap -> gap.subject, LinkedHashMap::new, toList()));
    return bySubject.values().stream()
        .flatMap(gaps -> gaps.stream().map(last -> inWindowOf(last, gaps)))
        .filter(this::isOutage)
        .findFirst();
  }

  private static List<Gap> inWindowOf(Gap last, List<Gap> gaps) {
    return gaps.subList(0, gaps.indexOf(last) + 1).reversed().stream()
        .takeWhile(gap -> last.startNanos - gap.startNanos < WINDOW_NANOS)
        .toList();
  }

  private boolean isOutage(List<Gap> gaps) {
    return gaps.stream().mapToLong(this::unexcusedNanos).sum() >= MIN_OUTAGE.toNanos()
        && chanceOf(gaps) < ServiceRule.SIGNIFICANCE;
  }

  /** A subject that sheds load has many gaps, any of which could have continued the series. */
  private static double chanceOf(List<Gap> series) {
    return series.stream()
        .mapToDouble(Outages::chanceOf)
        .sorted()
        .reduce((all, next) -> all * Math.min(1, next * series.getFirst().subject.gaps))
        .orElse(1);
  }

  /** Returns how likely it is that the subject's usual failures have caused {@code gap}. */
  private static double chanceOf(Gap gap) {
    return gap.subject.isArgument()
        ? Gap.probabilityOf(List.of(gap))
        : Math.min(
            StrictMath.pow(gap.subject.failureRateOutside(gap), gap.evidence),
            StrictMath.pow(gap.subject.refusalRate(gap), gap.mostRefusalsInRow));
  }

  long unexcusedNanos(Gap gap) {
    long nanos = gap.totalNanos();
    for (Period each : disturbances) {
      if (each.untilNanos < gap.startNanos) {
        nanos = Math.min(nanos, gap.endNanos() - each.untilNanos - SETTLING_NANOS);
      } else if (each.fromNanos < gap.endNanos()) {
        nanos = Math.min(nanos, each.fromNanos - gap.startNanos); // The rest is its recovery.
      }
    }
    return nanos;
  }
}
