package dev.faultline.checkers.recovery;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A majority of running, connected nodes that acknowledged no write for the whole recovery timeout.
 *
 * @param unreachable the other nodes, which were stopped or cut off
 * @param states what the majority's nodes reported at the end, one line for each
 * @param excuse why the system may not be to blame; empty if there is no such reason
 */
public record StalledMajority(
    List<String> nodes,
    List<String> unreachable,
    long sinceNanos,
    List<String> states,
    Optional<Excuse> excuse) {
  StalledMajority excusedBy(Excuse other) {
    return new StalledMajority(nodes, unreachable, sinceNanos, states, Optional.of(other));
  }

  /** Returns the violation for this stall, which lasted until {@code event} at {@code endNanos}. */
  Finding toFinding(int event, long endNanos) {
    String claim =
        "%s were running and connected from %s, but acknowledged no write for %s%s"
            .formatted(
                String.join(", ", nodes),
                Times.instant(sinceNanos),
                Times.duration(endNanos - sinceNanos),
                unreachable.isEmpty() ? "" : " without " + String.join(", ", unreachable));
    List<String> lines = new ArrayList<>(states);
    if (!unreachable.isEmpty()) {
      lines.add("If some nodes never vote, list them under 'non-voters' in the system file.");
    }
    RecoveryChecker.Failure kind = RecoveryChecker.Failure.STALLED_MAJORITY;
    return new Finding(
            Finding.Severity.VIOLATION, kind, kind.headline(claim), null, List.of(event), List.of())
        .with(About.NOTHING.withNodes(nodes.toArray(String[]::new)))
        .withLines(lines)
        .withImpossibleEvent(event);
  }
}
