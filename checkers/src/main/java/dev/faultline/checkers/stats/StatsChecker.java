package dev.faultline.checkers.stats;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.migration.EarlierConclusions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Checks the properties without which a run has tested too little: operations succeeded, and faults
 * took effect. It never returns INVALID.
 */
public final class StatsChecker implements Checker {

  /** The kinds of finding of this checker. */
  public enum Warning implements Finding.Kind {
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

  /** The phase that a run records if it gives up waiting for service before its first fault. */
  public static final String NOT_SERVING_PHASE = "not-serving";

  /** The member of the phase {@code main} that lists the steps which continue a fault sequence. */
  public static final String TRIGGERED_STEPS = "triggered";

  private final List<String> requestedFaults;
  private final Function<History, List<Property>> service;

  /** Creates a checker that requires only the faults which the history lists as planned. */
  public StatsChecker() {
    this(List.of(), _ -> List.of());
  }

  /**
   * Creates a checker that also requires the plan to contain these kinds of fault.
   *
   * @param service returns the properties of service that a history fails to show
   */
  public StatsChecker(List<String> requestedFaults, Function<History, List<Property>> service) {
    this.service = service;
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
    List<Property> properties = properties(history, faults);
    String reason =
        new RunProperties(properties)
            .notShown().stream().map(Property::detail).distinct().collect(Collectors.joining("; "));
    return Property.attach(
        new CheckResult(
            name(),
            reason.isEmpty() ? Verdict.valid() : Verdict.unknown(reason),
            "operations " + all.format() + (reason.isEmpty() ? "" : "; " + reason),
            nemesisEvents(history, INCOMPLETE_CHECK_FUNCTION)
                .mapToObj(event -> warning(history, event))
                .toList(),
            details(byFunction, all),
            System.nanoTime() - startNanos,
            0),
        properties);
  }

  private List<Property> properties(History history, FaultWindows faults) {
    boolean usesTestCommands =
        faults
            .phase(Phase.MAIN)
            .filter(main -> Members.member(main.value(), "rate").equals(Json.of(0)))
            .isPresent();
    List<Property> properties =
        new ArrayList<>(new LoadProperties(history, faults).all(usesTestCommands));
    if (!usesTestCommands) {
      properties.addAll(new OperationProperties(history, faults).all());
      properties.addAll(service.apply(history));
    }
    properties.addAll(new FaultProperties(history, faults).all(requestedFaults));
    nemesisEvents(history, Fact.FUNCTION)
        .forEach(event -> properties.addAll(RestartProperties.of(history, event)));
    EarlierConclusions.properties(history).forEach(each -> properties.add(Property.of(each)));
    // A later property replaces an earlier one with its name.
    Map<String, Property> byName = new LinkedHashMap<>();
    properties.forEach(property -> byName.put(property.name(), property));
    return List.copyOf(byName.values());
  }

  private static IntStream nemesisEvents(History history, String function) {
    return IntStream.range(0, history.size())
        .filter(
            event -> history.process(event) == Event.NEMESIS && history.f(event).equals(function));
  }

  private static Finding warning(History history, int event) {
    String text = history.value(event) instanceof Json.Text(String recorded) ? recorded : "";
    return new Finding(
        Finding.Severity.WARNING,
        Warning.INCOMPLETE_CHECK,
        Warning.INCOMPLETE_CHECK.headline(
            "at " + Times.instant(history.timeNanos(event)) + ", " + text),
        null,
        List.of(),
        List.of());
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
}
