package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Nodes;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.TlsFiles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdSystemTest {

  @TempDir Path directory;

  private final EtcdSystem etcd = new EtcdSystem();

  @Test
  void peersAreDialledByNameThroughTheFront() {
    Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
    peers.put("n1", InetSocketAddress.createUnresolved("n1.test", 4001));
    peers.put("n2", InetSocketAddress.createUnresolved("n2.test", 4002));
    Launch launch =
        etcd.container(node(peers, Optional.of(loopback(1080))), SystemOptions.STANDARD);
    assertThat(launch.words())
        .contains(
            "--name=n1",
            "--initial-cluster=n1=http://n1.test:4001,n2=http://n2.test:4002",
            "--initial-advertise-peer-urls=http://n1.test:4001",
            "--listen-peer-urls=http://127.0.0.1:4001",
            "--listen-client-urls=http://127.0.0.1:3001",
            "--advertise-client-urls=http://127.0.0.1:6001",
            "--heartbeat-interval=100",
            "--election-timeout=1000");
    assertThat(launch.environment()).containsEntry("HTTP_PROXY", "socks5://127.0.0.1:1080");
  }

  /** etcd 3.3 ends at the flag, and later ones if they are told by both. */
  @Test
  void theKindOfLogIsAskedForByAVariableUnlessTheUserHasAFlagForIt() {
    NodeAddresses node = Nodes.second(Optional.empty());
    assertThat(etcd.container(node, SystemOptions.STANDARD))
        .satisfies(launch -> assertThat(launch.words()).noneMatch(word -> word.contains("logger")))
        .satisfies(launch -> assertThat(launch.environment()).containsEntry("ETCD_LOGGER", "zap"));

    SystemOptions asked =
        new SystemOptions(
            Optional.empty(),
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Optional.empty(),
            Optional.empty(),
            List.of("--logger=capnslog"));
    assertThat(etcd.container(node, asked).environment()).doesNotContainKey("ETCD_LOGGER");
  }

  @Test
  void aJoiningNodeIsGivenTheCurrentMembers() {
    NodeAddresses second = Nodes.second(Optional.empty());
    assertThat(etcd.container(second, SystemOptions.STANDARD).words())
        .contains("--initial-cluster-state=new");
    assertThat(etcd.container(second.joining(List.of("n2", "n3")), SystemOptions.STANDARD).words())
        .contains(
            "--initial-cluster-state=existing",
            "--initial-cluster=n2=http://127.0.0.1:5002,n3=http://127.0.0.1:5003");
  }

  @Test
  void aProgramOfAnotherVersionIsRefused() throws Exception {
    Path program = directory.resolve("etcd");
    Files.writeString(program, "#!/bin/sh\necho 'etcd Version: 3.5.16'\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    SystemOptions options =
        new SystemOptions(
            Optional.empty(),
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Optional.of(program.toString()),
            Optional.empty());
    assertThat(etcd.ofVersion("3.5.16").refusal(options)).isEmpty();
    assertThat(etcd.ofVersion("3.4.23").refusal(options).orElseThrow())
        .startsWith(program + " is etcd 3.5.16, not 3.4.23");
    assertThat(Systems.ofClassPath().named("etcd:3.4.23").clientRole().launcher().refusal(options))
        .isPresent();
  }

  @Test
  void demandsCertificatesWhereItSpeaksTls() throws Exception {
    Map<String, InetSocketAddress> peers =
        Map.of("n1", InetSocketAddress.createUnresolved("233.252.0.1", 4001));
    Launch launch =
        etcd.withTls(SSLContext.getDefault())
            .orElseThrow()
            .container(
                node(peers, Optional.of(loopback(1080))).withTls(TlsFiles.in("/tls")),
                SystemOptions.STANDARD);
    assertThat(launch.words())
        .contains(
            "--initial-cluster=n1=https://233.252.0.1:4001",
            "--listen-client-urls=https://127.0.0.1:3001",
            "--listen-metrics-urls=http://127.0.0.1:5001",
            "--cert-file=/tls/node.crt",
            "--client-cert-auth",
            "--peer-client-cert-auth");
    assertThat(launch.environment()).containsEntry("HTTPS_PROXY", "socks5://127.0.0.1:1080");
  }

  @Test
  void withoutAFrontNoProxyOfTheUsersComesBetween() {
    Map<String, InetSocketAddress> peers = Map.of("n1", loopback(4001));
    Launch launch = etcd.container(node(peers, Optional.empty()), SystemOptions.STANDARD);
    assertThat(launch.environment())
        .containsEntry("HTTP_PROXY", "")
        .containsEntry("http_proxy", "")
        .containsEntry("NO_PROXY", "");
  }

  @Test
  void aProgramThatIsNamedIsTaken() throws Exception {
    Path program = Files.createFile(directory.resolve("my-etcd"));
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Launch launch = etcd.process(node(), options(program.toString()));
    assertThat(launch.words().getFirst()).isEqualTo(program.toString());
  }

  @Test
  void aProgramThatIsNotThereIsAnErrorOfTheEnvironment() {
    assertThatThrownBy(() -> etcd.process(node(), options(directory + "/none")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining(directory + "/none")
        .hasMessageContaining("--program");
  }

  private static SystemOptions options(String program) {
    return new SystemOptions(
        Optional.empty(),
        Duration.ofMillis(100),
        Duration.ofSeconds(1),
        Optional.of(program),
        Optional.empty());
  }

  private static NodeAddresses node() {
    return node(Map.of("n1", loopback(4001)), Optional.empty());
  }

  private static NodeAddresses node(
      Map<String, InetSocketAddress> peers, Optional<InetSocketAddress> socks) {
    return new NodeAddresses(
        "n1",
        loopback(3001),
        loopback(4001),
        loopback(5001),
        loopback(6001),
        peers,
        socks,
        "/data");
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
