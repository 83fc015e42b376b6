package dev.faultline.checkers.faults;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The effect of one fault on clients.
 *
 * @param window the fault
 * @param operations the outcomes of the operations that completed during the fault
 * @param nanosToFirstOk the time from the fault's removal to the first {@code ok} of an operation
 *     invoked after it; empty if there was none, or if the fault was never removed
 */
public record Availability(
    FaultWindow window, OutcomeCounts operations, OptionalLong nanosToFirstOk) {

  /** Returns the effect of each of the {@code faults} on the clients of {@code history}. */
  public static List<Availability> of(History history, FaultWindows faults) {
    return faults.windows().stream().map(window -> of(history, window)).toList();
  }

  /**
   * Returns the median time from removal to the first {@code ok} for each kind of fault, in
   * nanoseconds. For an even number of samples this is the upper median. Kinds without samples are
   * omitted.
   */
  public static Map<String, Long> medianNanosToFirstOk(List<Availability> all) {
    Map<String, List<Long>> byKind = new LinkedHashMap<>();
    for (Availability one : all) {
      one.nanosToFirstOk()
          .ifPresent(nanos ->
              byKind.computeIfAbsent(one.window().fault(), _ -> new ArrayList<>()).add(nanos));
    }
    Map<String, Long> medians = new LinkedHashMap<>();
    byKind.forEach(
        (kind, nanos) -> medians.put(kind, nanos.stream().sorted().toList().get(nanos.size() / 2)));
    return medians;
  }

  private static Availability of(History history, FaultWindow window) {
    int end = window.isStopped() ? window.stopEvent() : history.size();
    return new Availability(
        window,
        OutcomeCounts.of(history, window.startEvent() + 1, end),
        window.isStopped()
            ? nanosToFirstOk(history, window.stopEvent(), window.stopNanos())
            : OptionalLong.empty());
  }

  /**
   * Returns the time from {@code fromNanos} to the first {@code ok} of an operation invoked since
   * then and after {@code event}. The time is a separate argument because a fault may take effect,
   * or end, some time after its event. The idle time before the final reads does not count.
   */
  public static OptionalLong nanosToFirstOk(History history, int event, long fromNanos) {
    long idleNanos = 0;
    int idleSince = -1;
    for (int i = event + 1; i < history.size(); i++) {
      if (history.process(i) == Event.NEMESIS) {
        idleSince = Members.text(history.value(i), "phase").equals(Phase.FINAL) ? i : idleSince;
      } else if (idleSince >= 0) {
        idleNanos = history.timeNanos(i) - history.timeNanos(idleSince);
        idleSince = -1;
      }
      int invocation = history.counterpart(i);
      if (history.type(i) == EventType.OK
          && invocation > event
          && history.timeNanos(invocation) >= fromNanos) {
        return OptionalLong.of(history.timeNanos(i) - fromNanos - idleNanos);
      }
    }
    return OptionalLong.empty();
  }
}
