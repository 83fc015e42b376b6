package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.eventual.EventualChecker.StateTracker;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks a grow-only set with {@code add x} or {@code broadcast x}, and {@code read}, which returns
 * a list. Every node must eventually contain all added elements.
 */
final class SetTracker extends StateTracker {

  private static final Set<String> ADD_FUNCTIONS = Set.of("add", "broadcast", "publish", "insert");

  /** The operation that sends each node its neighbors before a broadcast test. It is ignored. */
  private static final String TOPOLOGY = "topology";

  private record Element(String key, Json value) {}

  /** The known state of an element. Events are given as history indexes, or -1 if there is none. */
  private static final class ElementState {
    private final int firstAddInvocation;

    private boolean allAdditionsFailed = true;

    /**
     * The first event that proved the element present: the acknowledgement of its addition, or a
     * read.
     */
    private int confirmedEvent = -1;

    /** The number of additions of this element that were invoked so far. */
    private int additions;

    private int lastReadEvent = -1;

    ElementState(int firstAddInvocation) {
      this.firstAddInvocation = firstAddInvocation;
    }
  }

  private final Map<Element, ElementState> states = new LinkedHashMap<>();

  SetTracker(EventualChecker checker, History history) {
    super(checker, history);
  }

  @Override
  long acknowledgedAdditionCount() {
    return states.values().stream().filter(state -> state.confirmedEvent >= 0).count();
  }

  @Override
  void processEvent(int event) {
    String f = history.f(event);
    String key = findingFactory.key(event);
    if (ADD_FUNCTIONS.contains(f)) {
      boolean isInvocation = history.type(event) == EventType.INVOKE;
      int invocation = isInvocation ? event : history.counterpart(event);
      int completion = isInvocation ? history.counterpart(event) : event;
      ElementState state =
          states.computeIfAbsent(
              new Element(key, history.value(invocation)), _ -> new ElementState(invocation));
      state.additions += isInvocation ? 1 : 0;
      state.allAdditionsFailed &= completion >= 0 && history.type(completion) == EventType.FAIL;
      if (history.type(event) == EventType.OK && state.confirmedEvent < 0) {
        state.confirmedEvent = event;
      }
    } else if (!isRead(f)) {
      unsupportedReason =
          f.equals(TOPOLOGY)
              ? unsupportedReason
              : checker.name() + " does not support the operation " + f;
    } else if (history.type(event) == EventType.OK) {
      elementsReadOrMarkUnsupported(event)
          .forEach(value -> checkAndRecordReadElement(event, key, value));
    }
  }

  private List<Json> elementsReadOrMarkUnsupported(int event) {
    return switch (history.value(event)) {
      case Json.Array(List<Json> values) -> values;
      case Json.Null _ -> List.of();
      default -> {
        unsupportedReason = "a read of " + checker.name() + " must return a list";
        yield List.of();
      }
    };
  }

  private void checkAndRecordReadElement(int event, String key, Json value) {
    ElementState state = states.get(new Element(key, value));
    if (state == null) {
      findings.add(
          findingFactory.violation(
              EventualAnomaly.GARBAGE_READ,
              key,
              () -> describeRead(event, value) + ", but no client had added it",
              event));
    } else if (state.allAdditionsFailed) {
      Supplier<String> claim =
          () ->
              describeRead(event, value)
                  + ", but its addition failed at "
                  + findingFactory.timeOf(history.counterpart(state.firstAddInvocation));
      findings.add(
          findingFactory.violation(
              EventualAnomaly.ABORTED_READ, key, claim, state.firstAddInvocation, event));
    } else if (state.lastReadEvent == event && state.additions == 1) {
      findings.add(
          findingFactory.violation(
              EventualAnomaly.DUPLICATE_ELEMENT,
              key,
              () ->
                  "%s returned %s twice at %s, but it was added only once"
                      .formatted(
                          node(event), JsonWriter.toString(value), findingFactory.timeOf(event)),
              state.firstAddInvocation,
              event));
    } else if (state.confirmedEvent < 0) {
      state.confirmedEvent = event;
    }
    if (state != null) {
      state.lastReadEvent = event;
    }
  }

  private String describeRead(int event, Json value) {
    return node(event)
        + " returned "
        + JsonWriter.toString(value)
        + " at "
        + findingFactory.timeOf(event);
  }

  @Override
  void checkFinalRead(int event) {
    Set<Json> returned = new HashSet<>(elementsReadOrMarkUnsupported(event));
    String key = findingFactory.key(event);
    int invocation = history.counterpart(event);
    List<Map.Entry<Element, ElementState>> lost =
        states.entrySet().stream()
            .filter(
                one -> one.getKey().key().equals(key) && !returned.contains(one.getKey().value()))
            .filter(one -> mustBeVisible(one.getValue(), invocation))
            .toList();
    if (lost.isEmpty()) {
      return;
    }
    missingElements += lost.size();
    Json value = lost.getFirst().getKey().value();
    ElementState state = lost.getFirst().getValue();
    boolean confirmedByRead = isRead(history.f(state.confirmedEvent));
    Supplier<String> claim =
        () ->
            "%s did not return %s in its final read at %s, although %s at %s%s"
                .formatted(
                    node(event),
                    JsonWriter.toString(value),
                    findingFactory.timeOf(invocation),
                    confirmedByRead
                        ? node(state.confirmedEvent) + " had returned it"
                        : findingFactory.client(state.confirmedEvent) + " had added it",
                    findingFactory.timeOf(state.confirmedEvent),
                    lost.size() == 1
                        ? ""
                        : " (" + Plurals.of(lost.size(), "element") + " missing)");
    findings.add(
        findingFactory.violation(
            EventualAnomaly.MISSING_ELEMENT,
            key,
            claim,
            state.firstAddInvocation,
            state.confirmedEvent,
            event));
  }

  /** Returns whether a read invoked at the event {@code invocation} must contain the element. */
  private boolean mustBeVisible(ElementState state, int invocation) {
    return state.confirmedEvent >= 0
        && state.confirmedEvent < invocation
        && (!history.hasTimes()
            || history.timeNanos(invocation) - history.timeNanos(state.confirmedEvent)
                >= checker.convergenceTime().toNanos());
  }
}
