package dev.faultline.raft.tls;

import dev.faultline.raft.tls.TlsFile.TlsFileException;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

public final class Tls {

  private static final Logger log = LoggerFactory.getLogger(Tls.class);

  private final TlsSettings settings;
  private final AdvancedTlsX509KeyManager keyManager = new AdvancedTlsX509KeyManager();
  private final SSLContext context;
  private volatile Identity identity;

  private Tls(TlsSettings settings, Identity identity, @Nullable List<X509Certificate> trusted) {
    this.settings = settings;
    this.identity = identity;
    installIdentity(identity, keyManager);
    this.context = context(keyManager, trusted, null);
  }

  private static void installIdentity(Identity next, AdvancedTlsX509KeyManager keyManager) {
    keyManager.updateIdentityCredentials(next.chain().toArray(X509Certificate[]::new), next.key());
  }

  /**
   * Reads and validates the files in {@code settings}. An exception names the unusable file and how
   * to fix it.
   */
  public static Tls open(TlsSettings settings, Instant now) throws TlsFileException {
    Identity identity = Identity.read(settings.certificate(), settings.key(), now);
    TlsFile authorities = settings.authorities();
    List<X509Certificate> trusted = null;
    if (authorities != null) {
      trusted = Identity.certificates(authorities);
      if (trusted.size() == 1) {
        Identity.requireWithinValidityPeriod(trusted.getFirst(), authorities, now);
      }
    }
    return new Tls(settings, identity, trusted);
  }

  /**
   * Warms up TLS with an in-memory handshake against itself. The first handshake in a JVM takes
   * half a second, mostly for class loading. Doing it before the node starts serving avoids
   * blocking the thread that also runs elections.
   */
  public void warmUp() {
    SSLEngine client = context.createSSLEngine("rehearsal", 0);
    client.setUseClientMode(true);
    try {
      handshake(client, serverEngine());
    } catch (Exception e) {
      // Not an error: only its peers need to trust its certificate.
      log.debug("{} does not trust itself", this, e);
    }
  }

  static void handshake(SSLEngine client, SSLEngine server) {
    var clientChannel = new EmbeddedChannel(new SslHandler(client));
    var serverChannel = new EmbeddedChannel(new SslHandler(server));
    try {
      while (forward(clientChannel, serverChannel) || forward(serverChannel, clientChannel)) {}
    } finally { // Release any unsent alert, or Netty warns of a leak.
      clientChannel.releaseOutbound();
      serverChannel.releaseOutbound();
    }
  }

  /** Delivers one outbound buffer, and returns whether there was one. */
  private static boolean forward(EmbeddedChannel from, EmbeddedChannel to) {
    Object bytes = from.readOutbound();
    if (bytes != null) {
      to.writeInbound(bytes);
    }
    return bytes != null;
  }

  public static SSLContext clientContext(Identity identity, X509Certificate authority) {
    return clientContext(identity, authority, new SecureRandom());
  }

  /** Returns a client's context whose handshakes take their nonces and keys from {@code random}. */
  public static SSLContext clientContext(
      Identity identity, X509Certificate authority, SecureRandom random) {
    var keyManager = new AdvancedTlsX509KeyManager();
    installIdentity(identity, keyManager);
    return context(keyManager, List.of(authority), random);
  }

  private static SSLContext context(
      KeyManager keyManager,
      @Nullable List<X509Certificate> trusted,
      @Nullable SecureRandom random) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {keyManager}, trusted == null ? null : trustManagers(trusted), random);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  private static TrustManager[] trustManagers(List<X509Certificate> trusted)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate authority : trusted) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }

  public boolean requiresClientAuth() {
    return settings.requiresClientAuth();
  }

  public SSLContext context() {
    return context;
  }

  public SSLEngine serverEngine() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(requiresClientAuth());
    return engine;
  }

  /** Returns a client-side engine for a connection to {@code host}, with host name verification. */
  public SSLEngine clientEngine(String host, int port) {
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** Reloads the certificate and key files, and returns whether the certificate changed. */
  boolean renew(Instant now) throws TlsFileException {
    Identity next = Identity.read(settings.certificate(), settings.key(), now);
    if (next.chain().equals(identity.chain())) {
      return false;
    }
    identity = next;
    installIdentity(next, keyManager);
    return true;
  }

  @Override
  public String toString() {
    return settings.certificate().toString();
  }

  /**
   * The TLS files and settings of one endpoint.
   *
   * @param certificate the file with the endpoint's certificate, followed by any intermediate
   *     certificates
   * @param authorities the file with the trusted CA certificates, or null for the JDK's defaults
   * @param requiresClientAuth whether clients must present a certificate
   */
  public record TlsSettings(
      TlsFile certificate,
      TlsFile key,
      @Nullable TlsFile authorities,
      boolean requiresClientAuth) {}
}
