package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.google.common.collect.Maps;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * An nftables rule set on the cluster's bridge that drops all packets of a directed link between
 * nodes, or a random fraction of them.
 *
 * <p>The table is in the bridge family and is stateless, so it affects established connections as
 * well as new ones. Each change is a single {@code nft} transaction, so all links change
 * atomically. Traffic between a node and the harness or the clients is not forwarded between bridge
 * ports, and is never affected.
 *
 * <p>Dropping packets from n1 to n2 is not a one-way partition for TCP: acknowledgements are
 * dropped too, so n2 soon cannot send to n1 either. All methods that change the filter block.
 *
 * @param sidecar the id of a container on the host's network that is allowed to edit the filter
 */
record PacketFilter(
    DockerClient client, String sidecar, String table, Map<String, String> addressByNode) {

  /** Returns the name of the run's nftables table. */
  static String table(String runId) {
    return "faultline_" + Integer.toHexString(runId.hashCode());
  }

  /** Returns the nft command that deletes {@code table}, and succeeds even if it does not exist. */
  static String deleteTableCommand(String table) {
    return "add table bridge " + table + "; delete table bridge " + table;
  }

  /** Installs a filter between {@code pods} that initially drops nothing. */
  static PacketFilter install(DockerClient client, String runId, Map<String, Pod> pods)
      throws IOException {
    String sidecar =
        createNftContainer(client, Engine.runResourceLabels(runId))
            .withName("faultline-" + runId + "-filter")
            .withEntrypoint("sleep")
            .withCmd("2147483647")
            .exec()
            .getId();
    client.startContainerCmd(sidecar).exec();
    PacketFilter filter =
        new PacketFilter(client, sidecar, table(runId), Maps.transformValues(pods, Pod::address));
    filter.runNft(
        ("%2$s; add table bridge %1$s; add set bridge %1$s cut { type ipv4_addr . ipv4_addr ; };"
                + " add chain bridge %1$s links { type filter hook forward priority -300 ; }; %3$s")
            .formatted(
                filter.table,
                deleteTableCommand(filter.table),
                filter.addCutLinkDropRuleCommand()));
    return filter;
  }

  /**
   * Returns a command that creates a container with permission to edit the nftables rules of the
   * engine's host.
   */
  static CreateContainerCmd createNftContainer(DockerClient client, Map<String, String> labels) {
    return client
        .createContainerCmd(Pod.IMAGE)
        .withLabels(labels)
        .withHostConfig(
            HostConfig.newHostConfig().withNetworkMode("host").withCapAdd(Capability.NET_ADMIN));
  }

  private String addCutLinkDropRuleCommand() {
    return "add rule bridge " + table + " links ip saddr . ip daddr @cut counter drop";
  }

  void applyLinkStates(Map<Link, LinkState> states) throws IOException {
    runNft(String.join("; ", nftCommands(states)));
  }

  /** Returns the nft commands of the transaction that applies {@code states} to the links. */
  List<String> nftCommands(Map<Link, LinkState> states) {
    List<String> cuts = new ArrayList<>();
    Map<Link, Double> losses = new TreeMap<>();
    states.forEach((link, state) -> {
      if (state.cut()) {
        cuts.add(address(link.from()) + " . " + address(link.to()));
      } else if (state.stallProbability() > 0) {
        losses.put(link, state.stallProbability());
      }
    });
    List<String> nftCommands = new ArrayList<>();
    nftCommands.add("flush chain bridge " + table + " links");
    nftCommands.add("flush set bridge " + table + " cut");
    if (!cuts.isEmpty()) {
      nftCommands.add("add element bridge " + table + " cut { " + String.join(", ", cuts) + " }");
    }
    nftCommands.add(addCutLinkDropRuleCommand());
    losses.forEach((link, lossProbability) ->
        nftCommands.add(
            String.format(
                Locale.ROOT,
                "add rule bridge %s links ip saddr %s ip daddr %s numgen random mod 1000 < %d"
                    + " counter drop",
                table,
                address(link.from()),
                address(link.to()),
                Math.max(1, Math.round(lossProbability * 1000)))));
    return nftCommands;
  }

  private String address(String node) {
    return Objects.requireNonNull(addressByNode.get(node), node);
  }

  private void runNft(String commands) throws IOException {
    try {
      new ContainerCommand(List.of("nft", commands)).run(client, sidecar);
    } catch (IOException e) {
      throw new IOException("cannot update the nftables rules: " + e.getMessage(), e);
    }
  }
}
