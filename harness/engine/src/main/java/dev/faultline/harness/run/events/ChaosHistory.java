package dev.faultline.harness.run.events;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.results.WallClockAnchor;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges the faults injected by an external chaos tool into the history of a finished run, ordered
 * by time. External faults from an earlier merge are replaced. Everything that reads histories can
 * then treat them like Faultline's own faults.
 */
final class ChaosHistory {

  /**
   * Placeholder for the planned fault kind if no external fault overlapped the main phase, so that
   * the run does not count as a meaningful test.
   */
  private static final String PLACEHOLDER_KIND = "of another tool";

  private final Path file;
  private final List<ChaosLog.ExternalFault> faults;

  // Collected by the first pass over the history: the wall-clock reading and the phase times.
  private @Nullable WallClockAnchor clock;
  private long mainStartNanos;
  private long healStartNanos = Long.MAX_VALUE;
  private long lastEventNanos;

  private ChaosHistory(Path file, List<ChaosLog.ExternalFault> faults) {
    this.file = file;
    this.faults = faults;
  }

  /**
   * Merges {@code faults} into the file {@code history}.
   *
   * @throws IOException if the history cannot be read or written, or contains no wall-clock reading
   */
  static void add(Path history, List<ChaosLog.ExternalFault> faults) throws IOException {
    ChaosHistory merger = new ChaosHistory(history, faults);
    HistoryReader.scan(history, (_, event, _) -> merger.noteClockAndPhaseTimes(event));
    merger.rewriteWithExternalFaults();
  }

  private void noteClockAndPhaseTimes(Event event) {
    lastEventNanos = event.timeNanos();
    if (event.isNemesis()) {
      clock = NemesisEvents.clockIn(event).orElse(clock);
      switch (Members.text(event.value(), "phase")) {
        case Phase.MAIN -> mainStartNanos = lastEventNanos;
        case Phase.HEAL -> healStartNanos = lastEventNanos;
        default -> {
          // Other phases do not delimit the clients' main phase.
        }
      }
    }
  }

  private void rewriteWithExternalFaults() throws IOException {
    WallClockAnchor wall = clock;
    if (wall == null) {
      throw new IOException(file + " does not record the wall-clock time at which the run started");
    }
    Set<String> planned = new LinkedHashSet<>();
    Queue<Event> events = events(wall, planned);
    if (planned.isEmpty()) {
      planned.add(PLACEHOLDER_KIND);
    }
    Path tempFile = file.resolveSibling(file.getFileName() + ".new");
    try (BufferedWriter out = Files.newBufferedWriter(tempFile)) {
      int[] index = {0};
      StringBuilder line = new StringBuilder();
      HistoryReader.scan(
          file,
          (_, event, _) -> {
            if (!Members.text(event.value(), FaultWindows.REPORTED_BY).isEmpty()
                && event.isNemesis()) {
              return;
            }
            while (!events.isEmpty() && events.element().timeNanos() < event.timeNanos()) {
              HistoryLines.append(line, index[0]++, events.remove());
            }
            HistoryLines.append(line, index[0]++, withExternalFaultKinds(event, planned));
            out.append(line);
            line.setLength(0);
          });
      for (Event event : events) {
        HistoryLines.append(line, index[0]++, event);
      }
      out.append(line);
    }
    Files.move(tempFile, file, StandardCopyOption.REPLACE_EXISTING);
  }

  /**
   * Returns the start and stop events of the faults that overlap the run, sorted by time. Adds the
   * names of those that overlap the main phase to {@code planned}.
   */
  private Queue<Event> events(WallClockAnchor wall, Set<String> planned) {
    List<Event> events = new ArrayList<>();
    int number = 0;
    for (ChaosLog.ExternalFault fault : faults) {
      long begin = Math.max(wall.nanosAt(fault.begin()), wall.nanos());
      long end = wall.nanosAt(fault.end());
      if (begin > lastEventNanos || end < wall.nanos()) {
        continue;
      }
      if (begin < healStartNanos && end > mainStartNanos) {
        planned.add(fault.fault());
      }
      Json.Obj value = toEventValue("x" + ++number, fault);
      events.add(NemesisEvents.event(begin, "start", value));
      if (end <= lastEventNanos) {
        events.add(NemesisEvents.event(Math.max(begin, end), "stop", value));
      }
    }
    events.sort(Comparator.comparingLong(Event::timeNanos));
    return new ArrayDeque<>(events);
  }

  private static Json.Obj toEventValue(String id, ChaosLog.ExternalFault fault) {
    Map<String, Json> value = new LinkedHashMap<>();
    value.put("id", Json.of(id));
    value.put("fault", Json.of(fault.fault()));
    value.put("targets", new Json.Array(fault.nodes().stream().map(Json::of).toList()));
    value.put("effect", Json.of(Effect.EFFECTIVE.label()));
    value.put("detail", Json.of((fault.fault() + " " + String.join(", ", fault.nodes())).strip()));
    value.put(FaultWindows.REPORTED_BY, Json.of("another tool"));
    return new Json.Obj(value);
  }

  private static Event withExternalFaultKinds(Event event, Set<String> kinds) {
    return event.isNemesis()
            && event.value() instanceof Json.Obj value
            && Members.text(value, "phase").equals(Phase.MAIN)
        ? NemesisEvents.event(
            event.timeNanos(),
            event.f(),
            value.with(
                FaultWindows.EXTERNAL_FAULTS,
                new Json.Array(kinds.stream().map(Json::of).toList())))
        : event;
  }
}
