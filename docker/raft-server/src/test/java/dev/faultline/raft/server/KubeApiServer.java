package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A kube-apiserver process and its client. Its port is fixed, so it needs a network namespace. */
final class KubeApiServer implements AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private final String token = UUID.randomUUID().toString();
  private final Path directory;
  private final Process process;

  KubeApiServer(Path directory, String etcdServers) throws IOException, GeneralSecurityException {
    this.directory = directory;
    Path key = Files.writeString(directory.resolve("accounts.key"), newPrivateKey());
    Path tokens =
        Files.writeString(directory.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
    process =
        new ProcessBuilder(
                "kube-apiserver",
                "--etcd-servers=" + etcdServers,
                "--watch-cache=false", // Otherwise the cache could hide lost objects.
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none", // The other types reject a loopback address.
                "--cert-dir=" + directory,
                "--token-auth-file=" + tokens,
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key,
                "--service-account-issuer=https://localhost",
                "--service-cluster-ip-range=10.0.0.0/24")
            .inheritIO()
            .start();
  }

  private static String newPrivateKey() throws GeneralSecurityException {
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    return "-----BEGIN PRIVATE KEY-----\n"
        + Base64.getMimeEncoder().encodeToString(key)
        + "\n-----END PRIVATE KEY-----\n";
  }

  /** Waits until a GET of the path succeeds. */
  void awaitOk(String path) {
    await()
        .atMost(START_TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .failFast("kube-apiserver has exited", () -> !process.isAlive())
        .ignoreExceptions()
        .untilAsserted(() -> expect(200, "GET", path, ""));
  }

  /** Sends a request, checks the response's status, and returns its body. */
  String expect(int status, String method, String path, String json) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:6443" + path))
            .timeout(REQUEST_TIMEOUT)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build();
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(trustGeneratedCertificate()).build()) {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode())
          .as("%s %s: %s", method, path, response.body())
          .isEqualTo(status);
      return response.body();
    }
  }

  private SSLContext trustGeneratedCertificate() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream pem = Files.newInputStream(directory.resolve("apiserver.crt"))) {
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
