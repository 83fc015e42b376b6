package dev.faultline.checkers.recovery;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import java.util.Optional;

/**
 * Why a lack of progress is no violation.
 *
 * @param detail a clause for people
 */
public record Excuse(Kind kind, String detail) {

  /** If the harness was delayed this long, the nodes were probably starved of CPU too. */
  private static final long OVERLOAD_DELAY_NANOS = 1_000_000_000;

  /** The excuses of all liveness checks. Earlier releases stored their names. */
  public enum Kind {
    /** A fault could not be injected or removed. */
    FAILED_FAULT(Cause.MACHINE),
    BUSY_MACHINE(Cause.MACHINE),
    /** A corruption, a setup step or another tool's fault may prevent progress. */
    DISTURBED(Cause.PLAN),
    /** A node may not have started, or may not know the current members. */
    UNSETTLED(Cause.PLAN),
    /** The fault plan continued during a stall, and may have ended it. */
    PLAN_CONTINUED(Cause.PLAN),
    CRASH(Cause.VIOLATION),
    CLIENT_BUG(Cause.CLIENT),
    UNFINISHED(Cause.UNFINISHED),
    /** The awaited operation did not work before the faults either. */
    NEVER_SERVED(Cause.UNAVAILABLE),
    /** The cluster applies queued requests. A stuck one that adds its own entries looks alike. */
    BACKLOG(Cause.UNAVAILABLE),
    /** A lagging node no longer reports its position. */
    SILENT(Cause.UNAVAILABLE),
    /** Too little was written. A follower may learn of a commit only with the next write. */
    IDLE(Cause.RARE),
    /** The healthy nodes are not known to include a majority of the voters. */
    UNKNOWN_VOTERS(Cause.CONFIGURATION),
    /** An earlier release stored only a sentence. */
    UNRECORDED(Cause.UNDECIDED);

    private final Cause cause;

    Kind(Cause cause) {
      this.cause = cause;
    }

    public Excuse because(String detail) {
      return new Excuse(this, detail);
    }
  }

  /** Returns the excuse of a fault that failed for this {@code reason}; empty if that is empty. */
  static Optional<Excuse> ofFailedFault(String reason) {
    return reason.isEmpty() ? Optional.empty() : Optional.of(Kind.FAILED_FAULT.because(reason));
  }

  /** Returns the excuse of an overloaded test machine; empty if it was not overloaded. */
  public static Optional<Excuse> ofMachine(long schedulingDelayNanos, long tasksPerProcessor) {
    boolean isLate = schedulingDelayNanos >= OVERLOAD_DELAY_NANOS;
    String sign =
        isLate
            ? "Faultline itself ran " + Times.duration(schedulingDelayNanos) + " late"
            : tasksPerProcessor + " runnable tasks per CPU";
    return isLate || tasksPerProcessor >= RecoveryChecker.OVERLOAD_TASKS_PER_CPU
        ? Optional.of(Kind.BUSY_MACHINE.because("the test machine was overloaded: " + sign))
        : Optional.empty();
  }

  /** Returns a copy whose detail begins with the {@code claim} that it excuses. */
  public Excuse excusing(String claim) {
    return kind.because(claim + "; this is inconclusive because " + detail);
  }

  /** Returns the property {@code name}, as not shown for this reason. */
  public Property toProperty(String name) {
    return Property.notShown(name, kind.cause, detail);
  }
}
