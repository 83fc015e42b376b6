package dev.faultline.harness.simulation.kernel;

import com.google.common.collect.ImmutableListMultimap;
import java.net.InetAddress;
import java.util.List;

/**
 * The names that one container can resolve.
 *
 * @param dns what its name server answers, ignoring case. A name can have several addresses, as a
 *     service with replicas does. A reverse query gets the first name of an address.
 * @param extraHosts additional entries of its {@code /etc/hosts}
 */
public record NameTable(
    ImmutableListMultimap<String, InetAddress> dns,
    ImmutableListMultimap<String, InetAddress> extraHosts) {

  /** Returns a table in which each host has its node's name. */
  public static NameTable of(List<Host> hosts) {
    return new NameTable(
        hosts.stream()
            .collect(ImmutableListMultimap.toImmutableListMultimap(Host::name, Host::address)),
        ImmutableListMultimap.of());
  }
}
