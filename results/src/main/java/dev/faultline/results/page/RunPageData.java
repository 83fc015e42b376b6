package dev.faultline.results.page;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.stats.RequestRate;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.NodeRole;
import dev.faultline.results.RunSummary;
import dev.faultline.results.VersionTimeline;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Message;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The data of a run's report, apart from its operations, which are in {@link OperationColumns}. The
 * scripts depend on these component names. Times are in microseconds on the run's clock, and an
 * operation is identified by its row in the columns.
 *
 * @param foreign whether another program recorded the history, so that nothing else is known about
 *     the run
 * @param headline the headline that explains the verdict
 * @param advice the suggested next steps for an UNKNOWN verdict; otherwise empty
 * @param epochMicros the wall-clock time at time 0, in microseconds since 1970; null if unknown
 * @param isClockApproximate whether {@code epochMicros} is only accurate to about 200 ms, as in
 *     runs of older releases
 * @param violations the violations, the most important first
 * @param steps the annotated trace that leads to the finding; empty unless the run was shrunk
 * @param explanation null unless the run was explained
 * @param messages the messages that explaining the run captured. Like {@code explanation}, they
 *     have times in nanoseconds.
 */
record RunPageData(
    RunSummary run,
    boolean foreign,
    String headline,
    List<String> advice,
    @Nullable Long epochMicros,
    boolean isClockApproximate,
    @Nullable RequestRate rate,
    List<Check> checks,
    List<List<String>> properties,
    @JsonUnwrapped Timeline timeline,
    List<Violation> violations,
    int violationsLeftOut,
    List<ErrorGroup> errors,
    List<Step> steps,
    NodeLogs.Excerpt logs,
    OperationColumns.StringTables names,
    OperationDetails details,
    @Nullable Explanation explanation,
    List<Message> messages) {

  /** The rows and markers of the timeline chart. */
  record Timeline(
      List<NodeRole> roles,
      List<Fault> faults,
      List<LeaderPeriod> leaders,
      List<Version> versions,
      List<ToleratedExit> toleratedExits,
      List<PhaseStart> phases) {}

  record Check(String checker, String verdict, String summary) {}

  /**
   * One fault.
   *
   * @param shape the fault's variant, such as {@code isolate-leader}; may be empty
   * @param down whether its nodes are down while it lasts
   * @param endDescription describes its end, such as {@code n1 restarted}
   * @param to when it was removed; null if it was not
   * @param effect {@code effective}, {@code ineffective}, {@code skipped} or {@code pending}
   */
  record Fault(
      String id,
      String kind,
      String shape,
      boolean down,
      String description,
      String endDescription,
      List<String> nodes,
      long from,
      @Nullable Long to,
      String effect) {

    /** Converts {@code fault}, with its times in microseconds since {@code originNanos}. */
    static Fault of(FaultWindow fault, long originNanos) {
      return new Fault(
          fault.id(),
          fault.fault(),
          fault.attributes().variant(),
          fault.keepsTargetsDown(),
          FaultDescription.describe(fault),
          FaultDescription.describeEnd(fault),
          fault.targets(),
          (fault.startNanos() - originNanos) / 1_000,
          fault.isStopped() ? (fault.stopNanos() - originNanos) / 1_000 : null,
          fault.effect().name().toLowerCase(Locale.ROOT));
    }
  }

  /**
   * A period in which a node was observed to be leader. {@code to} is null if the period did not
   * end. Periods of different terms may overlap. {@code term} is null if the system has no terms.
   */
  record LeaderPeriod(String node, @Nullable Long term, long from, @Nullable Long to) {}

  /** A period in which a node had one version. {@code to} is null if the period did not end. */
  record Version(String node, boolean upgraded, String label, long from, @Nullable Long to) {
    static List<Version> allIn(VersionTimeline timeline) {
      return timeline.periods().stream()
          .map(period -> {
            Long toNanos = period.toNanos();
            return new Version(
                period.node(),
                period.upgraded(),
                timeline.label(period.upgraded()),
                period.fromNanos() / 1_000,
                toNanos == null ? null : toNanos / 1_000);
          })
          .toList();
    }
  }

  /** An allowed exit of a node {@code after} a "corruption" or a "rollback". */
  record ToleratedExit(String node, String after, long at) {
    static List<ToleratedExit> allIn(FaultWindows nemesis) {
      return nemesis.phases().stream()
          .filter(phase -> phase.name().equals(Phase.REFUSED))
          .map(phase ->
              new ToleratedExit(
                  Members.text(phase.value(), "node"),
                  Members.text(phase.value(), "after"),
                  phase.timeNanos() / 1_000))
          .toList();
    }
  }

  /**
   * One step of the annotated trace.
   *
   * @param at its time in seconds, as text
   * @param what its description
   */
  record Step(String at, String what) {}

  record PhaseStart(String name, long at) {}

  /**
   * A violation and its evidence.
   *
   * @param key the affected key; null if there are several or none
   * @param lines further details, as text
   * @param proof the rows of the operations that prove the violation
   * @param proofLeftOut how many more such operations there are
   * @param last the operation with the impossible result; null if there is none
   * @param newest the write that {@code last} missed, if it is a stale read; otherwise null
   * @param cycles diagrams of dependency cycles between transactions, as Base64-encoded SVG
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
