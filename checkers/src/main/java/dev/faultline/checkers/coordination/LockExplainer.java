package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.JsonWriter;

/**
 * Builds the findings for lock and election violations: their descriptions and the operations that
 * prove them.
 */
record LockExplainer(Witness witness, Vocabulary words) {

  private boolean isOffice() {
    return words.equals(Vocabulary.ELECTION);
  }

  Finding overlap(String key, Overlap overlap) {
    Hold first = overlap.first();
    Hold second = overlap.second();
    int late = overtaken(overlap);
    String claim =
        "%s %s at %s, %s"
            .formatted(
                witness.client(second.acquired()),
                isOffice() ? "was elected" : "acquired the lock",
                witness.at(second.acquired()),
                late < 0 ? hadIt(first, second) : wentOn(first, late));
    return witness.violation(
        CoordinationAnomaly.TWO_HOLDERS,
        key,
        claim,
        first.asked(),
        first.renewal(),
        second.asked(),
        late);
  }

  private String wentOn(Hold first, int write) {
    return "but %s, which %s at %s, %s at %s as if it still %s%s"
        .formatted(
            witness.client(write),
            isOffice() ? "was elected" : "acquired it",
            witness.at(first.acquired()),
            isOffice() ? "proclaimed a value" : "wrote",
            witness.at(write),
            isOffice() ? "were the leader" : "held the lock",
            lease(first, "; its lease of %s was last renewed at %s"));
  }

  private String hadIt(Hold first, Hold second) {
    String holder = witness.client(first.acquired());
    if (holder.equals(witness.client(second.acquired()))) {
      return "although it had not released what it acquired at %s%s"
          .formatted(
              witness.at(first.acquired()),
              lease(first, ", and had renewed its lease of %s at %s"));
    }
    return "while %s had %s since %s%s"
        .formatted(
            holder,
            isOffice() ? "led" : "held it",
            witness.at(first.acquired()),
            lease(first, " and had renewed its lease of %s at %s"));
  }

  /**
   * Returns the first write that began after the writer's lease could have expired and another
   * process had acquired the lock, or -1 if there is none.
   */
  private int overtaken(Overlap overlap) {
    History history = witness.history();
    long over =
        Math.max(
            history.timeNanos(overlap.second().acquired()), overlap.first().leasedUntilNanos());
    return overlap.first().writes().stream()
        .filter(write -> history.timeNanos(write) > over)
        .findFirst()
        .orElse(-1);
  }

  Finding twins(String key, Overlap twins) {
    String claim =
        "%s and %s both %s at revision %s"
            .formatted(
                witness.client(twins.first().acquired()),
                witness.client(twins.second().acquired()),
                isOffice() ? "led" : "held the lock",
                JsonWriter.toString(witness.history().value(twins.second().acquired())));
    return witness.violation(
        CoordinationAnomaly.TWO_HOLDERS, key, claim, twins.first().asked(), twins.second().asked());
  }

  Finding vacancy(String key, Hold leader, int event) {
    String claim =
        "%s saw no leader at %s, although %s was elected at %s%s"
            .formatted(
                witness.client(event),
                witness.at(event),
                witness.client(leader.acquired()),
                witness.at(leader.acquired()),
                lease(leader, " and renewed its lease of %s at %s"));
    return witness.violation(
        CoordinationAnomaly.MISSED_LEADER, key, claim, leader.asked(), leader.renewal(), event);
  }

  private String lease(Hold hold, String text) {
    return hold.renewal() == Hold.NONE
        ? ""
        : text.formatted(Times.span(hold.ttlNanos()), witness.at(hold.renewal()));
  }
}
