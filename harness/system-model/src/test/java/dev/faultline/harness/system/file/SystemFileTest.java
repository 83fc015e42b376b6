package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Nodes;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemFileTest {

  private static final String LEAST = "name: db\nprogram: sh\npeers: addresses\n";

  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void readsEveryKey() throws Exception {
    SystemDescription system =
        read(
            """
            name: mydb
            description: a database
            image: example.org/mydb:1.4
            entry-point: [/bin/mydb, serve]
            data: /var/lib/mydb
            program: [sh, -c]
            ports: {client: 7000, peer: 7001, metrics: 7002}
            peers: socks
            arguments:
              - --id={index}
              - "{node}"
            environment:
              ALL_PROXY: "{socks:socks5://ADDRESS}"
              LISTEN: "{peer}"
              WORKERS: 4
              EMPTY: ""
            health: /ready
            peer-health: /version
            api: etcd-v3
            """);
    assertThat(system.name()).isEqualTo("mydb");
    assertThat(system.info().description()).isEqualTo("a database");
    assertThat(system.clientRole().network().peerRouting()).isEqualTo(PeerRouting.SOCKS);
    assertThat(system.clientRole().network().servesMetrics()).isTrue();
    assertThat(system.has(StatusReporting.class)).isTrue();
    ContainerImage image = system.image(SystemOptions.STANDARD).orElseThrow();
    assertThat(image.reference()).isEqualTo("example.org/mydb:1.4");
    assertThat(image.recipe()).isEmpty();
    assertThat(image.entryPoint()).containsExactly("/bin/mydb", "serve");
    assertThat(image.clientPort()).isEqualTo(7000);
    assertThat(image.peerPort()).isEqualTo(7001);
    assertThat(image.metricsPort()).isEqualTo(7002);
    assertThat(image.dataDirectory()).isEqualTo("/var/lib/mydb");

    NodeAddresses node = Nodes.second(Optional.of(Nodes.at(6000)));
    Launch container = system.container(node, SystemOptions.STANDARD);
    assertThat(container.words()).containsExactly("--id=2", "n2");
    assertThat(container.environment())
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                "ALL_PROXY", "socks5://127.0.0.1:6000",
                "LISTEN", "127.0.0.1:4002",
                "WORKERS", "4",
                "EMPTY", ""));
    Launch process = system.process(node, SystemOptions.STANDARD);
    assertThat(process.words().getFirst()).endsWith("/sh");
    assertThat(process.words().subList(1, 4)).containsExactly("-c", "--id=2", "n2");
  }

  @Test
  void theExampleOfTheReadmeIsUnderstood() throws Exception {
    String page = Files.readString(Path.of("../../README.md"));
    String example = page.split("```yaml\n", 2)[1].split("```", 2)[0];
    assertThat(example.lines()).hasSizeLessThanOrEqualTo(10);
    assertThat(read(example).name()).isEqualTo("store");
  }

  @Test
  void anArgumentCanSetAnOptionOfTheFile() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"),
            LEAST + "options: {level: high}\narguments: ['{level}']\n");
    SystemOptions given =
        new SystemOptions(
            Optional.empty(),
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Optional.empty(),
            Optional.empty(),
            List.of("level=low", "--more"));
    SystemDescription system =
        SystemFile.parse(file)
            .load(Optional.empty(), given.arguments(), SystemFileTest.class.getClassLoader());
    assertThat(system.container(Nodes.second(Optional.empty()), given).words())
        .containsExactly("low", "--more");
    assertThat(read(Files.readString(file)).process(Nodes.second(Optional.empty()), given).words())
        .endsWith("high", "--more");
  }

  @Test
  void javaDialsThroughItsProxyUnasked() throws Exception {
    SystemDescription system = read(LEAST.replace("addresses", "java") + "ports: {quorum: 2888}\n");
    assertThat(
            system
                .process(Nodes.second(Optional.of(Nodes.at(6000))), SystemOptions.STANDARD)
                .environment())
        .containsEntry(
            "JAVA_TOOL_OPTIONS",
            " -DsocksProxyHost=127.0.0.1 -DsocksProxyPort=6000 -DsocksNonProxyHosts=");
  }

  @Test
  void javaNodesGetAHostsFileForTheirPeers() throws Exception {
    SystemDescription system =
        read(LEAST.replace("addresses", "names") + "ports: {quorum: 2888}\n");
    NodeAddresses node = Nodes.secondByNames();
    assertThat(system.process(node, SystemOptions.STANDARD).environment())
        .as("quoted, for a directory may have blanks in its name")
        .containsEntry("JAVA_TOOL_OPTIONS", " \"-Djdk.net.hosts.file=/data/n2/hosts\"");
    String hosts = system.files(node, SystemOptions.STANDARD).get("hosts");
    assertThat(hosts).startsWith("127.0.0.1 localhost\n127.1.2.1 n1\n127.0.0.1 n2\n127.1.2.3 n3\n");
    Path machine = Path.of("/proc/sys/kernel/hostname");
    if (Files.exists(machine)) {
      assertThat(hosts)
          .as("a program may look up its own host")
          .contains(Files.readString(machine));
    }
  }

  @Test
  void anOptionMayBeEmpty() throws Exception {
    SystemDescription system = read(LEAST + "options: {more: ''}\narguments: ['a{more}b']\n");
    assertThat(system.process(Nodes.second(Optional.empty()), SystemOptions.STANDARD).words())
        .endsWith("ab");
  }

  @Test
  void aFileCanConfigureTheListenAddressBehindAProxy() throws Exception {
    SystemDescription system =
        read(
            """
            name: db
            program: sh
            peers: socks
            environment: {ALL_PROXY: "{socks:socks5://ADDRESS}"}
            files: {db.cfg: "listen={peer}"}
            """);
    assertThat(system.clientRole().network().peerRouting()).isEqualTo(PeerRouting.SOCKS);
  }

  @Test
  void aNodeFindsItsFilesAndFurtherPorts() throws Exception {
    SystemDescription system =
        read(
            """
            name: db
            program: sh
            peers: direct
            version: 2
            ports: {election: 3888}
            arguments: ["{version}", "{election.port}"]
            files:
              id: "{index}"
              join.json: '[ {others:"HOST:ELECTION"} ]'
              conf/db.cfg: |
                port={client.port}
                {cluster:server.INDEX=HOST:PORT:ELECTION}
            """);
    assertThat(system.clientRole().network().extraPorts())
        .containsExactly(Map.entry("election", 3888));
    NodeAddresses node =
        Nodes.second(Optional.empty())
            .withMorePorts(Map.of("election", Map.of("n1", 7001, "n2", 7002, "n3", 7003)));
    assertThat(system.process(node, SystemOptions.STANDARD).words()).endsWith("2", "7002");
    assertThat(system.files(node, SystemOptions.STANDARD))
        .containsExactly(
            Map.entry("id", "2"),
            Map.entry("join.json", "[ \"127.0.0.1:7001\",\"127.0.0.1:7003\" ]"),
            Map.entry(
                "conf/db.cfg",
                """
                port=4001
                server.1=127.0.0.1:5001:7001
                server.2=127.0.0.1:5002:7002
                server.3=127.0.0.1:5003:7003
                """));
  }

  @Test
  void tlsAddsArgumentsAndEnvironment() throws Exception {
    SystemDescription plain =
        read(
            LEAST
                + """
                arguments: ["{scheme}://{client}", "{cluster:SCHEME://ADDRESS}"]
                tls:
                  arguments: ["--cert={tls.certificate}", "--ca={tls.authority}"]
                  environment: {KEY: "{tls.key}"}
                """);
    NodeAddresses node = Nodes.second(Optional.empty());
    assertThat(plain.process(node, SystemOptions.STANDARD).words().subList(1, 3))
        .containsExactly(
            "http://127.0.0.1:4001",
            "http://127.0.0.1:5001,http://127.0.0.1:5002,http://127.0.0.1:5003");
    Launch secured =
        plain
            .withTls(SSLContext.getDefault())
            .orElseThrow()
            .process(node.withTls(TlsFiles.in("/c")), SystemOptions.STANDARD);
    assertThat(secured.words())
        .contains("https://127.0.0.1:4001", "--cert=/c/node.crt", "--ca=/c/ca.crt");
    assertThat(secured.environment()).containsEntry("KEY", "/c/node.key");
  }

  @Test
  void filesForTlsHaveTheirPlace() throws Exception {
    assertThat(read(LEAST).withTls(SSLContext.getDefault())).isEmpty();
    assertThatThrownBy(() -> read(LEAST + "arguments: ['{tls.key}']\n"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("under 'tls'");
  }

  @Test
  void omittedKeysHaveDefaults() throws Exception {
    SystemDescription system = read(LEAST + "image: db\n");
    ContainerImage image = system.image(SystemOptions.STANDARD).orElseThrow();
    assertThat(image.clientPort()).isEqualTo(2379);
    assertThat(image.peerPort()).isEqualTo(2380);
    assertThat(image.dataDirectory()).isEqualTo("/data");
    assertThat(image.entryPoint()).isEmpty();
    assertThat(system.clientRole().network().servesMetrics()).isFalse();
    assertThat(system.info().description()).contains("system.yaml");
  }

  @Test
  void theCommandLineNamesAnotherImage() throws Exception {
    SystemDescription system = read(LEAST + "image: db:1\nports: {client: 7000}\n");
    ContainerImage image = system.image(named(Optional.empty(), Optional.of("db:2"))).orElseThrow();
    assertThat(image.reference()).isEqualTo("db:2");
    assertThat(image.clientPort()).isEqualTo(7000);
  }

  @Test
  void membersAreChangedByCommands() throws Exception {
    Path list = Files.writeString(directory.resolve("members"), "id=1\nid=2\nid=3\n");
    SystemDescription system =
        read(
            LEAST
                + """
                arguments: ["{cluster:INDEX}"]
                members:
                  arguments: [--joins]
                  list: [cat, "{here}/members"]
                  listed: id={index}
                  remove: [sed, -i, "/id={index}/d", "{here}/members"]
                  promote: [sh, -c, "echo id={index} by {through} >>{here}/members"]
                """);
    NodeAddresses second = Nodes.second(Optional.empty());
    assertThat(system.container(second, SystemOptions.STANDARD).words()).containsExactly("1,2,3");
    assertThat(
            system.container(second.joining(List.of("n2", "n3")), SystemOptions.STANDARD).words())
        .containsExactly("2,3", "--joins");

    assertThat(system.abilityOfAnyRole(MembershipChanges.class).isPresent()).isTrue();
    try (Membership members =
        system
            .ability(MembershipChanges.class)
            .orElseThrow()
            .connect(Map.of("n2", Nodes.at(6001)), Map.of("n2", second))) {
      assertThat(members.members("n2")).succeedsWithin(SOON).isEqualTo(Map.of("n2", true));
      assertThat(members.remove("n2", "n2")).succeedsWithin(SOON);
      assertThat(list).hasContent("id=1\nid=3");
      assertThat(members.members("n2")).succeedsWithin(SOON).isEqualTo(Map.of());
      assertThat(members.add("n2", "n2")).succeedsWithin(SOON);
      assertThat(members.members("n2")).succeedsWithin(SOON).isEqualTo(Map.of("n2", false));
      assertThat(members.promote("n2", "n2")).succeedsWithin(SOON);
      assertThat(list).hasContent("id=1\nid=3\nid=2 by 127.0.0.1:6001");
      assertThat(members.members("n2")).succeedsWithin(SOON).isEqualTo(Map.of("n2", true));
      Files.delete(list);
      assertThat(members.members("n2"))
          .failsWithin(SOON)
          .withThrowableThat()
          .withMessageContaining("cat " + list + "' failed with exit code 1: ");
    }
  }

  @Test
  void aProgramWithASlashIsSeenFromTheFile() throws Exception {
    Path program = Files.writeString(directory.resolve("mydb"), "#!/bin/sh\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    SystemDescription system = read("name: db\nprogram: ./mydb\npeers: addresses\n");
    Path started = Path.of(launched(system).words().getFirst());
    assertThat(started).isAbsolute().hasSameBinaryContentAs(program);
  }

  @Test
  void theWordsOfAProgramHaveVariablesToo() throws Exception {
    SystemDescription system =
        read(
            """
            name: db
            program: [sh, "{here}/run.sh", "{node}", "f() { echo ${data} '{{.ID}}'; }"]
            options: {java: no}
            peers: direct
            """);
    assertThat(launched(system).words())
        .endsWith(directory + "/run.sh", "n2", "f() { echo ${data} '{{.ID}}'; }");
    assertThat(launched(read("name: db\nprogram: ['{java}', A.java]\npeers: direct\n")).words())
        .containsExactly(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "A.java");
  }

  @Test
  void aSystemCanLeaveItsClientsToATest() throws Exception {
    SystemDescription system = read(LEAST + "api: none\n");
    assertThat(system.has(StatusReporting.class)).isFalse();
    assertThat(system.driver().adviceOnStart()).isEmpty();
    assertThatThrownBy(() -> system.clients(Map.of(), Duration.ofSeconds(1)))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("'api: none' in " + directory);
  }

  @Test
  void theApiDefaultsToEtcdWithAHint() throws Exception {
    assertThat(read(LEAST).driver().adviceOnStart()).contains("'api: none'");
    assertThat(read(LEAST + "api: etcd-v3\n").driver().adviceOnStart()).isEmpty();
  }

  @Test
  void aProgramThatIsNotThereIsNamed() throws Exception {
    SystemDescription system = read("name: db\nprogram: ./no-such\npeers: addresses\n");
    assertThatThrownBy(() -> launched(system))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("program not found or not executable: " + directory)
        .hasMessageContaining("--program");
    SystemDescription imageOnly = read("name: db\nimage: db\npeers: addresses\n");
    assertThatThrownBy(() -> launched(imageOnly))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("has no 'program'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nmae: db|:1:1: unknown key 'nmae'; did you mean 'name'?",
        "name: db\\nname: db2|:2:1: duplicate key 'name'",
        "- a|:1:1: a system must be a mapping of 'key: value' pairs",
        "''|:1:1: 'name' is missing",
        "name: a b|:1:7: 'a b' is not a valid system name",
        "name: [a]|:1:7: 'name' must be a single value here",
        "name: db\\nprogram: {java}|:2:10: 'program' must be a single value here; put quotes around a value that starts with"
            + " {",
        "name: db|:1:1: a system needs an 'image' or a 'program', or both",
        "name: db\\nprogram: sh|:1:1: 'peers' is missing: specify how nodes connect",
        "name: db\\nprogram: sh\\npeers: adresses|:3:8: 'adresses' is not one of addresses, socks,"
            + " java, names, direct; did you mean 'addresses'?",
        "name: db\\nprogram: sh\\npeers: socks|:1:1: 'peers: socks' requires passing the proxy",
        "name: db\\nprogram: sh\\npeers: socks\\narguments: ['{socks:ADDRESS}']|:1:1: 'peers:"
            + " socks' requires passing the listen address",
        "LEAST:arguments: ['{socks:ADDRESS}']|:4:13: '{socks}' requires 'peers: socks'",
        "LEAST:arguments:\\n  - a\\n  - b {nod}|:6:5: in 'b {nod}': unknown variable '{nod}'",
        "LEAST:arguments: ['{metrics}']|:4:13: '{metrics}' requires a 'metrics' entry under 'ports'",
        "name: db\\npeers: direct\\nprogram: [sh, '{heer}/a']|:3:15: in '{heer}/a': unknown"
            + " variable '{heer}'; did you mean 'here'?",
        "LEAST:arguments: [[a]]|:4:13: 'arguments' must be a single value here",
        "LEAST:environment: [a]|:4:14: 'environment' must be a mapping of 'key: value' pairs",
        "LEAST:environment:\\n  A: '{nodez}'|:5:6: in '{nodez}': unknown variable",
        "LEAST:clock: lib|:4:8: 'lib' is not one of unknown, kernel, libc, monotonic, served; did you"
            + " mean 'libc'?",
        "LEAST:simulated-as: linx|:4:15: 'linx' is not one of java, linux, image; did you mean 'linux'?",
        "LEAST:ports: {election: 1}|:1:1: with 'peers: addresses' or 'peers: socks', network faults",
        "LEAST:arguments: ['{version}']|requires 'version' in this file",
        "LEAST:arguments: ['{driver}']|requires a Java source file as 'client' in this file",
        "LEAST:libraries: [zookeeper]|:4:13: 'zookeeper' is not a Maven coordinate; use GROUP",
        "LEAST:ports: {clients: 1}|:4:9: unknown key 'clients'; did you mean 'client'?",
        "LEAST:ports: {client: 0}|:4:17: '0' is not a port number between 1 and 65535",
        "LEAST:image: x\\nports: {peer: 65536}|:5:15: '65536' is not a port number",
        "LEAST:health: ready|:4:9: 'ready' is not a valid health check",
        "LEAST:api: etcd-v2|:4:6: 'etcd-v2' is not one of etcd-v3, http, jdbc, none; did you mean"
            + " 'etcd-v3'?",
        "LEAST:api: etcd-v3\\nclient: x.Y|:5:9: 'client' cannot be combined with 'api'",
        "LEAST:client: x.Y|:4:9: the class x.Y is not on the class path; add its JAR file",
        "LEAST:client: java.lang.String|:4:9: the class java.lang.String does not implement",
        "LEAST:client: dev.faultline.harness.system.file.SystemFileTest$Broken|constructor threw"
            + " java.lang.IllegalStateException: no license",
        "LEAST:client: dev.faultline.harness.system.file.SystemFileTest$Needy|has no public no-argument constructor",
        "LEAST:client: dev.faultline.harness.system.file.SystemFileTest$Abstract|it must be"
            + " public and not abstract",
        "LEAST:members: {list: [a], listed: b}|and 'remove' must be specified together",
        "LEAST:members: {list: [a], remove: [b]}|is missing: give the text that 'list' prints",
        "LEAST:client: dev.faultline.harness.system.file.SystemFileTest$Silent\\nmembers: {}|cannot change the membership",
        "name: [|invalid YAML",
      })
  void saysWhereAndWhatIsWrong(String text, String message) {
    assertThatThrownBy(() -> read(text.replace("LEAST:", LEAST).replace("\\n", "\n")))
        .isInstanceOf(UserError.class)
        .hasMessageStartingWith(directory.resolve("system.yaml") + ":")
        .hasMessageContaining(message);
  }

  @Test
  void aClientClassIsCreatedOnceAndReportsNoStatusByDefault() throws Exception {
    SystemDescription system =
        read(LEAST + "client: dev.faultline.harness.system.file.SystemFileTest$Silent\n");
    assertThat(system.has(StatusReporting.class)).isFalse();
    assertThatThrownBy(() -> system.driver().statusProbe(Map.of()))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(() -> system.clients(Map.of(), Duration.ofSeconds(1)))
        .hasMessage("asked the driver");
  }

  @Test
  void aClientClassCanTakeItsOptionsWhenItIsMade() throws Exception {
    String client = "client: dev.faultline.harness.system.file.SystemFileTest$Chosen\n";
    SystemDescription system = read(LEAST + "options: {level: high}\n" + client);
    assertThatThrownBy(() -> system.clients(Map.of(), Duration.ofSeconds(1)))
        .hasMessage("asked with {level=high}");
  }

  private SystemDescription read(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("system.yaml"), text);
    return SystemFile.read(file, getClass().getClassLoader());
  }

  private static Launch launched(SystemDescription system) throws EnvironmentException {
    return system.process(Nodes.second(Optional.empty()), SystemOptions.STANDARD);
  }

  private static SystemOptions named(Optional<String> program, Optional<String> image) {
    return new SystemOptions(
        Optional.empty(), Duration.ofMillis(100), Duration.ofSeconds(1), program, image);
  }

  /** The smallest driver. */
  public static class Silent implements SystemDriver {
    @Override
    public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      throw new IllegalStateException("asked the driver");
    }
  }

  /** One whose constructor takes options. */
  public record Chosen(Map<String, String> options) implements SystemDriver {
    @Override
    public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      throw new IllegalStateException("asked with " + options);
    }
  }

  /** One whose constructor threw. */
  public static final class Broken extends Silent {
    public Broken() {
      throw new IllegalStateException("no license");
    }
  }

  /** One whose constructor has a parameter. */
  public static final class Needy extends Silent {
    public Needy(String need) {
      throw new IllegalStateException(need);
    }
  }

  /** One that is abstract. */
  public abstract static class Abstract extends Silent {}
}
