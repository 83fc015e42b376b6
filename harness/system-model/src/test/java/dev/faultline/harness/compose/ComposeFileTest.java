package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Roles;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeFileTest {

  private static final String CLUSTER =
      """
      name: Shop
      x-store: &store
        image: store:${TAG:-latest}
        command: serve --dir "/var/lib/the store" --peers store1,store2
        expose: [7000]
        volumes: [data:/var/lib, ./conf:/etc/store:ro, /tmp/no-such-folder/1:/var/log]
        depends_on:
          init: {condition: service_completed_successfully}
        healthcheck: {test: store ping, interval: 1m30s}
        ulimits: {nofile: 1024}
      services:
        init:
          image: tools
          entrypoint: ["/bin/sh", "-c"]
          command: ["echo $$HOME"]
        store1:
          <<: *store
          environment: {NAME: one, SIZE: 3}
        store2:
          <<: *store
          environment: [NAME=two, TAG, NOWHERE]
          networks: {back: {aliases: [second]}}
          restart: on-failure:3
        client:
          image: tests
          entrypoint: ""
          depends_on: [store1, store2]
          networks: [default, back]
      networks: {back: {}}
      volumes: {data: }
      """;

  /** Images in which nothing can be seen. */
  private static final ComposeFile.Images UNSEEN = images("");

  @TempDir Path directory;

  @Test
  void servicesMatchTheirDefinitions() throws Exception {
    Files.createDirectory(directory.resolve("conf"));
    ComposeFile file = read(CLUSTER, "TAG=v2");
    assertThat(file.name()).isEqualTo("shop");
    Service first = service(file, "store1");
    assertThat(first.image().reference()).isEqualTo("store:v2");
    assertThat(first.image().clientPort()).isEqualTo(7000);
    assertThat(first.launch().words())
        .containsExactly("serve", "--dir", "/var/lib/the store", "--peers", "store1,store2");
    assertThat(first.launch().environment())
        .containsExactly(Map.entry("NAME", "one"), Map.entry("SIZE", "3"));
    assertThat(first.startsAfter()).containsExactly(Map.entry("init", Milestone.COMPLETED));
    assertThat(first.mounts())
        .extracting(mount -> mount.kind() + " " + mount.source() + " " + mount.readOnly())
        .containsExactly(
            "VOLUME data false",
            "HOST_PATH " + directory.toRealPath().resolve("conf") + " true",
            "HOST_PATH " + Path.of("/tmp").toRealPath() + "/no-such-folder/1 false");
    Service second = service(file, "store2");
    assertThat(second.launch().environment())
        .containsExactly(Map.entry("NAME", "two"), Map.entry("TAG", "v2"));
    assertThat(second.restart().restarts(1, 2)).isTrue();
    assertThat(second.restart().restarts(1, 3)).isFalse();
    assertThat(second.restart().restarts(0, 0)).isFalse();
    assertThat(service(file, "init").image().entryPoint()).containsExactly("/bin/sh", "-c");
    assertThat(service(file, "init").launch().words()).containsExactly("echo $HOME");
    assertThat(service(file, "client").image().entryPoint()).containsExactly("");
  }

  @Test
  void servicesFindThoseThatShareANetworkByAllTheirNames() throws Exception {
    ComposeFile file = read(CLUSTER);
    Map<String, String> addresses =
        Map.of(
            "init", "10.1.1.1", "store1", "10.1.1.2", "store2", "10.1.1.3", "client", "10.1.1.4");
    assertThat(service(file, "client").hostsFile(file.services().values(), addresses))
        .contains("store1:10.1.1.2", "second:10.1.1.3", "store2.shop_back:10.1.1.3");
    assertThat(service(file, "store2").hostsFile(file.services().values(), addresses))
        .contains("client:10.1.1.4", "store2:10.1.1.3")
        .noneMatch(line -> line.startsWith("store1"));
  }

  @Test
  void allServicesAreNodesExceptJobsAndThoseWithTestCommands() throws Exception {
    assertThat(read(CLUSTER).nodes(UNSEEN)).containsExactly("store1", "store2", "client");
    String flat = "services: {a: {image: one}, b: {image: one}, tests: {image: two}}";
    assertThat(read(flat).nodes(UNSEEN)).containsExactly("a", "b", "tests");
    assertThat(read(flat).nodes(images("two"))).containsExactly("a", "b");
    String follower = "services: {a: {image: one}, b: {image: one, depends_on: [a]}}";

    assertThat(read(follower).nodes(UNSEEN)).containsExactly("a", "b");
    assertThat(read(follower).nodes(images("one"))).containsExactly("a", "b");
    String mounted =
        "services: {a: {image: one}, t: {image: one, volumes: [\"/x:/opt/antithesis/test/v1/t\"]}}";
    assertThat(read(mounted).nodes(UNSEEN)).containsExactly("a");
  }

  @Test
  void aServiceWhoseCompletionIsAwaitedIsAJob() throws Exception {
    String file =
        """
        services:
          keys: {image: a}
          metrics: {image: a}
          p1: {image: a, depends_on: {keys: {condition: service_completed_successfully}}}
        """;
    assertThat(read(file).nodes(UNSEEN)).containsExactly("metrics", "p1");
  }

  @Test
  void jobsThatUseTheServersImageAreNotNodes() throws Exception {
    String file =
        """
        services:
          db: {image: a, depends_on: [db-init]}
          db-init: {image: a}
          topics: {image: a, command: create, depends_on: [db], restart: "no"}
          replica: {image: a, command: follow, depends_on: [db]}
          setup: {image: a, expose: [80]}
        """;
    assertThat(read(file).nodes(UNSEEN)).containsExactly("db", "replica", "setup");
  }

  @Test
  void replicasAreContainersThatShareTheServicesName() throws Exception {
    ComposeFile file =
        read(
            """
            name: shop
            services:
              web: {image: a, deploy: {replicas: 2}}
              off: {image: a, scale: 0}
              lb: {image: a, depends_on: [web, off]}
            """);
    assertThat(file.services().keySet()).containsExactly("web-1", "web-2", "lb");
    assertThat(service(file, "lb").startsAfter()).containsOnlyKeys("web-1", "web-2");
    assertThat(
            service(file, "lb")
                .hostsFile(file.services().values(), Map.of("web-1", "A", "web-2", "B", "lb", "C")))
        .contains("web:A", "web:B", "web-2:B", "shop-web-1:A", "shop-lb-1:C");
  }

  @Test
  void settingsWithoutEffectAreNamed() throws Exception {
    ComposeFile file =
        read(
            """
            services:
              a:
                image: a$NO_SUCH_TAG
                command: run && exit
                volumes: ['./my.conf:/etc/my.conf:z']
                logging: {driver: none}
                deploy: {placement: {}, restart_policy: {window: 1s}}
            networks: {default: {internal: true, ipam: {config: [{subnet: 10.9.0.0/16}]}}}
            """);
    assertThat(String.join("\n", file.warnings()))
        .contains(
            ":3:12: the variable NO_SUCH_TAG is not set",
            ":4:14: the command ends before '&'",
            "my.conf does not exist",
            "volumes mode 'z' (line 5)",
            "logging (line 6)",
            "deploy.placement (line 7)",
            "deploy.restart_policy.window (line 7)",
            "networks.internal (line 8)",
            "networks.ipam (line 8)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{image: a}                                                      | ''    | LIKELY",
        "{image: a}                                                      | false | UNLIKELY",
        "{image: a, volumes: ['./t:/opt/antithesis/test/v1']}            | ''    | UNLIKELY",
        "{image: a, volumes: ['./t:/opt/antithesis/test/v1']}            | true  | REQUIRED",
        "{image: a, volumes: ['./t:/opt/antithesis/test', './run.py:/r']} | ''    | LIKELY",
        "{image: a, command: echo antithesis_setup}                      | ''    | REQUIRED"
      })
  void setupCompleteIsAwaitedIfTheFileSuggestsIt(String service, String key, SetupSignal expected)
      throws Exception {
    Files.writeString(directory.resolve("run.py"), "lifecycle.setup_complete({})");
    String extension = key.isEmpty() ? "" : "\nx-faultline: {setup-complete: " + key + "}";
    SystemDescription system =
        read("services: {s: " + service + "}" + extension).system(getClass().getClassLoader());
    assertThat(projectOf(system).setupSignal(List.of("s"))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{image: a, network_mode: host} | 1:40: 'network_mode' is not supported",
        "{image: a, comand: run} | 1:26: unsupported service key 'comand'",
        "{command: run} | 'image' is missing",
        "{image: a, volumes: ['data:/data']} | the volume 'data' is not declared",
        "{image: a, networks: [back]} | the network 'back' is not declared",
        "{image: a, depends_on: [b]} | s depends on 'b', which is not a service",
        "{image: a, depends_on: [s]} | s depends on itself",
        "{image: a, deploy: {replicas: 3}, container_name: c} | cannot share a 'container_name'",
        "{image: a, deploy: {replicas: 1.5}} | not a whole number",
        "{image: a, deploy: {resources: {limits: {memroy: 1g}}}} | unknown key 'memroy'",
        "{image: a, extends: s} | s extends itself",
        "{image: a, extends: {file: no.yaml, service: s}} | no.yaml",
        "{image: a, secrets: [key]} | 'key' is not declared under the top-level 'secrets'",
        "{image: a, networks: {default: {ipv4_address: 10.0.0.2}}} | declare the subnet",
        "{image: a, networks: {default: {ipv6_address: '::2'}}} | is not supported",
        "{image: a, runtime: nvidia} | 'nvidia' is not one of runc",
        "{image: a, post_start: [{command: x}]} | 'post_start' is not supported",
        "{image: a, volumes: [{type: bind, source: ., target: /d, volume: {subpath: a}}]} | only for named",
        "{image: a, ports: [http]} | 'http' is not a valid port",
        "{image: a, ulimits: {nofile: many}} | 'many' is not a number",
        "{image: a, cap_add: [FLY]} | 'FLY' is not a known Linux capability",
        "{image: a, healthcheck: {test: x, interval: soon}} | 'soon' is not a valid duration",
        "{image: a, restart: never} | 'never' is not one of",
        "{image: a, command: 'say \"so'} | unclosed quote",
        "{image: a, volumes: ['/dev/null:/null']} | /dev/null is a socket, pipe or device",
        "{image: a, volumes: ['/:/host']} | / is a system path",
        "{image: a, volumes: ['./data:data']} | is not a valid mount",
        "{image: a, x-faultline: {host-acess: true}} | host-acess",
        "{image: a, env_file: no.env} | no.env"
      })
  void invalidSettingsAreRefusedWithTheirLocation(String service, String message) {
    assertThatThrownBy(() -> read("services: {s: " + service + "}"))
        .isInstanceOf(UserError.class)
        .hasMessageStartingWith(directory.resolve("compose.yaml") + ":1:")
        .hasMessageContaining(message);
  }

  @Test
  void anImageThatIsNamedTakesThePlaceOfAnotherTagOfIt() throws Exception {
    SystemDescription system = read(CLUSTER).system(getClass().getClassLoader());
    assertThat(projectOf(system).services(withImage("store:v3")).values())
        .extracting(service -> service.image().reference())
        .containsExactly("tools", "store:v3", "store:v3", "tests");
    assertThatThrownBy(() -> projectOf(system).services(withImage("shop:v3")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("the image 'shop'")
        .hasMessageContaining("tools, store, tests");
  }

  @Test
  void aWritableSocketIsMountedOnlyWithHostAccess() throws Exception {
    Path socket = Files.createDirectory(directory.resolve("run")).resolve("s");
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      String file = "services: {s: {image: a, volumes: ['./run/s:/s%s', './data:/data']%s}}";
      assertThatThrownBy(() -> read(file.formatted("", ""))).hasMessageContaining("host-access");
      for (String allowed :
          List.of(
              file.formatted("", ", x-faultline: {host-access: true}"),
              file.formatted(":ro", ", privileged: true"))) {
        assertThat(service(read(allowed), "s").mounts())
            .extracting(ServiceMount::kind)
            .containsExactly(ServiceMount.Kind.HOST_RESOURCE, ServiceMount.Kind.HOST_PATH);
      }
    }
  }

  @Test
  void aVolumeOnAFileServerIsRefused() {
    String file =
        """
        services: {s: {image: a, volumes: ['data:/data']}}
        volumes: {data: {driver_opts: {type: nfs, o: addr=127.0.0.1, device: ':/data'}}}
        """;
    assertThatThrownBy(() -> read(file)).hasMessageContaining("only for bind mounts");
  }

  @Test
  void anImageThatTheUserBuildsIsNeverPulled() throws Exception {
    String file = "services: {a: {build: .}, b: {image: b, pull_policy: never}, c: {image: c}}";
    assertThat(read(file).services().values())
        .extracting(Service::mayPull)
        .containsExactly(false, false, true);
    assertThatThrownBy(() -> read(file.replace("never", "Never")))
        .hasMessageContaining("unknown pull_policy");
  }

  @Test
  void servicesOfProfilesThatAreOffAreLeftOut() throws Exception {
    String text = "services: {a: {image: a}, b: {image: b, profiles: [debug]}}";
    assertThat(read(text).services()).containsOnlyKeys("a");
    assertThat(read(text, "COMPOSE_PROFILES=debug").services()).containsOnlyKeys("a", "b");
  }

  private static Service service(ComposeFile file, String name) {
    return Objects.requireNonNull(file.services().get(name));
  }

  @Test
  void theDocumentationNamesEveryKeyThatIsReadOrChangesNothing() throws Exception {
    assertThat(Files.readString(Path.of("../../docs/how-to/compose.md")))
        .contains(ComposeKeys.known().stream().map(key -> "`" + key + "`").toList());
  }

  private static SystemOptions withImage(String image) {
    return new SystemOptions(
        Optional.empty(),
        Duration.ofMillis(100),
        Duration.ofSeconds(1),
        Optional.empty(),
        Optional.of(image));
  }

  private static ComposeFile.Images images(String withCommands) {
    return service -> service.image().reference().equals(withCommands);
  }

  @Test
  void onlyTheServicesUnderClientsGetClientsAndTheirPort() throws Exception {
    SystemDescription system =
        read("""
        services:
          leader: {image: db, expose: [5432, 9187]}
          app: {image: app, scale: 2, depends_on: [leader]}
        x-faultline: {clients: app, ports: {client: 8080}}
        """)
            .system(getClass().getClassLoader());
    Roles roles = system.layoutOf(List.of("leader", "app-1", "app-2"));
    assertThat(roles.clientNodes()).containsExactly("app-1", "app-2");
    assertThat(roles.all())
        .map(role -> role.name() + role.uses())
        .containsExactly("leader-service[leader-service]", "app[app, leader-service]");
    assertThat(projectOf(system).services().values())
        .map(service -> service.image().clientPort())
        .containsExactly(5432, 8080, 8080);
    assertThat(projectOf(system).groupOf("leader").ports()).containsExactly(5432, 9187);
  }

  @Test
  void mistakesWithRolesAreExplained() {
    assertThatThrownBy(() -> read("services: {app: {image: a}}\nx-faultline: {clients: ap}"))
        .hasMessageContainingAll("compose.yaml:2:", "unknown service 'ap'; did you mean 'app'?");
    assertThatThrownBy(() -> read("services: {app: {program: a}}\nhttp: {}"))
        .hasMessageContainingAll("compose.yaml:1:", "rename 'services' to 'roles'");
  }

  private ComposeFile read(String text, String... variables) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), text);
    return ComposeFile.read(file, List.of(variables));
  }

  private static ComposeProject projectOf(SystemDescription system) {
    return system.ability(ComposeProject.class).orElseThrow();
  }
}
