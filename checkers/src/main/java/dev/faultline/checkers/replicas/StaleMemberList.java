package dev.faultline.checkers.replicas;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;

/**
 * A node that kept omitting members from its list, while a majority listed them all.
 *
 * @param observedNanos for how long it did so
 */
public record StaleMemberList(String node, List<String> missing, long observedNanos) {
  /** The function name of the nemesis event that holds this record. */
  public static final String FUNCTION = "stale-members";

  /** Returns the form in which a history stores this record. */
  public Json json() {
    return new Json.Obj(Map.of("node", Json.of(node)))
        .with("missing", new Json.Array(missing.stream().map(Json::of).toList()))
        .with("observedNanos", Json.of(observedNanos));
  }

  static StaleMemberList of(Json stored) {
    return new StaleMemberList(
        Members.text(stored, "node"),
        Members.texts(stored, "missing"),
        Members.number(stored, "observedNanos"));
  }

  /** Returns the violation for this record, which is the value of {@code event}. */
  CheckOutcome check(History history, int event) {
    String claim =
        "%s has caught up, but did not list %s for %s after all faults were healed; a majority lists all nodes"
            .formatted(node, String.join(", ", missing), Times.duration(observedNanos));
    Finding finding =
        new FindingFactory(history)
            .violation(ReplicaAnomaly.STALE_MEMBERS, "", () -> claim, event)
            .with(About.NOTHING.withNodes(node));
    return new CheckOutcome(List.of(finding), "", null);
  }
}
