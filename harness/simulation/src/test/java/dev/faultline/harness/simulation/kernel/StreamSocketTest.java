package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Poll.POLLRDHUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.nemeses.CallFault;
import dev.faultline.nemeses.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sockets answer as those of Linux do where servers tell one end of a connection from another. */
class StreamSocketTest {

  private static final int PORT = 4000;
  private static final int OVER = POLLIN | POLLOUT | POLLHUP;

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final LoopbackNetwork network =
      new LoopbackNetwork(
          scheduler,
          new SimulatedNetwork(scheduler, new SplittableRandom(1), SimulatorFaultRates.CALM),
          scheduler::nowNanos);
  private final StreamSocket listener = create("server");
  private final StreamSocket client = create("client");

  private StreamSocket create(String name) {
    return create(() -> name);
  }

  private StreamSocket create(DescriptorOwner owner) {
    return StreamSocket.create(network, owner, /* isIpv6= */ false);
  }

  @BeforeEach
  void listen() {
    assertThat(listener.bind(InetAddress.getLoopbackAddress(), PORT)).isZero();
    assertThat(listener.listen(8)).isZero();
  }

  /** Connects, and returns the end of the server. */
  private StreamSocket connect() {
    assertThat(client.connect(LoopbackNetwork.loopback(PORT))).isZero();
    scheduler.runUntilIdle();
    return Objects.requireNonNull(listener.accept());
  }

  /** See ip(7) and connect(2). */
  @Test
  void socketsFailWhenAllEphemeralPortsAreInUse() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    StreamSocket last = create("other");
    for (StreamSocket next = last; next.bind(loopback, 0) == 0; next = create("other")) {
      last = next;
    }

