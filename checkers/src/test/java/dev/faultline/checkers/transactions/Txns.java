package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Transactions written by hand: {@code "0 ok append x 1; r y [2]"} is one of process 0. A mod
 * revision that the system told follows its micro-operation: {@code "0 ok w x 1 @7"}.
 */
final class Txns {

  private final Transactions transactions;
  private final MicroOperations microOperations;
  private int event;

  Txns(Workload workload) {
    transactions = new Transactions(workload);
    microOperations = new MicroOperations(transactions, ScanWindow.UNLIMITED);
  }

  static Txns lists(String... txns) {
    return new Txns(Workload.APPEND).together(txns);
  }

  static Txns registers(String... txns) {
    return new Txns(Workload.WR).together(txns);
  }

  /** Adds a transaction that comes after all before it. */
  Txns then(String txn) {
    return together(txn);
  }

  /** Adds transactions that overlap one another, and come after all before them. */
  Txns together(String... txns) {
    int completion = event + txns.length;
    for (String txn : txns) {
      String[] words = txn.split(" ", 3);
      EventType outcome = EventType.valueOf(words[1].toUpperCase(Locale.ROOT));
      transactions.begin(transaction(Integer.parseInt(words[0]), event++, completion++, outcome));
      List<Json> operations = new ArrayList<>();
      List<Json> revisions = new ArrayList<>();
      for (String operation : words[2].split(";", -1)) {
        String[] told = operation.strip().split(" @", -1);
        String[] parts = told[0].split(" ", 3);
        operations.add(
            Json.array(Json.of(parts[0]), Json.of(parts[1]), JsonReader.parse(parts[2])));
        revisions.add(told.length > 1 ? Json.of(Long.parseLong(told[1])) : Json.NULL);
      }
      microOperations.addAll(operations, outcome, revisions, Revisions.UNKNOWN);
    }
    event = completion;
    return this;
  }

  Transactions transactions() {
    return transactions;
  }

  /** Returns a transaction of a history without times. */
  static Transaction transaction(int process, int invocation, int completion, EventType outcome) {
    return new Transaction(process, invocation, completion, outcome, 0, 0);
  }

  TransactionAnalysis check(TransactionOptions options) {
    return new TransactionAnalysis(transactions, options, new Deadline(Long.MAX_VALUE / 2));
  }

  /** Returns how often each anomaly is found, looking for all that {@code model} forbids. */
  Map<String, Integer> anomalies(ConsistencyModel model) {
    return anomalies(TransactionOptions.of(model));
  }

  Map<String, Integer> anomalies(TransactionOptions options) {
    Map<String, Integer> words = new TreeMap<>();
    check(options).counts.forEach((anomaly, count) -> words.put(anomaly.word(), count));
    return words;
  }

  /** Returns the anomalies, without those that need an order of processes or of real time. */
  Map<String, Integer> anomalies() {
    return anomalies(ConsistencyModel.SERIALIZABLE);
  }

  /** Returns what the instances say that are no cycles. */
  List<String> texts() {
    return check(TransactionOptions.of(ConsistencyModel.SERIALIZABLE))
        .nonCycleAnomalyExamples()
        .stream()
        .map(AnomalyCollector.Instance::text)
        .toList();
  }

  /** Returns the dependencies of data: {@code "T0 ww T1: append x 1, append x 2"}. */
  List<String> dependencies() {
    return dependencies(TransactionOptions.of(ConsistencyModel.SERIALIZABLE));
  }

  List<String> dependencies(TransactionOptions options) {
    Dependencies dependencies = check(options).dependencies;
    List<String> all = new ArrayList<>();
    visit(
        dependencies,
        (from, to, kind) -> {
          if (kind != Dependency.PROCESS) {
            Dependencies.Reason reason =
                Objects.requireNonNull(dependencies.reason(from, to, kind), "no reason is known");
            all.add(
                "T%d %s T%d by %d, %d"
                    .formatted(
                        from,
                        Dependency.label(kind),
                        to,
                        reason.fromOperation() - transactions.firstOperation(from),
                        reason.toOperation() - transactions.firstOperation(to)));
          }
        });
    return all.stream().sorted().toList();
  }

  /** Visits every dependency of data and of processes, each of one kind. */
  static void visit(Dependencies dependencies, DependencyGraph.EdgeVisitor visitor) {
    int count = dependencies.transactions().count();
    DependencyGraph.Builder builder = new DependencyGraph.Builder(count);
    dependencies.addTo(builder);
    dependencies.addProcessesTo(builder);
    DependencyGraph graph = builder.build();
    for (int t = 0; t < count; t++) {
      graph.visit(
          t,
          (from, to, kinds) -> {
            if (to >= count) { // Many missed the same writes.
              graph.visit(
                  to,
                  (_, writer, kind) -> {
                    if (writer != from) {
                      visitor.edge(from, writer, kind);
                    }
                  });
            }
            for (int kind = 1; to < count && kind <= kinds; kind <<= 1) {
              if ((kinds & kind) != 0) {
                visitor.edge(from, to, kind);
              }
            }
          });
    }
  }
}
