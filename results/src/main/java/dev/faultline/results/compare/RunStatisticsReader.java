package dev.faultline.results.compare;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.results.compare.RunStatistics.ConditionStatistics;
import dev.faultline.results.compare.RunStatistics.ErrorCount;
import dev.faultline.results.compare.RunStatistics.FaultRecovery;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Computes {@link RunStatistics} from a history. */
final class RunStatisticsReader {

  private static final List<String> STANDARD_FUNCTIONS = List.of("read", "write", "cas", "txn");

  /** The order in which functions are shown. */
  private static final Comparator<String> FUNCTION_ORDER =
      Comparator.comparingInt((String f) ->
              STANDARD_FUNCTIONS.contains(f)
                  ? STANDARD_FUNCTIONS.indexOf(f)
                  : STANDARD_FUNCTIONS.size())
          .thenComparing(Comparator.naturalOrder());

  /**
   * How long after a fault an outage is still attributed to it: two elections at etcd's default
   * timeout, since the first may be a split vote.
   */
  private static final long OUTAGE_ATTRIBUTION_NANOS = Duration.ofSeconds(2).toNanos();

  private final History history;
  private final Duration expectedInterval;
  private final FaultWindows faults;

  /** The start of the main phase. {@code healPhase} marks its exclusive end. */
  private final Phase mainPhase;

  private final Phase healPhase;

  /** The intervals in which any fault was applied, whether or not it was effective. */
  private final IntervalSet appliedIntervals = new IntervalSet();

  /** The intervals of effective faults by kind, in order of first occurrence. */
  private final SequencedMap<String, IntervalSet> effectiveIntervals = new LinkedHashMap<>();

  private final NavigableSet<Long> faultStarts = new TreeSet<>();

  RunStatisticsReader(History history, Duration expectedInterval) {
    this.history = history;
    this.expectedInterval = expectedInterval;
    this.faults = FaultWindows.of(history);
    int size = history.size();
    this.mainPhase = phaseOrDefault(Phase.MAIN, 0, 0);
    this.healPhase = phaseOrDefault(Phase.HEAL, size == 0 ? 0 : history.timeNanos(size - 1), size);
    for (FaultWindow window : faults.windows()) {
      if (window.effect() != Effect.SKIPPED) {
        long start = window.startNanos();
        long end = window.isStopped() ? window.stopNanos() : Math.max(healPhase.timeNanos(), start);
        faultStarts.add(start);
        appliedIntervals.add(start, end);
        if (window.effect() == Effect.EFFECTIVE) {
          effectiveIntervals
              .computeIfAbsent(window.fault(), _ -> new IntervalSet())
              .add(start, end);
        }
      }
    }
  }

  /**
   * Returns the named phase, or a default that starts at {@code nanos} and {@code event} if the
   * history has none.
   */
  private Phase phaseOrDefault(String name, long nanos, int event) {
    return faults.phase(name).orElse(new Phase(name, nanos, event, new Json.Obj(Map.of())));
  }

  RunStatistics read() {
    List<Integer> invocations =
        IntStream.range(0, history.size())
            .filter(i -> history.process(i) >= 0 && history.type(i) == EventType.INVOKE)
            .boxed()
            .toList();
    SequencedMap<String, SequencedMap<String, ConditionStatistics>> functions =
        new LinkedHashMap<>();
    invocations.stream()
        .filter(i -> isInMainPhase(i) || isInMainPhase(history.counterpart(i)))
        .collect(groupingBy(history::f, () -> new TreeMap<>(FUNCTION_ORDER), toList()))
        .forEach((f, functionInvocations) ->
            functions.put(f, statisticsByCondition(functionInvocations)));
    int leaders =
        (int) faults.phases().stream().filter(phase -> phase.name().equals("leader")).count();
    return new RunStatistics(
        OutcomeCounts.byFunction(history),
        statisticsByCondition(invocations),
        functions,
        Availability.of(history, faults).stream()
            .filter(availability -> availability.window().effect() == Effect.EFFECTIVE)
            .map(this::recovery)
            .toList(),
        leaders == 0 ? null : leaders - 1,
        ErrorCount.sum(invocations.stream().flatMap(i -> errorCountOf(i).stream()).toList()));
  }

  private SequencedMap<String, ConditionStatistics> statisticsByCondition(
      List<Integer> invocations) {
    SequencedMap<String, ConditionStatistics> conditions = new LinkedHashMap<>();
    conditions.put(
        SystemStatistics.MAIN_PHASE, statisticsOf(invocations, new IntervalSet(), false));
    conditions.put(
        SystemStatistics.OUTSIDE_FAULTS, statisticsOf(invocations, appliedIntervals, false));
    effectiveIntervals.forEach(
        (kind, spans) -> conditions.put(kind, statisticsOf(invocations, spans, true)));
    return conditions;
  }

