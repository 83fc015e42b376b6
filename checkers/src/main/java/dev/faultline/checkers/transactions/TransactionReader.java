package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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

  private InitialState initial;

  /**
   * The transactions from the first scan on. They wait until all keys that a scan may cover are
   * known.
   */
  private final List<Runnable> deferred = new ArrayList<>();

  /** Whether an operation that was left out may have changed any key. */
  private boolean ignoresAllKeys;

  private int events;
  private @Nullable Observations observations;

  private TransactionReader(Workload workload, InitialState initial) {
    this.initial = initial;
    this.transactions = new Transactions(workload);
    this.operations = new MicroOperations(transactions);
  }

  static Transactions read(History history, Workload workload) {
    return read(history, workload, InitialState.UNDECLARED);
  }

  static Transactions read(History history, Workload workload, InitialState initial) {
    TransactionReader reader = new TransactionReader(workload, initial);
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
  static Optional<Transactions> read(
      Path file, Workload workload, InitialState initial, Observations observations)
      throws IOException {
    TransactionReader reader = new TransactionReader(workload, initial);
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
    // The formats without real-time order define the initial state to be empty.
    HeldBefore held =
        new HeldBefore(
            transactions,
            !hasRealTimeOrder && initial.equals(InitialState.UNDECLARED)
                ? InitialState.EMPTY
                : initial);
    held.addDeclaredKeys(operations.scans);
    deferred.forEach(Runnable::run);
    operations.scans.reportIncomparable();
    if (ignoresAllKeys) {
      transactions.ignoredKeys.set(0, transactions.versions.keys());
    }
    transactions.forgetIgnoredReads();
    held.apply();
    return transactions;
  }

  private void add(Invocation invocation, int completion, Event known) {
    int last = completion == Transaction.NEVER ? invocation.index() : completion;
    if (known.f().equals("init")
        && known.type() == EventType.OK
        && transactions.count() == 0
        && deferred.isEmpty()
        && open.isEmpty()
        && invocation.event().value() instanceof Json.Obj rows) {
      initial = initial.with(rows); // Elle's predicate tests begin with this operation.
      return;
    }
    Json asked = MicroOperations.padded(invocation.event().value());
    if (!known.f().equals(TXN) && operations.problem(asked) != null) {
      leaveOut(
          asked,
          known,
          last,
          HistoryProblems.WHOLE,
          "operation "
              + known.f()
              + " is not a transaction; choose the matching --workload or --model");
      return;
    }
    EventType outcome = known.type() == EventType.INVOKE ? EventType.INFO : known.type();
    Json value = MicroOperations.withWholeDeletes(known.value());
    if (outcome != EventType.OK) {
      value = value instanceof Json.Array ? MicroOperations.padded(value) : asked;
    }
    MicroOperations.Mistake problem = operations.problem(value);
    if (problem == null && !value.equals(asked)) {
      problem = operations.difference(asked, value);
    }
    if (problem != null) {
      leaveOut(
          asked,
          known,
          last,
          problem.operation(),
          problem.text() + " in transaction " + JsonWriter.toString(value));
      return;
    }
    Transaction transaction =
        new Transaction(
            known.process(),
            invocation.index(),
            completion,
            outcome,
            invocation.event().timeNanos(),
            known.timeNanos());
    List<Json> steps = ((Json.Array) value).values();
    if (operations.hasSeenScan()) {
      operations.addKeys(steps, outcome);
      deferred.add(() -> store(transaction, steps, known));
    } else {
      store(transaction, steps, known);
    }
  }

  /**
   * Leaves out an operation that cannot be interpreted. This rules out VALID. Unless it failed, it
   * may explain any read of the keys that it names, so those reads cannot prove INVALID either.
   */
  private void leaveOut(Json asked, Event known, int event, int operation, String problem) {
    transactions.problems.unusable(event, operation, problem);
    if (known.type() == EventType.FAIL) {
      return;
    }
    ignoresAllKeys |= !(asked instanceof Json.Array);
    for (Json value : List.of(asked, known.value())) {
      for (Json step : Members.elements(value)) {
        List<Json> parts = Members.elements(step);
        if (MicroOperations.isReadOnly(parts)) {
          continue;
        }
        if (parts.size() > 1 && Selection.isOrdered(parts.get(1))) {
          transactions.ignoredKeys.set(transactions.versions.key(parts.get(1)));
        } else {
          ignoresAllKeys = true;
        }
      }
    }
  }

  private void store(Transaction transaction, List<Json> steps, Event known) {
    transactions.begin(transaction);
    operations.addAll(
        steps,
        transaction.outcome(),
        known.meta() != null
                && known.meta().members().get(MOD_REVISION) instanceof Json.Array reported
            ? reported.values()
            : List.of(),
        known.meta() != null && known.meta().members().get(REVISION) instanceof Json.Int header
            ? header.value()
            : Revisions.UNKNOWN);
  }
}
