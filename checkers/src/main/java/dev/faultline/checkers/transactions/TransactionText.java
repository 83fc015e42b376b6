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

  private static final int SHOWN_ELEMENTS = 24;

  List<String> introduce(List<Integer> members) {
    return IntStream.range(0, members.size())
        .mapToObj(i -> "T" + (i + 1) + " = " + describe(members.get(i)))
        .toList();
  }

  String describe(int t) {
    return circumstances(t) + ": " + transaction(transactions, t) + " " + fate(t);
  }

  String circumstances(int member) {
    Transaction t = transactions.get(member);
    return "client %s, #%s, %s%s"
        .formatted(
            t.process(),
            t.invocation(),
            Times.moment(t.invocationNanos()),
            t.isOver() ? " – " + Times.moment(t.completionNanos()) : "");
  }

  private String fate(int member) {
    Transaction t = transactions.get(member);
    return switch (t.outcome()) {
      case OK -> "ok";
      case INFO, INVOKE -> t.isOver() ? "unknown" : "never completed";
      case FAIL -> "failed";
    };
  }

  List<Integer> events(List<Integer> members) {
    return members.stream()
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
    return operations(transactions, transactions.first(transaction), transactions.end(transaction));
  }

  /** Formats the micro-operations from {@code first} (inclusive) to {@code end} (exclusive). */
  static String operations(Transactions transactions, int first, int end) {
    return IntStream.range(first, end)
        .filter(op -> !transactions.scans.reads().get(op))
        .mapToObj(op -> operation(transactions, op))
        .collect(Collectors.joining(" "));
  }

  static String operation(Transactions transactions, int op) {
    return operation(transactions, op, SHOWN_ELEMENTS);
  }

  /**
   * Formats a micro-operation, showing at most {@code elements} elements of a list that it read.
   */
  static String operation(Transactions transactions, int op, int elements) {
    Selection selection = transactions.selection(op);
    if (selection != null) {
      return "[scan " + selection.text() + " " + rows(transactions, op, elements) + "]";
    }
    String key = transactions.versions.keyName(transactions.key(op));
    if (transactions.isDelete(op)) {
      return "[delete " + key + "]";
    }
    String value =
        transactions.isWrite(op)
            ? transactions.versions.text(transactions.value(op))
            : transactions.isRead(op) ? seen(transactions, op, elements) : "?";
    String f = transactions.isWrite(op) ? transactions.workload.write() : "r";
    return "[" + f + " " + key + " " + value + "]";
  }

  /**
   * Formats the result of {@code read}. For a long list, shows only the end, which has the newest
   * elements.
   */
  static String seen(Transactions transactions, int read) {
    return seen(transactions, read, SHOWN_ELEMENTS);
  }

  private static String seen(Transactions transactions, int read, int elements) {
    if (transactions.workload == Workload.WR) {
      return transactions.versions.text(transactions.value(read));
    }
    int length = transactions.length(read);
    int from = length > elements ? length - elements : 0;
    StringBuilder out = new StringBuilder(from > 0 ? "[… " : "[");
    for (int i = from; i < length; i++) {
      int element = transactions.seen(read, i);
      out.append(i == from ? "" : " ").append(transactions.versions.text(element));
    }
    return out.append(']').toString();
  }

  private static String rows(Transactions transactions, int scan, int most) {
    if (!transactions.get(transactions.transactionOf(scan)).isOk()) {
      return "?";
    }
    int[] rows =
        IntStream.range(scan + 1, transactions.scans.reads().nextClearBit(scan + 1))
            .filter(transactions::isRead)
            .toArray();
    return IntStream.of(rows)
        .limit(most)
        .mapToObj(row ->
            transactions.versions.keyName(transactions.key(row)) + "=" + seen(transactions, row))
        .collect(Collectors.joining(" ", "{", rows.length > most ? " …}" : "}"));
  }

  /**
   * Returns a clause that says what the transaction called {@code reader} found in {@code read}.
   */
  static String observation(Transactions transactions, int read, String reader) {
    VersionTable versions = transactions.versions;
    String key = versions.keyName(transactions.key(read));
    Selection selection = transactions.selection(read);
    if (selection != null) {
      return reader
          + "'s scan of "
          + selection.text()
          + (transactions.isOmitted(read)
              ? " did not return " + key
              : " returned " + key + "=" + seen(transactions, read));
    }
    int seen = transactions.seen(read);
    return reader
        + " read "
        + (versions.isInitial(seen)
            ? "the initial state of " + key
            : key
                + (transactions.workload == Workload.APPEND ? " up to " : "=")
                + versions.text(seen));
  }

  /** Names a write, as in {@code append of 1 to x}. */
  static String change(Transactions transactions, int write) {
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
