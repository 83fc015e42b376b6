package dev.faultline.checkers;

/** The conclusion of a checker: VALID, INVALID, or UNKNOWN with a reason. */
public sealed interface Verdict {

  /** Returns VALID. */
  static Verdict valid() {
    return new Valid();
  }

  /** Returns INVALID. */
  static Verdict invalid() {
    return new Invalid();
  }

  /** Returns UNKNOWN for {@code reason}. */
  static Verdict unknown(String reason) {
    return new Unknown(reason);
  }

  /** No violation was found, and the history exercised the guarantee enough to conclude so. */
  record Valid() implements Verdict {}

  /** A guarantee was violated. The findings of the result contain the evidence. */
  record Invalid() implements Verdict {}

  /**
   * The checker could not decide whether the guarantee holds.
   *
   * @param reason the cause, phrased as a clause that the user can act on
   */
  record Unknown(String reason) implements Verdict {}

  /** Returns the name of this verdict: {@code VALID}, {@code INVALID} or {@code UNKNOWN}. */
  default String word() {
    return switch (this) {
      case Valid() -> "VALID";
      case Invalid() -> "INVALID";
      case Unknown _ -> "UNKNOWN";
    };
  }

  /**
   * Returns the worse of two verdicts: INVALID is worse than UNKNOWN, which is worse than VALID.
   */
  default Verdict and(Verdict other) {
    if (this instanceof Invalid || other instanceof Valid) {
      return this;
    }
    return other instanceof Invalid || this instanceof Valid ? other : this;
  }
}
