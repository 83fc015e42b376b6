package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.tls.CertificateAuthority;
import dev.faultline.raft.tls.Identity;
import dev.faultline.raft.tls.Tls;
import dev.faultline.raft.tls.Tls.TlsSettings;
import dev.faultline.raft.tls.TlsFile;
import dev.faultline.raft.transport.PeerAcceptor.ConnectionWarnings;
import dev.faultline.raft.transport.TransportConfig.ClusterIds;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Peers that speak TLS with one another, and those that they turn away. */
@Timeout(120)
class PeerTlsTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  private final Instant now = Instant.now();
  private final CertificateAuthority authority = authority();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
  private final Queue<Message> at2 = new ConcurrentLinkedQueue<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger warnings = (Logger) LoggerFactory.getLogger(ConnectionWarnings.class);

  @TempDir Path directory;

  private PeerTransport n2;

  private CertificateAuthority authority() {
    return CertificateAuthority.create("test", now.minusSeconds(60), now.plusSeconds(3_600));
  }

  @BeforeEach
  void start() throws IOException {
    log.start();
    warnings.addAppender(log);
    n2 = transport(N2, Map.of(N1, new InetSocketAddress(HERE, 1)), tls("n2", authority));
    n2.start();
  }

  @AfterEach
  void stop() throws Exception {
    warnings.detachAppender(log);
    for (AutoCloseable resource : resources) {
      resource.close();
    }
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
  }

  @Test
  void carriesMessages() throws IOException {
    awaitTrafficFrom(transport(N1, Map.of(N2, n2.localAddress()), tls("n1", authority)));
  }

  @Test
  void rejectsUntrustedPeersAndWarnsOnce() throws IOException {
    // Trusts whom n2 trusts, but shows a certificate that somebody else has signed.
    Tls stranger = tls("stranger", authority, authority().issue("n1", List.of(HERE)));
    PeerTransport refused = transport(N1, Map.of(N2, n2.localAddress()), stranger);
    refused.start();
    await().atMost(PATIENCE).until(() -> !log.list.isEmpty());
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() ->
              ping(Tls.clientContext(authority().issue("x", List.of()), authority.certificate())))
          .isInstanceOf(IOException.class);
    }
    assertThat(log.list).hasSize(1);
    assertThat(log.list.getFirst().getFormattedMessage())
        .contains("refused: its certificate is not accepted: ");
    assertThat(at2).isEmpty();

    refused.close();
    awaitTrafficFrom(transport(N1, Map.of(N2, n2.localAddress()), tls("n1", authority)));
  }

  @Test
  void answersProbesThatShowACertificate() throws IOException {
    SSLContext known =
        Tls.clientContext(authority.issue("probe", List.of()), authority.certificate());
    assertThat(ping(known)).isPositive();
    assertThatThrownBy(() -> ping(null)).isInstanceOf(IOException.class);
    await().atMost(PATIENCE).until(() -> !log.list.isEmpty());
    assertThat(log.list.getFirst().getFormattedMessage()).contains("it does not speak TLS");
  }

  @Test
  void turnsAwayWhoShowsNoCertificate() throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("authority", authority.certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext nobody = SSLContext.getInstance("TLS");
    nobody.init(null, trust.getTrustManagers(), null);

    assertThatThrownBy(() -> ping(nobody)).isInstanceOf(IOException.class);
    await().atMost(PATIENCE).until(() -> !log.list.isEmpty());
    assertThat(log.list.getFirst().getFormattedMessage())
        .contains("refused: it shows no certificate");
  }

  private long ping(@Nullable SSLContext tls) throws IOException {
    return PeerProbe.ping(n2.localAddress(), 0, PATIENCE, tls);
  }

  private void awaitTrafficFrom(PeerTransport n1) {
    n1.start();
    await()
        .atMost(PATIENCE)
        .until(() -> {
          n1.send(N2, new RaftMessage.AppendRequest(1, 0, 0, List.of(), 0, 7));
          return !at2.isEmpty();
        });
  }

  private Tls tls(String name, CertificateAuthority trusted) throws IOException {
    return tls(name, trusted, trusted.issue(name, List.of(HERE)));
  }

  private Tls tls(String name, CertificateAuthority trusted, Identity identity) throws IOException {
    TlsFile authorities = file("ca", Identity.pem(trusted.certificate()));
    return Tls.open(
        new TlsSettings(
            file(name + ".crt", identity.certificatePem()),
            file(name + ".key", identity.keyPem()),
            authorities,
            true),
        now);
  }

  private TlsFile file(String name, String text) throws IOException {
    return new TlsFile("--" + name, Files.writeString(directory.resolve(name), text));
  }

  private PeerTransport transport(NodeId self, Map<NodeId, InetSocketAddress> peers, Tls tls)
      throws IOException {
    PeerTransport transport =
        new PeerTransport(
            new TransportConfig(
                self,
                new ClusterIds(1, 2),
                new InetSocketAddress(HERE, 0),
                peers,
                tls,
                TransportConfig.Timing.DEFAULT,
                NodePolicy.SOUND),
            threads.next(),
            new Metrics(),
            new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND)::readMessage,
            (from, message) -> at2.add(message));
    resources.push(transport);
    return transport;
  }
}
