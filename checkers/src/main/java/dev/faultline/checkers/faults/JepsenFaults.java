package dev.faultline.checkers.faults;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extracts fault windows from the events of Jepsen's nemeses. Jepsen starts and stops faults with
 * nemesis operations, and logs each twice: when it is invoked and when it completes.
 *
 * <p>{@code start-partition} starts a fault that {@code stop-partition} ends. The tables below list
 * other pairs. A bare {@code start} starts a fault that {@code stop} ends, except in histories that
 * kill processes, where it restarts them. A fault lasts from the invocation of its start to the
 * completion of its end.
 */
final class JepsenFaults {

  private static final String START = "start";
  private static final String STOP = "stop";

  /** The fault name for a nemesis that has only {@code start} and {@code stop} operations. */
  private static final String NEMESIS = "nemesis";

  private static final String KILL = "kill";
  private static final String PARTITION = "partition";

  /** Matches likely node names, which contain a digit or a dot: {@code n3}, {@code 10.0.0.1}. */
  private static final Pattern NODE = Pattern.compile("[^\\s\\d]*[\\d.][^\\s]*");

  /**
   * The number of events scanned for node names. Clients will have contacted every node by then.
   */
  private static final int MAX_EVENTS = 10_000;

  private static final Map<String, String> FAULT_BY_START_FUNCTION =
      Map.ofEntries(
          Map.entry(KILL, KILL),
          Map.entry("crash", KILL),
          Map.entry("pause", "pause"),
          Map.entry("suspend", "pause"),
          Map.entry("partition", "partition"),
          Map.entry("isolate", "partition"),
          Map.entry("split", "partition"),
          Map.entry("slow", "slow"),
          Map.entry("flaky", "flaky"),
          Map.entry("bump", "clock"),
          Map.entry("bump-clock", "clock"),
          Map.entry("strobe", "clock"),
          Map.entry("strobe-clock", "clock"));

  private static final Map<String, Set<String>> FAULTS_BY_STOP_FUNCTION =
      Map.ofEntries(
          Map.entry("restart", Set.of(KILL)),
          Map.entry("resume", Set.of("pause")),
          Map.entry("heal", Set.of("partition")),
          Map.entry("fast", Set.of("slow", "flaky")),
          Map.entry("reset", Set.of("clock")),
          Map.entry("reset-clock", Set.of("clock")));

  private final History history;
  private final boolean bareStartMeansRestart;

  private final Set<String> nodes = new HashSet<>();

  final List<FaultWindow> windows = new ArrayList<>();

  /** The index in {@code windows} of each active fault, by fault name. */
  private final Map<String, Integer> active = new HashMap<>();

  /** The windows that an invocation ended, by function. Its completion updates their end times. */
  private final Map<String, List<Integer>> endingWindows = new HashMap<>();

  JepsenFaults(History history) {
    this.history = history;
    bareStartMeansRestart = doesBareStartMeanRestart(history);
    for (int i = 0; i < Math.min(history.size(), MAX_EVENTS); i++) {
      String node = history.node(i);
      if (node != null) {
        nodes.add(node);
      }
    }
  }

  void processNemesisEvent(int event) {
    String f = history.f(event);
    Set<String> ended = faultsEndedBy(f);
    if (ended.isEmpty()) {
      faultStartedBy(f).ifPresent(fault -> openOrUpdateWindow(fault, event));
    } else {
      closeWindows(f, ended, event);
    }
  }

