package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.deviation.RaftDeviation;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.transport.TransportConfig.ClusterIds;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerLinkTest {

  private static final NodeId PEER = new NodeId("n2");

  /** Tells whether another connection is planned after one that worked has broken. */
  private static boolean dialsAgain(NodePolicy policy) {
    InetSocketAddress unused = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var config =
        new TransportConfig(
            new NodeId("n1"),
            new ClusterIds(1, 1),
            unused,
            Map.of(PEER, unused),
            null,
            TransportConfig.Timing.DEFAULT,
            policy);
    var connection = new EmbeddedChannel();
    connection.freezeTime();
    Metrics metrics = new Metrics();
    var link =
        new PeerLink(
            config,
            PEER,
            connection.eventLoop(),
            metrics.histogram("round_trips", "", Map.of(), new double[] {1}),
            metrics.counter("dropped", ""));
    link.onConnected(connection);
    link.onDisconnected("it broke", false);
    return connection.runScheduledPendingTasks() > 0; // Else there is none.
  }

  @Test
  void aBrokenConnectionIsMadeAgainButWithADeviation() {
    assertThat(dialsAgain(NodePolicy.SOUND)).isTrue();
    assertThat(dialsAgain(RaftDeviation.DIAL_ONCE)).isFalse();
  }
}
