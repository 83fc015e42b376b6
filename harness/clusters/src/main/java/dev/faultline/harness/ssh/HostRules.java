package dev.faultline.harness.ssh;

import com.google.common.collect.ImmutableSortedSet;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates link states into requests for {@code host.sh}: nftables rules for the packets that a
 * host drops on arrival, and netem parameters for those that it sends late.
 *
 * <p>A rule matches only packets between two hosts of the run that come from or go to a port of one
 * of their nodes. SSH and other services on the hosts are not affected.
 *
 * @param addresses the address of each node's host
 * @param assignedPorts the ports that Faultline has assigned, which are the same on all hosts
 * @param observedPorts the ports on which each node was seen to listen, in the form {@code
 *     tcp/4369}
 */
record HostRules(
    Map<String, String> addresses,
    Set<Integer> assignedPorts,
    Map<String, List<String>> observedPorts) {

  /** A queue length that a test never fills, so that netem drops nothing. */
  private static final String QUEUE_LIMIT = "limit 100000";

  /** Setting any rate makes netem keep packets in order. Otherwise jitter would reorder them. */
  private static final String UNLIMITED_RATE = "rate 100gbit";

  private enum Protocol {
    TCP("tcp", 6),
    UDP("udp", 17);

    private final String keyword;
    private final int number;

    Protocol(String keyword, int number) {
      this.keyword = keyword;
      this.number = number;
    }
  }

  /** Returns these rules with new observations. A node that is down keeps its earlier ports. */
  HostRules withObservedPorts(Map<String, List<String>> ports) {
    Map<String, List<String>> all = new LinkedHashMap<>(observedPorts);
    ports.forEach((node, seen) -> {
      if (!seen.isEmpty()) {
        all.put(node, seen);
      }
    });
    return new HostRules(addresses, assignedPorts, all);
  }

  private String address(String node) {
    return Objects.requireNonNull(addresses.get(node), node);
  }

  private Set<Integer> assignedAndObservedPorts(String node, Protocol protocol) {
    return Stream.concat(
            assignedPorts.stream(),
            observedPorts.getOrDefault(node, List.of()).stream()
                .filter(port -> port.matches(protocol.keyword + "/\\d{1,5}"))
                .map(port -> Integer.parseInt(port.substring(port.indexOf('/') + 1))))
        .collect(ImmutableSortedSet.toImmutableSortedSet(Integer::compare));
  }

  /**
   * Returns the request that replaces the contents of {@code table} on the host of {@code node}.
   *
   * @param healed the peers whose connections with the node are to be reset
   */
  List<String> filterRequest(
      String table, String node, Map<Link, LinkState> states, Collection<String> healed) {
    List<String> commands = new ArrayList<>();
    commands.add("add table inet %1$s; delete table inet %1$s".formatted(table));
    List<String> rules = dropRules(node, states);
    if (!rules.isEmpty()) {
      commands.add("add table inet " + table);
      commands.add(
          "add chain inet %s incoming { type filter hook input priority -300 ; }".formatted(table));
      rules.forEach(rule -> commands.add("add rule inet %s incoming %s".formatted(table, rule)));
    }
    List<String> request = new ArrayList<>(List.of("filter", String.join("; ", commands)));
    for (String peer : healed) {
      request.add(address(peer));
      request.add(String.join(" ", outgoingPortMatches(node, peer, Protocol.TCP)));
    }
    return request;
  }

  private List<String> dropRules(String node, Map<Link, LinkState> states) {
    List<String> rules = new ArrayList<>();
    states.forEach((link, state) -> {
      if (!link.to().equals(node) || !(state.cut() || state.stallProbability() > 0)) {
        return;
      }
      String address = address(link.from());
      String from = (address.contains(":") ? "ip6" : "ip") + " saddr " + address;
      String drop =
          state.cut()
              ? "drop"
              : "numgen random mod 1000 < "
                  + Math.max(1, Math.round(state.stallProbability() * 1000))
                  + " drop";
      for (Protocol protocol : Protocol.values()) {
        String localPorts = nftSet(assignedAndObservedPorts(node, protocol));
        String peerPorts = nftSet(assignedAndObservedPorts(link.from(), protocol));
        // No packet matches both rules, so a lossy link draws one random number per packet.
        rules.add("%s %s dport %s %s".formatted(from, protocol.keyword, localPorts, drop));
        rules.add(
            "%1$s %2$s dport != %3$s %2$s sport %4$s %5$s"
                .formatted(from, protocol.keyword, localPorts, peerPorts, drop));
      }
    });
    return rules;
  }

  private static String nftSet(Set<Integer> ports) {
    return ports.stream().map(String::valueOf).collect(Collectors.joining(", ", "{ ", " }"));
  }

  /** Returns the ports that identify what {@code node} sends to {@code peer}. */
  private Set<String> outgoingPortMatches(String node, String peer, Protocol protocol) {
    Set<String> ports = new LinkedHashSet<>();
    assignedAndObservedPorts(node, protocol).forEach(port -> ports.add("sport:" + port));
    assignedAndObservedPorts(peer, protocol).forEach(port -> ports.add("dport:" + port));
    return ports;
  }

  /** Returns the request that replaces the delays and bandwidth limits of {@code node}'s host. */
  List<String> shapeRequest(String node, Map<Link, LinkState> states) {
    List<String> request = new ArrayList<>(List.of("shape"));
    states.forEach((link, state) -> {
      boolean isLimited = state.bytesPerSecond() > 0;
      if (link.from().equals(node) && (isLimited || state.latency().isPositive())) {
        request.add(address(link.to()));
        request.add(
            "%s delay %sus %sus %s"
                .formatted(
                    QUEUE_LIMIT,
                    state.latency().toNanos() / 1_000,
                    state.jitter().toNanos() / 1_000,
                    isLimited ? "rate " + state.bytesPerSecond() * 8 + "bit" : UNLIMITED_RATE));
        request.add(
            Stream.of(Protocol.values())
                .flatMap(protocol ->
                    outgoingPortMatches(node, link.to(), protocol).stream()
                        .map(port -> protocol.number + ":" + port))
                .collect(Collectors.joining(" ")));
      }
    });
    return request;
  }
}
