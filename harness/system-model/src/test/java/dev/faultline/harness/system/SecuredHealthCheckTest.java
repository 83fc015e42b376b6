package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.faultline.raft.tls.CertificateAuthority;
import dev.faultline.raft.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Signs of life of nodes that speak TLS; bytes that are none of TLS are no sign. */
class SecuredHealthCheckTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** For a server that is not going to answer, however long it is waited for. */
  private static final Duration SHORT = Duration.ofMillis(500);

  private static final InetSocketAddress ANYWHERE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final SSLContext TLS = tls();

  private HttpsServer secured;
  private HttpServer plain;

  private static SSLContext tls() {
    CertificateAuthority authority =
        CertificateAuthority.create(
            "test", Instant.now().minusSeconds(60), Instant.now().plusSeconds(3_600));
    return Tls.clientContext(authority.issue("n1", List.of()), authority.certificate());
  }

  static Stream<HealthCheck> checks() {
    return Stream.of(HealthCheck.TCP.withTls(TLS), HealthCheck.http("/version").withTls(TLS));
  }

  @BeforeEach
  void listen() throws IOException {
    secured = HttpsServer.create(ANYWHERE, 0);
    secured.setHttpsConfigurator(new HttpsConfigurator(TLS));
    secured.start();
    plain = HttpServer.create(ANYWHERE, 0);
    plain.start();
  }

  @AfterEach
  void stop() {
    secured.stop(0);
    plain.stop(0);
  }

  @ParameterizedTest
  @MethodSource("checks")
  @Tag("nightly")
  void anAnswerCountsWithinTlsAlone(HealthCheck check) {
    assertThat(check.probe(secured.getAddress(), 1_000, PATIENCE)).succeedsWithin(PATIENCE);
    assertThat(check.probe(plain.getAddress(), 0, SHORT)).failsWithin(PATIENCE);
  }

  @ParameterizedTest
  @MethodSource("checks")
  void metricsStayPlain(HealthCheck check) {
    plain.createContext("/version", exchange -> exchange.sendResponseHeaders(200, -1));
    assertThat(check.check(secured.getAddress(), Optional.of(plain.getAddress()), PATIENCE))
        .succeedsWithin(PATIENCE);
  }
}
