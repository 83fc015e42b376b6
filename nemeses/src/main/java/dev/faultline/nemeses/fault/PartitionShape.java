package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.fault.Variant.NodeChoice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The topologies of a network partition.
 *
 * <p>Each shape is applied to an <em>ordered list</em> of nodes that the plan has chosen, and each
 * constant describes how it uses that list. The leader shapes use the node that is the leader when
 * the fault begins.
 */
public enum PartitionShape implements Variant {
  /** The chosen node is partitioned from all others, in both directions. */
  ISOLATE_ONE(NodeChoice.ONE),
  ISOLATE_LEADER(NodeChoice.LEADER),
  /** The chosen nodes, half of the cluster rounded down, are partitioned from the rest. */
  HALVES(NodeChoice.HALF),
  /** The chosen nodes, a strict minority of any size, are partitioned from the rest. */
  MAJORITY_MINORITY(NodeChoice.MINORITY),
  /**
   * Every node sees a majority, but no two nodes see the same one (after Jepsen's {@code
   * majorities-ring}). The list gives the order of the ring. With four or more nodes, each is
   * connected in both directions to just enough of its nearest neighbors to form a majority. With
   * three nodes, two that were connected in both directions would share a majority, so messages
   * flow one way around the ring.
   */
  MAJORITIES_RING(NodeChoice.ORDER),
  /**
   * Two halves are partitioned from each other, while the first node in the list stays connected to
   * both.
   */
  BRIDGE(NodeChoice.ORDER),
  /** Messages from the chosen node are dropped, but it still receives. */
  MUTE(NodeChoice.ONE),
  MUTE_LEADER(NodeChoice.LEADER),
  /** Messages to the chosen node are dropped, but it can still send. */
  DEAF(NodeChoice.ONE),
  DEAF_LEADER(NodeChoice.LEADER),
  /**
   * Packets from the chosen node to its peers are dropped. Unlike {@link #MUTE}, this includes TCP
   * acknowledgements. Data from the peers arrives but is never acknowledged, so both directions
   * stall once the TCP window is full, and new connections fail from the start.
   */
  DROP_OUT(NodeChoice.ONE),
  /**
   * Packets from its peers to the chosen node are dropped, including acknowledgements. This mirrors
   * {@link #DROP_OUT}, and differs from {@link #DEAF} in that it also stalls the other direction.
   */
  DROP_IN(NodeChoice.ONE),
  /**
   * Messages to the leader are delayed, while messages from it are not. It therefore stays the
   * leader, but learns late what the others do.
   */
  LAGGING_LEADER(NodeChoice.LEADER);

  /**
   * The delay of messages to a lagging leader. It is below the usual minimum election timeout of
   * one second, because a leader that hears nothing for longer steps down.
   */
  private static final Duration LAG = Duration.ofMillis(700);

  private final NodeChoice choice;

  PartitionShape(NodeChoice choice) {
    this.choice = choice;
  }

  @Override
  public NodeChoice choice() {
    return choice;
  }

  /** Returns the capability that a cluster of {@code nodes} nodes needs for this shape. */
  Capability requiredCapability(int nodes) {
    return switch (this) {
      case MUTE, MUTE_LEADER, DEAF, DEAF_LEADER -> Capability.ONE_WAY;
      case DROP_OUT, DROP_IN -> Capability.PACKET_DROP;
      case LAGGING_LEADER -> Capability.SLOW;
      case MAJORITIES_RING -> nodes == 3 ? Capability.ONE_WAY : Capability.CUT;
      case ISOLATE_ONE, ISOLATE_LEADER, HALVES, MAJORITY_MINORITY, BRIDGE -> Capability.CUT;
    };
  }

  LinkState linkState() {
    return this == LAGGING_LEADER ? LinkState.slow(LAG, Duration.ZERO) : LinkState.CUT;
  }

  /**
   * Returns the links that this shape affects. Every shape except {@code LAGGING_LEADER} cuts them.
   */
  Set<Link> affectedLinks(List<String> nodes, List<String> chosen) {
    return switch (this) {
      case ISOLATE_ONE, ISOLATE_LEADER, HALVES, MAJORITY_MINORITY ->
          linksInBothDirections(chosen, without(nodes, chosen));
      case MUTE, MUTE_LEADER, DROP_OUT -> oneWayLinks(chosen, without(nodes, chosen));
      case DEAF, DEAF_LEADER, DROP_IN, LAGGING_LEADER ->
          oneWayLinks(without(nodes, chosen), chosen);
      case BRIDGE -> {
        List<String> others = chosen.subList(1, chosen.size());
        int half = others.size() / 2;
        yield linksInBothDirections(others.subList(0, half), others.subList(half, others.size()));
      }
      case MAJORITIES_RING -> linksCutByRing(chosen);
    };
  }

  private static Set<Link> linksCutByRing(List<String> ringOrder) {
    int n = ringOrder.size();
    int neighboursNeeded = n / 2; // Together with the node itself, a majority.
    int before = n == 3 ? 1 : (neighboursNeeded + 1) / 2;
    int after = n == 3 ? 0 : before;
    Set<Link> cuts = new LinkedHashSet<>();
    for (int to = 0; to < n; to++) {
      for (int from = 0; from < n; from++) {
        int distance = Math.floorMod(to - from, n);
        if (from != to && distance > before && n - distance > after) {
          cuts.add(new Link(ringOrder.get(from), ringOrder.get(to)));
        }
      }
    }
    return cuts;
  }

  private static List<String> without(List<String> nodes, List<String> excluded) {
    List<String> rest = new ArrayList<>(nodes);
    rest.removeAll(excluded);
    return rest;
  }

  private static Set<Link> linksInBothDirections(List<String> left, List<String> right) {
    Set<Link> links = oneWayLinks(left, right);
    links.addAll(oneWayLinks(right, left));
    return links;
  }

  private static Set<Link> oneWayLinks(List<String> senders, List<String> receivers) {
    Set<Link> links = new LinkedHashSet<>();
    for (String from : senders) {
      for (String to : receivers) {
        links.add(new Link(from, to));
      }
    }
    return links;
  }
}
