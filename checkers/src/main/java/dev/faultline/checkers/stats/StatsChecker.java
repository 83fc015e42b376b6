package dev.faultline.checkers.stats;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.compat.StoredObservations;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Counts operations, and returns UNKNOWN if the run tested nothing. It never returns INVALID. */
public final class StatsChecker implements Checker {

  /** The kinds of finding of this checker. */
  public enum Warning implements Finding.Kind {
    NEVER_OK("Operation never succeeded"),
    NO_LONGER_OK("Operation stopped succeeding"),
    INCOMPLETE_CHECK("Incomplete check");

    private final String title;

    Warning(String title) {
      this.title = title;
    }

    @Override
    public String title() {
      return title;
    }
  }

  public static final String NAME = "stats";

  /** The function name of a nemesis event whose text says what the run could not check. */
  public static final String INCOMPLETE_CHECK_FUNCTION = "incomplete-check";

  /** Precedes the requested faults that are missing from the plan, in the reason for UNKNOWN. */
  public static final String TOO_SHORT = "--duration is too short for these faults: ";

  private static final int MAX_MESSAGE_LENGTH = 160;

  private final List<String> requestedFaults;

  /** Creates a checker that requires only the faults which the history lists as planned. */
  public StatsChecker() {
    this(List.of());
  }

  /** Creates a checker that also requires the plan to contain these kinds of fault. */
  public StatsChecker(List<String> requestedFaults) {
    this.requestedFaults = List.copyOf(requestedFaults);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    Map<String, OutcomeCounts> byFunction = OutcomeCounts.byFunction(history);
    OutcomeCounts all =
        byFunction.values().stream().reduce(OutcomeCounts.NONE, OutcomeCounts::plus);
    FaultWindows faults = FaultWindows.of(history);
    VacuousRunCheck vacuousRunCheck = new VacuousRunCheck(history, faults);
    List<String> reasons = vacuousRunCheck.findReasonsNothingWasTested(requestedFaults);
    String reason = String.join("; ", reasons);
    return new CheckResult(
        name(),
        reasons.isEmpty() ? Verdict.valid() : Verdict.unknown(reason),
        "operations " + all.format() + (reasons.isEmpty() ? "" : "; " + reason),
        vacuousRunCheck.usesTestCommands()
            ? List.of()
            : RunWarnings.of(history, faults, byFunction),
        details(byFunction, all),
        System.nanoTime() - startNanos,
        0);
  }

  private static Json.Obj details(
      Map<String, OutcomeCounts> byFunction, OutcomeCounts totalCounts) {
    Map<String, Json> functions = new LinkedHashMap<>();
    byFunction.forEach((f, counts) -> functions.put(f, counts.json()));
    Map<String, Json> details = new LinkedHashMap<>();
    details.put("operations", Json.of(totalCounts.total()));
    details.put("all", totalCounts.json());
    details.put("byFunction", new Json.Obj(functions));
    return new Json.Obj(details);
  }

  private static final class VacuousRunCheck {

    private final History history;
    private final FaultWindows faults;
    private final List<String> reasons = new ArrayList<>();

    VacuousRunCheck(History history, FaultWindows faults) {
      this.history = history;
      this.faults = faults;
    }

    List<String> findReasonsNothingWasTested(List<String> requestedFaults) {
      if (!anyOperationSucceededWithin(0, history.size())) {
        reasons.add("no operation succeeded" + frequentErrorSuffix(history.size(), false));
      } else if (!usesTestCommands()) {
        checkSuccessBeforeFaults();
        faults
            .phase(Phase.RECOVERED)
            .filter(phase -> !anyOperationSucceededWithin(phase.event(), history.size()))
            .map(phase ->
                "no operation succeeded after the recovery at " + Times.instant(phase.timeNanos()))
            .ifPresent(reasons::add);
        RequestRate.of(history)
            .filter(RequestRate::isTooLow)
            .map(this::describeLowRate)
            .ifPresent(reasons::add);
      }
      checkIneffectiveFaults();
      checkPlannedFaults();
      List<String> omitted = new ArrayList<>(requestedFaults);
      omitted.removeAll(faults.plannedFaults());
      if (!omitted.isEmpty() && faults.phase(Phase.MAIN).isPresent()) {
        reasons.add(TOO_SHORT + String.join(", ", omitted));
      }
      return List.copyOf(reasons);
    }

    /**
     * Returns whether the clients are test commands. These may last for the whole run, and report
     * their own success.
     */
    boolean usesTestCommands() {
      return faults
          .phase(Phase.MAIN)
          .map(main -> Members.member(main.value(), "rate").equals(Json.of(0)))
          .orElse(false);
    }

