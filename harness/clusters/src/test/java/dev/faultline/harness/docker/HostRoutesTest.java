package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Addresses are written as in /proc/net/route on a little-endian machine. */
class HostRoutesTest {

  private static final String DEFAULT = "eth0 00000000 0100A8C0 0003 0 0 0 00000000 0 0 0";
  private static final String VPN_10_8 = "tun0 0000000A 00000000 0001 0 0 0 000000FF 0 0 0";
  private static final String LAN_10_128_10 = "eth0 0000800A 00000000 0001 0 0 0 0000C0FF 0 0 0";
  private static final String TEST_198_18_15 = "tun1 000012C6 00000000 0001 0 0 0 0000FEFF 0 0 0";

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void aSubnetThatTheHostRoutesIsNeverChosen() throws Exception {
    HostRoutes routes = routes(DEFAULT, LAN_10_128_10);
    for (int i = 0; i < 100; i++) {
      String[] bytes = routes.freePrefix(random).split("\\.", -1);
      assertThat(bytes[0]).isEqualTo("10");
      assertThat(Integer.parseInt(bytes[1])).isBetween(192, 255);
    }
  }

  @Test
  void theTestRangeIsUsedIfAVpnRoutesTheUsualOne() throws Exception {
    assertThat(routes(DEFAULT, VPN_10_8).freePrefix(random)).matches("198\\.1[89]\\.\\d+");
  }

  @Test
  void theRunIsRefusedIfBothRangesAreRouted() {
    assertThatThrownBy(() -> routes(VPN_10_8, TEST_198_18_15).freePrefix(random))
        .hasMessageContaining("no subnet is free");
  }

  private static HostRoutes routes(String... routes) {
    List<String> lines = new ArrayList<>(List.of("Iface Destination Gateway Flags"));
    lines.addAll(List.of(routes));
    return HostRoutes.parse(lines);
  }
}
