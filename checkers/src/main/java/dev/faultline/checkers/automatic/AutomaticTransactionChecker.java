package dev.faultline.checkers.automatic;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.recognition.ModelTable;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.Workload;
import java.util.List;
import java.util.function.Function;

/** Checks list or register transactions, depending on the names of their micro-operations. */
public final class AutomaticTransactionChecker implements Checker {

  private static final String NO_TRANSACTIONS =
      "the operations are not transactions over lists (r, append) or registers (r, w, insert, delete, scan, rp); omit the"
          + " options for transactions, or choose a model with --model";

  private final Function<Workload, TransactionChecker> checkers;
  private final boolean needsRealTimeOrder;

  /** Creates a checker that delegates to the result of {@code checkers} for the workload. */
  public AutomaticTransactionChecker(Function<Workload, TransactionChecker> checkers) {
    this.checkers = checkers;
    this.needsRealTimeOrder = checkers.apply(Workload.WR).needsRealTimeOrder();
  }

  @Override
  public String name() {
    return TransactionChecker.NAME;
  }

  @Override
  public boolean needsRealTimeOrder() {
    return needsRealTimeOrder;
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    return ModelTable.workloadOf(recording.history())
        .map(workload -> checkers.apply(workload).check(recording, budget))
        .orElseGet(
            () -> new CheckOutcome(List.of(), "", NO_TRANSACTIONS).toResult(name(), startNanos));
  }
}
