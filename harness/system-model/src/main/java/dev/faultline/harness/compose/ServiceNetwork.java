package dev.faultline.harness.compose;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The network settings of a service.
 *
 * @param hostName the container's host name
 * @param domainName the container's domain name; may be empty
 * @param namesByNetwork the names under which other services resolve this one, for each network
 *     that it is on; empty if it does not come from a Compose file
 * @param extraHosts extra hosts entries for this service, as {@code NAME:ADDRESS}
 * @param sysctls the kernel parameters of its network namespace
 */
public record ServiceNetwork(
    String hostName,
    String domainName,
    Map<String, Set<String>> namesByNetwork,
    List<String> extraHosts,
    Map<String, String> sysctls,
    Optional<StaticAddress> address) {

  static final ServiceNetwork NONE =
      new ServiceNetwork("", "", Map.of(), List.of(), Map.of(), Optional.empty());

  /** An {@code ipv4_address}, and the subnet that the file declares for it. */
  public record StaticAddress(int address, Subnet subnet) {}
}
