package dev.faultline.checkers.recovery;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  /** The function name of the nemesis event that holds a stall. */
  public static final String FUNCTION = "stalled-majority";

  /** Returns the form in which a history stores the stall. */
  public Json json() {
    Json.Obj stored =
        new Json.Obj(Map.of("nodes", array(nodes)))
            .with("unreachable", array(unreachable))
            .with("sinceNanos", Json.of(sinceNanos))
            .with("states", array(states))
            .with("inconclusive", Json.of(""));
    return excuse.map(each -> each.addTo(stored, "inconclusive")).orElse(stored);
  }

  private static Json array(List<String> texts) {
    return new Json.Array(texts.stream().<Json>map(Json::of).toList());
  }

  static StalledMajority of(Json stored) {
    return new StalledMajority(
        Members.texts(stored, "nodes"),
        Members.texts(stored, "unreachable"),
        Members.number(stored, "sinceNanos"),
        Members.texts(stored, "states"),
        Excuse.read(stored, "inconclusive"));
  }

  /** Returns the violation for this stall, which {@code event} recorded at {@code endNanos}. */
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
