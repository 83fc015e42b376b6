package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Socket.IPPROTO_TCP;
import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_KEEPALIVE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPCNT;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPIDLE;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_KEEPINTVL;
import static dev.faultline.harness.simulation.kernel.Socket.TCP_USER_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The expected times and errors are those of tcp(7). */
class HalfOpenConnectionsTest {

  private static final InetSocketAddress ADDRESS = LoopbackNetwork.loopback(4000);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final LoopbackNetwork network =
      new LoopbackNetwork(
          scheduler,
          new SimulatedNetwork(scheduler, new SplittableRandom(1), SimulatorFaultRates.CALM),
          scheduler::nowNanos);
  private final HalfOpenConnections fault = network.halfOpenConnections();
  private final StreamSocket listener =
      StreamSocket.create(network, () -> "n1", /* isIpv6= */ false);
  private StreamSocket caller;
  private StreamSocket accepted;

  @BeforeEach
  void connect() {
    fault.enable(List.of("n1", "n2"));
    listener.bind(ADDRESS.getAddress(), ADDRESS.getPort());
    listener.listen(8);
    caller = dialFrom("n2");
    accepted = Objects.requireNonNull(listener.accept());
  }

  private StreamSocket dialFrom(String owner) {
    StreamSocket socket = StreamSocket.create(network, () -> owner, /* isIpv6= */ false);
    socket.connect(ADDRESS);
    scheduler.runFor(Duration.ofMillis(10));
    return socket;
  }

  private void cutPower() {
    fault.powerOff("n1");
    accepted.abort();
    listener.close();
  }

  private void enableKeepalive() {
    caller.setOption(SOL_SOCKET, SO_KEEPALIVE, 1);
    caller.setOption(IPPROTO_TCP, TCP_KEEPIDLE, 10);
    caller.setOption(IPPROTO_TCP, TCP_KEEPINTVL, 3);
    caller.setOption(IPPROTO_TCP, TCP_KEEPCNT, 2);
  }

  private int readAfter(int seconds, StreamSocket socket) {
    scheduler.runFor(Duration.ofSeconds(seconds));
    return socket.read(ByteBuffer.allocate(10));
  }

  private void assertTimesOutAfter(int seconds) {
    assertThat(readAfter(seconds - 1, caller)).isEqualTo(-Errno.EAGAIN);
    assertThat(readAfter(2, caller)).isEqualTo(-Errno.ETIMEDOUT);
    assertThat(caller.write(ByteBuffer.allocate(1))).isEqualTo(-Errno.EPIPE);
  }

  @Test
  void aPeerNoticesAPowerLossOnlyWhenItSendsAfterTheReboot() {
    cutPower();
    assertThat(readAfter(60, caller)).isEqualTo(-Errno.EAGAIN);
    fault.beginRecovery();
    fault.powerOn("n1");
    assertThat(readAfter(60, caller)).isEqualTo(-Errno.EAGAIN);
    caller.write(ByteBuffer.allocate(1));
    assertThat(readAfter(1, caller)).isEqualTo(-Errno.ECONNRESET);
  }

  @Test
  void aMachineWithoutPowerRefusesNothing() {
    UdpSocket server = new UdpSocket(network, () -> "n1", /* isIpv6= */ false);
    server.bind(ADDRESS.getAddress(), ADDRESS.getPort());
    cutPower();
    server.close();
    UdpSocket datagrams = new UdpSocket(network, () -> "n2", /* isIpv6= */ false);
    datagrams.connect(ADDRESS);
    datagrams.write(ByteBuffer.allocate(1));
    StreamSocket next = dialFrom("n2");
    assertThat(readAfter(60, next)).isEqualTo(-Errno.EAGAIN);
    assertThat(datagrams.takeError()).isZero();
    fault.powerOn("n1");
    assertThat(readAfter(3, next)).isEqualTo(-Errno.ECONNREFUSED);
  }

