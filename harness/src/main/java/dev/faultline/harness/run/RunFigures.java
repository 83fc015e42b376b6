package dev.faultline.harness.run;

import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.simulation.ClusterEffort;
import dev.faultline.results.compare.RunFigure;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Computes the performance metrics ({@linkplain RunFigure figures}) of a simulated run. */
final class RunFigures {

  /** The names of read-only operations. */
  private static final List<String> READS =
      List.of("read", "get", "observe", "watch", "poll-watches", "poll");

  private RunFigures() {}

  /**
   * Returns the metrics that can be derived from {@code history} and the cluster's counters. All
   * values are positive.
   */
  static Map<RunFigure, Double> of(History history, ClusterEffort effort) {
    Map<RunFigure, Double> figures = new EnumMap<>(RunFigure.class);
    put(figures, RunFigure.ELECTION_TERMS, effort.terms(), effort.elections());
    put(figures, RunFigure.ELECTION_NANOS, effort.electionNanos(), effort.elections());
    long writes = acknowledgedWrites(history);
    put(figures, RunFigure.WRITE_MESSAGES, effort.messages(), writes);
    put(figures, RunFigure.WRITE_SYNCS, effort.syncs(), writes);
    firstAnswerNanos(history)
        .ifPresent(nanos -> figures.put(RunFigure.FIRST_ANSWER_NANOS, Math.max(1, nanos)));
    return figures;
  }

  private static void put(Map<RunFigure, Double> figures, RunFigure figure, long all, long times) {
    if (times > 0 && all > 0) {
      figures.put(figure, (double) all / times);
    }
  }

  private static long acknowledgedWrites(History history) {
    long writes = 0;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0
          && history.type(i) == EventType.OK
          && !READS.contains(history.f(i))) {
        writes++;
      }
    }
    return writes;
  }

  /**
   * Returns the mean time from the start of an effective fault to the next successful operation.
   */
  private static OptionalDouble firstAnswerNanos(History history) {
    return FaultWindows.of(history).windows().stream()
        .filter(fault -> fault.effect() == FaultWindow.Effect.EFFECTIVE)
        .map(fault -> Availability.nanosToFirstOk(history, fault.startEvent(), fault.startNanos()))
        .filter(OptionalLong::isPresent)
        .mapToLong(OptionalLong::getAsLong)
        .average();
  }
}
