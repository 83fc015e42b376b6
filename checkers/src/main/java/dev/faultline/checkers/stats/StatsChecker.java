package dev.faultline.checkers.stats;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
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

  /** The only kind of finding of this checker. */
  public enum Warning implements Finding.Kind {
    NEVER_OK("Operation never succeeded");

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

  private static final int LONGEST_MESSAGE = 160;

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
    Vacuity vacuity = new Vacuity(history, FaultWindows.of(history));
    List<String> reasons = vacuity.reasons(requestedFaults);
    String reason = String.join("; ", reasons);
    return new CheckResult(
        name(),
        reasons.isEmpty() ? Verdict.valid() : Verdict.unknown(reason),
        "operations " + all.words() + (reasons.isEmpty() ? "" : "; " + reason),
        vacuity.isOfCommands() ? List.of() : neverOk(byFunction),
        details(byFunction, all),
        System.nanoTime() - startNanos,
        0);
  }

  private static List<Finding> neverOk(Map<String, OutcomeCounts> byFunction) {
    return byFunction.entrySet().stream()
        .filter(entry -> entry.getValue().ok() == 0)
        .map(entry ->
            new Finding(
                    Finding.Severity.WARNING,
                    Warning.NEVER_OK,
                    Warning.NEVER_OK.headline(
                        "%s was attempted %s without success"
                            .formatted(
                                entry.getKey(), Counted.of(entry.getValue().total(), "time"))),
                    null,
                    List.of(),
                    List.of())
                .with(About.NOTHING.withWhich(entry.getKey())))
        .toList();
  }

  private static Json.Obj details(Map<String, OutcomeCounts> byFunction, OutcomeCounts all) {
    Map<String, Json> functions = new LinkedHashMap<>();
    byFunction.forEach((f, counts) -> functions.put(f, counts.json()));
    Map<String, Json> details = new LinkedHashMap<>();
    details.put("operations", Json.of(all.total()));
    details.put("all", all.json());
    details.put("byFunction", new Json.Obj(functions));
    return new Json.Obj(details);
  }

  private static final class Vacuity {

    private final History history;
    private final FaultWindows faults;
    private final List<String> reasons = new ArrayList<>();

    Vacuity(History history, FaultWindows faults) {
      this.history = history;
      this.faults = faults;
    }

    List<String> reasons(List<String> requestedFaults) {
      if (!anyOk(0, history.size())) {
        reasons.add("no operation succeeded" + mostMet(history.size(), false));
      } else if (!isOfCommands()) {
        beforeTheFaults();
        faults
            .phase(Phase.RECOVERED)
            .filter(phase -> !anyOk(phase.event(), history.size()))
            .map(phase ->
                "no operation succeeded after the recovery at " + Times.moment(phase.timeNanos()))
            .ifPresent(reasons::add);
        RequestRate.of(history)
            .filter(RequestRate::isTooLow)
            .map(this::tooLow)
            .ifPresent(reasons::add);
      }
      ineffectiveFaults();
      plannedFaults();
      List<String> omitted = new ArrayList<>(requestedFaults);
      omitted.removeAll(faults.plannedFaults());
      if (!omitted.isEmpty() && faults.phase(Phase.MAIN).isPresent()) {
        reasons.add("--duration is too short for these faults: " + String.join(", ", omitted));
      }
      return List.copyOf(reasons);
    }

    /**
     * Returns whether the clients are test commands. These may last for the whole run, and report
     * their own success.
     */
    boolean isOfCommands() {
      return faults
          .phase(Phase.MAIN)
          .map(main -> Members.member(main.value(), "rate").equals(Json.of(0)))
          .orElse(false);
    }

    /**
     * Requires that the system worked before the first fault. Injecting faults into a system that
     * never worked proves nothing.
     */
    private void beforeTheFaults() {
      Optional<FaultWindow> first = faults.windows().stream().findFirst();
      int end = first.map(FaultWindow::startEvent).orElse(history.size());
      boolean served = anyOk(0, end);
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
                                  fault.id(), fault.fault(), Times.moment(fault.startNanos())))
                      .orElse(""),
                  mostMet(end, served)));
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

    private String tooLow(RequestRate rate) {
      return String.format(
          Locale.ROOT,
          "only %,d operations succeeded before healing, at a target rate of %,d per second, which is too few to find bugs%s",
          rate.succeeded(),
          rate.planned(),
          mostMet(history.size(), false).replaceFirst("^: ", "; "));
    }

    private void ineffectiveFaults() {
      for (FaultWindow window : faults.windows()) {
        if (window.effect() == FaultWindow.Effect.INEFFECTIVE) {
          String what = window.detail().isEmpty() ? "" : ", " + window.detail();
          reasons.add(
              "fault %s (%s%s) had no effect%s"
                  .formatted(window.id(), window.fault(), what, because(List.of(window))));
        }
      }
    }

    private void plannedFaults() {
      for (String kind : faults.plannedFaults()) {
        List<FaultWindow> windows =
            faults.windows().stream().filter(window -> window.fault().equals(kind)).toList();
        if (windows.isEmpty()) {
          reasons.add("the planned fault " + kind + " never began");
        } else if (windows.stream().noneMatch(Vacuity::wasApplied)) {
          reasons.add("the planned fault " + kind + " never took effect" + because(windows));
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
    private String because(List<FaultWindow> windows) {
      Map<String, Integer> times = new LinkedHashMap<>();
      windows.stream()
          .filter(FaultWindow::isStopped)
          .map(this::seenSinceItBegan)
          .filter(seen -> !seen.isEmpty())
          .forEach(seen -> times.merge(seen, 1, Integer::sum));
      return times.entrySet().stream()
          .max(Map.Entry.comparingByValue())
          .map(most ->
              most.getValue() == windows.size()
                  ? ": " + most.getKey()
                  : ": %s (%s of %s times)"
                      .formatted(most.getKey(), most.getValue(), windows.size()))
          .orElse("");
    }

    /**
     * Returns the observation in a fault's stop event, without the prefix that repeats its start
     * event, such as which node was leader.
     */
    private String seenSinceItBegan(FaultWindow window) {
      String before = Members.text(history.value(window.startEvent()), "seen") + "; ";
      String seen = Members.text(history.value(window.stopEvent()), "seen");
      return seen.startsWith(before) ? seen.substring(before.length()) : seen;
    }

    /**
     * Returns a colon and the most frequent error of the operations before the event {@code end},
     * or an empty string if there is none.
     */
    private String mostMet(int end, boolean ofWrites) {
      IntStream events =
          IntStream.range(0, end)
              .filter(i -> ofWrites ? OutcomeCounts.isWrite(history, i) : history.process(i) >= 0);
      return FrequentErrors.among(history, events)
          .map(errors ->
              String.format(
                  Locale.ROOT,
                  ": %,d ended with %s%s",
                  errors.size(),
                  errors.getFirst().code(),
                  describeError(errors.getFirst())))
          .orElse("");
    }

    private static String describeError(OperationError error) {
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
          : " (" + line.substring(0, Math.min(line.length(), LONGEST_MESSAGE)) + ")";
    }

    private boolean anyOk(int from, int to) {
      for (int i = from; i < to; i++) {
        if (history.type(i) == EventType.OK && history.counterpart(i) >= from) {
          return true;
        }
      }
      return false;
    }
  }
}