    assertThat(create("other").bind(loopback, 0)).isEqualTo(-Errno.EADDRINUSE);
    assertThat(create("other").listen(1)).isEqualTo(-Errno.EADDRINUSE);
    assertThat(client.connect(LoopbackNetwork.loopback(PORT))).isEqualTo(-Errno.EADDRNOTAVAIL);
    last.close();
    assertThat(client.connect(LoopbackNetwork.loopback(PORT))).isZero();
  }

  private static int write(StreamSocket socket, String text) {
    return socket.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static int read(StreamSocket socket) {
    return socket.read(ByteBuffer.allocate(100));
  }

  @Test
  void receivedDataIsReadBeforeEndOfFile() {
    StreamSocket server = connect();
    write(client, "last words");
    client.shutdown(/* input= */ false, /* output= */ true);
    scheduler.runUntilIdle();
    assertThat(server.readyEvents(POLLIN | POLLRDHUP)).isEqualTo(POLLIN | POLLRDHUP);
    assertThat(server.peek(ByteBuffer.allocate(4))).isEqualTo(4);
    assertThat(read(server)).isEqualTo(10);
    assertThat(read(server)).isZero();
    assertThat(write(server, "answer")).isEqualTo(6);
    scheduler.runUntilIdle();
    assertThat(read(client)).isEqualTo(6);
  }

  private void armFirstCall(CallFault.Effect effect, Duration delay) {
    network
        .callInjector()
        .arm(new CallFault(effect, 1, delay), Set.of(new Link("client", "server")), () -> {});
  }

  @Test
  void aCallWhoseReplyIsLostHasReachedTheServer() {
    StreamSocket server = connect();
    armFirstCall(CallFault.Effect.LOSE_REPLY, Duration.ZERO);

    write(client, "COMMIT");
    scheduler.runUntilIdle();
    assertThat(read(server)).isEqualTo(6);
    write(server, "done");
    scheduler.runUntilIdle();

    assertThat(read(client)).isEqualTo(-Errno.ECONNRESET);
  }

  @Test
  void aFailedCallNeverReachesTheServer() {
    StreamSocket server = connect();
    armFirstCall(CallFault.Effect.FAIL, Duration.ZERO);

    write(client, "COMMIT");
    scheduler.runUntilIdle();

    assertThat(List.of(read(server), read(client))).containsOnly(-Errno.ECONNRESET);
  }

  @Test
  void aSlowCallArrivesEvenAfterTheCallerHasGivenUp() {
    StreamSocket server = connect();
    armFirstCall(CallFault.Effect.DELAY, Duration.ofSeconds(2));

    write(client, "COMMIT");
    client.close();
    scheduler.runFor(Duration.ofSeconds(1));
    assertThat(read(server)).isEqualTo(-Errno.EAGAIN);
    scheduler.runUntilIdle();

    assertThat(read(server)).isEqualTo(6);
  }

  @Test
  void closingWithUnreadDataResets() {
    StreamSocket server = connect();
    write(client, "unread");
    scheduler.runUntilIdle();
    server.close();
    scheduler.runUntilIdle();
    assertThat(client.readyEvents(0)).isEqualTo(POLLERR | POLLHUP);
    assertThat(read(client)).isEqualTo(-Errno.ECONNRESET);
    assertThat(read(client)).isZero();
    assertThat(write(client, "more")).isEqualTo(-Errno.EPIPE);
  }

  @Test
  void aConnectionThatWasNeverAcceptedIsResetWithItsListener() {
    client.connect(LoopbackNetwork.loopback(PORT));
    scheduler.runUntilIdle();
    assertThat(client.isConnected()).isTrue();
    listener.close();
    scheduler.runUntilIdle();
    assertThat(read(client)).isEqualTo(-Errno.ECONNRESET);
  }

  @Test
  void aPowerLossForgetsAllConnections() {
    StreamSocket server = connect();
    network.losePower(server.owner());
    scheduler.runUntilIdle();
    assertThat(read(client)).isEqualTo(-Errno.ECONNRESET);
    StreamSocket next = create("server");
    assertThat(next.bind(InetAddress.getLoopbackAddress(), PORT)).isZero();
  }

  /** As after a crash: the port is free at once only for who says so. */
  @Test
  void theSideThatClosesFirstEntersTimeWait() {
    StreamSocket server = connect();
    listener.close();
    server.close();
    scheduler.runFor(Duration.ofSeconds(30));
    StreamSocket next = create("server");
    assertThat(next.bind(InetAddress.getLoopbackAddress(), PORT)).isEqualTo(-Errno.EADDRINUSE);
    scheduler.runFor(Duration.ofSeconds(40));
    assertThat(next.bind(InetAddress.getLoopbackAddress(), PORT)).isZero();
  }

  @Test
  void oneThatWasRefusedCanDialAgain() {
    listener.close();
    client.connect(LoopbackNetwork.loopback(PORT));
    assertThat(client.connect(LoopbackNetwork.loopback(PORT))).isEqualTo(-Errno.EALREADY);
    scheduler.runUntilIdle();
    assertThat(client.readyEvents()).isEqualTo(OVER | POLLERR | POLLRDHUP);
    assertThat(client.connect(LoopbackNetwork.loopback(PORT))).isEqualTo(-Errno.ECONNREFUSED);
    StreamSocket next = create("server");
    next.bind(InetAddress.getLoopbackAddress(), PORT);
    next.listen(1);
    assertThat(client.connect(LoopbackNetwork.loopback(PORT))).isZero();
    scheduler.runUntilIdle();
    assertThat(client.isConnected()).isTrue();
  }

  @Test
  void aSenderWaitsForItsReader() {
    StreamSocket server = connect();
    ByteBuffer much = ByteBuffer.allocate(1 << 20);
    int sent = client.write(much);
    assertThat(sent).isLessThan(1 << 20);
    assertThat(client.write(much)).isEqualTo(-Errno.EAGAIN);
    assertThat(client.readyEvents(POLLOUT)).isZero();
    scheduler.runUntilIdle();
    assertThat(read(server)).isEqualTo(100);
    assertThat(client.write(much)).isEqualTo(100);
  }

  @Test
  void thereIsNoOtherMachine() throws UnknownHostException {
    byte[] ofNobody = {(byte) 192, 0, 2, 1}; // See RFC 5737.
    var elsewhere = new InetSocketAddress(InetAddress.getByAddress(ofNobody), PORT);
    var datagrams = new UdpSocket(network, () -> "client", /* isIpv6= */ false);

    assertThat(client.connect(elsewhere)).isEqualTo(-Errno.EHOSTUNREACH);
    assertThat(datagrams.send(ByteBuffer.allocate(1), elsewhere)).isEqualTo(-Errno.EHOSTUNREACH);
  }

  @Test
  void smallBuffersAtBothEndsLimitTheUnreadData() {
    listener.setOption(Socket.SOL_SOCKET, Socket.SO_RCVBUF, 4096);
    connect();
    client.setOption(Socket.SOL_SOCKET, Socket.SO_SNDBUF, 4096);

    assertThat(client.write(ByteBuffer.allocate(1 << 20))).isEqualTo(16_384);
  }
}
