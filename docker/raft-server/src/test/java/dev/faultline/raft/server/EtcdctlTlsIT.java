package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.tls.CertificateAuthority;
import dev.faultline.raft.tls.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server that demands certificates, asked by etcd's own command line. */
@Timeout(120)
@Tag("nightly")
class EtcdctlTlsIT {

  private final CertificateAuthority authority =
      CertificateAuthority.create(
          "test", Instant.now().minusSeconds(60), Instant.now().plus(Duration.ofHours(1)));

  @TempDir Path directory;

  private @Nullable ServerProcess server;

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void servesOnlyClientsWithACertificate() throws Exception {
    Etcdctl.assumeIsThere();
    String authorityFile = write("ca.crt", Identity.pem(authority.certificate()));
    Identity node = authority.issue("n1", List.of(InetAddress.getLoopbackAddress()));
    Identity client = authority.issue("client", List.of());
    ServerProcess started =
        ServerProcess.start(
            List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client=https://127.0.0.1:0",
                "--listen-peer=127.0.0.1:0",
                "--cert-file=" + write("n1.crt", node.certificatePem()),
                "--key-file=" + write("n1.key", node.keyPem()),
                "--client-cert-auth",
                "--trusted-ca-file=" + authorityFile,
                "--exit-with-stdin"));
    server = started;
    List<String> anybody =
        List.of("--endpoints=https://" + started.awaitReady(), "--cacert=" + authorityFile);
    List<String> known = new ArrayList<>(anybody);
    known.add("--cert=" + write("client.crt", client.certificatePem()));
    known.add("--key=" + write("client.key", client.keyPem()));

    Etcdctl etcdctl = new Etcdctl(known);
    assertThat(etcdctl.succeed("", "put", "greeting", "hello")).isEqualTo("OK\n");
    assertThat(etcdctl.succeed("", "get", "greeting")).isEqualTo("greeting\nhello\n");
    assertThat(etcdctl.succeed("", "member", "list")).contains("https://127.0.0.1:0");
    assertThat(new Etcdctl(anybody).run("", "get", "greeting", "--command-timeout=2s").exitCode())
        .isNotZero();
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }
}
