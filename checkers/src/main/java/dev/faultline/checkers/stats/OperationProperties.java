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
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.rules.RulesChecker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The properties that each kind of operation succeeds: at all, after healing, and on each version.
 */
public final class OperationProperties {
  private static final String AFTER_HEALING = " after healing";
  private static final int MIN_LASTING_REJECTIONS = 20;

  private final History history;
  private final FaultWindows faults;

  /** The kind of each client operation, by the index of its completion. */
  private final Map<Integer, String> kinds = new LinkedHashMap<>();

  private final boolean isApplication;

  /** The outcomes of one kind of operation in one period. */
  private static final class Attempts {
    long successes;

    /**
     * In a part of the run, only the failures that followed a success, unlike those of a recovery.
     */
    final List<Integer> failures = new ArrayList<>();

    int lastFailure = -1;

    /** Whether some node answered with a rejection, so that no attempt could have succeeded. */
    boolean wasRejected;
  }

  OperationProperties(History history, FaultWindows faults) {
    this.history = history;
    this.faults = faults;
    for (int event = 0; event < history.size(); event++) {
      if (history.process(event) >= 0 && history.type(event) != EventType.INVOKE) {
        kinds.put(
            event,
            OutcomeCounts.kindOf(history.f(event), history.value(history.counterpart(event))));
      }
    }
    this.isApplication = kinds.containsValue(RulesChecker.EXPECT);
  }

  private static String name(String kind, String period) {
    return kind + " succeeds" + period;
  }

  List<Property> all() {
    List<Property> properties = new ArrayList<>(inPeriod("", invocation -> true, true));
    faults
        .phase(Phase.HEAL)
        .filter(_ -> faults.phase(Phase.RECOVERED).isPresent() && !faults.windows().isEmpty())
        .ifPresent(heal ->
            properties.addAll(
                inPeriod(AFTER_HEALING, invocation -> invocation > heal.event(), true)));
    NavigableMap<Integer, Map<String, Boolean>> versions = upgradedNodesByEvent();
    if (versions.values().stream().anyMatch(nodes -> nodes.containsValue(true))) {
      properties.addAll(onVersion(versions, false));
      properties.addAll(onVersion(versions, true));
    }
    judgeGarbledAnswers().ifPresent(properties::add);
    if (isApplication) {
      kinds.values().stream()
          .distinct()
          .forEach(kind -> judgeRejections(kind).ifPresent(properties::add));
    }
    return properties;
  }

  /** A checker ignores failed operations, so it cannot see that an answer had damaged data. */
  private Optional<Property> judgeGarbledAnswers() {
    return kinds.keySet().stream()
        .flatMap(event ->
            Stream.ofNullable(history.error(event))
                .filter(error -> error.code().equals(OperationError.GARBLED))
                .map(error ->
                    "%s got a garbled answer at %s: %s"
                        .formatted(
                            kinds.get(event),
                            Times.instant(history.timeNanos(event)),
                            error.message())))
        .findFirst()
        .map(detail -> Property.notShown("answers are well-formed", Cause.UNREADABLE, detail));
  }

  /**
   * An application may come to reject an operation for good, as when it is sold out. It is
   * suspicious if that begins with a fault or an upgrade. That can be a coincidence, so a series
   * passes if the rejections began without one in another run.
   */
  private Optional<Property> judgeRejections(String kind) {
    List<Integer> events =
        kinds.keySet().stream().filter(event -> kind.equals(kinds.get(event))).toList();
    int lastSuccess =
        events.stream().filter(event -> history.type(event) == EventType.OK).reduce(-1, Math::max);
    // The first rejection can overtake the answer to the last success.
    int lastInvocation =
        events.stream()
            .filter(event -> history.type(event) == EventType.OK)
            .map(history::counterpart)
            .reduce(-1, Math::max);
    List<Integer> rejections =
        events.stream()
            .filter(event -> event > lastInvocation && isLastingRejection(event))
            .toList();
    if (lastSuccess < 0 || rejections.size() < MIN_LASTING_REJECTIONS) {
      return Optional.empty();
    }
    // During an upgrade, other nodes may have been rejecting for some time.
    boolean isUpgrade = faults.phase(Phase.VERSION).isPresent();
    int first =
        rejections.stream()
            .filter(event ->
                !isUpgrade || Objects.equals(history.node(event), history.node(lastSuccess)))
            .findFirst()
            .orElse(rejections.getFirst());
    String name = kind + " is also rejected without a fault";
    if (!isInterruptedByFault(lastSuccess, first)) {
      return Optional.of(Property.held(name, rejections.size()));
    }
    String detail =
        "%s succeeded until a fault at %s, and never again%s"
            .formatted(
                kind,
                Times.instant(history.timeNanos(lastSuccess)),
                FrequentErrors.suffix(
                    ": ", history, rejections.stream().mapToInt(Integer::intValue)));
    return Optional.of(
        new Property(
            name,
            Property.Status.NOT_SHOWN,
            Math.max(rejections.size(), Property.MIN_CONCLUSIVE_ATTEMPTS),
            Cause.PLAN,
            detail));
  }

