package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads the text format of Plume, PolySI, IsoVista and AWDIT. Each line is one read or write of a
 * register, as {@code r(key,value,session,transaction)} or {@code w(...)}.
 *
 * <ul>
 *   <li>The transactions of a session are ordered by their first lines. The lines of different
 *       transactions may be interleaved. Nothing orders transactions of different sessions, so the
 *       history {@linkplain History#hasRealTimeOrder has no real-time order}.
 *   <li>Transaction -1 stands for all aborted transactions. Each of its writes becomes a failed
 *       transaction, and its reads are ignored.
 *   <li>Every register is initially 0, which becomes null in the history. If transaction 0 only
 *       writes zeros, it spells out that initial state, and is dropped.
 * </ul>
 */
final class PlumeHistory {

  private static final Pattern FORMAT_SIGNATURE = Pattern.compile("\\s*[rw]\\(\\s*-?\\d+\\s*,");

  private static final Json READ = Json.of("r");
  private static final Json WRITE = Json.of("w");
  private static final Json INITIAL_TRANSACTION_ID = Json.of(0);
  private static final Json INITIAL_VALUE = Json.of(0);
  private static final Json ABORTED_TRANSACTION_ID = Json.of(-1);

  private static final OperationError ABORTED =
      new OperationError("aborted", "the transaction was aborted", true);

  /** A register, with the step that all reads without a result share. */
  private static final class Key {
    final Json name;
    final Json emptyRead;

    Key(Json name) {
      this.name = name;
      emptyRead = microOperation(READ, name, Json.NULL);
    }
  }

  private record Operation(boolean writes, Key key, Json value) {
    boolean writesInitialValue() {
      return writes && value.equals(INITIAL_VALUE);
    }
  }

  private record Transaction(int process, boolean committed, List<Operation> operations) {}

  private record Session(int process, Map<Json, Transaction> transactionsById) {}

  private final Deque<Transaction> transactions = new ArrayDeque<>();
  private final Map<Json, Session> sessions = new HashMap<>();
  private final Map<Integer, String> processNames = new HashMap<>();
  private final Map<Json, Key> keys = new HashMap<>();

  private PlumeHistory() {}

  /** Returns whether a file that starts with {@code text} has this format. */
  static boolean matchesStart(String text) {
    return FORMAT_SIGNATURE.matcher(text).lookingAt();
  }

  static History read(Path file) throws IOException {
    PlumeHistory reader = new PlumeHistory();
    try (HistoryInput in = HistoryInput.open(file)) {
      LineInput lines = new LineInput(in);
      boolean truncated = false;
      PlumeLine line = new PlumeLine();
      while (lines.next()) {
        if (line.parse(lines.bytes(), lines.length())) {
          reader.add(line);
        } else if (isIncomplete(lines) && !reader.transactions.isEmpty()) {
          truncated = true;
        } else if (!lines.isBlank()) {
          throw lines.malformed(
              file,
              1,
              "the line is not a read or a write",
              "expected r(key,value,session,transaction) or w(...) with four integers");
        }
      }
      return reader.buildHistory(truncated || in.isTruncated());
    }
  }

  private static boolean isIncomplete(LineInput line) {
    return !line.isTerminated() && !line.isBlank() && line.text().indexOf(')') < 0;
  }

  private void add(PlumeLine line) {
    Operation operation =
        new Operation(line.writes(), keys.computeIfAbsent(line.key(), Key::new), line.value());

    Session session = sessions.get(line.session());
    if (session == null) {
      session = new Session(sessions.size(), new HashMap<>());
      sessions.put(line.session(), session);
      processNames.put(session.process(), "session " + JsonWriter.toString(line.session()));
    }
    if (line.transaction().equals(ABORTED_TRANSACTION_ID)) {
      if (operation.writes()) {
        transactions.add(new Transaction(session.process(), false, List.of(operation)));
      }
      return;
    }
    Transaction transaction = session.transactionsById().get(line.transaction());
    if (transaction == null) {
      transaction = new Transaction(session.process(), true, new ArrayList<>());
      session.transactionsById().put(line.transaction(), transaction);
      transactions.add(transaction);
    }
    transaction.operations().add(operation);
  }

  private History buildHistory(boolean truncated) {
    for (Session session : sessions.values()) {
      Transaction first = session.transactionsById().get(INITIAL_TRANSACTION_ID);
      if (first != null && first.operations().stream().allMatch(Operation::writesInitialValue)) {
        transactions.remove(first);
      }
    }
    sessions.clear();
    Ambiguities ambiguities = new Ambiguities();
    if (truncated) {
      ambiguities.add(Ambiguities.TRUNCATED);
    }

    HistoryBuilder builder = new HistoryBuilder();
    while (!transactions.isEmpty()) {
      append(transactions.remove(), builder);
    }
    return builder
        .withoutRealTimeOrder()
        .withZeroAsAbsent()
        .build(truncated, null, processNames, ambiguities.strongest().orElse(null));
  }

  private static void append(Transaction transaction, HistoryBuilder builder) {
    Json[] requests = new Json[transaction.operations().size()];
    Json[] results = new Json[requests.length];
    for (int i = 0; i < requests.length; i++) {
      Operation operation = transaction.operations().get(i);
      Key key = operation.key();
      requests[i] =
          operation.writes()
              ? microOperation(
                  WRITE, key.name, operation.writesInitialValue() ? Json.NULL : operation.value())
              : key.emptyRead;
      boolean hasResult = !operation.writes() && !operation.value().equals(INITIAL_VALUE);
      results[i] = hasResult ? microOperation(READ, key.name, operation.value()) : requests[i];
    }
    Event invocation = Event.invoke(transaction.process(), "txn", null, Json.array(requests));
    var _ = builder.append(invocation);
    int _ =
        builder.append(
            transaction.committed()
                ? invocation.ok(Json.array(results))
                : invocation.fail(ABORTED));
  }

  private static Json microOperation(Json f, Json key, Json value) {
    return new Json.Array(List.of(f, key, value));
  }
}
