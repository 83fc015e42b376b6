package dev.faultline.checkers.migration;

import java.util.List;

/** Translates the observations that earlier releases recorded in fault events. */
public final class EarlierObservations {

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
          new Phrase(
              "the fault started, but has no probe to verify it", "it began; no probe tells more"),
          new Phrase(", losesUnsyncedWrites=", ", forgetful="));

  private EarlierObservations() {}

  /** Returns a stored observation in the current wording. */
  public static String currentWording(String text) {
    String result = text;
    for (Phrase phrase : PHRASES) {
      result = result.replace(phrase.stored(), phrase.current());
    }
    return result;
  }
}
