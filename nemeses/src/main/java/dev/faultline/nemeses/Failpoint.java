package dev.faultline.nemeses;

import dev.faultline.checkers.Labelled;
import java.util.Optional;

/**
 * A fault that happens once, at a system call or an instruction of a simulated program.
 *
 * @param site the call sites whose calls count
 * @param call which of these calls triggers the fault, from 1. Each node counts its own calls.
 * @param isOptional whether a run that never makes the call may still be valid
 * @param state what the power loss of the action or of the check leaves; empty for a random state.
 *     Only calls after which that state is possible count.
 */
public record Failpoint(
    Action action,
    Timing timing,
    SitePattern site,
    int call,
    boolean isOptional,
    Optional<CrashState> state,
    Optional<CrashCheck> check) {

  /** The fault that is injected at the call. */
  public enum Action implements Labelled {
    /** The node's processes are killed. Their writes survive. */
    CRASH,
    /** The node's machine stops, and may lose unsynced writes. */
    POWER_LOSS,
    /** The call fails. */
    ERROR,
    /** The calling thread blocks, and the others continue. */
    STALL
  }

  /** When the action happens, relative to the call. */
  public enum Timing implements Labelled {
    BEFORE,
    /** A sync has begun, or a write may be incomplete. Other calls are atomic, and have ended. */
    DURING,
    /** The call has succeeded, but the program has not seen its result. */
    AFTER,
    /** Only a part of a write takes effect. The failpoint skips writes that cannot be torn. */
    INSIDE;

    /**
     * Parses a {@link #label}.
     *
     * @throws PlanException if there is no such timing
     */
    public static Timing parse(String label) {
      return PlanException.requireKnown(
          values(),
          label,
          "timing",
          "A failpoint acts before, during or after a call, or inside a write.");
    }
  }

  /**
   * Creates a failpoint.
   *
   * @throws PlanException if the call is not positive, or no real system fails in this way
   */
  public Failpoint {
    if (call < 1) {
      throw new PlanException("call must be at least 1, but is " + call, "The first call is 1.");
    }
    boolean cutsPowerLater = check.filter(CrashCheck::cutsPower).isPresent();
    if (state.isPresent()
        && (timing == Timing.INSIDE || (action != Action.POWER_LOSS && !cutsPowerLater))) {
      throw new PlanException(
          "'leaving' needs a power loss before, during or after a call", "Remove it.");
    }
    if (site.call().isInstruction()) {
      checkInstructionSite(action, timing, site);
    }
    if (timing == Timing.INSIDE && !isPossible(action, timing, site.call())) {
      throw new PlanException(
          "'%s inside' is not possible at %s".formatted(action.label(), site),
          "Use 'crash inside write' or 'power-loss inside write'.");
    }
    if (!isPossible(action, timing, site.call())) {
      throw new PlanException(
          "a "
              + site.call().label()
              + " that fails has no effect, so it cannot fail "
              + timing.label()
              + " the call",
          "Use 'error before'. Only an fsync can fail during or after the call.");
    }
  }

  /** Creates a failpoint that leaves a random state, and has no check. */
  public Failpoint(Action action, Timing timing, SitePattern site, int call, boolean isOptional) {
    this(action, timing, site, call, isOptional, Optional.empty(), Optional.empty());
  }

  private static void checkInstructionSite(Action action, Timing timing, SitePattern site) {
    String kind = site.call().label();
    if (!isPossible(action, timing, site.call())) {
      throw new PlanException(
          "'%s %s' is not possible at %s".formatted(action.label(), timing.label(), site),
          "Use 'stall before', 'crash before' or 'power-loss before'.");
    }
    if (site.functions().size() != 1
        || !site.hash().isEmpty()
        || !site.target().matches("\\*|[1-9]\\d*")) {
      throw new PlanException(
          "'" + site + "' must have a position and one function",
          "Write %s:*:FUNCTION, or %s:2:FUNCTION for the second in that function."
              .formatted(kind, kind));
    }
  }

  /** Returns whether {@code action} can happen with this timing at such a call. */
  public static boolean isPossible(Action action, Timing timing, SiteCall call) {
    if (timing == Timing.INSIDE) {
      return call == SiteCall.WRITE && (action == Action.CRASH || action == Action.POWER_LOSS);
    }
    if (call.isInstruction()) {
      return action != Action.ERROR && timing == Timing.BEFORE;
    }
    return action != Action.ERROR || timing == Timing.BEFORE || call == SiteCall.FSYNC;
  }

  /** Returns whether the node is down afterwards, or may exit because its disk has failed. */
  public boolean needsRestart() {
    return switch (action) {
      case CRASH, POWER_LOSS -> true;
      case ERROR -> site.call() != SiteCall.SEND;
      case STALL -> false;
    };
  }

  /** Returns whether the call fails with ENOSPC. Other calls on files fail with EIO. */
  public boolean failsWithFullDisk() {
    return action == Action.ERROR
        && (site.call() == SiteCall.WRITE || site.call() == SiteCall.CREATE);
  }

  /** Returns a copy that selects {@code other} sites. */
  public Failpoint at(SitePattern other) {
    return at(other, call);
  }

  /** Returns a copy that acts at another call of {@code other} sites. */
  public Failpoint at(SitePattern other, int otherCall) {
    return new Failpoint(action, timing, other, otherCall, isOptional, state, check);
  }

  /** Describes the place, such as {@code after call 2 of fsync:db:defrag}. */
  public String describeCall() {
    return timing.label()
        + " "
        + (call == 1 ? "" : "call " + call + " of ")
        + site
        + state
            .filter(_ -> action == Action.POWER_LOSS)
            .map(each -> " (leaving " + each.label() + ")")
            .orElse("");
  }
}
