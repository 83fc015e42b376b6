package dev.faultline.checkers;

/**
 * Why a {@link Property} was not shown to hold. The cause decides whether a series may replace the
 * run, and which advice the user gets. The {@linkplain #label labels} are stored.
 */
public enum Cause implements Labelled {
  /** The run had too few occasions to test the property. Only a series of runs can judge it. */
  RARE,

  /** Faultline has no means to test the property. It is reported, but is not required. */
  UNCHECKED,
  /** The faults or the load left the system too little opportunity to serve. */
  PLAN,
  /** A requested fault did not fit into the run. */
  TOO_SHORT,
  /** A planned fault did not start, or had no observable effect. */
  FAULT,
  /** The test machine was overloaded or failed, or a fault could not be injected or removed. */
  MACHINE,
  /** The system refused requests or did not answer them, and no fault excuses that. */
  UNAVAILABLE,
  /** Acknowledged data could not be read back. */
  UNREADABLE,
  /** Acknowledged work was still not done when the wait for it ended. */
  PENDING,
  /** A violation of another property prevented the check. */
  VIOLATION,
  /** A driver or client program threw an exception, or violated its contract. */
  CLIENT,
  /** A test command, or its environment, is broken. */
  COMMAND,
  /** The system's assertion reports may be incomplete. */
  ASSERTIONS,
  /** The system file is wrong, for example in a rule, a setup step or the status request. */
  CONFIGURATION,
  /** The run was interrupted or killed. */
  UNFINISHED,
  /** A checker could not decide, for example because it ran out of time. */
  UNDECIDED;

  /** Returns whether only the plan or the machine is to blame, so that another run may help. */
  public boolean allowsReplacement() {
    return this == RARE || this == PLAN || this == TOO_SHORT || this == FAULT || this == MACHINE;
  }

  /** Returns the cause with the stored name {@code label}; {@link #UNDECIDED} if there is none. */
  public static Cause ofLabel(String label) {
    return Labelled.find(values(), label).orElse(UNDECIDED);
  }
}
