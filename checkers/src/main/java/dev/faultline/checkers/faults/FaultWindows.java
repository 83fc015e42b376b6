package dev.faultline.checkers.faults;

import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.text;
import static dev.faultline.checkers.json.Members.texts;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The faults and phases of a run.
 *
 * @param windows the faults, ordered by their start
 * @param phases the phases, in order
 */
public record FaultWindows(List<FaultWindow> windows, List<Phase> phases) {

  /** The member of a stop event with the time at which the fault was in place, in nanoseconds. */
  public static final String APPLIED_NANOS = "placedNanos";

  /**
   * The member of a fault event that names the external tool that reported the fault. Absent for
   * the nemesis's own faults.
   */
  public static final String REPORTED_BY = "toldBy";

  /** The member of the phase {@code main} that lists the kinds of externally injected faults. */
  public static final String EXTERNAL_FAULTS = "told";

  /**
   * The member of a stop event that is true if a killed or paused node kept answering clients.
   * Absent otherwise.
   */
  public static final String KEPT_ANSWERING = "keptAnswering";

  /** The member of a start event that is true if the custom fault is a maintenance operation. */
  public static final String MAINTENANCE = "maintenance";

  private static final String START = "start";
  private static final String STOP = "stop";
  private static final String PHASE = "phase";

  public FaultWindows {
    windows = List.copyOf(windows);
    phases = List.copyOf(phases);
  }

  /** Parses the nemesis events of {@code history}, in Faultline's or Jepsen's format. */
  public static FaultWindows of(History history) {
    Map<String, FaultWindow> windows = new LinkedHashMap<>();
    JepsenFaults jepsenFaults = new JepsenFaults(history);
    List<Phase> phases = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0) {
        continue;
      }
      if (!(history.value(i) instanceof Json.Obj value) || !isNativeFormat(value.members())) {
        jepsenFaults.processNemesisEvent(i);
        continue;
      }
      switch (history.f(i)) {
        case START -> {
          FaultWindow start = parseWindow(history, i);
          windows.put(start.id(), start);
        }
        case STOP -> {
          // A skipped fault may have only a stop event.
          FaultWindow stop = parseWindow(history, i);
          windows.put(stop.id(), merge(windows.getOrDefault(stop.id(), stop), stop, value));
        }
        case PHASE -> phases.add(new Phase(text(value, PHASE), history.timeNanos(i), i, value));
        default -> {
          // Ignore other nemesis events, for forward compatibility.
        }
      }
    }
    List<FaultWindow> all = new ArrayList<>(windows.values());
    all.addAll(jepsenFaults.windows);
    all.sort(Comparator.comparingInt(FaultWindow::startEvent));
    return new FaultWindows(all, phases);
  }

  private static boolean isNativeFormat(Map<String, Json> members) {
    return members.containsKey("fault") || members.containsKey("id") || members.containsKey(PHASE);
  }

  public Optional<Phase> phase(String name) {
    return phases.stream().filter(phase -> phase.name().equals(name)).findFirst();
  }

  /**
   * Returns the kinds of fault that were planned, or an empty list if the history does not record
   * them.
   */
  public List<String> plannedFaults() {
    return phase(Phase.MAIN)
        .map(phase ->
            Stream.of("faults", EXTERNAL_FAULTS)
                .flatMap(member -> texts(phase.value(), member).stream())
                .distinct()
                .toList())
        .orElse(List.of());
  }

  /** Parses a start or stop event into a window that starts at that event. */
  private static FaultWindow parseWindow(History history, int event) {
    Json value = history.value(event);
    String id = text(value, "id");
    return new FaultWindow(
            id.isEmpty() ? "#" + event : id, // Without an id, the event index identifies it.
            text(value, "fault"),
            text(value, "detail"),
            texts(value, "targets"),
            history.timeNanos(event),
            FaultWindow.NEVER,
            effect(value),
            event,
            -1)
        .withAttributesOf(value);
  }

  /** Merges the windows parsed from a fault's start event and its stop event. */
  private static FaultWindow merge(FaultWindow start, FaultWindow stop, Json value) {
    return new FaultWindow(
            start.id(),
            start.fault(),
            stop.detail().isEmpty() ? start.detail() : stop.detail(),
            stop.targets().isEmpty() ? start.targets() : stop.targets(),
            member(value, APPLIED_NANOS) instanceof Json.Int(long appliedNanos)
                ? appliedNanos
                : start.startNanos(),
            stop.startNanos(),
            stop.effect(),
            start.startEvent(),
            stop.startEvent())
        .withAttributesOf(value);
  }

  private static FaultWindow.Effect effect(Json value) {
    return switch (text(value, "effect")) {
      case "effective" -> FaultWindow.Effect.EFFECTIVE;
      case "skipped" -> FaultWindow.Effect.SKIPPED;
      case "ineffective" -> FaultWindow.Effect.INEFFECTIVE;
      default -> FaultWindow.Effect.PENDING;
    };
  }
}
