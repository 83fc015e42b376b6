package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.results.explain.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Times are in milliseconds. Every message takes one, and the node responds at once. */
class OperationLinkerTest {

  private static final long MILLI = 1_000_000;

  @TempDir Path directory;
  private final TreeMap<Long, String> events = new TreeMap<>();
  private final List<MessageLog.Item> items = new ArrayList<>();
  private boolean hasClientProgram;

  private void operation(int process, String key, long from, long to) {
    String event =
        """
        "time":%d,"process":%d,"type":"%s","f":"write","key":"%s","value":1,"node":"n1"}\
        """;
    events.put(from, event.formatted(from * MILLI, process, "invoke", key));
    events.put(to, event.formatted(to * MILLI, process, "ok", key));
  }

  private void roundTrip(long exchange, long at, String request) {
    add(exchange, at, Message.CLIENT, "n1", request);
    add(exchange, at + 1, "n1", Message.CLIENT, "OK");
  }

  private void add(long exchange, long at, String from, String to, String text) {
    long arrival = (at + 1) * MILLI;
    Message message = new Message(0, at * MILLI, arrival, arrival, from, to, 1, "", text, null);
    items.add(new MessageLog.Item(message, items.size(), exchange, exchange >= 0, null));
  }

  private static long unknownProtocol(int connection) {
    return -connection;
  }

  private static long http(int connection, int request) {
    return ((long) connection << Integer.SIZE) + request;
  }

  /** Returns the requests of the operation that is invoked at a history position. */
  private List<String> requestsOf(@Nullable Integer position) throws IOException {
    List<String> lines = new ArrayList<>();
    events.values().forEach(event -> lines.add("{\"index\":" + lines.size() + "," + event));
    Path file = Files.write(directory.resolve("history.ndjson"), lines);
    items.sort(Comparator.comparingLong(item -> item.message().sentNanos()));
    Integer[] operations =
        new OperationLinker(items, HistoryReader.read(file), hasClientProgram).link();
    List<String> requests = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      Message message = items.get(i).message();
      if (message.from().equals(Message.CLIENT) && Objects.equals(operations[i], position)) {
        requests.add(message.text());
      }
    }
    return requests;
  }

  @Test
  void concurrentTransactionsGetAllRoundTripsOfTheirOwnConnections() throws IOException {
    operation(0, "k0", 0, 8);
    roundTrip(unknownProtocol(1), 0, "WATCH k0");
    roundTrip(unknownProtocol(1), 2, "SET k0 1");
    roundTrip(unknownProtocol(1), 6, "EXEC 1");
    operation(1, "k0", 1, 11);
    roundTrip(unknownProtocol(2), 1, "WATCH k0");
    roundTrip(unknownProtocol(2), 5, "SET k0 2");
    roundTrip(unknownProtocol(2), 9, "EXEC 2");
    roundTrip(unknownProtocol(1), 20, "PING");

    assertThat(requestsOf(0)).containsExactly("WATCH k0", "SET k0 1", "EXEC 1");
    assertThat(requestsOf(1)).containsExactly("WATCH k0", "SET k0 2", "EXEC 2");
    assertThat(requestsOf(null)).containsExactly("PING");
  }

  @Test
  void aConnectionOfAPoolCanCarryTheRequestsOfOthers() throws IOException {
    operation(0, "k0", 0, 6);
    roundTrip(http(1, 0), 0, "GET /k0");
    roundTrip(http(1, 1), 2, "GET /status");
    roundTrip(http(1, 2), 4, "PUT /k0");

    assertThat(requestsOf(0)).containsExactly("GET /k0", "PUT /k0");
  }

  @Test
  void operationsThatShareAConnectionGetOnlyTheirLastExchanges() throws IOException {
    operation(0, "k0", 0, 6);
    operation(1, "k0", 1, 9);
    roundTrip(http(1, 0), 2, "GET /k0");
    roundTrip(http(1, 1), 4, "PUT /k0 1");
    roundTrip(http(1, 2), 7, "PUT /k0 2");

    assertThat(requestsOf(0)).containsExactly("PUT /k0 1");
    assertThat(requestsOf(1)).containsExactly("PUT /k0 2");
  }

  @Test
  void sequencesOfRequestsAreFollowedAcrossPooledConnections() throws IOException {
    operation(0, "none", 0, 6);
    operation(1, "none", 1, 9);
    events.replaceAll((time, event) -> event.replace("\"key\":\"none\",", ""));
    roundTrip(http(1, 0), 0, "create a");
    roundTrip(http(2, 0), 1, "create b");
    roundTrip(http(1, 1), 2, "pay a");
    roundTrip(http(2, 1), 4, "get a");
    roundTrip(http(3, 0), 5, "pay b");
    roundTrip(http(1, 2), 7, "get b");

    assertThat(requestsOf(0)).containsExactly("create a", "pay a", "get a");
    assertThat(requestsOf(1)).containsExactly("create b", "pay b", "get b");
  }

  @Test
  void onlyAClientProgramMayBeAnsweredByAnotherNode() throws IOException {
    operation(0, "k0", 0, 6);
    add(http(1, 0), 1, Message.CLIENT, "n2", "PUT /k0");
    add(http(1, 0), 2, "n2", Message.CLIENT, "OK");
    assertThat(requestsOf(0)).isEmpty();

    hasClientProgram = true;
    roundTrip(http(2, 0), 3, "GET /primary");
    assertThat(requestsOf(0)).containsExactly("PUT /k0");
  }
}
