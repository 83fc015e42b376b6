package dev.faultline.checkers.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One poll of the nodes of a role.
 *
 * @param errors the message of each node whose health check failed
 * @param poll their statuses; empty if a node is unhealthy, or the role reports no leader
 */
public record RoleHealth(String role, Map<String, String> errors, Optional<StatusPoll> poll) {

  /** Returns the shortfall of the first role that has one, with the nodes of all such roles. */
  public static Optional<Shortfall> shortfall(List<RoleHealth> roles, Set<String> damaged) {
    List<Shortfall> all = roles.stream().flatMap(role -> role.shortfall(damaged).stream()).toList();
    return Shortfall.of(
        all.stream().limit(1).map(Shortfall::description).toList(),
        all.stream().flatMap(each -> each.nodes().stream()).toList());
  }

  /** Returns what is lacking until the nodes are healthy and follow one leader. */
  public Optional<Shortfall> shortfall(Set<String> damaged) {
    List<String> clauses = new ArrayList<>();
    errors.forEach((node, error) -> clauses.add(node + " is not healthy: " + error));
    return Shortfall.of(clauses, errors.keySet())
        .or(() ->
            poll.flatMap(each -> each.without(damaged).shortfall(1))
                .map(each ->
                    new Shortfall(
                        "in " + role + ", " + each.description(), each.nodes(), Optional.empty())));
  }
}