  private boolean isInterruptedByFault(int success, int rejection) {
    return Stream.concat(
            faults.windows().stream()
                .filter(fault -> fault.effect() != FaultWindow.Effect.SKIPPED)
                .flatMap(fault -> Stream.of(fault.startEvent(), fault.stopEvent())),
            faults.phases().stream()
                .filter(phase ->
                    phase.name().equals(Phase.POWER_FAILED) || phase.name().equals(Phase.VERSION))
                .map(Phase::event))
        .anyMatch(event -> history.counterpart(success) < event && event < rejection);
  }

  private NavigableMap<Integer, Map<String, Boolean>> upgradedNodesByEvent() {
    NavigableMap<Integer, Map<String, Boolean>> versions = new TreeMap<>(Map.of(-1, Map.of()));
    for (Phase phase : faults.phases()) {
      if (phase.name().equals(Phase.VERSION)) {
        Map<String, Boolean> nodes = new HashMap<>(versions.lastEntry().getValue());
        nodes.put(
            Members.text(phase.value(), "node"),
            Members.member(phase.value(), "upgraded").equals(Json.of(true)));
        versions.put(phase.event(), nodes);
      }
    }
    return versions;
  }

  /**
   * A node may forward requests to one with the other version, so the time in which all nodes had
   * the version is preferred. If there is none, the new nodes may all have been followers that
   * refuse.
   */
  private List<Property> onVersion(
      NavigableMap<Integer, Map<String, Boolean>> versions, boolean isNew) {
    Predicate<Map<String, Boolean>> isUniform =
        nodes ->
            isNew ? !nodes.isEmpty() && !nodes.containsValue(false) : !nodes.containsValue(true);
    boolean wasUniform = versions.values().stream().anyMatch(isUniform);
    return inPeriod(
        isNew ? " on the new version" : " on the old version",
        invocation -> {
          Map<String, Boolean> nodes =
              Objects.requireNonNull(versions.floorEntry(invocation)).getValue();
          return wasUniform
              ? isUniform.test(nodes)
              : nodes.getOrDefault(
                  String.valueOf(history.node(invocation)), nodes.containsValue(true));
        },
        wasUniform);
  }

  private List<Property> inPeriod(
      String period, IntPredicate includesInvocation, boolean countsFailures) {
    Map<String, Attempts> byKind = new TreeMap<>();
    int lastSuccess = -1;
    for (Map.Entry<Integer, String> operation : kinds.entrySet()) {
      int event = operation.getKey();
      Attempts attempts = byKind.computeIfAbsent(operation.getValue(), _ -> new Attempts());
      if (!includesInvocation.test(history.counterpart(event))) {
        continue;
      }
      if (history.type(event) == EventType.OK) {
        attempts.successes++;
        lastSuccess = event;
      } else if (period.isEmpty() || !isLastingRejection(event)) {
        // An operation must succeed once, but may be rejected for good later; see judgeRejections.
        if (period.isEmpty() || (countsFailures && lastSuccess > attempts.lastFailure)) {
          attempts.failures.add(event);
        }
        attempts.lastFailure = event;
      } else {
        attempts.wasRejected = true;
      }
    }
    return byKind.entrySet().stream()
        .map(kind -> judge(kind.getKey(), period, kind.getValue()))
        .toList();
  }

  private boolean isLastingRejection(int event) {
    OperationError error = history.error(event);
    return error != null
        && !error.code().equals(OperationError.COMPARE_FAILED)
        && Rejections.includes(error, isApplication);
  }

  /** Contention can explain these failures. A run rules that out separately, and records it. */
  private Property judge(String kind, String period, Attempts attempts) {
    if (attempts.successes > 0) {
      return Property.held(name(kind, period), attempts.successes);
    }
    List<Integer> failures = attempts.wasRejected ? List.of() : attempts.failures;
    String detail =
        "no "
            + kind
            + " succeeded"
            + period
            + FrequentErrors.suffix(": ", history, failures.stream().mapToInt(Integer::intValue));
    Cause cause = failures.size() < Property.MIN_CONCLUSIVE_ATTEMPTS ? Cause.RARE : Cause.PLAN;
    return new Property(
        name(kind, period), Property.Status.NOT_SHOWN, failures.size(), cause, detail);
  }
}
