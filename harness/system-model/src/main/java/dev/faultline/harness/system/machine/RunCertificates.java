package dev.faultline.harness.system.machine;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.raft.tls.CertificateAuthority;
import dev.faultline.raft.tls.Identity;
import dev.faultline.raft.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;

/**
 * The TLS certificates of one run: a certificate authority whose key is never written to disk, the
 * harness's client certificate, and the node certificates, which are issued once the nodes'
 * addresses are known. Thread-safe.
 */
public final class RunCertificates {

  /**
   * The extra validity before and after the run. Runs may take longer than planned, and generated
   * clock faults shift clocks by up to five days.
   */
  private static final Duration MARGIN = Duration.ofDays(7);

  private final CertificateAuthority authority;
  private final Identity client;
  private final SSLContext context;

  private RunCertificates(CertificateAuthority authority, Identity client) {
    this.authority = authority;
    this.client = client;
    this.context = Tls.clientContext(client, authority.certificate());
  }

  /**
   * Creates the certificates for a run that begins at {@code now}. They expire one week after the
   * run.
   */
  public static RunCertificates create(Instant now, Duration runDuration) {
    CertificateAuthority authority =
        CertificateAuthority.create(
            "Faultline, for one run", now.minus(MARGIN), now.plus(runDuration).plus(MARGIN));
    return new RunCertificates(authority, authority.issue("client", List.of()));
  }

  /**
   * Creates the certificates for simulated runs. They depend only on the nodes' names and
   * addresses, so their keys are not secret. They are valid both in virtual and in real time.
   *
   * <p>The client's key is an Ed25519 key, because the JDK ignores a TLS context's generator when
   * it signs a handshake with ECDSA or RSA.
   */
  public static RunCertificates forSimulation() {
    CertificateAuthority authority =
        CertificateAuthority.create(
            "Faultline, for simulations",
            Instant.parse("2000-01-01T00:00:00Z"),
            Instant.parse("2199-01-01T00:00:00Z"),
            subject -> new SeededRandom(new Random(subject.hashCode())));
    return new RunCertificates(authority, authority.issueEd25519("client"));
  }

  /** Returns the TLS context for the harness's clients and probes. */
  public SSLContext client() {
    return context;
  }

  /**
   * Returns a new TLS context for the clients of one simulated run. It has no cached sessions, and
   * takes its randomness from {@code random}.
   */
  public SSLContext client(RandomGenerator random) {
    return Tls.clientContext(client, authority.certificate(), new SeededRandom(random));
  }

  /**
   * Writes the client certificate, its key and the authority's certificate, so that users can query
   * a node manually.
   */
  public void writeClient(Path directory) throws IOException {
    Files.createDirectories(directory);
    writeAuthority(TlsFiles.in(directory.toString()));
    TlsFiles files = clientFilesIn(directory);
    Files.writeString(Path.of(files.certificate()), client.certificatePem());
    Files.writeString(Path.of(files.key()), client.keyPem());
  }

  /** Returns the files that {@link #writeClient} creates in {@code directory}. */
  public static TlsFiles clientFilesIn(Path directory) {
    String path = directory.toAbsolutePath().toString();
    return new TlsFiles(path + "/client.crt", path + "/client.key", TlsFiles.in(path).authority());
  }

  /** Writes the {@linkplain TlsFiles files} of {@code node} into {@code directory}. */
  public void writeNode(Path directory, NodeAddresses node) throws IOException {
    Identity identity = authority.issue(node.node(), dialled(node));
    Files.createDirectories(directory);
    TlsFiles files = TlsFiles.in(directory.toString());
    writeAuthority(files);
    Files.writeString(Path.of(files.certificate()), identity.certificatePem());
    Files.writeString(Path.of(files.key()), identity.keyPem());
  }

  private void writeAuthority(TlsFiles files) throws IOException {
    Files.writeString(Path.of(files.authority()), Identity.pem(authority.certificate()));
  }

  /**
   * Returns the addresses that the node's certificate must cover. They include the addresses at
   * which it reaches other nodes, since proxies run there. Proxies also connect from those
   * addresses, and etcd checks a peer's source address against its certificate.
   */
  private static Set<InetAddress> dialled(NodeAddresses node) {
    Collection<InetSocketAddress> known = new ArrayList<>(node.peers().values());
    known.addAll(node.clients().values());
    known.add(node.advertisedClient());
    node.socks().ifPresent(known::add);
    Set<InetAddress> hosts = new LinkedHashSet<>();
    hosts.add(Loopback.ADDRESS);
    for (InetSocketAddress address : known) {
      hosts.add(
          address.isUnresolved()
              ? InetAddresses.forString(address.getHostString())
              : address.getAddress());
    }
    return hosts;
  }
}
