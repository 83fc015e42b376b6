package dev.faultline.harness.system;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Where the nodes of an imagined cluster live. */
public final class Nodes {

  private Nodes() {}

  /** The second of three nodes, which are dialled at ports 5001 to 5003. */
  public static NodeAddresses second(Optional<InetSocketAddress> socks) {
    Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
    Map<String, InetSocketAddress> clients = new LinkedHashMap<>();
    for (int i = 1; i <= 3; i++) {
      peers.put("n" + i, at(5000 + i));
      clients.put("n" + i, at(5999 + i));
    }
    return new NodeAddresses(
        "n2", at(4001), at(4002), at(4003), at(6001), peers, socks, "/data/n2", clients);
  }

  /** The same node, whose peers are dialled by name. */
  public static NodeAddresses secondByNames() {
    NodeAddresses node = second(Optional.empty());
    Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
    node.peers()
        .forEach((name, address) ->
            peers.put(name, InetSocketAddress.createUnresolved(name, address.getPort())));
    return new NodeAddresses(
        node.node(),
        node.client(),
        node.peer(),
        node.metrics(),
        node.advertisedClient(),
        peers,
        Optional.empty(),
        node.dataDirectory(),
        node.clients());
  }

  public static InetSocketAddress at(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
