package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ServiceNetwork.StaticAddress;
import dev.faultline.nemeses.NearestName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the network settings of a file's services. A run has one bridge, so the file's networks
 * only determine which names a service can resolve, and all static addresses must be in one subnet.
 */
final class NetworkReader {

  private static final String DEFAULT = "default";

  private final String project;
  private final Warnings warnings;
  private final Map<String, YamlNode.Mapping> networks = new LinkedHashMap<>();
  private final List<StaticAddress> reservedAddresses = new ArrayList<>();

  /** Creates a reader for a file whose top-level {@code networks} are {@code declared}. */
  NetworkReader(String project, YamlNode.Mapping declared, Warnings warnings) {
    this.project = project;
    this.warnings = warnings;
    networks.put(DEFAULT, new YamlNode.Mapping(declared.location(), Map.of()));
    declared.entries().forEach((name, entry) -> networks.put(name, validateNetwork(entry.value())));
  }

  private YamlNode.Mapping validateNetwork(YamlNode declared) {
    YamlNode.Mapping network =
        warnings.check(
            declared,
            "networks",
            List.of("name", "ipam", "driver"),
            List.of(
                "attachable",
                "driver_opts",
                "enable_ipv4",
                "enable_ipv6",
                "external",
                "internal",
                "labels"));
    network
        .text("driver")
        .filter(driver -> !driver.value().equals("bridge"))
        .ifPresent(driver -> warnings.ignore(driver.location(), "networks.driver"));
    return network;
  }

  /**
   * Returns the settings of one container of {@code service}.
   *
   * @param container the container's name in the cluster
   * @param replica its number, starting at 1
   */
  ServiceNetwork read(String service, String container, int replica, YamlNode.Mapping config) {
    config.text("network_mode").ifPresent(this::checkMode);
    Optional<String> hostName = config.text("hostname").map(YamlNode.Text::value);
    Optional<String> domainName = config.text("domainname").map(YamlNode.Text::value);
    Set<String> commonNames = new LinkedHashSet<>(List.of(service));
    commonNames.add(container);
    commonNames.add(
        config
            .text("container_name")
            .map(YamlNode.Text::value)
            .orElse(project + "-" + service + "-" + replica));
    hostName.ifPresent(commonNames::add);
    hostName
        .flatMap(name -> domainName.map(domain -> name + "." + domain))
        .ifPresent(commonNames::add);
    Map<String, Set<String>> names = new LinkedHashMap<>();
    Optional<StaticAddress> address = Optional.empty();
    for (Map.Entry<String, YamlNode.Entry> entry :
        config.childMapping("networks", List.of()).entries().entrySet()) {
      YamlNode.Mapping network =
          requireDeclaredNetwork(entry.getKey(), entry.getValue().location());
      YamlNode.Mapping attachment = attachment(entry.getValue().value());
      Set<String> aliases = new LinkedHashSet<>(commonNames);
      attachment.list("aliases").forEach(alias -> aliases.add(alias.value()));
      names.put(entry.getKey(), aliases);
      Optional<YamlNode.Text> configured = attachment.text("ipv4_address");
      if (configured.isPresent()) {
        address = Optional.of(reserveStaticAddress(configured.get(), network));
      }
    }
    if (names.isEmpty()) {
      names.put(DEFAULT, commonNames);
    }
    names.forEach((network, aliases) ->
        List.copyOf(aliases).forEach(name -> aliases.add(name + "." + dockerNetworkName(network))));
    Map<String, String> sysctls =
        ComposeValues.stringMap(config.childMapping("sysctls", List.of()));
    sysctls.keySet().removeIf(name -> !ContainerSettings.isNetworkSysctl(name));
    return new ServiceNetwork(
        hostName.orElse(container),
        domainName.orElse(""),
        names,
        extraHosts(config),
        sysctls,
        address);
  }

  /** The run's bridge can stand in for Docker's default one, but not for a shared namespace. */
  private void checkMode(YamlNode.Text mode) {
    if (!List.of("bridge", "default").contains(mode.value())) {
      throw mode.error(
          "'network_mode' is not supported with '%s', because network faults need an address for each service. Remove the key, and connect to other services by name instead of localhost"
              .formatted(mode.value()));
    }
    warnings.ignore(mode.location(), "network_mode");
  }

