package dev.faultline.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
final class ClientHistories extends GeneratedTextStream {

  /** A cursor over one client's history. */
  private static final class Client {
    private final String name;
    private final History history;
    private int next;

    private Client(Path file, History history) {
      this.name = String.valueOf(file.getFileName()).replaceFirst("\\..*", "");
      this.history = history;
    }

    private boolean isOver() {
      return next == history.size();
    }

    private long time() {
      return HistoryBuilder.recordedTime(history, next);
    }

    private boolean invokes() {
      return history.type(next) == EventType.INVOKE;
    }
  }

  private final PriorityQueue<Client> clients =
      new PriorityQueue<>(
          Comparator.comparingLong(Client::time).thenComparing(client -> !client.invokes()));

  private final ProcessNames numbers = new ProcessNames();
  private final boolean isRenumbered;
  private int index;

  private ClientHistories(List<Client> all) {
    super(InputStream.nullInputStream());
    Map<Integer, Client> owners = new HashMap<>();
    boolean shared = false;
    for (Client client : all) {
      Set<Integer> processes = new HashSet<>();
      for (int i = 0; i < client.history.size(); i++) {
        processes.add(client.history.process(i));
      }
      processes.remove(Event.NEMESIS);
      for (int process : processes) {
        shared |= owners.put(process, client) != null;
      }
    }
    isRenumbered = shared;
    all.stream().filter(client -> !client.isOver()).forEach(clients::add);
  }

  static InputStream of(List<Path> files) throws IOException {
    List<Client> clients = new ArrayList<>();
    for (Path file : files) {
      History history = HistoryImport.read(file, Optional.empty());
      if (history.size() > 1 && HistoryBuilder.recordedTime(history, history.size() - 1) == 0) {
        throw new HistoryFormatException(
            file,
            "its events have no timestamps, so they cannot be ordered relative to those of "
                + files.get(file.equals(files.getFirst()) ? 1 : 0).getFileName(),
            "record timestamps, or write all events to one file in the order in which they happen");
      }
      clients.add(new Client(file, history));
    }
    return new ClientHistories(clients);
  }

  @Override
  @Nullable String next() {
    Client client = clients.poll();
    if (client == null) {
      return null;
    }
    Event event = client.history.event(client.next).at(client.time());
    if (isRenumbered && !event.isNemesis()) {
      event = event.withProcess(numbers.number(event.process() + " " + client.name));
    }
    client.next++;
    if (!client.isOver()) {
      clients.add(client);
    }
    StringBuilder line = new StringBuilder();
    HistoryLines.append(line, index++, event);
    return line.toString();
  }
}
