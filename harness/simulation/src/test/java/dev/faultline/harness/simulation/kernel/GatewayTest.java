package dev.faultline.harness.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayTest {
  private static final InetAddress GATEWAY = Host.address(99);
  private static final InetSocketAddress SERVER = new InetSocketAddress(Host.address(1), 4000);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final LoopbackNetwork network =
      new LoopbackNetwork(
          scheduler,
          new SimulatedNetwork(scheduler, new SplittableRandom(1), SimulatorFaultRates.CALM),
          scheduler::nowNanos);

  @BeforeEach
  void addContainer() {
    network.addHost(new Host("db", SERVER.getAddress(), /* isForwarded= */ false));
    network.setGateway(GATEWAY, List.of("db"));
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0, true", "127.0.0.1, false"})
  void aClientDoesNotReachTheLoopbackAddressOfAContainer(String address, boolean connects) {
    StreamSocket server = StreamSocket.create(network, () -> "db", /* isIpv6= */ false);
    server.bind(InetAddresses.forString(address), SERVER.getPort());
    server.listen(1);
    StreamSocket client = StreamSocket.create(network, () -> "client", /* isIpv6= */ false);

    client.connect(SERVER);
    scheduler.runFor(Duration.ofSeconds(1));

    assertThat(client.isConnected()).isEqualTo(connects);
    assertThat(client.local().getAddress()).isEqualTo(GATEWAY);
  }

  @Test
  void aDatagramToTheGatewayReachesTheClient() {
    UdpSocket client = new UdpSocket(network, () -> "client", /* isIpv6= */ false);
    client.connect(SERVER);
    UdpSocket server = new UdpSocket(network, () -> "db", /* isIpv6= */ false);
    server.bind(SERVER.getAddress(), SERVER.getPort());
    server.connect(new InetSocketAddress(GATEWAY, client.local().getPort()));

    server.write(ByteBuffer.allocate(3));
    scheduler.runFor(Duration.ofSeconds(1));

    assertThat(client.read(ByteBuffer.allocate(9))).isEqualTo(3);
  }
}
