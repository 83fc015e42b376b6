package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.JsonWriter;

/** Words for what was wrong with a lock or an office, and the operations that prove it. */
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
                witness.process(second.told()),
                isOffice() ? "was elected" : "got the lock",
                witness.at(second.told()),
                late < 0 ? hadIt(first, second) : wentOn(first, late));
    return witness.violation(
        CoordinationAnomaly.TWO_HOLDERS,
        key,
        claim,
        first.asked(),
        second.asked(),
        first.renewal(),
        late);
  }

  private String wentOn(Hold first, int write) {
    return "and %s, which %s at %s, %s at %s as if it still %s%s"
        .formatted(
            witness.process(write),
            isOffice() ? "had been" : "had got it",
            witness.at(first.told()),
            isOffice() ? "spoke" : "wrote",
            witness.at(write),
            isOffice() ? "led" : "had it",
            lease(first, ": its lease of %s was last renewed at %s"));
  }

  private String hadIt(Hold first, Hold second) {
    String holder = witness.process(first.told());
    if (holder.equals(witness.process(second.told()))) {
      return "though it had not given up what it got at %s%s"
          .formatted(
              witness.at(first.told()), lease(first, ", and had renewed its lease of %s at %s"));
    }
    return "though %s %s at %s%s"
        .formatted(
            holder,
            isOffice() ? "had been" : "had got it",
            witness.at(first.told()),
            lease(first, " and renewed its lease of %s at %s"));
  }

  /**
   * Returns the first write that was begun when the lock was another's and the lease was over; -1
   * if there is none.
   */
  private int overtaken(Overlap overlap) {
    History history = witness.history();
    long over =
        Math.max(history.timeNanos(overlap.second().told()), overlap.first().leasedUntilNanos());
    return overlap.first().writes().stream()
        .filter(write -> history.timeNanos(write) > over)
        .findFirst()
        .orElse(-1);
  }

  Finding twins(String key, Overlap twins) {
    String claim =
        "%s and %s both %s at revision %s"
            .formatted(
                witness.process(twins.first().told()),
                witness.process(twins.second().told()),
                isOffice() ? "led" : "had the lock",
                JsonWriter.toString(witness.history().value(twins.second().told())));
    return witness.violation(
        CoordinationAnomaly.TWO_HOLDERS, key, claim, twins.first().asked(), twins.second().asked());
  }

  Finding vacancy(String key, Hold leader, int event) {
    String claim =
        "%s heard at %s that nobody leads, though %s had been elected at %s%s"
            .formatted(
                witness.process(event),
                witness.at(event),
                witness.process(leader.told()),
                witness.at(leader.told()),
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
