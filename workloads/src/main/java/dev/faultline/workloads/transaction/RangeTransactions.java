package dev.faultline.workloads.transaction;

import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.transaction.TransactionWorkload.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Generates transactions with deletes and scans, by spreading each key of {@code
 * registerTransactions} over a range of rows.
 *
 * <p>A phantom needs an insert into a range that another transaction scans. The rows in use
 * therefore move on with every other write, and a scan also covers the rows that are inserted next.
 * Deletes follow behind: a row is deleted at most once, after all its writes have completed.
 *
 * @param inFlightRows the row of each write that has not completed
 */
record RangeTransactions(
    Transactions registerTransactions, Set<ExtraStep> extraSteps, List<String> inFlightRows)
    implements OnDemandGenerator {
  /** The steps that can be added to reads and writes. */
  enum ExtraStep {
    DELETE,
    SCAN,
    /** Deletes rows that are still being written, so that their keys are used again. */
    REINSERT
  }

  /** The number of writes to a key after which its window of rows advances by one. */
  private static final int WRITES_PER_ROW = 2;

  /** The size of the sliding window of rows that writes choose from. */
  private static final int ROWS_IN_USE = 4;

  /**
   * The number of rows just behind the window, no longer written, that reads and scans still cover.
   */
  private static final int ROWS_READ_BEHIND_WRITES = 3;

  private static final int ROWS_SCANNED = ROWS_READ_BEHIND_WRITES + ROWS_IN_USE + 1;
  private static final int DELETE_ROW_IN_USE_ONE_IN = 4;
  private static final int READ_INSTEAD_OF_SCAN_ONE_IN = 3;

  @Override
  public NextOperation draw(Context context, int thread) {
    NextOperation base = registerTransactions.draw(context, thread);
    List<RangeTransaction.Step> steps = new ArrayList<>();
    List<String> rowsBeingWritten = new ArrayList<>(inFlightRows);
    for (MicroOperation each : ((Operation.Transaction) base.operation()).operations()) {
      steps.add(
          each instanceof MicroOperation.Write write
              ? writeOrDeleteStep(write, rowsBeingWritten, context.random())
              : readOrScanStep(each.key(), context.random()));
      writtenRow(steps.getLast()).ifPresent(rowsBeingWritten::add);
    }
    return new NextOperation(
        new RangeTransaction(steps, registerTransactions.serializableReads()),
        new RangeTransactions(
            (Transactions) base.rest(), extraSteps, List.copyOf(rowsBeingWritten)));
  }

  @Override
  public Generator afterCompletion(OperationEvent.Completed completed) {
    if (!(completed.operation() instanceof RangeTransaction transaction)) {
      return this;
    }
    List<String> rowsBeingWritten = new ArrayList<>(inFlightRows);
    transaction.steps().forEach(step -> writtenRow(step).ifPresent(rowsBeingWritten::remove));
    return new RangeTransactions(registerTransactions, extraSteps, List.copyOf(rowsBeingWritten));
  }

  private static Optional<String> writtenRow(RangeTransaction.Step step) {
    return step instanceof RangeTransaction.Item(MicroOperation.Write write)
        ? Optional.of(write.key())
        : Optional.empty();
  }

  private RangeTransaction.Step writeOrDeleteStep(
      MicroOperation.Write write, List<String> rowsBeingWritten, RandomGenerator random) {
    long firstInUse = write.value() / WRITES_PER_ROW + ROWS_READ_BEHIND_WRITES;
    String retired = row(write.key(), firstInUse - 1);
    if (extraSteps.contains(ExtraStep.DELETE)
        && write.value() % WRITES_PER_ROW == 0
        && !rowsBeingWritten.contains(retired)
        && random.nextBoolean()) {
      return new RangeTransaction.Delete(retired);
    }
    String row = row(write.key(), firstInUse + random.nextInt(ROWS_IN_USE));
    return extraSteps.contains(ExtraStep.REINSERT) && random.nextInt(DELETE_ROW_IN_USE_ONE_IN) == 0
        ? new RangeTransaction.Delete(row)
        : new RangeTransaction.Item(new MicroOperation.Write(row, write.value()));
  }

  private RangeTransaction.Step readOrScanStep(String key, RandomGenerator random) {
    long first =
        registerTransactions.window().stream()
                .filter(each -> each.name().equals(key))
                .mapToLong(Transactions.Key::writes)
                .findFirst()
                .orElseGet(() -> random.nextInt(registerTransactions.writesPerKey()))
            / WRITES_PER_ROW;
    if (extraSteps.contains(ExtraStep.SCAN) && random.nextInt(READ_INSTEAD_OF_SCAN_ONE_IN) > 0) {
      return new RangeTransaction.Scan(
          LongStream.range(first, first + ROWS_SCANNED)
              .mapToObj(number -> row(key, number))
              .toList(),
          row(key, first + ROWS_SCANNED));
    }
    return new RangeTransaction.Item(
        new MicroOperation.Read(
            row(key, first + random.nextInt(ROWS_READ_BEHIND_WRITES + ROWS_IN_USE))));
  }

  /** Names a row. Numbers of one width, without punctuation, sort alike in every collation. */
  private String row(String key, long number) {
    int digits =
        Integer.toString(registerTransactions.writesPerKey() / WRITES_PER_ROW + ROWS_SCANNED)
            .length();
    return String.format(Locale.ROOT, "%sr%0" + digits + "d", key, number);
  }
}
