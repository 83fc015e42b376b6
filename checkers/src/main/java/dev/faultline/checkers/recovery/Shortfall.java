package dev.faultline.checkers.recovery;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * An unmet condition for the readiness or recovery of a cluster.
 *
 * @param nodes the nodes that the description concerns
 * @param excuse why the answers do not count against the system; empty if they do
 */
public record Shortfall(String description, List<String> nodes, Optional<Excuse> excuse) {

  /** Returns the description of {@code shortfall}, or the empty string if nothing is lacking. */
  public static String describe(Optional<Shortfall> shortfall) {
    return shortfall.map(Shortfall::description).orElse("");
  }

  /** Joins {@code clauses}; empty if there are none. */
  static Optional<Shortfall> of(List<String> clauses, Collection<String> nodes) {
    return Optional.of(
            new Shortfall(String.join("; ", clauses), List.copyOf(nodes), Optional.empty()))
        .filter(_ -> !clauses.isEmpty());
  }

  Shortfall with(Optional<Excuse> other) {
    return new Shortfall(description, nodes, other);
  }
}