    /**
     * Requires that the system worked before the first fault. Injecting faults into a system that
     * never worked proves nothing.
     */
    private void checkSuccessBeforeFaults() {
      Optional<FaultWindow> first = faults.windows().stream().findFirst();
      int end = first.map(FaultWindow::startEvent).orElse(history.size());
      boolean served = anyOperationSucceededWithin(0, end);
      OutcomeCounts writes = OutcomeCounts.ofWrites(history, 0, end);
      if (served && (writes.ok() > 0 || (writes.total() == 0 && !wroteOnlyAfterTheFaults()))) {
        return;
      }
      reasons.add(
          "no %s succeeded%s%s"
              .formatted(
                  served ? "write" : "operation",
                  first
                      .map(fault ->
                          " before the first fault (%s, %s) at %s"
                              .formatted(
                                  fault.id(), fault.fault(), Times.instant(fault.startNanos())))
                      .orElse(""),
                  frequentErrorSuffix(end, served)));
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
          frequentErrorSuffix(history.size(), false).replaceFirst("^: ", "; "));
    }

    private void checkIneffectiveFaults() {
      for (FaultWindow window : faults.windows()) {
        if (window.effect() == FaultWindow.Effect.INEFFECTIVE) {
          String detailSuffix = window.detail().isEmpty() ? "" : ", " + window.detail();
          reasons.add(
              "fault %s (%s%s) had no effect%s"
                  .formatted(
                      window.id(),
                      window.fault(),
                      detailSuffix,
                      observationSuffix(List.of(window))));
        }
      }
    }

    private void checkPlannedFaults() {
      for (String kind : faults.plannedFaults()) {
        List<FaultWindow> windows =
            faults.windows().stream().filter(window -> window.fault().equals(kind)).toList();
        if (windows.isEmpty()) {
          reasons.add("the planned fault " + kind + " never began");
        } else if (windows.stream().noneMatch(VacuousRunCheck::wasApplied)) {
          reasons.add(
              "the planned fault " + kind + " never took effect" + observationSuffix(windows));
        }
      }
    }

    /**
     * Returns whether the fault was applied. An ineffective fault is already reported separately.
     */
    private static boolean wasApplied(FaultWindow window) {
      return window.effect() == FaultWindow.Effect.EFFECTIVE
          || window.effect() == FaultWindow.Effect.INEFFECTIVE;
    }

    /**
     * Returns a colon and the nemesis's most frequent observation about {@code windows}, or an
     * empty string if there is none.
     */
    private String observationSuffix(List<FaultWindow> windows) {
      Map<String, Integer> counts = new LinkedHashMap<>();
      windows.stream()
          .filter(FaultWindow::isStopped)
          .map(this::observationSinceStart)
          .map(StoredObservations::fromStored)
          .filter(observation -> !observation.isEmpty())
          .forEach(observation -> counts.merge(observation, 1, Integer::sum));
      return counts.entrySet().stream()
          .max(Map.Entry.comparingByValue())
          .map(mostFrequent ->
              mostFrequent.getValue() == windows.size()
                  ? ": " + mostFrequent.getKey()
                  : ": %s (%s of %s times)"
                      .formatted(mostFrequent.getKey(), mostFrequent.getValue(), windows.size()))
          .orElse("");
    }

    /**
     * Returns the observation in a fault's stop event, without the prefix that repeats its start
     * event, such as which node was leader.
     */
    private String observationSinceStart(FaultWindow window) {
      String before =
          Members.text(history.value(window.startEvent()), StoredObservations.MEMBER) + "; ";
      String observation =
          Members.text(history.value(window.stopEvent()), StoredObservations.MEMBER);
      return observation.startsWith(before) ? observation.substring(before.length()) : observation;
    }

    /**
     * Returns a colon and the most frequent error of the operations before the event {@code end},
     * or an empty string if there is none.
     */
    private String frequentErrorSuffix(int end, boolean writesOnly) {
      IntStream events =
          IntStream.range(0, end)
              .filter(
                  i -> writesOnly ? OutcomeCounts.isWrite(history, i) : history.process(i) >= 0);
      return FrequentErrors.mostFrequent(history, events)
          .map(errors ->
              String.format(
                  Locale.ROOT,
                  ": %,d ended with %s%s",
                  errors.size(),
                  errors.getFirst().code(),
                  errorMessageSuffix(errors.getFirst())))
          .orElse("");
    }

    private static String errorMessageSuffix(OperationError error) {
      // gRPC appends the internal state of its channel.
      String line =
          error
              .message()
              .lines()
              .findFirst()
              .orElse("")
              .replaceFirst(" (Name resolution delay |\\[(closed|buffered_nanos)=).*", "");
      return line.isBlank() || line.equals(error.code())
          ? ""
          : " (" + line.substring(0, Math.min(line.length(), MAX_MESSAGE_LENGTH)) + ")";
    }

    private boolean anyOperationSucceededWithin(int fromEvent, int toEvent) {
      for (int i = fromEvent; i < toEvent; i++) {
        if (history.type(i) == EventType.OK && history.counterpart(i) >= fromEvent) {
          return true;
        }
      }
      return false;
    }
  }
}
