package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges per-client history files, in any format, into one NDJSON history.
 *
 * <p>Events are ordered by their timestamps, which must come from a single clock. Events with equal
 * timestamps are treated as concurrent, so invocations come first. Processes keep their numbers
 * unless two files use the same one. In that case all are renumbered by process and file name.
 */
public final class ClientHistories extends GeneratedTextStream {

  /** A greater time is already in nanoseconds since 1970. */
  private static final long MAX_UNSCALED_TIME = 4_200_000_000_000_000L;

  private static final long MIN_UNIX_NANOS = TimeScale.MIN_UNIX_SECONDS * 1_000_000_000L;

  /** A cursor over one client's history. */
  private static final class ClientCursor {
    private final String name;
    private final History history;
    private final boolean hasUncertainOrder;
    private final FractionalTimes fractionalTimes;
    private int nextEvent;

    /** Whether its times are whole numbers in a unit of which other files have fractions. */
    private boolean hasUnscaledTimes;

    /** The unit that its file states, if all files state one; otherwise 0. */
    private long nanosPerUnit;

    /** Makes its times large enough to be recognized as nanoseconds after the merge. */
    private long offsetNanos;

    private ClientCursor(Path file, History history) {
      this.name = String.valueOf(file.getFileName()).replaceFirst("\\..*", "");
      Optional<History> inClientOrder = EqualTimes.inClientOrder(history);
      this.history = inClientOrder.orElse(history);
      this.fractionalTimes = HistoryBuilder.fractionalTimes(history);
      this.hasUncertainOrder = inClientOrder.isPresent();
    }

    private boolean isExhausted() {
      return nextEvent == history.size();
    }

    private long nextEventTime() {
      return timeOf(nextEvent);
    }

    private long timeOf(int event) {
      long time = HistoryBuilder.recordedTime(history, event);
      return nanosPerUnit > 0
          ? time * nanosPerUnit + offsetNanos
          : TimeScale.toNanos(Json.of(time), hasUnscaledTimes).orElseThrow();
    }

    private boolean hasFractionalTimes() {
      return history.origin().filter(Origin::hasFractionalTimes).isPresent();
    }

    private boolean isAtInvocation() {
      return history.type(nextEvent) == EventType.INVOKE;
    }
  }

  private final PriorityQueue<ClientCursor> clients =
      new PriorityQueue<>(
          Comparator.comparingLong(ClientCursor::nextEventTime)
              .thenComparing(client -> !client.isAtInvocation()));

  private final ProcessNames processNumbers = new ProcessNames();
  private final boolean renumbersProcesses;
  private final EqualTimes equalTimes = new EqualTimes();
  private final boolean hasUncertainOrder;
  private int nextOutputIndex;
  private boolean hasEnded;
  private final @Nullable Doubt ambiguity;

  private ClientHistories(List<ClientCursor> all, @Nullable Doubt ambiguity) {
    super(InputStream.nullInputStream());
    this.ambiguity = ambiguity;
    this.hasUncertainOrder = all.stream().anyMatch(client -> client.hasUncertainOrder);
    Map<Integer, ClientCursor> owners = new HashMap<>();
    boolean shared = false;
    for (ClientCursor client : all) {
      Set<Integer> processes = new HashSet<>();
      for (int i = 0; i < client.history.size(); i++) {
        processes.add(client.history.process(i));
      }
      processes.remove(Event.NEMESIS);
      for (int process : processes) {
        shared |= owners.put(process, client) != null;
      }
    }
    renumbersProcesses = shared;
    all.stream().filter(client -> !client.isExhausted()).forEach(clients::add);
  }

  static InputStream of(
      List<Path> files,
      Optional<EventOrder> order,
      FieldMapping memberMapping,
      Ambiguities ambiguities)
      throws IOException {
    Map<Path, History> histories = new LinkedHashMap<>();
    for (Path file : files) {
      histories.put(file, HistoryImport.read(file, Optional.empty(), order, memberMapping));
    }
    List<ClientCursor> clients = cursorsRequiringTimestamps(histories);
    if (histories.values().stream().anyMatch(History::isCutOff)) {
      ambiguities.add(Ambiguities.TRUNCATED);
    }
    return new ClientHistories(clients, ambiguityOf(clients, ambiguities));
  }

