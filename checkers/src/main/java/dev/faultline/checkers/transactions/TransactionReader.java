package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Observations;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.Origin;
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
  private final MicroOperations microOperationParser;

  private final Map<Integer, Invocation> pendingByProcess = new HashMap<>();

  private InitialState initial;

  /**
   * The transactions from the first scan on. They wait until all keys that a scan may cover are
   * known.
   */
  private final List<Runnable> deferred = new ArrayList<>();

  /** Whether an operation that was left out may have changed any key. */
  private boolean ignoresAllKeys;

  /** For each key of a micro-operation, the key of the first whole transaction that used it. */
  private final Map<Json, String> databaseByKey = new HashMap<>();

  private int eventCount;
  private @Nullable Observations observations;

  private TransactionReader(Workload workload, InitialState initial, ScanWindow window) {
    this.initial = initial;
    this.transactions = new Transactions(workload);
    this.microOperationParser = new MicroOperations(transactions, window);
  }

  static Transactions read(
      History history, Workload workload, InitialState initial, ScanWindow window) {
    boolean isStatedEmpty =
        initial.equals(InitialState.UNDECLARED)
            && history.origin().filter(Origin::startsEmpty).isPresent();
    TransactionReader reader =
        new TransactionReader(workload, isStatedEmpty ? InitialState.EMPTY : initial, window);
    for (int event = 0; event < history.size(); event++) {
      reader.event(event, history.event(event), null);
    }
    reader.transactions.hasOnlySessionOrder = !history.hasRealTimeOrder();

    reader.transactions.versions.absentText = history.absentValueText();
    if (history.isCutOff()) {
      reader.onTruncated();
    }
    return reader.finish(history.hasRealTimeOrder());
  }

  /**
   * Reads the transactions of {@code file} in one streaming pass. Returns empty if the history has
   * to be loaded to interpret them, because its timestamps are ambiguous or its values are not
   * plain transactions. The events are also passed to {@code observations}.
   */
  static Optional<Transactions> read(
      Path file,
      Workload workload,
      InitialState initial,
      ScanWindow window,
      Observations observations)
      throws IOException {
    TransactionReader reader = new TransactionReader(workload, initial, window);
    reader.observations = observations;
    boolean plain = HistoryReader.visit(file, reader);
    Transactions read = reader.finish(true);
    return plain && !read.problems.mayLackWrites() ? Optional.of(read) : Optional.empty();
  }

  @Override
  public void event(int index, Event event, @Nullable String key) {
    eventCount++;
    if (observations != null) {
      observations.event(index, event, key);
    }
    if (event.type() == EventType.INVOKE) {
      pendingByProcess.put(event.process(), new Invocation(index, event));
    } else if (!event.isNemesis()) {
      Invocation invocation = pendingByProcess.remove(event.process());
      if (invocation != null) {
        parseAndAddTransaction(invocation, index, event);
      }
    }
  }

  @Override
  public void onTruncated() {
    transactions.cutOffAfter(eventCount - 1);
  }

  private Transactions finish(boolean hasRealTimeOrder) {
    pendingByProcess.values().stream()
        .sorted(Comparator.comparingInt(Invocation::index))
        .forEach(invocation ->
            parseAndAddTransaction(invocation, Transaction.NEVER, invocation.event()));
    transactions.isPresumedEmpty = hasRealTimeOrder && initial.equals(InitialState.UNDECLARED);
    // The formats without real-time order define the initial state to be empty.
    InitialStateResolver resolver =
        new InitialStateResolver(
            transactions,
            !hasRealTimeOrder && initial.equals(InitialState.UNDECLARED)
                ? InitialState.EMPTY
                : initial);
    resolver.addDeclaredKeys(microOperationParser.scans);
    deferred.forEach(Runnable::run);
    microOperationParser.scans.reportIncomparable();
    microOperationParser.reportConditionalWrites();
    if (ignoresAllKeys) {
      transactions.ignoredKeys.set(0, transactions.versions.keyCount());
    }
    transactions.forgetIgnoredReads();
    resolver.apply();
    return transactions;
  }

  private void parseAndAddTransaction(Invocation invocation, int completion, Event lastEvent) {
    int last = completion == Transaction.NEVER ? invocation.index() : completion;
    if (lastEvent.f().equals("init")
        && lastEvent.type() == EventType.OK
        && transactions.count() == 0
        && deferred.isEmpty()
        && pendingByProcess.isEmpty()
        && invocation.event().value() instanceof Json.Obj rows) {
      initial = initial.with(rows); // Elle's predicate tests begin with this operation.
      return;
    }
    Json invoked = MicroOperations.padded(invocation.event().value());
    if (!lastEvent.f().equals(TXN) && microOperationParser.validate(invoked) != null) {
      skipUnparsable(
          invoked,
          lastEvent,
          last,
          HistoryProblems.ENTIRE_TRANSACTION,
          "operation "
              + lastEvent.f()
              + " is not a transaction; choose the matching --workload or --model");
      return;
    }
    String database = invocation.event().key();
    if (database != null && sharesKeyWithOtherDatabase(invoked, database)) {
      skipUnparsable(
          invoked,
          lastEvent,
          last,
          HistoryProblems.ENTIRE_TRANSACTION,
          "the transactions have independent keys; split the history, or use --model multi-register");
      return;
    }
    EventType outcome = lastEvent.type() == EventType.INVOKE ? EventType.INFO : lastEvent.type();
    Json value = MicroOperations.withNullValueAddedToDeletes(lastEvent.value());
    if (outcome != EventType.OK) {
      value = value instanceof Json.Array ? MicroOperations.padded(value) : invoked;
    }
    MicroOperations.ValidationError problem = microOperationParser.validate(value);
    if (problem == null && !value.equals(invoked)) {
      problem = microOperationParser.findMismatch(invoked, value);
    }
    if (problem != null) {
      skipUnparsable(
          invoked,
          lastEvent,
          last,
          problem.operation(),
          problem.text() + " in transaction " + JsonWriter.toString(value));
      return;
    }
    Transaction transaction =
        new Transaction(
            lastEvent.process(),
            invocation.index(),
            completion,
            outcome,
            invocation.event().timeNanos(),
            lastEvent.timeNanos());
    List<Json> steps = ((Json.Array) value).values();
    if (microOperationParser.hasSeenScan()) {
      microOperationParser.addKeys(steps, transaction);
      deferred.add(() -> store(transaction, steps, lastEvent));
    } else {
      store(transaction, steps, lastEvent);
    }
  }

  /** With independent keys, equal keys in micro-operations may name different objects. */
  private boolean sharesKeyWithOtherDatabase(Json steps, String database) {
    return Members.elements(steps).stream()
        .map(Members::elements)
        .filter(parts -> parts.size() > 1)
        .anyMatch(
            parts -> !databaseByKey.computeIfAbsent(parts.get(1), _ -> database).equals(database));
  }

  /**
   * Leaves out an operation that cannot be interpreted. This rules out VALID. Unless it failed, it
   * may explain any read of the keys that it names, so those reads cannot prove INVALID either.
   */
  private void skipUnparsable(
      Json invoked, Event lastEvent, int event, int operation, String problem) {
    transactions.problems.addUnparsable(event, operation, problem);
    if (lastEvent.type() == EventType.FAIL) {
      return;
    }
    ignoresAllKeys |= !(invoked instanceof Json.Array);
    for (Json value : List.of(invoked, lastEvent.value())) {
      for (Json step : Members.elements(value)) {
        List<Json> parts = Members.elements(step);
        if (MicroOperations.isReadOnly(parts)) {
          continue;
        }
        if (MicroOperations.writesOneKey(parts)) {
          transactions.ignoredKeys.set(transactions.versions.key(parts.get(1)));
        } else {
          ignoresAllKeys = true;
        }
      }
    }
  }

  private void store(Transaction transaction, List<Json> steps, Event lastEvent) {
    transactions.begin(transaction);
    microOperationParser.addAll(
        steps,
        transaction.outcome(),
        lastEvent.meta() != null
                && lastEvent.meta().members().get(MOD_REVISION) instanceof Json.Array reported
            ? reported.values()
            : List.of(),
        lastEvent.meta() != null
                && lastEvent.meta().members().get(REVISION) instanceof Json.Int header
            ? header.value()
            : Revisions.UNKNOWN);
  }
}