  /**
   * Computes the statistics of the operations that overlap {@code spans} or, if {@code within} is
   * false, of those that do not.
   */
  private ConditionStatistics statisticsOf(
      List<Integer> invocations, IntervalSet spans, boolean within) {
    Latencies latencies = new Latencies();
    long okCompleted = 0;
    long answered = 0;
    long total = 0;
    for (int invocation : invocations) {
      int completion = history.counterpart(invocation);
      boolean ok = completion >= 0 && history.type(completion) == EventType.OK;
      long from = history.timeNanos(invocation);
      // An operation that never completed counts as in flight until the phase ends.
      long to = completion < 0 ? healPhase.timeNanos() : history.timeNanos(completion);
      if (ok && isInMainPhase(completion) && spans.overlaps(to, to) == within) {
        okCompleted++;
      }
      if (isInMainPhase(invocation) && spans.overlaps(from, to) == within) {
        total++;
        answered += ok || isCompareFailure(completion) ? 1 : 0;
        if (ok) {
          latencies.record(to - from, expectedInterval);
        }
      }
    }
    long covered = spans.coveredNanos(mainPhase.timeNanos(), healPhase.timeNanos());
    long nanos = within ? covered : healPhase.timeNanos() - mainPhase.timeNanos() - covered;
    return new ConditionStatistics(nanos, okCompleted, answered, total, latencies);
  }

  private boolean isInMainPhase(int event) {
    return event >= mainPhase.event() && event < healPhase.event();
  }

  private boolean isCompareFailure(int completion) {
    OperationError error = completion < 0 ? null : history.error(completion);
    return error != null
        && error.code().equals(OperationError.COMPARE_FAILED)
        && history.type(completion) == EventType.FAIL;
  }

  private Optional<ErrorCount> errorCountOf(int invocation) {
    int completion = history.counterpart(invocation);
    EventType outcome = completion < 0 ? EventType.INFO : history.type(completion);
    if (outcome == EventType.OK || isCompareFailure(completion)) {
      return Optional.empty();
    }
    OperationError error = completion < 0 ? null : history.error(completion);
    boolean definite = outcome == EventType.FAIL && (error == null || error.definite());
    return Optional.of(new ErrorCount(error == null ? "unspecified" : error.code(), definite, 1));
  }

  /** Computes the recovery and outage times of one fault. */
  private FaultRecovery recovery(Availability availability) {
    FaultWindow window = availability.window();
    return new FaultRecovery(
        window.fault(),
        Availability.nanosToFirstOk(history, window.startEvent(), window.startNanos()),
        availability.nanosToFirstOk(),
        longestOutageNanos(window, availability.nanosToFirstOk()));
  }

  private long longestOutageNanos(FaultWindow window, OptionalLong firstOkAfterEndNanos) {
    long watchedUntil =
        firstOkAfterEndNanos.isPresent()
            ? Math.max(
                window.stopNanos() + firstOkAfterEndNanos.getAsLong(), attributionEndNanos(window))
            : Long.MAX_VALUE;
    // The regular load ends at the final phase, whose operations start only after recovery.
    int loadEnd = phaseOrDefault(Phase.FINAL, 0, history.size()).event();
    long lastNanos = healPhase.timeNanos();
    long outage = 0;
    long lastOk = window.startNanos();
    for (int i = window.startEvent() + 1; i < loadEnd; i++) {
      if (history.process(i) >= 0) {
        lastNanos = Math.max(lastNanos, history.timeNanos(i));
        if (history.type(i) == EventType.OK) {
          outage = Math.max(outage, history.timeNanos(i) - lastOk);
          lastOk = history.timeNanos(i);
          if (lastOk >= watchedUntil) {
            return outage;
          }
        }
      }
    }
    return Math.max(outage, lastNanos - lastOk);
  }

  /**
   * Returns the time until which a new outage is attributed to the removed {@code fault}: two
   * elections after its end, or the start of the next fault if that is earlier.
   */
  private long attributionEndNanos(FaultWindow fault) {
    Long next = faultStarts.higher(fault.stopNanos());
    long end = fault.stopNanos() + OUTAGE_ATTRIBUTION_NANOS;
    return next == null ? end : Math.min(next, end);
  }

  /** A union of closed time intervals, in nanoseconds since the run began. */
  static final class IntervalSet {

    /** Maps the start of each disjoint interval to its end. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    void add(long fromNanos, long toNanos) {
      long from = fromNanos;
      long to = toNanos;
      for (var last = ends.floorEntry(to);
          last != null && last.getValue() >= from;
          last = ends.floorEntry(to)) {
        from = Math.min(from, last.getKey());
        to = Math.max(to, last.getValue());
        ends.remove(last.getKey());
      }
      ends.put(from, to);
    }

    /** Reports whether any time between {@code fromNanos} and {@code toNanos} is covered. */
    boolean overlaps(long fromNanos, long toNanos) {
      Map.Entry<Long, Long> candidate = ends.floorEntry(toNanos);
      return candidate != null && candidate.getValue() >= fromNanos;
    }

    /** Returns how much of the time between {@code fromNanos} and {@code toNanos} is covered. */
    long coveredNanos(long fromNanos, long toNanos) {
      return ends.entrySet().stream()
          .mapToLong(
              span -> Math.min(toNanos, span.getValue()) - Math.max(fromNanos, span.getKey()))
          .map(covered -> Math.max(0, covered))
          .sum();
    }
  }
}