  /**
   * Merges two or more histories that were read from files. Clients are named after their file.
   *
   * @throws HistoryFormatException if a history has no timestamps
   */
  public static History merge(Map<Path, History> histories) throws HistoryFormatException {
    List<LocatedEvent> events = new ArrayList<>();
    Map<Integer, String> names = new HashMap<>();

    List<ClientCursor> clients = cursorsRequiringTimestamps(histories);
    for (ClientCursor client : clients) {
      History history = client.history;
      Map<Integer, Integer> processes = new HashMap<>();
      for (int i = 0; i < history.size(); i++) {
        Event event = history.event(i).at(client.timeOf(i));
        if (!event.isNemesis()) {
          int process = processes.computeIfAbsent(event.process(), unused -> names.size());
          names.putIfAbsent(process, history.clientName(event.process()) + " of " + client.name);
          event = event.withProcess(process);
        }
        events.add(new LocatedEvent(event, i + 1, 1));
      }
    }
    return new EventOrderResolver(
            histories.keySet().iterator().next(),
            events,
            false,
            names,
            ambiguityOf(clients, new Ambiguities()))
        .history(Optional.of(EventOrder.TIME));
  }

  /** Adds the ambiguities of the clients' files and of merging them, and returns the strongest. */
  private static @Nullable Doubt ambiguityOf(List<ClientCursor> clients, Ambiguities ambiguities) {
    for (ClientCursor client : clients) {
      client.history.doubt().ifPresent(ambiguities::add);
      client
          .history
          .otherOrder()
          .ifPresent(other -> ambiguities.add(new Doubt(other.where(), false)));
    }
    FractionalTimes.doubt(clients.stream().map(client -> client.fractionalTimes).toList())
        .ifPresent(ambiguities::add);
    LongSummaryStatistics starts =
        clients.stream()
            .filter(client -> !client.isExhausted())
            .mapToLong(client -> client.nextEventTime() - client.offsetNanos)
            .summaryStatistics();
    if (starts.getMax() / TimeScale.MIN_UNIT_RATIO
        > Math.max(starts.getMin(), TimeScale.MIN_UNIX_SECONDS)) {
      ambiguities.add(new Doubt("the files seem to use different clocks or units of time", true));
    }
    return ambiguities.strongest().orElse(null);
  }

  private static List<ClientCursor> cursorsRequiringTimestamps(Map<Path, History> histories)
      throws HistoryFormatException {
    List<Path> files = List.copyOf(histories.keySet());
    List<ClientCursor> clients = new ArrayList<>();
    for (Map.Entry<Path, History> entry : histories.entrySet()) {
      Path file = entry.getKey();
      History history = entry.getValue();
      if (history.size() > 1 && HistoryBuilder.recordedTime(history, history.size() - 1) == 0) {
        throw new HistoryFormatException(
            file,
            "its events have no timestamps, so they cannot be ordered relative to those of "
                + files.get(file.equals(files.getFirst()) ? 1 : 0).getFileName(),
            "record timestamps, or write all events to one file in the order in which they happen");
      }
      clients.add(new ClientCursor(file, history));
    }
    if (clients.stream().anyMatch(ClientCursor::hasFractionalTimes)) {
      clients.forEach(client ->
          client.hasUnscaledTimes =
              !client.hasFractionalTimes()
                  && !client.isExhausted()
                  && client.nextEventTime() < MAX_UNSCALED_TIME);
    }
    applyStatedUnits(clients.stream().filter(client -> !client.isExhausted()).toList());
    return clients;
  }

  private static void applyStatedUnits(List<ClientCursor> clients) {
    if (clients.stream().allMatch(client -> HistoryBuilder.statedTimeUnit(client.history) > 0)) {
      clients.forEach(
          client -> client.nanosPerUnit = HistoryBuilder.statedTimeUnit(client.history));
      if (clients.stream().allMatch(client -> client.nextEventTime() < MIN_UNIX_NANOS)) {
        clients.forEach(client -> client.offsetNanos = MIN_UNIX_NANOS);
      }
    }
  }

  @Override
  @Nullable String nextChunk() {
    ClientCursor client = clients.poll();
    if (client == null) {
      boolean isUncertain = hasUncertainOrder || equalTimes.ordersClients();
      Doubt doubt = ambiguity == null && isUncertain ? EqualTimes.DOUBT : ambiguity;
      String last = doubt == null || hasEnded ? null : Ambiguities.toLine(doubt);
      hasEnded = true;
      return last;
    }
    Event event = client.history.event(client.nextEvent).at(client.nextEventTime());
    equalTimes.add(event, client);
    if (renumbersProcesses && !event.isNemesis()) {
      event =
          event.withProcess(processNumbers.getOrAssignNumber(event.process() + " " + client.name));
    }
    client.nextEvent++;
    if (!client.isExhausted()) {
      clients.add(client);
    }
    StringBuilder line = new StringBuilder();
    HistoryLines.append(line, nextOutputIndex++, event);
    return line.toString();
  }
}
