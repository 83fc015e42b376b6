package dev.faultline.harness.system;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The target node of a custom fault.
 *
 * @param addresses its addresses; the client and metrics addresses are reachable from this machine
 * @param handles its identifiers on this machine while it is running: the process id under {@code
 *     pid}, the container name under {@code container}, or the SSH host under {@code host}
 * @param runs whether it is running, as far as is known
 * @param tls the TLS context for its clients, if they use TLS
 */
public record FaultedNode(
    NodeAddresses addresses, Map<String, String> handles, boolean runs, Optional<SSLContext> tls) {

  public FaultedNode {
    handles = Collections.unmodifiableMap(new LinkedHashMap<>(handles));
  }

  /** Returns its name, such as {@code n2}. */
  public String name() {
    return addresses.node();
  }
}
