package dev.faultline.harness.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which socket a connection or a datagram reaches when nodes have hosts of their own. */
class HostTest {

  private static final int PORT = 6379;
  private static final InetSocketAddress ANY = at("0.0.0.0");
  private static final InetSocketAddress LOOPBACK = at("127.0.0.1");

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final LoopbackNetwork network =
      new LoopbackNetwork(
          scheduler,
          new SimulatedNetwork(scheduler, new SplittableRandom(1), SimulatorFaultRates.CALM),
          scheduler::nowNanos);

  private static InetSocketAddress at(String address) {
    return new InetSocketAddress(InetAddresses.forString(address), PORT);
  }

  private void addHosts(boolean areForwarded) {
    for (int i = 1; i <= 3; i++) {
      network.addHost(new Host("n" + i, Host.address(i), areForwarded));
    }
  }

  private StreamSocket socket(String node) {
    return StreamSocket.create(network, () -> node, /* isIpv6= */ false);
  }

  private StreamSocket listen(String node, InetSocketAddress address) {
    StreamSocket listener = socket(node);
    assertThat(listener.bind(address.getAddress(), PORT)).isZero();
    assertThat(listener.listen(8)).isZero();
    return listener;
  }

  /** Returns the node that accepts a connection and the source address that it sees. */
  private String connect(String node, InetSocketAddress to, StreamSocket... listeners) {
    assertThat(socket(node).connect(to)).isZero();
    scheduler.runUntilIdle();
    for (StreamSocket listener : listeners) {
      StreamSocket accepted = listener.accept();
      if (accepted != null) {
        return listener.owner().name()
            + " from "
            + Objects.requireNonNull(accepted.remote()).getAddress().getHostAddress();
      }
    }
    return "refused";
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allNodesListenOnOnePort(boolean areForwarded) {
    addHosts(areForwarded);
    StreamSocket[] all = {listen("n1", ANY), listen("n2", ANY)};

    assertThat(connect("n1", at("10.0.0.2"), all)).isEqualTo("n2 from 10.0.0.1");
    assertThat(connect("client", at("10.0.0.1"), all)).isEqualTo("n1 from 127.0.0.1");
    assertThat(connect("n2", LOOPBACK, all)).isEqualTo("n2 from 127.0.0.1");
    assertThat(connect("n1", at("10.0.0.3"), all)).isEqualTo("refused");
    assertThat(socket("n1").connect(at("10.0.0.4"))).isEqualTo(-Errno.EHOSTUNREACH);
    assertThat(socket("n1").bind(ANY.getAddress(), PORT)).isEqualTo(-Errno.EADDRINUSE);
    assertThat(socket("n3").bind(Host.address(1), PORT)).isEqualTo(-Errno.EADDRNOTAVAIL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeWhoseServerIsDownDoesNotReachThatOfAnother(boolean areForwarded) {
    addHosts(areForwarded);
    listen("n1", ANY).close();

    assertThat(connect("n1", LOOPBACK, listen("n2", ANY))).isEqualTo("refused");
  }

  @Test
  void aHostThatIsCutOffCannotRefuseAConnection() {
    addHosts(false);
    network.setUnplugged("n2", true);
    StreamSocket socket = socket("n1");
    assertThat(socket.connect(at("10.0.0.2"))).isZero();
    scheduler.after(
        Duration.ofSeconds(1).toNanos(),
        () -> {
          assertThat(socket.isConnecting()).isTrue();
          network.setUnplugged("n2", false);
        });

    scheduler.runUntilIdle();

    assertThat(network.isUnplugged("n2")).isFalse();
    assertThat(socket.finishConnecting()).isEqualTo(-Errno.ECONNREFUSED);
  }

  @Test
  void onlyClientsReachTheLoopbackAddressOfASeparateHost() {
    addHosts(false);
    StreamSocket listener = listen("n1", LOOPBACK);

    assertThat(connect("client", at("10.0.0.1"), listener)).isEqualTo("n1 from 127.0.0.1");
    assertThat(connect("n2", at("10.0.0.1"), listener)).isEqualTo("refused");
    assertThat(connect("n2", LOOPBACK, listener)).isEqualTo("refused");
  }

  @Test
  void forwardedHostsReachEachOtherAtLoopbackAddresses() {
    addHosts(true);
    StreamSocket[] all = {listen("n1", LOOPBACK), listen("n2", at("127.0.0.2"))};

    assertThat(connect("n2", LOOPBACK, all)).isEqualTo("n1 from 127.0.0.1");
    assertThat(connect("n1", at("127.0.0.2"), all)).isEqualTo("n2 from 127.0.0.1");
    assertThat(connect("n3", at("10.0.0.1"), all)).isEqualTo("n1 from 10.0.0.3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n2", "client"})
  void aReplyReachesAConnectedUdpSocket(String sender) {
    addHosts(false);
    UdpSocket server = new UdpSocket(network, () -> "n1", /* isIpv6= */ false);
    UdpSocket client = new UdpSocket(network, () -> sender, /* isIpv6= */ false);
    assertThat(server.bind(ANY.getAddress(), PORT)).isZero();
    assertThat(client.connect(at("10.0.0.1"))).isZero();

    client.write(ByteBuffer.allocate(1));
    scheduler.runUntilIdle();
    server.send(ByteBuffer.allocate(2), Objects.requireNonNull(server.next(false)).from());
    scheduler.runUntilIdle();

    assertThat(client.available()).isEqualTo(2);
  }
}
