package dev.faultline.harness.docker;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import dev.faultline.harness.compose.Service;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The names of a pod, and those that it resolves. A run has one bridge, on which every pod sees
 * every alias, so hosts files keep the networks of a Compose file apart. Only the engine's name
 * server balances over several addresses, however.
 *
 * @param aliases the pod's names in the engine's name server
 * @param hosts the extra entries of its hosts file, as {@code NAME:ADDRESS}
 */
record PodNames(List<String> aliases, List<String> hosts) {

  static PodNames of(Service service, Collection<Service> all, Map<String, String> addresses) {
    SetMultimap<String, Service> holders = LinkedHashMultimap.create();
    all.forEach(each -> names(each).forEach(name -> holders.put(name, each)));
    List<String> balanced =
        holders.keySet().stream()
            .filter(
                name -> holders.get(name).size() > 1 && canBeAlias(name, holders.get(name), all))
            .toList();
    return new PodNames(
        names(service).filter(name -> canBeAlias(name, holders.get(name), all)).toList(),
        service.hostsFile(all, addresses).stream()
            .filter(line ->
                service.network().extraHosts().contains(line)
                    || !balanced.contains(line.substring(0, line.indexOf(':'))))
            .toList());
  }

  private static Stream<String> names(Service service) {
    return service.network().namesByNetwork().values().stream().flatMap(Set::stream).distinct();
  }

  /** Balancing matters more than hiding a name, but no service may get an address too many. */
  private static boolean canBeAlias(String name, Set<Service> holders, Collection<Service> all) {
    return all.stream()
        .mapToLong(viewer -> holders.stream().filter(holder -> sees(viewer, holder, name)).count())
        .allMatch(seen -> seen == holders.size() || (seen == 0 && holders.size() > 1));
  }

  private static boolean sees(Service viewer, Service holder, String name) {
    return viewer.network().namesByNetwork().keySet().stream()
        .anyMatch(network ->
            holder.network().namesByNetwork().getOrDefault(network, Set.of()).contains(name));
  }
}
