package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.EventWords;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the transactions from a history, one event at a time, so that the history need not be in
 * memory. List reads make up nearly all of a history, but take very little space in {@link
 * Transactions}.
 */
final class TransactionReader implements HistoryReader.EventVisitor {

  private static final String TXN = "txn";
  private static final String MOD_REVISION = "modRevision";
  private static final String REVISION = "revision";

  private record Invocation(int index, Event event) {}

  private final Transactions transactions;
  private final MicroOperations operations;

  private final Map<Integer, Invocation> open = new HashMap<>();

  private int events;
  private @Nullable Observations observations;

  private TransactionReader(Workload workload) {
    this.transactions = new Transactions(workload);
    this.operations = new MicroOperations(transactions);
  }

  static Transactions read(History history, Workload workload) {
    TransactionReader reader = new TransactionReader(workload);
    for (int event = 0; event < history.size(); event++) {
      reader.event(event, history.event(event), null);
    }
    reader.transactions.hasOnlySessionOrder = !history.hasRealTimeOrder();
    if (history.isCutOff()) {
      reader.cutOff();
    }
    return reader.end(history.hasRealTimeOrder());
  }

  /**
   * Reads the transactions of {@code file} in one streaming pass. Returns empty if the history has
   * to be loaded to interpret them, because its timestamps are ambiguous or its values are not
   * plain transactions. The events are also passed to {@code observations}.
   */
  static Optional<Transactions> read(Path file, Workload workload, Observations observations)
      throws IOException {
    TransactionReader reader = new TransactionReader(workload);
    reader.observations = observations;
    boolean plain = HistoryReader.visit(file, reader);
    Transactions read = reader.end(true);
    return plain && !read.problems.mayLackWrites() ? Optional.of(read) : Optional.empty();
  }

  @Override
  public void event(int index, Event event, @Nullable String key) {
    events++;
    if (observations != null) {
      observations.event(index, event, key);
    }
    if (event.type() == EventType.INVOKE) {
      open.put(event.process(), new Invocation(index, event));
    } else if (!event.isNemesis()) {
      Invocation invocation = open.remove(event.process());
      if (invocation != null) {
        add(invocation, index, event);
      }
    }
  }

  @Override
  public void cutOff() {
    transactions.cutOffAfter(events - 1);
  }

  private Transactions end(boolean hasRealTimeOrder) {
    open.values().stream()
        .sorted(Comparator.comparingInt(Invocation::index))
        .forEach(invocation -> add(invocation, Transaction.NEVER, invocation.event()));
    if (hasRealTimeOrder) { // Otherwise no read is known to precede the first write.
      new HeldBefore(transactions).note();
    }
    return transactions;
  }

  private void add(Invocation invocation, int completion, Event known) {
    int last = completion == Transaction.NEVER ? invocation.index() : completion;
    Json asked = EventWords.withWholeReads(invocation.event().value());
    if (!known.f().equals(TXN) && operations.problem(asked) != null) {
      transactions.problems.unusable(
          last,
          HistoryProblems.WHOLE,
          "operation "
              + known.f()
              + " is not a transaction; choose the matching --workload or --model");
      return;
    }
    EventType outcome = known.type() == EventType.INVOKE ? EventType.INFO : known.type();
    Json value = known.value();
    if (outcome != EventType.OK) {
      value = value instanceof Json.Array ? EventWords.withWholeReads(value) : asked;
    }
    MicroOperations.Mistake problem = operations.problem(value);
    if (problem == null && !value.equals(asked)) {
      problem = operations.difference(asked, value);
    }
    if (problem != null) {
      transactions.problems.unusable(
          last,
          problem.operation(),
          problem.text() + " in transaction " + JsonWriter.toString(value));
      return;
    }
    transactions.begin(
        new Transaction(
            known.process(),
            invocation.index(),
            completion,
            outcome,
            invocation.event().timeNanos(),
            known.timeNanos()));
    operations.addAll(
        ((Json.Array) value).values(),
        outcome,
        known.meta() != null
                && known.meta().members().get(MOD_REVISION) instanceof Json.Array reported
            ? reported.values()
            : List.of(),
        known.meta() != null && known.meta().members().get(REVISION) instanceof Json.Int header
            ? header.value()
            : Revisions.UNKNOWN);
  }

