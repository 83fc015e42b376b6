package dev.faultline.harness.system.model;

import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest.StatusProbe;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;

/** The ability of a role's nodes to report their status, or at least whether they lead. */
@FunctionalInterface
public interface StatusReporting extends Ability {

  /** Returns a probe for the nodes with the client addresses {@code endpoints}. */
  StatusProbe probe(Map<String, InetSocketAddress> endpoints);

  /** Returns the ability that {@code driver} implements; empty if it reports no status. */
  static Optional<StatusReporting> of(SystemDriver driver) {
    return driver.reportsStatus() ? Optional.of(driver::statusProbe) : Optional.empty();
  }
}
