package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.transport.TransportConfig.ClusterIds;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerProbeTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private TestLink link;
  private PeerTransport node;

  @BeforeEach
  void start() throws IOException {
    link = new TestLink();
    node =
        new PeerTransport(
            new TransportConfig(
                new NodeId("n1"),
                new ClusterIds(1, 2),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Map.of(),
                null,
                TransportConfig.Timing.DEFAULT,
                NodePolicy.SOUND),
            thread.next(),
            new Metrics(),
            FrameCodec.NO_MESSAGES,
            (from, message) -> {});
    link.leadTo(node.localAddress());
    node.start();
  }

  @AfterEach
  void stop() throws Exception {
    link.close();
    node.close();
    thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
  }

  @Test
  void probesALinkEndToEnd() throws IOException {
    assertThat(PeerProbe.ping(link.address(), 0, PATIENCE, null)).isPositive();
    assertThat(PeerProbe.ping(node.localAddress(), 0, PATIENCE, null)).isPositive();
    assertThat(PeerProbe.ping(link.address(), 3_000_000, PATIENCE, null)).isPositive();
  }

  @Test
  void aProbeFailsOnABrokenLink() throws IOException {
    Duration soon = Duration.ofMillis(100);
    link.stall();
    assertThatThrownBy(() -> PeerProbe.ping(link.address(), 0, soon, null))
        .isInstanceOf(SocketTimeoutException.class);
    link.cut();
    assertThatThrownBy(() -> PeerProbe.ping(link.address(), 0, PATIENCE, null))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aProbeOfAClosedPortFails() throws IOException {
    try (var nobody = new SilentPort()) {
      assertThatThrownBy(() -> PeerProbe.ping(nobody.address(), 0, PATIENCE, null))
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void aProbeFailsOnAProcessThatOnlyItsKernelAnswersFor() throws IOException {
    try (var paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var address = (InetSocketAddress) paused.getLocalSocketAddress();
      assertThatThrownBy(() -> PeerProbe.ping(address, 0, Duration.ofMillis(100), null))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }
}
