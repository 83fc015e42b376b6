package dev.faultline.results.explain;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.JsonFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code explain.json}: what is known about the cause of a run's first violation.
 * Times are nanoseconds on the run's clock, as in its history.
 *
 * @param run the directory of the explained run
 * @param original the directory of the run from which it was minimized just now, or null
 * @param kind the stored kind of the violation
 * @param claim the sentence that describes the violation
 * @param notes warnings, and the reason for each part that is missing
 * @param story the faults, leader changes and operations that led to the violation
 * @param operations the operations that prove the violation
 * @param causes the faults that were tested for necessity
 * @param branchPoints the failure rates of branches from several times, in time order
 * @param onset one sentence that interprets {@code branchPoints}; empty if there are none
 * @param trace what an instrumented replay showed; null if there was none
 * @param likelyCause null in the files of earlier releases
 */
public record Explanation(
    int version,
    String run,
    @Nullable String original,
    String kind,
    String claim,
    long violationNanos,
    List<String> notes,
    List<Step> story,
    List<Operation> operations,
    List<Cause> causes,
    List<BranchPoint> branchPoints,
    String onset,
    @Nullable Trace trace,
    Logs logs,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable LikelyCause likelyCause) {

  /** The version of the file format. */
  public static final int VERSION = 1;

  /** Reads {@code explain.json}. */
  public static Explanation read(Path file) throws IOException {
    return JsonFiles.read(file, Explanation.class, VERSION);
  }

  /** One step of the story. */
  public record Step(long nanos, String text) {}

  /**
   * An operation of the evidence.
   *
   * @param index the position of its invocation in the history
   * @param summary its client, node, function, key, value and outcome
   * @param metadata the revisions and other details of its response, as JSON; may be empty
   * @param impossible whether this is the operation with the impossible result
   * @param observations sentences about what its node did between the request and the response
   */
  public record Operation(
      int index,
      long startNanos,
      String summary,
      String metadata,
      boolean impossible,
      List<String> observations) {}

  /**
   * The result of removing one fault.
   *
   * @param conclusion {@code necessary}, {@code decisive}, {@code contributes}, {@code unnecessary}
   *     or {@code uncertain}
   * @param withFault the branches that keep the fault
   * @param withoutFault the runs that lack this fault
   * @param otherViolations how many of those had only violations of other kinds
   */
  public record Cause(
      String fault,
      String conclusion,
      @JsonProperty(value = "with", required = true) FailureRate withFault,
      @JsonProperty(value = "without", required = true) FailureRate withoutFault,
      int otherViolations) {

    /** The conclusion for a fault that did the damage, although a later one might do it too. */
    public static final String DECISIVE = "decisive";

    private static final int MIN_FAILURES_TO_DISMISS = 3;

    /**
     * Draws the conclusion. Calling a fault necessary takes significantly more failures with it
     * than without it. Calling it unnecessary takes several failures without it, because in one run
     * another fault may take its place.
     */
    public static Cause of(
        String fault, FailureRate withFault, FailureRate withoutFault, int otherViolations) {
      boolean isSignificant = withFault.pValueOfExceeding(withoutFault) <= FailureRate.SIGNIFICANCE;
      String conclusion =
          isSignificant
              ? (withoutFault.failures() > 0 ? "contributes" : "necessary")
              : (withoutFault.failures() >= MIN_FAILURES_TO_DISMISS ? "unnecessary" : "uncertain");
      return new Cause(fault, conclusion, withFault, withoutFault, otherViolations);
    }

    /**
     * Returns this result for runs that all lacked the later faults, and so cannot show necessity.
     */
    public Cause withoutLaterFaults() {
      return matters()
          ? new Cause(fault, DECISIVE, withFault, withoutFault, otherViolations)
          : this;
    }

    /** Returns whether significantly more runs fail with the fault than without it. */
    public boolean matters() {
      return withFault.pValueOfExceeding(withoutFault) <= FailureRate.SIGNIFICANCE;
    }
  }

  /** The failure rate of runs that are identical until {@code nanos}, and random afterwards. */
  public record BranchPoint(long nanos, FailureRate rate) {}

  /**
   * The parts that need an instrumented replay.
   *
   * @param fromNanos the start of the relevant interval, which ends with the violation
   * @param messageCount the number of messages in that interval
   * @param messages the most relevant messages, in the order in which they were sent
   * @param diskCalls the most relevant writes and syncs
   * @param powerLosses the last power losses before the violation that discarded something
   * @param harmlessPowerLosses the number of power losses before it that discarded nothing
   * @param callTrees the functions that ran during the operations of the evidence
   * @param files the names of the exported files in the run's directory
   */
  public record Trace(
      long fromNanos,
      int messageCount,
      List<Message> messages,
      List<DiskCall> diskCalls,
      List<PowerLoss> powerLosses,
      int harmlessPowerLosses,
      List<Stack> callTrees,
      List<Stack> stacks,
      List<String> files) {}

  /** A change to a file, or a sync, at the time at which it began. */
  public record DiskCall(long nanos, String node, String text) {}

  /**
   * A power loss of one node.
   *
   * @param sentCount the number of messages that the node sent after the first lost write
   * @param sent the most relevant of those messages
   */
  public record PowerLoss(
      long nanos, String node, List<LostFile> files, int sentCount, List<Message> sent) {}

  /**
   * The effect of a power loss on one file.
   *
   * @param sizeBefore the size that the program saw, or -1 if the file had been removed
   * @param sizeAfter the size after the power loss, or -1 if the file no longer exists
   * @param ranges the byte ranges whose contents were lost
   * @param sample the first lost bytes, with escapes
   * @param changedNanos when the program made the first lost change; null if that is unknown
   * @param syncBeganNanos when a sync of the file began that never succeeded; null if none did
   * @param summary the other components as sentences
   */
  public record LostFile(
      String file,
      long sizeBefore,
      long sizeAfter,
      List<Range> ranges,
      String sample,
      @Nullable Long changedNanos,
      @Nullable Long syncBeganNanos,
      String summary) {}

  /** The bytes of a file from offset {@code from} up to, but not including, {@code to}. */
  public record Range(long from, long to) {}

  /**
   * The stack of a node's thread, or a tree of calls.
   *
   * @param title what the thread was doing
   * @param frames the functions, with source lines if the program has them. A stack begins with the
   *     innermost. A tree has each callee below its caller, indented by two spaces.
   * @param applicationFrames the frames of a stack that are not in libraries; empty for a tree
   */
  public record Stack(
      long nanos,
      String node,
      String title,
      List<String> frames,
      @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
          List<String> applicationFrames) {}

  /**
   * The relevant log lines.
   *
   * @param panics each node's last panic before the violation, from its first line
   * @param failingRuns the number of failing runs whose logs were compared
   * @param passingRuns the number of passing runs whose logs were compared
   * @param distinctive the lines that are much more common in failing runs, most distinctive first
   * @param recent the last lines of the node that handled the damaged operation, or gave the
   *     impossible result
   */
  public record Logs(
      List<Panic> panics,
      int failingRuns,
      int passingRuns,
      List<DistinctiveLine> distinctive,
      List<LogLine> recent) {}

  /** A panic or uncaught exception, with the stack trace that follows it. */
  public record Panic(String node, List<String> lines) {}

  /** A log line. {@code nanos} is null if the log has no timestamps. */
  public record LogLine(@Nullable Long nanos, String node, String text) {}

  /** A log line, with the number of failing and of passing runs that logged a similar one. */
  public record DistinctiveLine(LogLine line, int failingRuns, int passingRuns) {}
}
