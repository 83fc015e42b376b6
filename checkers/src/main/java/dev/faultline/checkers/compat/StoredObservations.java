package dev.faultline.checkers.compat;

import java.util.List;

/**
 * Keeps the released wording of a fault's observation in histories. A replay must reproduce a
 * stored history exactly, so a reworded phrase is translated when an event is written and read.
 */
public final class StoredObservations {
  /** The member of a fault event that holds the observation. */
  public static final String MEMBER = "seen";

  /** The observation of a custom fault that has no probe. */
  public static final String NO_PROBE = "the fault started, but has no probe to verify it";

  private record Phrase(String current, String stored) {}

  private static final List<Phrase> PHRASES =
      List.of(
          new Phrase(
              "it had no node or link to affect", "there was no node and no link for it to touch"),
          new Phrase(" probes gave a conclusive result", " probes told anything of it"),
          new Phrase("no effect was observed by ", "not seen by "),
          new Phrase("other faults masked its effect", "other faults hid it"),
          new Phrase("it was too short to verify", "it was too short to be seen"),
          new Phrase(
              "confirmed when its nodes were restored", "seen when its nodes were brought back"),
          new Phrase(
              "its duration elapsed before it was applied",
              "it was not in place before its time was up"),
          new Phrase("the fault could not be started: ", "it did not begin: "),
          new Phrase("its probe did not detect the fault", "its probe does not show it"),
          new Phrase(NO_PROBE, "it began; no probe tells more"),
          new Phrase(", losesUnsyncedWrites=", ", forgetful="));

  private StoredObservations() {}

  /** Returns {@code text} as a history stores it. */
  public static String toStored(String text) {
    String result = text;
    for (Phrase phrase : PHRASES) {
      result = result.replace(phrase.current(), phrase.stored());
    }
    return result;
  }

  /** Returns a stored observation in the current wording. */
  public static String fromStored(String text) {
    String result = text;
    for (Phrase phrase : PHRASES) {
      result = result.replace(phrase.stored(), phrase.current());
    }
    return result;
  }
}
