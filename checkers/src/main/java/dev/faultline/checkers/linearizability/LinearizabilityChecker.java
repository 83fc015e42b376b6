package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetSpentException;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Proves or refutes that a history is linearizable with respect to a {@link Model}.
 *
 * <p>Keys are independent and checked in parallel, small ones first, each with an equal share of
 * what is left of the time. Those that need more get what the others have left. One violation is
 * enough for INVALID, but every key is looked at, so that the findings say how far the damage goes.
 * See the package's essay for the algorithm.
 */
public final class LinearizabilityChecker implements Checker {

  /** Why a history of which no client did anything is UNKNOWN. */
  static final String NO_OPERATION = "the history contains no client operations";

  final Model<?> model;

  /** The only keys to look at; all if empty. */
  final Set<String> keys;

  /** Is told now and then how far the check came. */
  final CheckProgress progress;

  private final boolean order;
  final int threads;

  /** The time in nanoseconds. */
  final LongSupplier clock;

  /** Creates a checker against {@code model}. */
  public LinearizabilityChecker(Model<?> model) {
    this(
        model,
        Set.of(),
        CheckProgress.SILENT,
        false,
        Runtime.getRuntime().availableProcessors(),
        System::nanoTime);
  }

  private LinearizabilityChecker(
      Model<?> model,
      Set<String> keys,
      CheckProgress progress,
      boolean order,
      int threads,
      LongSupplier clock) {
    this.model = model;
    this.keys = keys;
    this.progress = progress;
    this.order = order;
    this.threads = threads;
    this.clock = clock;
  }

  /** Returns a checker that looks only at the keys {@code only}. */
  public LinearizabilityChecker onlyKeys(Set<String> only) {
    Set<String> wanted = Collections.unmodifiableSet(new LinkedHashSet<>(only));
    return new LinearizabilityChecker(model, wanted, progress, order, threads, clock);
  }

  /** Returns a checker that tells {@code told} how far it came. */
  public LinearizabilityChecker reportingTo(CheckProgress told) {
    return new LinearizabilityChecker(model, keys, told, order, threads, clock);
  }

  /**
   * Returns a checker that also shows an order of every key that has one: the detail {@code orders}
   * holds for each key the places of the invocations, without those of operations that need not
   * have happened.
   */
  public LinearizabilityChecker withOrder() {
    return new LinearizabilityChecker(model, keys, progress, true, threads, clock);
  }

  /**
   * Returns a checker in which at most {@code most} threads work at once; without this, as many as
   * there are processors.
   *
   * @throws IllegalArgumentException if there is not at least one
   */
  public LinearizabilityChecker withThreads(int most) {
    if (most < 1) {
      throw new IllegalArgumentException("threads must be at least 1, not " + most);
    }
    return new LinearizabilityChecker(model, keys, progress, order, most, clock);
  }

  /** Has no effect any more: a key is checked by one thread. */
  public LinearizabilityChecker withThreadsWithinKeys() {
    return this;
  }

  /** Tells whether it also shows orders. */
  public boolean showsOrder() {
    return order;
  }

  LinearizabilityChecker withClock(LongSupplier other) {
    return new LinearizabilityChecker(model, keys, progress, order, threads, other);
  }

  /** Returns the kinds of finding that this checker reports. */
  public static Finding.Kind[] kinds() {
    return ObjectAnomaly.values();
  }

  @Override
  public String name() {
    return "linearizable";
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    Report report = report();
    Limits limits =
        new Limits(report.startNanos() + budget.time().toNanos(), budget.memoryBytes(), clock);
    ParallelKeyCheck check;
    try {
      check = new ParallelKeyCheck(recording.history(), this, limits, report);
    } catch (BudgetSpentException unused) {
      return unknown(
          report, "the check timed out before it examined any operation; give the check more time");
    } catch (OutOfMemoryError unused) {
      // All that was begun is garbage by now.
      return unknown(
          report,
          "the check ran out of memory before it examined any operation; give the JVM more memory (-Xmx)");
    }
    if (check.clientOperations() == 0) {
      return unknown(report, NO_OPERATION);
    }
    check.check();
    return report.result();
  }

  /** Returns what one check gathers its findings in. */
  Report report() {
    return new Report(name(), model, clock);
  }

  /**
   * Checks a part of a history, and puts what it finds into {@code report}.
   *
   * @param told is told how far it came
   * @throws BudgetSpentException if there is no time to look at any operation
   */
  void checkPart(History part, Limits limits, CheckProgress told, Report report) {
    new ParallelKeyCheck(part, reportingTo(told), limits, report).check();
  }

  static CheckResult unknown(Report report, String reason) {
    return report.result(Verdict.unknown(reason), reason);
  }
}
