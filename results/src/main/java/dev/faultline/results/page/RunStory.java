package dev.faultline.results.page;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.stats.RequestRate;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.RunSummary;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * All that the page tells of a run beside its operations, which are {@link OperationColumns}. The
 * scripts read it by these names. Times are microseconds of the run's clock; an operation is named
 * by its row in the columns.
 *
 * @param foreign whether another program recorded the history, and nothing is known of the run
 * @param advice what to do about a verdict of UNKNOWN; empty for others
 * @param zero what the clock on the wall showed at time 0, in microseconds since 1970; null if it
 *     is not known
 * @param roughly whether that is known to a fifth of a second only, as of runs of older releases
 * @param violations what broke a promise, the most telling first
 * @param steps what led to the finding, step by step; empty unless it was shrunk
 */
record RunStory(
    RunSummary run,
    boolean foreign,
    String sentence,
    List<String> advice,
    @Nullable Long zero,
    boolean roughly,
    @Nullable RequestRate rate,
    List<Check> checks,
    List<Fault> faults,
    List<Lead> leaders,
    List<Moment> phases,
    List<Violation> violations,
    int violationsLeftOut,
    List<ErrorGroup> errors,
    List<Step> steps,
    NodeLogs.Excerpt logs,
    OperationColumns.Names names) {

  record Check(String checker, String verdict, String summary) {}

  /**
   * One fault.
   *
   * @param shape which of its kind, such as {@code isolate-leader}; may be empty
   * @param ended describes its end, such as {@code n1 restarted}
   * @param to when it was removed; null if it was not
   * @param effect {@code effective}, {@code ineffective}, {@code skipped} or {@code pending}
   */
  record Fault(
      String id,
      String kind,
      String shape,
      String words,
      String ended,
      List<String> nodes,
      long from,
      @Nullable Long to,
      String effect) {

    static Fault of(FaultWindow fault, long zeroNanos) {
      return new Fault(
          fault.id(),
          fault.fault(),
          FaultDescription.shape(fault),
          FaultDescription.what(fault),
          FaultDescription.end(fault),
          fault.targets(),
          (fault.startNanos() - zeroNanos) / 1_000,
          fault.isStopped() ? (fault.stopNanos() - zeroNanos) / 1_000 : null,
          fault.effect().name().toLowerCase(Locale.ROOT));
    }
  }

  /**
   * A node that was seen to lead, until it no longer claimed to or was killed; null if neither
   * happened. Two may do so at a time, in different terms.
   */
  record Lead(String node, long term, long from, @Nullable Long to) {}

  record Step(String at, String what) {}

  record Moment(String name, long at) {}

  /**
   * A broken promise.
   *
   * @param key the key that it is about; null if it is about several or none
   * @param last the operation with the impossible result; null if there is none
   * @param newest the write after whose answer no read may return what {@code last} did; null if
   *     the proof is of another kind
   * @param cycles pictures of cycles of transactions, as SVG in Base64
   * @param at where the timeline marks the violation; null if the history has no times
   */
  record Violation(
      String checker,
      String claim,
      @Nullable String key,
      List<String> lines,
      List<Integer> proof,
      int proofLeftOut,
      @Nullable Integer last,
      @Nullable Integer newest,
      List<String> cycles,
      @Nullable Long at) {}
}
