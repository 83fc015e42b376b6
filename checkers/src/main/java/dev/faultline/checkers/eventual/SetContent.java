package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Counted;
import dev.faultline.checkers.eventual.EventualChecker.Content;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a grow-only set with {@code add x} or {@code broadcast x}, and {@code read}, which returns
 * a list. Every node must eventually contain all added elements.
 */
final class SetContent extends Content {

  private static final Set<String> ADDS = Set.of("add", "broadcast", "publish", "insert");

  /** The operation that sends each node its neighbors before a broadcast test. It is ignored. */
  private static final String TOPOLOGY = "topology";

  private record Element(String key, Json value) {}

  /** The known state of an element. Events are given as history indexes, or -1 if there is none. */
  private static final class Fate {
    private final int invocation;

    private boolean failed = true;

    /**
     * The first event that proved the element present: the acknowledgement of its addition, or a
     * read.
     */
    private int known = -1;

    /** The number of additions of this element that were invoked so far. */
    private int additions;

    private int readBy = -1;

    Fate(int invocation) {
      this.invocation = invocation;
    }
  }

  private final Map<Element, Fate> fates = new LinkedHashMap<>();

  SetContent(EventualChecker checker, History history) {
    super(checker, history);
  }

  @Override
  long acknowledged() {
    return fates.values().stream().filter(fate -> fate.known >= 0).count();
  }

  @Override
  void see(int event) {
    String f = history.f(event);
    String key = witness.key(event);
    if (ADDS.contains(f)) {
      boolean begins = history.type(event) == EventType.INVOKE;
      int invocation = begins ? event : history.counterpart(event);
      int completion = begins ? history.counterpart(event) : event;
      Fate fate =
          fates.computeIfAbsent(
              new Element(key, history.value(invocation)), unused -> new Fate(invocation));
      fate.additions += begins ? 1 : 0;
      fate.failed &= completion >= 0 && history.type(completion) == EventType.FAIL;
      if (history.type(event) == EventType.OK && fate.known < 0) {
        fate.known = event;
      }
    } else if (!isRead(f)) {
      unsuitable =
          f.equals(TOPOLOGY) ? unsuitable : checker.name() + " does not support the operation " + f;
    } else if (history.type(event) == EventType.OK) {
      elements(event).forEach(value -> read(event, key, value));
    }
  }

  private List<Json> elements(int event) {
    return switch (StructuredValues.unwrapped(history.value(event))) {
      case Json.Array(List<Json> values) -> values;
      case Json.Null unused -> List.of();
      default -> {
        unsuitable = "a read of " + checker.name() + " must return a list";
        yield List.of();
      }
    };
  }

  private void read(int event, String key, Json value) {
    Fate fate = fates.get(new Element(key, value));
    if (fate == null) {
      findings.add(
          witness.violation(
              EventualAnomaly.GARBAGE_READ,
              key,
              describeRead(event, value) + ", but no client added it",
              event));
    } else if (fate.failed) {
      String claim =
          describeRead(event, value)
              + ", but its addition failed at "
              + witness.at(history.counterpart(fate.invocation));
      findings.add(
          witness.violation(EventualAnomaly.ABORTED_READ, key, claim, fate.invocation, event));
    } else if (fate.readBy == event && fate.additions == 1) {
      findings.add(
          witness.violation(
              EventualAnomaly.DUPLICATE_ELEMENT,
              key,
              "%s returned %s twice at %s, but it was added only once"
                  .formatted(node(event), JsonWriter.toString(value), witness.at(event)),
              fate.invocation,
              event));
    } else if (fate.known < 0) {
      fate.known = event;
    }
    if (fate != null) {
      fate.readBy = event;
    }
  }

  private String describeRead(int event, Json value) {
    return node(event) + " returned " + JsonWriter.toString(value) + " at " + witness.at(event);
  }

  @Override
  void mustBeAll(int event) {
    Set<Json> there = new HashSet<>(elements(event));
    String key = witness.key(event);
    int asked = history.counterpart(event);
    List<Map.Entry<Element, Fate>> lost =
        fates.entrySet().stream()
            .filter(one -> one.getKey().key().equals(key) && !there.contains(one.getKey().value()))
            .filter(one -> isDue(one.getValue(), asked))
            .toList();
    if (lost.isEmpty()) {
      return;
    }
    Json value = lost.getFirst().getKey().value();
    Fate fate = lost.getFirst().getValue();
    boolean read = isRead(history.f(fate.known));
    String claim =
        "%s did not return %s in its final read at %s, although %s at %s%s"
            .formatted(
                node(event),
                JsonWriter.toString(value),
                witness.at(asked),
                read
                    ? node(fate.known) + " had returned it"
                    : witness.client(fate.known) + " had added it",
                witness.at(fate.known),
                lost.size() == 1 ? "" : " (" + Counted.of(lost.size(), "element") + " missing)");
    findings.add(
        witness.violation(
            EventualAnomaly.MISSING_ELEMENT, key, claim, fate.invocation, fate.known, event));
  }

  /** Returns whether a read invoked at the event {@code asked} must contain the element. */
  private boolean isDue(Fate fate, int asked) {
    return fate.known >= 0
        && fate.known < asked
        && (!history.hasTimes()
            || history.timeNanos(asked) - history.timeNanos(fate.known)
                >= checker.settling().toNanos());
  }
}
