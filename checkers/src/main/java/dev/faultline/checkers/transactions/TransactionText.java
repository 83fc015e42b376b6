package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Times;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Formats transactions for findings: their micro-operations, client, times and outcome, under the
 * names T1, T2 and so on.
 */
record TransactionText(Transactions transactions) {

  private static final int MAX_LIST_ELEMENTS_SHOWN = 24;

  /** Returns one line per transaction, of the form {@code T1 = description}. */
  List<String> legend(List<Integer> transactionIndexes) {
    return IntStream.range(0, transactionIndexes.size())
        .mapToObj(i -> "T" + (i + 1) + " = " + describe(transactionIndexes.get(i)))
        .toList();
  }

  String describe(int transactionIndex) {
    return clientAndTimes(transactionIndex)
        + ": "
        + transaction(transactions, transactionIndex)
        + " "
        + outcomeLabel(transactionIndex);
  }

  String clientAndTimes(int transactionIndex) {
    Transaction t = transactions.get(transactionIndex);
    String client = "client " + t.process() + ", #" + t.invocation();
    if (!transactions.hasDisplayableTimes()) {
      return client;
    }
    return client
        + ", "
        + Times.instant(t.invocationNanos())
        + (t.hasCompleted() ? " – " + Times.instant(t.completionNanos()) : "");
  }

  private String outcomeLabel(int transactionIndex) {
    Transaction t = transactions.get(transactionIndex);
    return switch (t.outcome()) {
      case OK -> "ok";
      case INFO, INVOKE -> t.hasCompleted() ? "unknown" : "never completed";
      case FAIL -> "failed";
    };
  }

  List<Integer> sortedEventIndexesOf(List<Integer> transactionIndexes) {
    return transactionIndexes.stream()
        .map(transactions::get)
        .flatMap(t -> Stream.of(t.invocation(), t.completion()))
        .filter(event -> event != Transaction.NEVER)
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Formats all micro-operations of {@code transaction}, for example {@code [append x 1] [r y [1
   * 2]]}.
   */
  static String transaction(Transactions transactions, int transaction) {
    return operations(
        transactions,
        transactions.firstOperation(transaction),
        transactions.endOperation(transaction));
  }

  /** Formats the micro-operations from {@code first} (inclusive) to {@code end} (exclusive). */
  static String operations(Transactions transactions, int first, int end) {
    return IntStream.range(first, end)
        .filter(op -> !transactions.scans.reads().get(op))
        .mapToObj(op -> operation(transactions, op, MAX_LIST_ELEMENTS_SHOWN))
        .collect(Collectors.joining(" "));
  }

  /**
   * Formats a micro-operation, showing at most {@code maxElements} elements of a list that it read.
   */
  static String operation(Transactions transactions, int op, int maxElements) {
    Selection selection = transactions.selection(op);
    if (selection != null) {
      return "[scan "
          + selection.text()
          + " "
          + formatScanResult(transactions, op, maxElements)
          + "]";
    }
    String key = transactions.versions.keyName(transactions.key(op));
    if (transactions.isDelete(op)) {
      return "[delete " + key + "]";
    }
    String value =
        transactions.isWrite(op)
            ? transactions.versions.text(transactions.value(op))
            : transactions.isRead(op) ? readResult(transactions, op, maxElements) : "?";
    String f = transactions.isWrite(op) ? transactions.workload.write() : "r";
    return "[" + f + " " + key + " " + value + "]";
  }

  /**
   * Formats the result of {@code read}. For a long list, shows only the end, which has the newest
   * elements.
   */
  static String readResult(Transactions transactions, int read) {
    return readResult(transactions, read, MAX_LIST_ELEMENTS_SHOWN);
  }

  private static String readResult(Transactions transactions, int read, int maxElements) {
    if (transactions.workload == Workload.WR) {
      return transactions.versions.text(transactions.value(read));
    }
    int length = transactions.length(read);
    int from = length > maxElements ? length - maxElements : 0;
    StringBuilder out = new StringBuilder(from > 0 ? "[… " : "[");
    for (int i = from; i < length; i++) {
      int element = transactions.versionRead(read, i);
      out.append(i == from ? "" : " ").append(transactions.versions.text(element));
    }
    return out.append(']').toString();
  }

  private static String formatScanResult(Transactions transactions, int scan, int maxRows) {
    if (!transactions.get(transactions.transactionOf(scan)).isOk()) {
      return "?";
    }
    int[] rows =
        IntStream.range(scan + 1, transactions.scans.reads().nextClearBit(scan + 1))
            .filter(transactions::isRead)
            .toArray();
    return IntStream.of(rows)
        .limit(maxRows)
        .mapToObj(row ->
            transactions.versions.keyName(transactions.key(row))
                + "="
                + readResult(transactions, row))
        .collect(Collectors.joining(" ", "{", rows.length > maxRows ? " …}" : "}"));
  }

  /**
   * Returns a clause that says what the transaction called {@code reader} found in {@code read}.
   */
  static String describeRead(Transactions transactions, int read, String reader) {
    VersionTable versions = transactions.versions;
    String key = versions.keyName(transactions.key(read));
    Selection selection = transactions.selection(read);
    if (selection != null) {
      return reader
          + "'s scan of "
          + selection.text()
          + (transactions.isOmittedByScan(read)
              ? " did not return " + key
              : " returned " + key + "=" + readResult(transactions, read));
    }
    int seen = transactions.versionRead(read);
    return reader
        + " read "
        + (versions.isInitial(seen)
            ? "the initial state of " + key
            : key
                + (transactions.workload == Workload.APPEND ? " up to " : "=")
                + versions.text(seen));
  }

  /** Names a write, as in {@code append of 1 to x}. */
  static String describeWrite(Transactions transactions, int write) {
    String key = transactions.versions.keyName(transactions.key(write));
    if (transactions.isDelete(write)) {
      return "delete of " + key;
    }
    return (transactions.workload == Workload.APPEND ? "append of " : "write of ")
        + transactions.versions.text(transactions.value(write))
        + " to "
        + key;
  }
}
