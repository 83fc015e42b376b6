package dev.faultline.harness.system.model;

import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The ability of a system to use TLS with its clients and between its nodes. */
@FunctionalInterface
public interface TlsSupport extends Ability {

  /**
   * Returns the system with nodes that use TLS, and with clients and probes that present the
   * certificate of {@code context}. Empty if one of its roles or drivers cannot.
   */
  Optional<SystemDescription> enable(SSLContext context);
}
