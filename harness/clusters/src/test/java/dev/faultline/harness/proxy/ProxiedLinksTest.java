package dev.faultline.harness.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.system.file.EtcdSystem;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.machine.PeerNames;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ProxiedLinksTest {

  /** Nodes may pass requests on to one another's ports for clients, or have a database. */
  @Test
  void aJavaProgramReachesWhatIsNoPeer(@TempDir Path directory) throws Exception {
    SystemDescription system =
        SystemFile.read(
            Files.writeString(directory.resolve("db.yaml"), "name: db\nprogram: sh\npeers: java\n"),
            ProxiedLinksTest.class.getClassLoader());
    InetAddress here = InetAddress.getLoopbackAddress();
    try (ServerSocket peer = new ServerSocket(0, 1, here);
        ServerSocket other = new ServerSocket(0, 1, here);
        ClusterLinks links =
            ProxiedLinks.create(
                system.clientRole(),
                Map.of("n1", (InetSocketAddress) peer.getLocalSocketAddress()),
                Map.of(),
                "127.0.0.1",
                7);
        Socket client =
            new Socket(new Proxy(Proxy.Type.SOCKS, links.socksProxyOf("n1").orElseThrow()))) {
      client.connect(other.getLocalSocketAddress());
      client.getOutputStream().write(42);
      try (Socket accepted = other.accept()) {
        assertThat(accepted.getInputStream().read()).isEqualTo(42);
      }
    }
  }

  /** Whoever dials a peer by its name arrives at the proxy of that link, at the peer's own port. */
  @Test
  void aNameLeadsIntoAProxy(@TempDir Path directory) throws Exception {
    assumeTrue(OS.LINUX.isCurrentOs(), "other systems have one loopback address");
    SystemDescription system =
        SystemFile.read(
            Files.writeString(
                directory.resolve("db.yaml"), "name: db\nprogram: sh\npeers: names\n"),
            ProxiedLinksTest.class.getClassLoader());
    InetAddress here = InetAddress.getLoopbackAddress();
    try (ServerSocket first = new ServerSocket(0, 1, here);
        ServerSocket second = new ServerSocket(0, 1, here)) {
      Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
      peers.put("n1", (InetSocketAddress) first.getLocalSocketAddress());
      peers.put("n2", (InetSocketAddress) second.getLocalSocketAddress());
      try (ClusterLinks links =
          ProxiedLinks.create(system.clientRole(), peers, Map.of(), "127.0.0.1", 7)) {
        int port = second.getLocalPort();
        assertThat(links.peerAddressesFor("n1"))
            .containsEntry("n2", InetSocketAddress.createUnresolved("n2", port));
        try (Socket client = new Socket(PeerNames.address(List.of("n1", "n2"), "n1", "n2"), port)) {
          client.getOutputStream().write(42);
          try (Socket accepted = second.accept()) {
            assertThat(accepted.getInputStream().read()).isEqualTo(42);
          }
        }
      }
    }
  }

  /** A name would be looked up by some releases of etcd, which end when nobody knows it. */
  @Test
  void nodesBehindASocksProxyGetAddressesInsteadOfNames() throws IOException {
    Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
    peers.put("n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 4001));
    peers.put("n2", new InetSocketAddress(InetAddress.getLoopbackAddress(), 4002));
    try (ClusterLinks links =
        ProxiedLinks.create(
            SystemAdapter.describe(new EtcdSystem()).clientRole(),
            peers,
            Map.of(),
            "127.0.0.1",
            7)) {
      assertThat(links.peerAddressesFor("n1")).isEqualTo(links.peerAddressesFor("n2")).hasSize(2);
      for (InetSocketAddress address : links.peerAddressesFor("n1").values()) {
        InetAddress literal = InetAddresses.forString(address.getHostString());
        assertThat(literal.isLoopbackAddress())
            .as("%s, for which Go uses no proxy", literal)
            .isFalse();
        assertThat(literal.isMulticastAddress()).as("%s, which TCP cannot reach", literal).isTrue();
      }
    }
  }
}
