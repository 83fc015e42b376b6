package dev.faultline.raft.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import dev.faultline.raft.tls.Tls.TlsSettings;
import dev.faultline.raft.tls.TlsFile.TlsFileException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files as people have them, and what they are told of those that cannot be used. */
class TlsTest {

  private static final Instant NOW = Instant.parse("2030-06-15T12:00:00Z");
  private static final Duration DAY = Duration.ofDays(1);

  private final CertificateAuthority authority =
      CertificateAuthority.create("test", NOW.minus(DAY), NOW.plus(DAY));

  @TempDir Path directory;

  private TlsFile certificate;
  private TlsFile key;

  @BeforeEach
  void writeFiles() throws IOException {
    certificate = new TlsFile("--cert-file", directory.resolve("server.crt"));
    key = new TlsFile("--key-file", directory.resolve("server.key"));
    write(authority.issue("n1", List.of(InetAddress.getLoopbackAddress())));
  }

  private void write(Identity identity) throws IOException {
    Files.writeString(certificate.path(), identity.certificatePem());
    Files.writeString(key.path(), identity.keyPem());
  }

  @ParameterizedTest
  @CsvSource({"rsa.crt,rsa-pkcs1.key", "ec.crt,ec-sec1.key", "ed25519.crt,ed25519-pkcs8.key"})
  void readsWhatOpensslWrites(String certificateName, String keyName) throws Exception {
    certificate = new TlsFile("--cert-file", resource(certificateName));
    key = new TlsFile("--key-file", resource(keyName));
    assertThat(open(NOW).serverEngine().getNeedClientAuth()).isTrue();
  }

  @Test
  void signsWhatTheJdkAccepts() throws Exception {
    Identity node = authority.issue("n1", List.of(InetAddresses.forString("10.1.2.3")));
    node.chain().getFirst().verify(authority.certificate().getPublicKey());
    assertThat(node.chain().getFirst().getSubjectAlternativeNames())
        .containsExactly(List.of(7, "10.1.2.3"));
    assertThat(node.chain().getFirst().getNotAfter()).isEqualTo(NOW.plus(DAY));
    assertThat(authority.certificate().getBasicConstraints()).isNotNegative();
  }

  @Test
  void signsForTimesAfter2050() {
    Instant late = Instant.parse("2063-04-05T00:00:00Z");
    assertThat(CertificateAuthority.create("late", NOW, late).certificate().getNotAfter())
        .isEqualTo(late);
  }

  @Test
  void refusesACertificateOutsideOfItsTime() {
    assertThatThrownBy(() -> open(NOW.plus(DAY).plusSeconds(1)))
        .isInstanceOf(TlsFileException.class)
        .hasMessage(
            certificate
                + ": expired at 2030-06-16T12:00:00Z; renew it, or look at this machine's clock");
    assertThatThrownBy(() -> open(NOW.minus(DAY).minusSeconds(1)))
        .hasMessageContaining(": not valid before 2030-06-14T12:00:00Z");
  }

  @Test
  void refusesTheKeyOfAnotherCertificate() throws IOException {
    Files.writeString(key.path(), authority.issue("n2", List.of()).keyPem());
    assertThatThrownBy(() -> open(NOW))
        .hasMessage(key + ": not the key of the certificate in " + certificate);
    Files.copy(resource("rsa-pkcs1.key"), key.path().resolveSibling("rsa.key"));
    key = new TlsFile("--key-file", directory.resolve("rsa.key"));
    assertThatThrownBy(() -> open(NOW))
        .hasMessage(key + ": no key of the kind that its certificate has, EC");
  }

  @Test
  void refusesFilesThatHoldSomethingElse() throws IOException {
    TlsFile missing = new TlsFile("--cert-file", directory.resolve("missing"));
    TlsFile right = certificate;
    certificate = missing;
    assertThatThrownBy(() -> open(NOW)).hasMessage(missing + ": there is no such file");
    certificate = key;
    assertThatThrownBy(() -> open(NOW)).hasMessageContaining("no certificate in it");
    certificate = right;
    key = right;
    assertThatThrownBy(() -> open(NOW)).hasMessageContaining("no private key in it");
    certificate = new TlsFile("--cert-file", resource("rsa.crt"));
    key = new TlsFile("--key-file", resource("rsa-encrypted.key"));
    assertThatThrownBy(() -> open(NOW)).hasMessageContaining("encrypted; write the key without");
    certificate = new TlsFile("--cert-file", resource("dsa.crt"));
    key = new TlsFile("--key-file", resource("rsa-pkcs1.key"));
    assertThatThrownBy(() -> open(NOW)).hasMessageContaining("no key of the kind");
  }

  @Test
  void shakesHandsWithItself() throws Exception {
    TlsFile trusted = new TlsFile("--trusted-ca-file", directory.resolve("ca.crt"));
    Instant now = Instant.now();
    CertificateAuthority current =
        CertificateAuthority.create("now", now.minus(DAY), now.plus(DAY));
    write(current.issue("n1", List.of()));
    Files.writeString(trusted.path(), Identity.pem(current.certificate()));
    Tls tls = Tls.open(new TlsSettings(certificate, key, trusted, true), now);
    SSLEngine dialler = tls.clientEngine("127.0.0.1", 1);
    SSLEngine unchecked = tls.context().createSSLEngine("n1", 1);
    unchecked.setUseClientMode(true);

    Tls.handshake(unchecked, tls.serverEngine());
    assertThat(unchecked.getSession().getPeerCertificates()).hasSize(1);
    assertThatThrownBy(() -> Tls.handshake(dialler, tls.serverEngine()))
        .hasCauseInstanceOf(SSLException.class); // Its certificate does not name the address.
  }

  @Test
  void takesUpRenewedFiles() throws Exception {
    Tls tls = open(NOW);
    assertThat(tls.renew(NOW)).isFalse();
    Identity next = authority.issue("n1", List.of());
    Files.writeString(certificate.path(), next.certificatePem());
    assertThatThrownBy(() -> tls.renew(NOW)).hasMessageContaining("not the key");
    Files.writeString(key.path(), next.keyPem());
    assertThat(tls.renew(NOW)).isTrue();
    assertThat(tls.renew(NOW)).isFalse();
  }

  private Tls open(Instant now) throws TlsFileException {
    return Tls.open(new TlsSettings(certificate, key, null, true), now);
  }

  private static Path resource(String name) {
    return Path.of("src/test/resources/dev/faultline/raft/tls", name);
  }
}
