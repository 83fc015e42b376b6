package dev.faultline.checkers.history;

/**
 * An ambiguity in a history: missing information on which the verdict may depend.
 *
 * @param what describes the missing information and how to supply it
 * @param ofValid true if even a VALID verdict is uncertain; false if only violations may be
 *     spurious
 */
public record Doubt(String what, boolean ofValid) {

  /** Returns the ambiguity that the given number of indeterminate writes have no recorded value. */
  static Doubt ofMissingArguments(long operations) {
    return new Doubt(
        operations
            + (operations == 1 ? " operation" : " operations")
            + " of unknown outcome may have written a value that the history does not record",
        false);
  }
}