  @Test
  void aPowerLossEndsTheRetransmissionsOfAClosedSocket() {
    network.setUnplugged("n1", true);
    caller.write(ByteBuffer.allocate(1));
    caller.close();
    fault.powerOff("n2");
    fault.powerOn("n2");
    network.setUnplugged("n1", false);
    assertThat(readAfter(60, accepted)).isEqualTo(-Errno.EAGAIN);
  }

  @Test
  void clientsAndBlockedWritersAreResetAfterTheReboot() {
    StreamSocket client = dialFrom("client");
    caller.write(ByteBuffer.allocate(1 << 20));
    scheduler.runFor(Duration.ofSeconds(1));
    cutPower();
    assertThat(List.of(readAfter(9, client), readAfter(0, caller))).containsOnly(-Errno.EAGAIN);
    fault.powerOn("n1");
    assertThat(List.of(readAfter(3, client), readAfter(0, caller))).containsOnly(-Errno.ECONNRESET);
  }

  @Test
  void keepaliveExpiresAfterItsLastProbe() {
    enableKeepalive();
    cutPower();
    assertTimesOutAfter(10 + 2 * 3);
  }

  @Test
  void keepaliveSurvivesAShorterPartition() {
    enableKeepalive();
    network.setUnplugged("n1", true);
    scheduler.runFor(Duration.ofSeconds(12));
    network.setUnplugged("n1", false);
    assertThat(readAfter(600, caller)).isEqualTo(-Errno.EAGAIN);
  }

  @Test
  void keepaliveDetectsAReboot() {
    enableKeepalive();
    cutPower();
    fault.powerOn("n1");
    assertThat(readAfter(9, caller)).isEqualTo(-Errno.EAGAIN);
    assertThat(readAfter(2, caller)).isEqualTo(-Errno.ECONNRESET);
  }

  @Test
  void recoveryDoesNotWaitTwoHoursForKeepalive() {
    caller.setOption(SOL_SOCKET, SO_KEEPALIVE, 1);
    cutPower();
    fault.beginRecovery();
    fault.powerOn("n1");
    assertThat(readAfter(1, caller)).isEqualTo(-Errno.ECONNRESET);
  }

  @Test
  void theUserTimeoutOverridesTheNumberOfProbes() {
    enableKeepalive();
    caller.setOption(IPPROTO_TCP, TCP_USER_TIMEOUT, 24_000);
    cutPower();
    assertTimesOutAfter(10 + 5 * 3);
  }

  @Test
  void dataThatHasTimedOutNeverArrives() {
    caller.setOption(IPPROTO_TCP, TCP_USER_TIMEOUT, 3_000);
    network.setUnplugged("n1", true);
    assertThat(readAfter(60, caller)).as("while idle").isEqualTo(-Errno.EAGAIN);
    caller.write(ByteBuffer.allocate(1));
    assertTimesOutAfter(3);
    network.setUnplugged("n1", false);
    assertThat(readAfter(60, accepted)).isEqualTo(-Errno.EAGAIN);
    accepted.write(ByteBuffer.allocate(1));
    assertThat(readAfter(1, accepted)).isEqualTo(-Errno.ECONNRESET);
  }

  @Test
  void retransmissionEndsAfterFifteenMinutesByDefault() {
    cutPower();
    caller.write(ByteBuffer.allocate(1));
    assertTimesOutAfter(925);
  }

  @Test
  void theUserTimeoutEndsAZeroWindowUnlessThePeerReads() {
    network.enableZeroWindowTimeouts();
    caller.setOption(IPPROTO_TCP, TCP_USER_TIMEOUT, 4_000);
    caller.write(ByteBuffer.allocate(1 << 20));
    assertThat(readAfter(3, accepted)).isPositive();
    assertThat(readAfter(60, caller)).isEqualTo(-Errno.EAGAIN);

    caller.write(ByteBuffer.allocate(1 << 20));

    assertTimesOutAfter(4);
  }
}
