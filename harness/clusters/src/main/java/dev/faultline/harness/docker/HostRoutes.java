package dev.faultline.harness.docker;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.Subnet;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The host's IPv4 routes. A cluster's subnet must not overlap one of them, or the host would lose
 * its way to a part of its LAN or VPN for as long as the cluster exists.
 */
record HostRoutes(List<Route> routes) {

  private static final int ATTEMPTS_PER_ADDRESS_RANGE = 100;

  /** A shorter prefix is a default route, or one of the halves that VPNs replace it with. */
  private static final int MIN_PREFIX_BITS = 8;

  record Route(int destination, int mask) {}

  /** Returns the routes of this machine; none if it is not Linux. */
  static HostRoutes read() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/net/route"), StandardCharsets.ISO_8859_1));
    } catch (IOException _) {
      return new HostRoutes(List.of());
    }
  }

  /** Parses the lines of /proc/net/route, of which the first is a header. */
  static HostRoutes parse(List<String> lines) {
    return new HostRoutes(
        lines.stream()
            .skip(1)
            .map(line -> line.split("\\s+"))
            .filter(fields -> fields.length > 7)
            .map(fields ->
                new Route(parseNativeOrderAddress(fields[1]), parseNativeOrderAddress(fields[7])))
            .filter(route -> Integer.bitCount(route.mask()) >= MIN_PREFIX_BITS)
            .toList());
  }

  private static int parseNativeOrderAddress(String hex) {
    int value = Integer.parseUnsignedInt(hex, 16);
    return ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? Integer.reverseBytes(value) : value;
  }

  boolean overlaps(Subnet subnet) {
    return routes.stream()
        .anyMatch(
            route -> ((route.destination() ^ subnet.base()) & route.mask() & subnet.mask()) == 0);
  }

  /**
   * Returns the first three bytes of a random /24 subnet that overlaps no route. It lies in
   * 10.128.0.0/9, outside Docker's default pools, or if that is routed in 198.18.0.0/15, which RFC
   * 2544 reserves for tests.
   */
  String freePrefix(RandomGenerator random) throws EnvironmentException {
    for (int attempt = 0; attempt < 2 * ATTEMPTS_PER_ADDRESS_RANGE; attempt++) {
      int first = attempt < ATTEMPTS_PER_ADDRESS_RANGE ? 10 : 198;
      int second = first == 10 ? random.nextInt(128, 256) : random.nextInt(18, 20);
      int third = random.nextInt(0, 256);
      String prefix = first + "." + second + "." + third;
      if (!overlaps(Subnet.of(prefix))) {
        return prefix;
      }
    }
    throw new EnvironmentException(
        "no subnet is free for the cluster: this machine has routes to 10.128.0.0/9 and"
            + " 198.18.0.0/15",
        "Check them with 'ip route', and disconnect the VPN or network that owns them.");
  }
}
