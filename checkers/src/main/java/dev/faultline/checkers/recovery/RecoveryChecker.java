package dev.faultline.checkers.recovery;

import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.ExitCause;
import dev.faultline.checkers.recovery.Liveness.Conclusion;
import dev.faultline.checkers.recovery.RecoveryView.Recovery;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.checkers.stats.RestartProperties;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the phase {@code heal} is followed by a {@linkplain RecoveryView recovery}. A failure
 * to recover is a violation only if the cluster served at least one operation. Also reports a
 * {@link StalledMajority}.
 */
public final class RecoveryChecker implements Checker {

  /** The kinds of finding of this checker. */
  public enum Failure implements Finding.Kind {
    NOT_RECOVERED("No recovery"),
    STALLED_MAJORITY("Stalled majority");

    private final String title;

    Failure(String title) {
      this.title = title;
    }

    @Override
    public String title() {
      return title;
    }
  }

  /**
   * The number of runnable tasks per processor at which the machine counts as overloaded. No test
   * cluster causes this load by itself.
   */
  public static final long OVERLOAD_TASKS_PER_CPU = 6;

  public static final String NAME = "recovery";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    FaultWindows faults = FaultWindows.of(recording.history());
    List<Availability> availability = Availability.of(recording.history(), faults);
    Map<String, Json> medians = new LinkedHashMap<>();
    Availability.medianNanosToFirstOk(availability)
        .forEach((kind, nanos) -> medians.put(kind, Json.of(nanos)));
    Optional<Phase> heal = faults.phase(Phase.HEAL);
    List<Conclusion> conclusions = Liveness.conclusionsOf(recording.history());
    Conclusion wait =
        conclusions.stream()
            .filter(each -> each.value() instanceof Recovery || each.value() instanceof Shortfall)
            .filter(each -> heal.isPresent() && each.event() > heal.get().event())
            .findFirst()
            .orElse(null);
    List<Finding> findings = new ArrayList<>();
    List<Property> properties = new ArrayList<>();
    CheckOutcome outcome =
        new CheckOutcome(List.of(), "the history records no fault to recover from", null);
    if (wait != null && wait.value() instanceof Recovery recovery) {
      long nanos = recording.history().timeNanos(wait.event()) - heal.orElseThrow().timeNanos();
      outcome = recoveredOutcome(nanos, recovery, availability);
      properties.add(Property.held(NAME, 1));
    } else if (!faults.windows().isEmpty() || !faults.phases().isEmpty()) {
      properties.add(checkUnrecovered(recording, faults, wait, findings));
    }
    // A failure to recover stays first, so that it has the same identifier with and without a
    // stall.
    checkProgress(recording.history(), conclusions, findings).ifPresent(properties::add);
    return Property.attach(
        new CheckOutcome(findings, outcome.validSummary(), null, outcome.details())
            .with("medianNanosToFirstOk", new Json.Obj(medians))
            .with(
                "windows",
                new Json.Array(availability.stream().map(RecoveryChecker::windowJson).toList()))
            .toResult(name(), startNanos),
        properties);
  }

  /** Adds any violation to {@code findings}. Returns empty if the run did not require progress. */
  private static Optional<Property> checkProgress(
      History history, List<Conclusion> conclusions, List<Finding> findings) {
    for (Conclusion each : conclusions) {
      if (each.value() instanceof ProgressCheck check) {
        return Optional.of(check.property());
      }
      if (each.value() instanceof StalledMajority stall) {
        Finding finding = stall.toFinding(each.event(), history.timeNanos(each.event()));
        if (stall.excuse().isPresent()) {
          return Optional.of(
              stall.excuse().get().excusing(finding.claim()).toProperty(ProgressCheck.PROPERTY));
        }
        findings.add(finding);
        return Optional.of(Property.violated(ProgressCheck.PROPERTY, finding.claim()));
      }
    }
    return Optional.empty();
  }

  private static CheckOutcome recoveredOutcome(
      long nanos, Recovery recovery, List<Availability> availability) {
    String notServing = String.join(", ", recovery.notServing());
    String medians =
        Availability.medianNanosToFirstOk(availability).entrySet().stream()
            .map(entry -> entry.getKey() + " " + Times.duration(entry.getValue()))
            .collect(Collectors.joining(", "));
    return new CheckOutcome(
            List.of(),
            "recovered %s after healing%s%s"
                .formatted(
                    Times.duration(nanos),
                    notServing.isEmpty()
                        ? ""
                        : ", without %s (no more nodes served clients before the faults)"
                            .formatted(notServing),
                    medians.isEmpty() ? "" : "; first success after a fault (median): " + medians),
            null)
        .with("recoveryNanos", nanos);
  }

  /** Adds any violation to {@code findings}. */
  private static Property checkUnrecovered(
      Recording recording, FaultWindows faults, @Nullable Conclusion wait, List<Finding> findings) {
    History history = recording.history();
    Phase heal = faults.phase(Phase.HEAL).orElse(null);
    if (heal == null) {
      return excused(Excuse.Kind.UNFINISHED, "the history ends before the faults were healed");
    }
    if (faults.phase(Phase.EXITED).isPresent()) {
      return excused(
          Excuse.Kind.CRASH,
          "recovery was not checked, because a node crashed or an invariant was violated");
    }
    if (OutcomeCounts.of(history).ok() == 0) {
      return excused(
          Excuse.Kind.NEVER_SERVED,
          "recovery cannot be checked, because no operation ever succeeded");
    }
    OutcomeCounts writes = OutcomeCounts.ofWrites(history, 0, heal.event());
    if (writes.ok() == 0 && writes.total() > 0) {
      return excused(
          Excuse.Kind.NEVER_SERVED,
          "recovery cannot be checked, because no write succeeded before the faults were healed");
    }
    if (wait == null || !(wait.value() instanceof Shortfall shortfall)) {
      return excused(
          Excuse.Kind.UNFINISHED, "the history ends before the wait for recovery was over");
    }
    return unknownIfExternalFaultActive(history, faults, heal, wait.event())
        .orElseGet(() -> checkTimeout(faults, wait.event(), shortfall, recording, findings));
  }

  /**
   * Returns an inconclusive outcome if a fault from another tool was active during the wait,
   * because the system cannot be expected to recover then.
   */
  private static Optional<Property> unknownIfExternalFaultActive(
      History history, FaultWindows faults, Phase heal, int end) {
    return faults.windows().stream()
        .filter(fault -> fault.isActiveBetween(heal.event(), end))
        .filter(
            fault -> !text(history.value(fault.startEvent()), FaultWindows.REPORTED_BY).isEmpty())
        .findFirst()
        .map(fault ->
            excused(
                Excuse.Kind.DISTURBED,
                "the cluster did not recover while another tool's fault (%s) was still active"
                    .formatted(fault.detail())));
  }

  private static Property checkTimeout(
      FaultWindows faults,
      int end,
      Shortfall shortfall,
      Recording recording,
      List<Finding> findings) {
    Phase heal = faults.phase(Phase.HEAL).orElseThrow();
    String unmetCondition = shortfall.description();
    String claim =
        "the cluster did not recover within %s after %s at %s%s"
            .formatted(
                Times.duration(recording.history().timeNanos(end) - heal.timeNanos()),
                faults.windows().isEmpty() ? "the main phase ended" : "all faults were healed",
                Times.instant(heal.timeNanos()),
                unmetCondition.isEmpty() ? "" : ": " + unmetCondition);
    Json value = recording.history().value(end);
    Optional<Excuse> recorded =
        Excuse.ofFailedFault(text(value, Phase.FAILED_FAULT)).or(shortfall::excuse);
    // A busy machine explains a backlog, but not a bug in the client.
    Optional<Excuse> excuse =
        recorded
            .filter(each -> each.kind() != Excuse.Kind.BACKLOG)
            .or(() ->
                Excuse.ofMachine(
                    number(value, Phase.SCHEDULING_DELAY),
                    number(value, Phase.TASKS_PER_PROCESSOR)))
            .or(() -> recorded);
    if (excuse.isPresent()) {
      return excuse.get().excusing(claim).toProperty(NAME);
    }
    About about = About.NOTHING;
    HiddenCrash crash = HiddenCrash.find(recording.logDirectory(), shortfall.nodes()).orElse(null);
    if (crash != null) {
      about = about.withWhich(ExitCause.MESSAGE.symptom(crash.message())).withNodes(crash.node());
      claim += "; " + crash.node() + " " + about.which();
    }
    List<String> lines = new ArrayList<>(RestartProperties.abandonments(recording.history()));
    lines.addAll(crash == null ? slownessAdvice(recording.history(), heal, end) : List.of());
    List<Integer> events = List.of(heal.event(), end);
    Finding finding =
        new Finding(
                Finding.Severity.VIOLATION,
                Failure.NOT_RECOVERED,
                Failure.NOT_RECOVERED.headline(claim),
                null,
                events,
                List.of())
            .with(about)
            .withLines(lines)
            .withImpossibleEvent(end);
    findings.add(finding);
    return Property.violated(NAME, finding.claim());
  }

  /** From outside, a cluster that is too slow for its load looks like one that is stuck. */
  private static List<String> slownessAdvice(History history, Phase heal, int end) {
    OutcomeCounts writes = OutcomeCounts.ofWrites(history, heal.event(), end);
    long timeouts =
        IntStream.range(heal.event(), end)
            .filter(event -> OutcomeCounts.isWrite(history, event))
            .mapToObj(history::error)
            .filter(error -> error != null && ClientErrors.isTimeout(error))
            .count();
    return 2 * timeouts > writes.total()
        ? List.of("To rule out mere slowness, raise --timeout or lower --rate.")
        : List.of();
  }

  private static Property excused(Excuse.Kind kind, String detail) {
    return kind.because(detail).toProperty(NAME);
  }

  private static Json windowJson(Availability availability) {
    FaultWindow window = availability.window();
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("id", Json.of(window.id()));
    members.put("fault", Json.of(window.fault()));
    members.put("detail", Json.of(window.detail()));
    members.put("targets", new Json.Array(window.targets().stream().<Json>map(Json::of).toList()));
    members.put("startNanos", Json.of(window.startNanos()));
    members.put("stopNanos", window.isStopped() ? Json.of(window.stopNanos()) : Json.NULL);
    members.put("effect", Json.of(window.effect().name().toLowerCase(Locale.ROOT)));
    members.putAll(availability.operations().json().members());
    members.put(
        "nanosToFirstOk",
        availability.nanosToFirstOk().isPresent()
            ? Json.of(availability.nanosToFirstOk().getAsLong())
            : Json.NULL);
    return new Json.Obj(members);
  }
}
