package dev.faultline.harness.compose;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.ServiceNetwork.StaticAddress;
import java.net.Inet4Address;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/**
 * An IPv4 subnet of a Docker network. Addresses are big-endian integers.
 *
 * @param base its first address
 * @param prefixLength the length of its prefix
 * @param gateway the address of the host's bridge in it
 */
public record Subnet(int base, int prefixLength, int gateway) {
  /** The offset within the subnet of the first address to assign. */
  private static final int FIRST_NODE_OFFSET = 11;

  /** Returns the subnet of the services' static addresses; empty if they have none. */
  public static Optional<Subnet> requiredBy(Collection<Service> services) {
    return services.stream()
        .flatMap(service -> service.network().address().stream())
        .map(StaticAddress::subnet)
        .findFirst();
  }

  /** Returns the subnet {@code PREFIX.0/24}, whose gateway is {@code PREFIX.1}. */
  public static Subnet of(String prefix) {
    return parse(prefix + ".0/24").orElseThrow();
  }

  /** Parses a subnet such as {@code 10.5.0.0/16}, with a prefix of 8 to 30 bits. */
  static Optional<Subnet> parse(String cidr) {
    String[] parts = cidr.split("/", 2);
    if (parts.length < 2 || !parts[1].matches("[89]|[12]\\d|30")) {
      return Optional.empty();
    }
    int prefixLength = Integer.parseInt(parts[1]);
    return parseAddress(parts[0])
        .map(address -> address & (-1 << (32 - prefixLength)))
        .map(base -> new Subnet(base, prefixLength, base + 1));
  }

  /** Parses an IPv4 address. */
  static Optional<Integer> parseAddress(String text) {
    return InetAddresses.isInetAddress(text)
            && InetAddresses.forString(text) instanceof Inet4Address address
        ? Optional.of(InetAddresses.coerceToInteger(address))
        : Optional.empty();
  }

  /** Formats an IPv4 address. */
  public static String formatAddress(int address) {
    return InetAddresses.toAddrString(InetAddresses.fromInteger(address));
  }

  public int mask() {
    return -1 << (32 - prefixLength);
  }

  /** Returns whether a container can have {@code address}. */
  public boolean isAssignable(int address) {
    return (address & mask()) == base
        && address != base
        && address != gateway
        && address != (base | ~mask());
  }

  /** Returns the address of each service: its static one, or else the next free one. */
  public Map<String, String> assignAddresses(Collection<Service> services)
      throws EnvironmentException {
    List<Integer> reserved =
        services.stream()
            .flatMap(service -> service.network().address().stream())
            .map(StaticAddress::address)
            .toList();
    int size = ~mask() + 1;
    PrimitiveIterator.OfInt free =
        IntStream.range(0, size)
            .map(i -> base + (FIRST_NODE_OFFSET + i) % size)
            .filter(address -> isAssignable(address) && !reserved.contains(address))
            .iterator();
    Map<String, String> addresses = new LinkedHashMap<>();
    for (Service service : services) {
      Optional<StaticAddress> fixed = service.network().address();
      if (fixed.isEmpty() && !free.hasNext()) {
        throw new EnvironmentException(
            "the subnet " + this + " is too small for " + services.size() + " containers",
            "Use fewer services or replicas, or a larger subnet for the static addresses.");
      }
      addresses.put(
          service.name(),
          formatAddress(fixed.isPresent() ? fixed.get().address() : free.nextInt()));
    }
    return addresses;
  }

  @Override
  public String toString() {
    return formatAddress(base) + "/" + prefixLength;
  }
}
