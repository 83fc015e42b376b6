package dev.faultline.results;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A role of a run's cluster, as its history records it.
 *
 * @param hasClients whether the workload's clients connect to its nodes
 */
public record NodeRole(String name, List<String> nodes, boolean hasClients) {

  /** The function of the nemesis event that lists the roles. */
  public static final String FUNCTION = "roles";

  private static final String NAME = "name";
  private static final String NODES = "nodes";
  private static final String CLIENTS = "clients";

  /** Returns this role as an element of that event's value. */
  public Json json() {
    return new Json.Obj(Map.of(NAME, Json.of(name)))
        .with(NODES, new Json.Array(nodes.stream().map(Json::of).toList()))
        .with(CLIENTS, Json.of(hasClients));
  }

  /** Returns the roles of the run; empty if its nodes are all alike. */
  public static List<NodeRole> allIn(History history) {
    for (int i = 0; i < history.size() && history.process(i) < 0; i++) {
      if (history.f(i).equals(FUNCTION)) { // The event precedes all operations.
        return Members.elements(history.value(i)).stream().flatMap(NodeRole::parse).toList();
      }
    }
    return List.of();
  }

  /** Returns the one role in {@code value}, or none if it is malformed. */
  private static Stream<NodeRole> parse(Json value) {
    if (!(value instanceof Json.Obj(Map<String, Json> role)
        && role.get(NAME) instanceof Json.Text(String name))) {
      return Stream.empty();
    }
    List<String> nodes =
        Members.elements(value, NODES).stream()
            .map(node -> node instanceof Json.Text(String text) ? text : "")
            .toList();
    return Stream.of(new NodeRole(name, nodes, Json.of(true).equals(role.get(CLIENTS))));
  }
}
