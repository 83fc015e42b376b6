package dev.faultline.checkers.faults;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.migration.EarlierObservations;

/** What the nemesis observed about a fault, as a phrase in the fault's events. */
public final class FaultObservations {
  /** The member of a fault event that holds the observation. */
  public static final String MEMBER = "seen";

  /** The observation of a custom fault that has no probe. */
  public static final String NO_PROBE = "the fault started, but has no probe to verify it";

  private FaultObservations() {}

  /** Returns the observation in the value of a fault event; empty if it has none. */
  public static String read(Json value) {
    return EarlierObservations.currentWording(Members.text(value, MEMBER));
  }
}
