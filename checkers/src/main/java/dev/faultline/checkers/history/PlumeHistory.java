package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
 *   <li>Every register is initially 0, which becomes null in the history. A first transaction of a
 *       session that only writes zeros spells out that initial state, and is dropped.
 * </ul>
 */
final class PlumeHistory {

  private static final String NUMBER = "\\s*(-?\\d{1,20})\\s*";

  private static final Pattern OPERATION =
      Pattern.compile(
          "\\s*([rw])\\(" + String.join(",", NUMBER, NUMBER, NUMBER, NUMBER) + "\\)\\s*");

  private static final Pattern BEGINNING = Pattern.compile("\\s*[rw]\\(\\s*-?\\d+\\s*,");

  private static final Json READ = Json.of("r");
  private static final Json WRITE = Json.of("w");
  private static final Json INITIAL_VALUE = Json.of(0);
  private static final Json ABORTED_ID = Json.of(-1);
  private static final int MAX_DIGITS_OF_LONG = 18;

  private static final OperationError ABORTED =
      new OperationError("aborted", "the transaction was aborted", true);

  private record Operation(boolean writes, Json key, Json value) {

    boolean writesInitialValue() {
      return writes && value.equals(INITIAL_VALUE);
    }
  }

  private record Transaction(int process, boolean committed, List<Operation> operations) {}

  private final List<Transaction> transactions = new ArrayList<>();
  private final Map<List<Json>, Transaction> bySessionAndId = new HashMap<>();
  private final Map<Json, Integer> processes = new HashMap<>();
  private final Map<Integer, String> processNames = new HashMap<>();
  private final Map<Json, Json> keys = new HashMap<>();

  private PlumeHistory() {}

  /** Returns whether a file that starts with {@code text} has this format. */
  static boolean isAt(String text) {
    return BEGINNING.matcher(text).lookingAt();
  }

  static History read(Path file) throws IOException {
    PlumeHistory reader = new PlumeHistory();
    try (HistoryInput in = HistoryInput.open(file)) {
      LineInput lines = new LineInput(in);
      boolean truncated = false;
      while (lines.next()) {
        Matcher operation = OPERATION.matcher(lines.text());
        if (operation.matches()) {
          reader.add(operation);
        } else if (isIncomplete(lines) && !reader.transactions.isEmpty()) {
          truncated = true;
        } else if (!lines.isBlank()) {
          throw lines.malformed(
              file,
              1,
              1,
              "the line is not a read or a write",
              "expected r(key,value,session,transaction) or w(...) with four integers");
        }
      }
      return reader.history(truncated || in.isCutOff());
    }
  }

  private static boolean isIncomplete(LineInput line) {
    return !line.isTerminated() && !line.isBlank() && line.text().indexOf(')') < 0;
  }

  private void add(Matcher line) {
    Json key = keys.computeIfAbsent(number(line.group(2)), first -> first);
    Operation operation = new Operation(line.group(1).equals("w"), key, number(line.group(3)));
    Json session = number(line.group(4));
    Json id = number(line.group(5));
    int process = process(session, line.group(4));
    if (!id.equals(ABORTED_ID)) {
      bySessionAndId
          .computeIfAbsent(List.of(session, id), unused -> begin(process))
          .operations()
          .add(operation);
    } else if (operation.writes()) {
      transactions.add(new Transaction(process, false, List.of(operation)));
    }
  }

  private static Json number(String digits) {
    return digits.length() <= MAX_DIGITS_OF_LONG
        ? Json.of(Long.parseLong(digits))
        : Json.decimal(digits);
  }

  private int process(Json session, String digits) {
    int process = processes.computeIfAbsent(session, unused -> processes.size());
    processNames.computeIfAbsent(process, unused -> "session " + digits);
    return process;
  }

  private Transaction begin(int process) {
    Transaction transaction = new Transaction(process, true, new ArrayList<>());
    transactions.add(transaction);
    return transaction;
  }

  private History history(boolean truncated) {
    bySessionAndId.clear();
    Set<Integer> started = new HashSet<>();
    transactions.removeIf(each ->
        each.committed()
            && started.add(each.process())
            && each.operations().stream().allMatch(Operation::writesInitialValue));
    Set<Json> reset = new HashSet<>();
    for (Transaction each : transactions) {
      for (Operation operation : each.operations()) {
        if (each.committed() && operation.writesInitialValue()) {
          reset.add(operation.key());
        }
      }
    }
    HistoryBuilder builder = new HistoryBuilder();
    for (Transaction each : transactions) {
      Event invocation = Event.invoke(each.process(), "txn", null, value(each, null));
      int unused = builder.append(invocation);
      int unused2 =
          builder.append(
              each.committed() ? invocation.ok(value(each, reset)) : invocation.fail(ABORTED));
    }
    return builder
        .withoutRealTimeOrder()
        .build(truncated, null, processNames, doubt(truncated, reset));
  }

  /**
   * Returns the micro-operations of {@code transaction}.
   *
   * @param reset the keys to which some transaction writes 0, or null to omit the results of reads
   */
  private static Json value(Transaction transaction, @Nullable Set<Json> reset) {
    List<Json> steps = new ArrayList<>(transaction.operations().size());
    for (Operation each : transaction.operations()) {
      boolean isNull =
          !each.writes()
              && (reset == null
                  || (each.value().equals(INITIAL_VALUE) && !reset.contains(each.key())));
      steps.add(
          Json.array(each.writes() ? WRITE : READ, each.key(), isNull ? Json.NULL : each.value()));
    }
    return new Json.Array(steps);
  }

  private static @Nullable Doubt doubt(boolean truncated, Set<Json> reset) {
    if (truncated) {
      return new Doubt("the file is truncated, so writes that were read may be missing", false);
    }
    return reset.isEmpty()
        ? null
        : new Doubt(
            "a transaction writes 0, which is also the initial value, so reads of 0 are ambiguous",
            false);
  }
}
