package dev.faultline.harness.system.model;

/**
 * The ability of an in-process system to name another system that simulates the same server as an
 * unmodified program. Error messages suggest it for features that need a program.
 */
public interface ProgramCounterpart extends Ability {

  /** Returns the other system's name. */
  String counterpartName();

  /**
   * Returns a phrase to append to a list of remedies; empty if {@code system} has no counterpart.
   */
  static String suggestionFor(SystemDescription system) {
    return system
        .ability(ProgramCounterpart.class)
        .map(other -> ", or --system " + other.counterpartName())
        .orElse("");
  }
}
