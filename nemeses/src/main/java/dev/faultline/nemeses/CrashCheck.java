package dev.faultline.nemeses;

import dev.faultline.checkers.Labelled;
import java.util.List;
import java.util.Optional;

/**
 * How the system is checked after a failpoint: clients only read until it serves again, and then
 * write a little. The failpoints of a run that have a check take turns.
 *
 * @param inRecovery whether the failpoint may also act during the check of another
 * @param withBareMajority whether a minority is cut off, so that no peer can hide a loss
 */
public record CrashCheck(Kind kind, boolean inRecovery, boolean withBareMajority) {

  /** Whether a power loss follows. It finds what a restarted program has read but not synced. */
  public enum Kind implements Labelled {
    CHECK,
    /** The power fails at the first write after the reads. */
    POWER_LOSS,
    /** The power fails after some writes. */
    LATE_POWER_LOSS;

    /** Returns the kind with this {@link #label}, if there is one. */
    public static Optional<Kind> fromLabel(String label) {
      return Labelled.find(values(), label);
    }
  }

  /** The word for {@link #inRecovery}. */
  public static final String IN_RECOVERY = "in-recovery";

  /** The word for {@link #withBareMajority}. */
  public static final String BARE_MAJORITY = "bare-majority";

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws PlanException if it is malformed
   */
  public static CrashCheck parse(String text) {
    List<String> words = List.of(text.strip().split("\\s+"));
    Optional<Kind> kind = Kind.fromLabel(words.getFirst());
    if (kind.isEmpty()
        || !List.of(IN_RECOVERY, BARE_MAJORITY).containsAll(words.subList(1, words.size()))) {
      throw new PlanException(
          "'" + text + "' is not a check",
          "Write check, power-loss or late-power-loss, and then perhaps %s and %s."
              .formatted(IN_RECOVERY, BARE_MAJORITY));
    }
    return new CrashCheck(kind.get(), words.contains(IN_RECOVERY), words.contains(BARE_MAJORITY));
  }

  /** Returns whether a power loss follows the failpoint. */
  public boolean cutsPower() {
    return kind != Kind.CHECK;
  }

  @Override
  public String toString() {
    return kind.label()
        + (inRecovery ? " " + IN_RECOVERY : "")
        + (withBareMajority ? " " + BARE_MAJORITY : "");
  }
}
