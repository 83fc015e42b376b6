package dev.faultline.harness.system.model;

import java.util.List;

/**
 * The ability of a driver to list the rules by which it classifies errors. Runs store them with
 * their results.
 */
public interface ErrorRules extends Ability {

  /**
   * A rule that matches some errors.
   *
   * @param status the protocol's status code
   * @param text a substring of the message; empty for any message
   * @param unsentOnly whether the rule matches only requests that never left the client
   * @param code the error code that the history records
   * @param definite whether the operation had no effect and never will
   * @param reason why that is so
   */
  record Rule(
      String status,
      String text,
      boolean unsentOnly,
      String code,
      boolean definite,
      String reason) {}

  /** Returns the rules, in the order in which they are tried. */
  List<Rule> errorRules();
}
