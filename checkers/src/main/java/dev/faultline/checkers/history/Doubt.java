package dev.faultline.checkers.history;

/**
 * Something that a history does not tell, and on which its verdict may depend.
 *
 * @param what what is not told, and how to tell it
 * @param ofValid whether it may also make a history invalid that is valid without it; else only a
 *     violation may be none
 */
public record Doubt(String what, boolean ofValid) {

  /** Returns that {@code operations} that may have written something do not tell what. */
  static Doubt ofArguments(long operations) {
    return new Doubt(
        operations
            + (operations == 1 ? " operation" : " operations")
            + " of unknown outcome may have written a value that the history does not record",
        false);
  }
}
