package dev.faultline.nemeses;

import java.util.ArrayList;
import java.util.List;

/**
 * The division of a cluster's nodes into roles. A cluster whose nodes are all alike has one role,
 * with an empty name.
 *
 * @param nodes all nodes, in the cluster's order
 * @param clientNodes the nodes that the workload's clients connect to
 * @param isMesh whether faults can affect the link between any two nodes. Otherwise, they can
 *     affect only the links that {@link Role#uses} implies
 */
public record Roles(List<String> nodes, List<Role> all, List<String> clientNodes, boolean isMesh) {

  public Roles {
    nodes = List.copyOf(nodes);
    all = List.copyOf(all);
    clientNodes = List.copyOf(clientNodes);
  }

  /** Returns the roles of a cluster whose {@code nodes} are all alike. */
  public static Roles single(List<String> nodes) {
    return new Roles(
        nodes, List.of(new Role("", nodes, List.of(""), false, List.of())), nodes, true);
  }

  /** Returns the roles that have a name, which a fault can therefore target. */
  public List<Role> named() {
    return all.stream().filter(role -> !role.name().isEmpty()).toList();
  }

  /** Returns the roles that get no clients, such as the database of an application. */
  public List<Role> supporting() {
    return all.stream().filter(role -> !clientNodes.containsAll(role.nodes())).toList();
  }

  /**
   * Returns the role of {@code node}.
   *
   * @throws IllegalArgumentException if there is no such node
   */
  public Role of(String node) {
    for (Role role : all) {
      if (role.nodes().contains(node)) {
        return role;
      }
    }
    throw new IllegalArgumentException("there is no node '" + node + "'");
  }

  /** Returns whether network faults can affect {@code link}. */
  public boolean canAffect(Link link) {
    if (isMesh) {
      return true;
    }
    Role from = of(link.from());
    Role to = of(link.to());
    return from.uses().contains(to.name()) || to.uses().contains(from.name());
  }

  /** Returns the links that network faults can affect, in a fixed order. */
  public List<Link> links() {
    List<Link> links = new ArrayList<>();
    for (String from : nodes) {
      for (String to : nodes) {
        if (!from.equals(to) && canAffect(new Link(from, to))) {
          links.add(new Link(from, to));
        }
      }
    }
    return links;
  }
}