  /** Validates and returns a service's settings for one of its networks. */
  private YamlNode.Mapping attachment(YamlNode configured) {
    if (configured instanceof YamlNode.Mapping mapping) {
      for (String key : List.of("ipv6_address", "link_local_ips", "mac_address")) {
        Optional<YamlNode> value = mapping.value(key);
        if (value.isPresent()) {
          throw value.get().error("'" + key + "' is not supported; use 'ipv4_address' or a name");
        }
      }
    }
    return warnings.check(
        configured,
        "networks",
        List.of("aliases", "ipv4_address"),
        List.of("driver_opts", "gw_priority", "interface_name", "priority"));
  }

  private YamlNode.Mapping requireDeclaredNetwork(String name, String sourceLocation) {
    YamlNode.Mapping network = networks.get(name);
    if (network == null) {
      throw new UserError(
          sourceLocation,
          "the network '%s' is not declared under the top-level 'networks'%s"
              .formatted(name, NearestName.hint(name, List.copyOf(networks.keySet()))));
    }
    return network;
  }

  private String dockerNetworkName(String name) {
    YamlNode.Mapping network = requireDeclaredNetwork(name, "");
    return network
        .text("name")
        .map(YamlNode.Text::value)
        .orElse(MountReader.isExternal(network) ? name : project + "_" + name);
  }

  private StaticAddress reserveStaticAddress(YamlNode.Text configured, YamlNode.Mapping network) {
    int address =
        Subnet.parseAddress(configured.value())
            .orElseThrow(
                () -> configured.error("'" + configured.value() + "' is not an IPv4 address"));
    Subnet subnet =
        readIpamSubnets(network).stream()
            .filter(one -> one.isAssignable(address))
            .findFirst()
            .orElseThrow(() ->
                configured.error(
                    configured.value()
                        + " is not a host address in a subnet of this network; declare the subnet"
                        + " with 'ipam: {config: [{subnet: ...}]}' under the top-level 'networks'"));
    StaticAddress reserved = new StaticAddress(address, subnet);
    if (reservedAddresses.contains(reserved)) {
      throw configured.error("two containers have the address " + configured.value());
    }
    if (!reservedAddresses.isEmpty() && !reservedAddresses.getFirst().subnet().equals(subnet)) {
      throw configured.error(
          "a run has one network, so all static addresses must be in one subnet, but others are in "
              + reservedAddresses.getFirst().subnet());
    }
    reservedAddresses.add(reserved);
    return reserved;
  }

  private List<Subnet> readIpamSubnets(YamlNode.Mapping network) {
    YamlNode.Mapping ipam =
        warnings.checkChild(
            network, "networks.ipam", List.of("config", "driver"), List.of("options"));
    ipam.text("driver")
        .filter(driver -> !driver.value().equals(DEFAULT))
        .ifPresent(driver -> warnings.ignore(driver.location(), "networks.ipam.driver"));
    List<Subnet> subnets = new ArrayList<>();
    for (YamlNode item : ServiceReader.items(ipam.value("config"))) {
      YamlNode.Mapping pool =
          warnings.check(
              item,
              "networks.ipam.config",
              List.of("subnet", "gateway"),
              List.of("ip_range", "aux_addresses"));
      Optional<Integer> gateway =
          pool.text("gateway").flatMap(text -> Subnet.parseAddress(text.value()));
      pool.text("subnet")
          .flatMap(text -> Subnet.parse(text.value()))
          .map(one -> new Subnet(one.base(), one.prefixLength(), gateway.orElse(one.gateway())))
          .ifPresent(subnets::add);
    }
    return subnets;
  }

  /** Warns about declared subnets that the run does not use. Call this after the last service. */
  void warnOfUnusedSubnets() {
    for (YamlNode.Mapping network : networks.values()) {
      if (reservedAddresses.isEmpty()
          || !readIpamSubnets(network).contains(reservedAddresses.getFirst().subnet())) {
        network.value("ipam").ifPresent(ipam -> warnings.ignore(ipam.location(), "networks.ipam"));
      }
    }
  }

  private static List<String> extraHosts(YamlNode.Mapping config) {
    List<String> hosts = new ArrayList<>();
    for (YamlNode.Text line : config.list("extra_hosts")) {
      String[] parts = line.value().split("[:=]", 2);
      if (parts.length < 2) {
        throw line.error(
            "'" + line.value() + "' must have the form NAME:ADDRESS, for example db:10.1.2.3");
      }
      hosts.add(parts[0] + ":" + parts[1].replaceAll("^\\[|]$", ""));
    }
    return hosts;
  }
}
