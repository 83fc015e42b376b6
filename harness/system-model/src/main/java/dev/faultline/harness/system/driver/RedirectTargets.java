package dev.faultline.harness.system.driver;

import com.google.common.net.InetAddresses;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Identifies the node to which an HTTP redirect points, without resolving host names. */
final class RedirectTargets {

  private RedirectTargets() {}

  /** Returns the name of the node at {@code target}, or its host and port if none matches. */
  static String nodeAt(URI target, Map<String, InetSocketAddress> nodes) {
    String host = Objects.requireNonNullElse(target.getHost(), "");
    int defaultPort = "https".equalsIgnoreCase(target.getScheme()) ? 443 : 80;
    int port = target.getPort() < 0 ? defaultPort : target.getPort();
    List<String> matches =
        nodes.entrySet().stream()
            .filter(node -> node.getValue().getPort() == port && isHostOf(host, node.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    if (matches.size() == 1) {
      return matches.getFirst();
    }
    return nodes.containsKey(host) ? host : host + ":" + port;
  }

  private static boolean isHostOf(String host, InetSocketAddress address) {
    if (host.equalsIgnoreCase(address.getHostString())) {
      return true;
    }
    if (address.isUnresolved()) {
      return false;
    }
    return InetAddresses.isUriInetAddress(host)
        ? InetAddresses.forUriString(host).equals(address.getAddress())
        : host.equalsIgnoreCase("localhost") && address.getAddress().isLoopbackAddress();
  }
}