  /**
   * Validates and parses micro-operations such as {@code ["append", key, value]} and {@code ["r",
   * key, value]}.
   */
  static final class MicroOperations {

    private static final String READ = "r";
    private static final int PARTS = 3;

    private final Transactions transactions;
    private final Workload workload;

    MicroOperations(Transactions transactions) {
      this.transactions = transactions;
      this.workload = transactions.workload;
    }

    /**
     * An error in the value of a transaction.
     *
     * @param operation the index of the micro-operation, or {@link HistoryProblems#WHOLE}
     * @param text the error message
     */
    record Mistake(int operation, String text) {}

    @Nullable Mistake problem(Json value) {
      if (!(value instanceof Json.Array(List<Json> operations))) {
        return new Mistake(HistoryProblems.WHOLE, "expected a list of micro-operations");
      }
      for (int i = 0; i < operations.size(); i++) {
        String problem = problemOf(operations.get(i));
        if (problem != null) {
          return new Mistake(i, problem + " " + JsonWriter.toString(operations.get(i)));
        }
      }
      return null;
    }

    private @Nullable String problemOf(Json operation) {
      if (!(operation instanceof Json.Array(List<Json> parts))
          || parts.size() != PARTS
          || !(parts.get(0) instanceof Json.Text(String word))) {
        return "malformed micro-operation";
      }
      String f = EventWords.microOperation(word);
      Json value = parts.get(2);
      if (f.equals(workload.write())) {
        return value instanceof Json.Null ? "a write of null" : null;
      }
      if (!f.equals(READ)) {
        return "unknown micro-operation (workload %s has r and %s)"
            .formatted(workload.word(), workload.write());
      }
      boolean isList = value instanceof Json.Array || value instanceof Json.Null;
      return workload == Workload.APPEND && !isList ? "a read whose result is not a list" : null;
    }

    @Nullable Mistake difference(Json asked, Json answered) {
      List<Json> first =
          asked instanceof Json.Array(List<Json> operations) ? operations : List.of();
      List<Json> second = ((Json.Array) answered).values();
      int same = 0;
      while (same < Math.min(first.size(), second.size())
          && isRepeated(first.get(same), ((Json.Array) second.get(same)).values())) {
        same++;
      }
      if (same == first.size() && same == second.size()) {
        return null;
      }
      Mistake unasked = problem(asked);
      if (unasked != null) {
        return new Mistake(HistoryProblems.WHOLE, "malformed invocation: " + unasked.text());
      }
      return first.size() != second.size()
          ? new Mistake(
              HistoryProblems.WHOLE,
              "the completion has a different number of micro-operations than the invocation")
          : new Mistake(
              same,
              "the completion does not repeat micro-operation "
                  + JsonWriter.toString(first.get(same)));
    }

    private boolean isRepeated(Json asked, List<Json> answered) {
      return asked instanceof Json.Array(List<Json> parts)
          && parts.size() == PARTS
          && parts.get(0).equals(answered.get(0))
          && parts.get(1).equals(answered.get(1))
          && (isRead(parts)
              ? parts.get(2) instanceof Json.Null || problemOf(asked) == null
              : parts.get(2).equals(answered.get(2)));
    }

    void addAll(
        List<Json> operations, EventType outcome, List<Json> revisions, long headerRevision) {
      for (int i = 0; i < operations.size(); i++) {
        List<Json> parts = ((Json.Array) operations.get(i)).values();
        int key = transactions.versions.key(parts.get(1));
        if (!isRead(parts)) {
          transactions.addWrite(key, parts.get(2));
        } else if (outcome == EventType.OK) {
          transactions.addRead(key, parts.get(2));
        } else {
          transactions.addUnknownRead(key);
        }
        if (outcome == EventType.OK && i < revisions.size()) {
          if (revisions.get(i) instanceof Json.Int(long revision)) {
            transactions.noteRevision(revision);
          }
        } else if (outcome == EventType.OK
            && !isRead(parts)
            && headerRevision != Revisions.UNKNOWN) {
          transactions.noteRevision(headerRevision);
        }
      }
    }

    private static boolean isRead(List<Json> parts) {
      return parts.get(0) instanceof Json.Text(String f)
          && EventWords.microOperation(f).equals(READ);
    }
  }
}
