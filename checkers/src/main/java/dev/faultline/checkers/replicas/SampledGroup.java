package dev.faultline.checkers.replicas;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Nodes that replicate one log, and whose {@linkplain StateSample states} a history records.
 *
 * @param role their role; empty for the nodes that get the workload's clients
 * @param fields the values that they are declared to report, such as {@code term}
 * @param isAsynchronous whether a node may apply entries that a failover later discards
 */
public record SampledGroup(
    String role,
    List<String> nodes,
    List<String> fields,
    List<StateCheck> checks,
    boolean isAsynchronous) {

  /** The function name of the nemesis event that holds a group. */
  public static final String FUNCTION = "state-checks";

  /** Returns the form in which a history stores the group. */
  public Json json() {
    return new Json.Obj(Map.of("role", Json.of(role)))
        .with("nodes", array(nodes))
        .with("fields", array(fields))
        .with("checks", array(checks.stream().map(StateCheck::label).toList()))
        .with("asynchronous", Json.of(isAsynchronous));
  }

  private static Json array(List<String> texts) {
    return new Json.Array(texts.stream().map(Json::of).toList());
  }

  /** Reads the form that {@link #json} returns. */
  public static SampledGroup of(Json stored) {
    List<String> labels = Members.texts(stored, "checks");
    return new SampledGroup(
        Members.text(stored, "role"),
        Members.texts(stored, "nodes"),
        Members.texts(stored, "fields"),
        Stream.of(StateCheck.values()).filter(check -> labels.contains(check.label())).toList(),
        Members.member(stored, "asynchronous").equals(Json.of(true)));
  }
}