  private static boolean doesBareStartMeanRestart(History history) {
    boolean stops = false;
    boolean startsAll = false;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) < 0) {
        String f = history.f(i);
        if (KILL.equals(FAULT_BY_START_FUNCTION.get(f))) {
          return true;
        }
        stops |= f.equals(STOP);
        startsAll |= f.equals(START) && history.value(i).equals(Json.of("all"));
      }
    }
    return startsAll && !stops;
  }

  private static Optional<String> faultStartedBy(String f) {
    return f.equals(START)
        ? Optional.of(NEMESIS)
        : namesIn(START, f).or(() -> Optional.ofNullable(FAULT_BY_START_FUNCTION.get(f)));
  }

  private Set<String> faultsEndedBy(String f) {
    return switch (f) {
      case START -> bareStartMeansRestart ? Set.of(KILL) : Set.of();
      case STOP -> Set.of(NEMESIS);
      default ->
          namesIn(STOP, f)
              .map(Set::of)
              .orElseGet(() -> FAULTS_BY_STOP_FUNCTION.getOrDefault(f, Set.of()));
    };
  }

  /**
   * Extracts {@code x} from a function named {@code verb-x} or {@code x-verb}, such as {@code
   * start-x}.
   */
  private static Optional<String> namesIn(String verb, String f) {
    if (f.startsWith(verb + "-")) {
      return Optional.of(f.substring(verb.length() + 1));
    }
    return f.endsWith("-" + verb)
        ? Optional.of(f.substring(0, f.length() - verb.length() - 1))
        : Optional.empty();
  }

  private void openOrUpdateWindow(String fault, int event) {
    endingWindows.clear();
    Json value = history.value(event);
    Integer activeIndex = active.get(fault);
    if (activeIndex == null) {
      active.put(fault, windows.size());
      windows.add(
          new FaultWindow(
              "#" + event,
              name(fault, value),
              detail(value),
              targets(value),
              history.timeNanos(event),
              FaultWindow.NEVER,
              FaultWindow.Effect.PENDING,
              event,
              -1));
      return;
    }
    FaultWindow window = windows.get(activeIndex);
    List<String> targets = new ArrayList<>(window.targets());
    targets(value).stream().filter(target -> !targets.contains(target)).forEach(targets::add);
    String kind = window.fault().equals(NEMESIS) ? name(fault, value) : window.fault();
    String detail = detail(value).isEmpty() ? window.detail() : detail(value);
    windows.set(activeIndex, window.withReported(kind, detail, targets, window.effect()));
  }

  private void closeWindows(String stopFunction, Set<String> faults, int event) {
    List<Integer> ended = new ArrayList<>();
    for (String fault : faults) {
      Integer index = active.remove(fault);
      if (index != null) {
        ended.add(index);
      }
    }
    if (ended.isEmpty()) {
      List<Integer> invoked = endingWindows.remove(stopFunction);
      ended.addAll(invoked == null ? List.of() : invoked);
    } else {
      endingWindows.put(stopFunction, ended);
    }
    for (int index : ended) {
      windows.set(index, windows.get(index).withStop(history.timeNanos(event), event));
    }
  }

  /**
   * Returns the value if it is a text of several words. A single word only selects targets, so it
   * yields an empty string.
   */
  private static String detail(Json value) {
    return value instanceof Json.Text(String text) && text.strip().contains(" ") ? text : "";
  }

  /**
   * Returns the fault's name. For a generic start/stop nemesis, a partition is inferred from the
   * value.
   */
  private String name(String fault, Json value) {
    return fault.equals(NEMESIS) && isPartition(value) ? PARTITION : fault;
  }

  /**
   * Returns whether {@code value} describes a network partition: {@code [:isolated {"n1"
   * #{"n2"}}]}, or the text {@code "Cut off {…}"}.
   */
  private boolean isPartition(Json value) {
    return switch (value) {
      case Json.Text(String text) ->
          text.startsWith("Cut off") || text.toLowerCase(Locale.ROOT).contains(PARTITION);
      case Json.Array(List<Json> parts) when !parts.isEmpty() ->
          parts.getFirst().equals(Json.of("isolated")) || isPartition(parts.getLast());
      case Json.Obj(Map<String, Json> members) ->
          !members.isEmpty()
              && members.entrySet().stream()
                  .allMatch(member ->
                      isNode(member.getKey())
                          && member.getValue() instanceof Json.Array(List<Json> others)
                          && others.stream()
                              .allMatch(
                                  other -> other instanceof Json.Text(String n) && isNode(n)));
      default -> false;
    };
  }

  /**
   * Returns the nodes that a fault targets. They are either the keys of a map, as in {@code {"n1"
   * :killed}}, or among its values, as in {@code {:move :remove, :victim "n3"}}.
   */
  private List<String> targets(Json value) {
    return switch (value) {
      case Json.Obj(Map<String, Json> members) ->
          members.keySet().stream().anyMatch(this::isNode)
              ? members.keySet().stream().filter(this::isNode).toList()
              : members.values().stream().flatMap(this::namesIn).distinct().toList();
      case Json.Array(List<Json> parts)
          when !parts.isEmpty() && parts.getLast() instanceof Json.Obj nodes ->
          targets(nodes);
      default -> List.of();
    };
  }

  /** Returns the node names in a text, or in possibly nested lists of texts. */
  private Stream<String> namesIn(Json value) {
    return switch (value) {
      case Json.Text(String text) when isNode(text) -> Stream.of(text);
      case Json.Array(List<Json> values) -> values.stream().flatMap(this::namesIn);
      default -> Stream.empty();
    };
  }

  private boolean isNode(String name) {
    return nodes.contains(name) || NODE.matcher(name).matches();
  }
}
