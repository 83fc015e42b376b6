package dev.faultline.checkers.stats;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** The properties that the faults met a system that was serving enough operations. */
record LoadProperties(History history, FaultWindows faults) {
  private static final String ENOUGH = "enough operations succeed";
  private static final String BEFORE_FAULTS = "service before faults";

  /** Test commands may last for the whole run, so they need only one success. */
  List<Property> all(boolean usesTestCommands) {
    long successes = successesWithin(0, history.size());
    if (successes == 0) {
      return List.of(
          Property.notShown(
              ENOUGH,
              Cause.UNAVAILABLE,
              "no operation succeeded" + errorSuffix(": ", history.size(), false)));
    }
    if (usesTestCommands) {
      return List.of(Property.held(ENOUGH, successes));
    }
    List<Property> properties = new ArrayList<>(List.of(serviceBeforeFaults()));
    faults.phase(Phase.RECOVERED).map(this::serviceAfter).ifPresent(properties::add);
    properties.add(
        RequestRate.of(history)
            .filter(RequestRate::isTooLow)
            .map(rate -> Property.notShown(ENOUGH, Cause.PLAN, describeLowRate(rate)))
            .orElse(Property.held(ENOUGH, successes)));
    return Collections.unmodifiableList(properties);
  }

  /** Injecting faults into a system that never worked proves nothing. */
  private Property serviceBeforeFaults() {
    Optional<FaultWindow> first = faults.windows().stream().findFirst();
    int end = first.map(FaultWindow::startEvent).orElse(history.size());
    long successes = successesWithin(0, end);
    OutcomeCounts writes = OutcomeCounts.ofWrites(history, 0, end);
    if (successes > 0 && (writes.ok() > 0 || (writes.total() == 0 && !wroteOnlyAfterTheFaults()))) {
      return Property.held(BEFORE_FAULTS, successes);
    }
    return Property.notShown(
        BEFORE_FAULTS,
        faults.phase(StatsChecker.NOT_SERVING_PHASE).isPresent() ? Cause.UNAVAILABLE : Cause.PLAN,
        "no %s succeeded%s%s"
            .formatted(
                successes > 0 ? "write" : "operation",
                first
                    .map(fault ->
                        " before the first fault (%s, %s) at %s"
                            .formatted(
                                fault.id(), fault.fault(), Times.instant(fault.startNanos())))
                    .orElse(""),
                errorSuffix(": ", end, successes > 0)));
  }

  private Property serviceAfter(Phase recovered) {
    String name = "service after recovery";
    long successes = successesWithin(recovered.event(), history.size());
    if (successes > 0) {
      return Property.held(name, successes);
    }
    // If the failures are lasting, the final reads or the repeated requests show that.
    return Property.notShown(
        name,
        Cause.PLAN,
        "no operation succeeded after the recovery at " + Times.instant(recovered.timeNanos()));
  }

  /** Returns whether the faults were all over before there was a write that they could lose. */
  private boolean wroteOnlyAfterTheFaults() {
    int end =
        faults.windows().stream()
            .mapToInt(fault -> fault.isStopped() ? fault.stopEvent() : history.size())
            .max()
            .orElse(history.size());
    return OutcomeCounts.ofWrites(history, 0, end).ok() == 0
        && OutcomeCounts.ofWrites(history, end, history.size()).total() > 0;
  }

  private String describeLowRate(RequestRate rate) {
    return String.format(
        Locale.ROOT,
        "only %,d operations succeeded before healing, at a target rate of %,d per second, which is too few to find bugs%s",
        rate.succeeded(),
        rate.planned(),
        errorSuffix("; ", history.size(), false));
  }

  private String errorSuffix(String separator, int end, boolean writesOnly) {
    return FrequentErrors.suffix(
        separator,
        history,
        IntStream.range(0, end)
            .filter(i -> writesOnly ? OutcomeCounts.isWrite(history, i) : history.process(i) >= 0));
  }

  private long successesWithin(int fromEvent, int toEvent) {
    return IntStream.range(fromEvent, toEvent)
        .filter(i -> history.type(i) == EventType.OK && history.counterpart(i) >= fromEvent)
        .count();
  }
}
