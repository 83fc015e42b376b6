package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.transactions.IsolationOracleTest.Promise;
import dev.faultline.checkers.transactions.SimulatedDatabase.Isolation;
import dev.faultline.checkers.transactions.SimulatedDatabase.Op;
import dev.faultline.checkers.transactions.SimulatedDatabase.Txn;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lists the golden histories that Elle accepts and the complete check rejects. Each has a proof: a
 * few of its transactions for which the brute-force oracle finds no order. {@code
 * -Dbeyond.write=true} rewrites the list.
 */
class BeyondElleTest {

  private static final Path FILE = Path.of("src", "test", "resources", "rejected-beyond-elle.tsv");
  private static final String HEADER =
      "history\tanomalies\tmodel without an order\tcompletions of the transactions that have none";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOracleProvesEachRejectionOfAHistoryThatElleAccepts(boolean fromElle) throws IOException {
    List<String> rows = new ArrayList<>(List.of(HEADER));
    // Keep the rows of the other set of histories.
    Files.readAllLines(FILE).stream()
        .skip(1)
        .filter(row -> GoldenData.isFromElle(row) != fromElle)
        .forEach(rows::add);
    for (GoldenCase golden : GoldenData.transactions(fromElle)) {
      TransactionAnalysis analysis = check(golden.transactions(), golden.options());
      assertThat(analysis.verdict().toString()).as(golden.name()).doesNotContain("bug");
      // What the fast pass finds without assumptions is proven by GoldenSetTest.
      if (golden.valid().equals("true")
          && analysis.verdict() instanceof Verdict.Invalid
          && golden.analyse().violations().isEmpty()) {
        rows.add(prove(golden, analysis));
      }
    }
    if (Boolean.getBoolean("beyond.write")) {
      Files.write(FILE, rows);
    }
    assertThat(rows).containsExactlyInAnyOrderElementsOf(Files.readAllLines(FILE));
  }

  private static TransactionAnalysis check(Transactions transactions, TransactionOptions options) {
    return TransactionAnalysis.complete(transactions, options, Deadline.never(), Long.MAX_VALUE);
  }

  private static String prove(GoldenCase golden, TransactionAnalysis analysis) {
    Workload workload = golden.workload();
    SimulatedDatabase database = new SimulatedDatabase(new Random(0), Isolation.STRICT, workload);
    List<Txn> all = convert(analysis.transactions);
    for (ConsistencyModel model : IsolationOracleTest.MODELS.keySet()) {
      TransactionOptions options = TransactionOptions.of(model);
      if (golden.options().models().stream().anyMatch(asked -> ModelLattice.implies(asked, model))
          && !check(database.transactions(all), options).violations().isEmpty()) {
        for (int i = all.size() - 1; i >= 0; i--) {
          List<Txn> fewer = without(all, all.get(i));
          all = check(database.transactions(fewer), options).violations().isEmpty() ? all : fewer;
        }
        Promise promise = IsolationOracleTest.MODELS.get(model);
        assertThat(
                new BruteForceIsolation(database, workload, all, promise.level(), promise.order())
                    .isPossible())
            .as(golden.name())
            .isFalse();
        return String.join(
            "\t",
            golden.name(),
            analysis.violations().stream().map(Anomaly::word).collect(Collectors.joining(" ")),
            model.word(),
            all.stream().map(txn -> "" + txn.completion).collect(Collectors.joining(" ")));
      }
    }
    throw new AssertionError("no model that the oracle knows rejects " + golden.name());
  }

  private static List<Txn> convert(Transactions transactions) {
    List<Txn> all = new ArrayList<>();
    for (int t = 0; t < transactions.count(); t++) {
      List<Op> ops = new ArrayList<>();
      for (int i = transactions.firstOperation(t); i < transactions.endOperation(t); i++) {
        int read = i;
        Op op = new Op(transactions.isWrite(i), transactions.key(i), transactions.value(i));
        op.seen =
            IntStream.range(0, transactions.length(i))
                .mapToObj(place -> transactions.versionRead(read, place))
                .toList();
        ops.add(op);
      }
      Transaction transaction = transactions.get(t);
      Txn txn = new Txn(transaction.process(), ops);
      txn.invocation = transaction.invocation();
      txn.completion = transaction.completion();
      txn.outcome = transaction.outcome();
      all.add(txn);
    }
    return all;
  }

  /**
   * Removes {@code dropped}, and the reads that observed it. An order of {@code all} would also be
   * one of the result.
   */
  private static List<Txn> without(List<Txn> all, Txn dropped) {
    List<Txn> rest = new ArrayList<>();
    for (Txn txn : all) {
      if (txn != dropped) {
        Txn copy =
            new Txn(
                txn.process,
                txn.ops.stream()
                    .filter(op ->
                        txn.outcome != EventType.OK
                            || dropped.ops.stream()
                                .noneMatch(write -> write.write && op.sees(write)))
                    .toList());
        copy.invocation = txn.invocation;
        copy.completion = txn.completion;
        copy.outcome = txn.outcome;
        rest.add(copy);
      }
    }
    return rest;
  }
}
