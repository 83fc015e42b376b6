package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.compose.Subnet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PodTest {

  @Test
  void aPortThatIsPublishedIsReachedOnThisMachine() {
    assertThat(pod(Map.of(2379, 20_001)).externalAddress(2379))
        .isEqualTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), 20_001));
  }

  @Test
  void anyOtherIsReachedAtTheContainersOwnAddress() {
    assertThat(pod(Map.of()).externalAddress(2379))
        .isEqualTo(new InetSocketAddress(InetAddresses.forString("10.200.1.11"), 2379));
  }

  private static Pod pod(Map<Integer, Integer> published) {
    return new Pod(
        PacketFilterTest.noEngine(),
        new ClusterNetwork("a-network", Subnet.of("10.200.1")),
        "a-pod",
        "10.200.1.11",
        published,
        2379,
        List.of());
  }
}
