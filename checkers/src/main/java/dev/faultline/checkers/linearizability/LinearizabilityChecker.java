package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Checks whether a history is linearizable with respect to a {@link Model}.
 *
 * <p>Keys are independent and are checked in parallel, smallest first, each with an equal share of
 * the remaining time. Keys that time out are retried with the time that the others left unused. One
 * violation makes the history INVALID, but every key is checked so that the findings show the
 * extent of the problem. See the package documentation for the algorithm.
 */
public final class LinearizabilityChecker implements Checker {

  /** The reason for the UNKNOWN verdict on a history without client operations. */
  static final String NO_OPERATION = "the history contains no client operations";

  final Model<?> model;

  /** The keys to check, or an empty set for all keys. */
  final Set<String> keys;

  /** Receives progress updates. */
  final CheckProgress progress;

  private final boolean outputsLinearizations;
  final int threads;

  /** A monotonic clock, in nanoseconds. */
  final LongSupplier clock;

  private final BiFunction<Finding, History, Finding> classifier;

  /** Creates a checker that uses {@code model} as the sequential specification. */
  public LinearizabilityChecker(Model<?> model) {
    this(
        model,
        Set.of(),
        CheckProgress.SILENT,
        false,
        Runtime.getRuntime().availableProcessors(),
        System::nanoTime,
        (finding, _) -> finding);
  }

  private LinearizabilityChecker(
      Model<?> model,
      Set<String> keys,
      CheckProgress progress,
      boolean showsOrder,
      int threads,
      LongSupplier clock,
      BiFunction<Finding, History, Finding> classifier) {
    this.classifier = classifier;
    this.model = model;
    this.keys = keys;
    this.progress = progress;
    this.outputsLinearizations = showsOrder;
    this.threads = threads;
    this.clock = clock;
  }

  /** Returns a copy of this checker that checks only the given keys. */
  public LinearizabilityChecker onlyKeys(Set<String> selectedKeys) {
    Set<String> wanted = Collections.unmodifiableSet(new LinkedHashSet<>(selectedKeys));
    return new LinearizabilityChecker(
        model, wanted, progress, outputsLinearizations, threads, clock, classifier);
  }

  /** Returns a copy of this checker that reports its progress to {@code listener}. */
  public LinearizabilityChecker reportingTo(CheckProgress listener) {
    return new LinearizabilityChecker(
        model, keys, listener, outputsLinearizations, threads, clock, classifier);
  }

  /**
   * Returns a copy of this checker that also outputs a linearization of each linearizable key. The
   * result's detail {@code orders} maps each key to the history positions of its invocations, in
   * linearization order. Indeterminate operations that the linearization does not need are omitted.
   */
  public LinearizabilityChecker withOrder() {
    return new LinearizabilityChecker(model, keys, progress, true, threads, clock, classifier);
  }

  /**
   * Returns a copy of this checker that uses at most {@code maxThreads} threads. The default is the
   * number of available processors.
   *
   * @throws IllegalArgumentException if {@code maxThreads} is less than 1
   */
  public LinearizabilityChecker withThreads(int maxThreads) {
    if (maxThreads < 1) {
      throw new IllegalArgumentException("threads must be at least 1, not " + maxThreads);
    }
    return new LinearizabilityChecker(
        model, keys, progress, outputsLinearizations, maxThreads, clock, classifier);
  }

  /**
   * Returns a copy of this checker that implements {@link #classify} with {@code newClassifier}.
   */
  public LinearizabilityChecker classifiedBy(BiFunction<Finding, History, Finding> newClassifier) {
    return new LinearizabilityChecker(
        model, keys, progress, outputsLinearizations, threads, clock, newClassifier);
  }

  @Override
  public Finding classify(Finding finding, History history) {
    return classifier.apply(finding, history);
  }

  /** Returns whether a user has written the model. */
  public boolean hasCustomModel() {
    return !(model instanceof BuiltInModel);
  }

  /** Returns whether this checker outputs linearizations. */
  public boolean showsOrder() {
    return outputsLinearizations;
  }

  LinearizabilityChecker withClock(LongSupplier newClock) {
    return new LinearizabilityChecker(
        model, keys, progress, outputsLinearizations, threads, newClock, classifier);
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
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    Report report = report();
    Limits limits =
        new Limits(report.startNanos() + budget.time().toNanos(), budget.memoryBytes(), clock);
    ParallelKeyCheck check;
    try {
      check = new ParallelKeyCheck(recording.history(), this, limits, report);
    } catch (BudgetExceededException _) {
      return unknown(
          report, "the check timed out before it examined any operation; give the check more time");
    } catch (OutOfMemoryError _) {
      // The partial results can now be garbage-collected.
      return unknown(
          report,
          "the check ran out of memory before it examined any operation; give the JVM more memory (-Xmx)");
    }
    if (check.clientOperationCount() == 0) {
      return unknown(report, NO_OPERATION);
    }
    check.check();
    return report.result();
  }

  /** Creates an empty report that collects the results of one check. */
  Report report() {
    return new Report(name(), model, clock);
  }

  /**
   * Checks part of a history and adds the results to {@code report}.
   *
   * @param listener receives progress updates
   * @throws BudgetExceededException if time runs out before any operation is examined
   */
  void checkPart(History part, Limits limits, CheckProgress listener, Report report) {
    new ParallelKeyCheck(part, reportingTo(listener), limits, report).check();
  }

  static CheckResult unknown(Report report, String reason) {
    return report.result(Verdict.unknown(reason), reason);
  }
}
