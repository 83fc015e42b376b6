package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.driver.HttpDriver;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MultiRoleSystemTest {

  private static final String SHOP =
      """
      name: shop
      options: {mode: fast}
      roles:
        db: {system: db.yaml, options: {sync: no}, arguments: ["--for={app1.client.port}"]}
        worker: {program: sh, after: db, arguments: ["{db.clients:INDEX=NODE@PORT}", "{mode}"]}
        app:
          program: sh
          count: 2
          after: [worker]
          arguments: ["{index}/{nodes}", "{client.port}", "{db.client}", "{db.client.port}"]
      clients: app
      http: {read: "GET /{key}", write: "PUT /{key} {value}"}
      setup: [POST /init]
      """;

  @TempDir Path directory;

  private SystemDescription read(String text, String... arguments) throws IOException {
    Files.writeString(
        directory.resolve("db.yaml"),
        """
        name: db
        program: sh
        peers: addresses
        options: {sync: yes}
        run: {nodes: 2}
        arguments: ["{cluster:NODE}", "{sync}"]
        setup: [{do: "true", when: restart}]
        operations: {add: {do: POST /add}}
        rules: {sum: {ask: GET /sum, always: 0}}
        """);
    Path file = Files.writeString(directory.resolve("shop.yaml"), text);
    return SystemFile.parse(file)
        .load(Optional.empty(), List.of(arguments), getClass().getClassLoader());
  }

  /** Returns the arguments of {@code node} if the client ports are 1, 2, 3 and so on. */
  private static List<String> arguments(SystemDescription system, String node, String... ofUser)
      throws EnvironmentException {
    List<String> nodes = system.layout().nodes();
    Map<String, InetSocketAddress> all =
        Maps.toMap(nodes, name -> Loopback.at(nodes.indexOf(name) + 1));
    InetSocketAddress own = Objects.requireNonNull(all.get(node));
    SystemOptions options =
        new SystemOptions(
            Optional.empty(),
            Duration.ZERO,
            Duration.ZERO,
            Optional.empty(),
            Optional.empty(),
            List.of(ofUser));
    List<String> words =
        system
            .process(
                new NodeAddresses(node, own, own, own, own, all, Optional.empty(), "data", all),
                options)
            .words();
    return words.subList(1, words.size());
  }

  @Test
  void aClockFaultNeedsOnlyItsTargetToDeclareAClock() throws IOException {
    SystemDescription shop =
        read(
            SHOP.replace("count: 2", "count: 2\n    clock: libc")
                .replace("after: db,", "after: db, clock: served,"));
    assertThat(
            new CapabilityTable(Platform.PROCESS, LinkBackend.DIRECT, shop, false).capabilities())
        .contains(Capability.CLOCK_RATE);

    SupportedFaults real = supported(shop, ClusterKind.PROCESS);
    List<String> faults =
        List.of(
            "clock:app:offset",
            "clock:app:rate",
            "clock:worker:offset",
            "clock:worker:rate",
            "clock:db");
    assertThat(faults)
        .filteredOn(name -> real.includes(FaultSpec.parse(name)))
        .containsExactly("clock:app:offset", "clock:worker:rate");
    assertThatThrownBy(() -> real.require(FaultSpec.parse("clock:offset"), Set.of()))
        .hasMessage("clock:offset works only for app");

    SupportedFaults simulated = supported(shop, ClusterKind.SIMULATED);
    assertThat(faults).allMatch(name -> simulated.includes(FaultSpec.parse(name)));
  }

  private static SupportedFaults supported(SystemDescription system, ClusterKind kind) {
    return new SupportedFaults(
        ClusterLayout.rolesOf(system, system.layout().nodes(), kind, LinkBackend.DIRECT),
        EnumSet.allOf(Capability.class),
        List.of());
  }

  @Test
  void eachRoleSeesItsOwnPeersAndTheAddressesOfOthers() throws Exception {
    SystemDescription shop = read(SHOP);
    assertThat(arguments(shop, "db2")).containsExactly("db1,db2", "no", "--for=4");
    assertThat(arguments(shop, "worker1")).containsExactly("1=db1@1,2=db2@2", "fast");
    assertThat(arguments(shop, "app2")).containsExactly("2/2", "5", "127.0.0.1:1,127.0.0.1:2", "1");
  }

  @Test
  void theUsersArgumentsSetOptionsOfAnyRoleOrGoToTheClientRole() throws Exception {
    String[] ofUser = {"sync=always", "mode=slow", "fixed"};
    SystemDescription shop = read(SHOP, ofUser);
    assertThat(arguments(shop, "db1", ofUser)).containsExactly("db1,db2", "always", "--for=4");
    assertThat(arguments(shop, "worker1", ofUser)).endsWith("slow");
    assertThat(arguments(shop, "app1", ofUser)).hasSize(5).endsWith("fixed");
  }

  @Test
  void rolesUseThoseWhoseAddressesTheyGet() throws Exception {
    Roles roles = read(SHOP).layout();
    assertThat(roles.clientNodes()).containsExactly("app1", "app2");
    assertThat(roles.all())
        .map(role -> role.name() + role.uses())
        .containsExactly("db[app, db]", "worker[db]", "app[db]");
  }

  @Test
  void aRoleWithoutAClientPortIsAlwaysHealthy() throws Exception {
    assertThat(read(SHOP).roleOf("worker1").probes().declaredCheck().orElseThrow().isNone())
        .isTrue();
    assertThat(read(SHOP).roleOf("db1").probes().declaredCheck().orElseThrow().isNone()).isFalse();
  }

  @Test
  void tlsRequiresEveryRoleToSupportIt() throws Exception {
    String pair = "name: a\nclients: db\nroles: {db: {system: etcd}, worker: {program: sh%s}}";
    assertThat(read(pair.formatted("")).withTls(SSLContext.getDefault())).isEmpty();
    assertThat(read(pair.formatted(", tls: {}")).withTls(SSLContext.getDefault())).isPresent();
  }

  @Test
  void topLevelSetupComesAfterAllRoles() throws Exception {
    assertThat(read(SHOP).startPlan().stages(List.of()))
        .map(stage ->
            stage.role() + stage.after() + stage.setup().stream().map(SetupStep::nodes).toList())
        .containsExactly(
            "db[][[db1, db2]]", "worker[db][]", "app[worker][]", "[db, worker, app][[app1]]");
  }

  @Test
  void customOperationsAreHttpRequestsByDefault() throws Exception {
    String operations =
        "operations: {buy: {do: POST /buy}}\nrules: {paid: {ask: GET /due, always: 0}}";
    SystemDescription shop = read(SHOP.replaceFirst("http: .*", operations));
    assertThat(shop.driver()).isInstanceOf(HttpDriver.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          clients: app      | clients: ap                | 11 | unknown role 'ap'; did you mean 'app'?
          clients: app      | description: none          | 1  | 'clients' is missing
          after: db,        | after: bd,                 | 5  | unknown role 'bd'
          after: db,        | after: app,                | 9  | cycle: worker -> app -> worker
          after: db,        | after: worker,             | 5  | cycle: worker -> worker
          {db.client}       | {bd.client}                | 10 | unknown variable '{bd.client}'; did you mean 'db.client'?
          {db.client}       | {queue.address}            | 10 | the addresses of roles and nodes are {db.client},
          {db.client}       | {db.clients}               | 10 | requires a format
          {db.client}       | {worker.client}            | 5  | 'worker', which is not told where to listen
          after: db,        | rules: {a: {ask: GET /a}}, | 5  | move the rules next to 'roles'
          after: db,        | operations: {a: {}},       | 5  | 'operations' has no effect
          after: db,        | http: {cas: PUT /a},       | 5  | 'cas' has no effect
          after: db,        | jdbc: {prepare: a},        | 5  | create the tables in a 'setup' step
          count: 2          | count: 0                   | 8  | not a number of nodes between 1 and 9
          count: 2          | cuont: 2                   | 8  | unknown key 'cuont'; did you mean 'count'?
          db.yaml           | missing.yaml               | 4  | missing.yaml
          db.yaml           | shop.yaml                  | 4  | has roles or services of its own
          options: {sync: no} | options: {snyc: no}      | 4  | has no option 'snyc'
          options: {sync: no} | peers: direct            | 4  | 'peers' cannot be combined with 'system'
          worker: {program: sh, | worker: {              | 5  | needs a 'program', an 'image' or a 'system'
          worker: {         | leader: {                  | 5  | a role cannot be called 'leader'
          worker: {         | app1: {                    | 5  | 'app1' is also the name of a node
          setup: [POST /init] | program: sh              | 13 | 'program' belongs to one of the roles
          POST /init        | {sql: select 1}            | 13 | 'sql' requires a system or role with 'jdbc'
          POST /init        | {timeout: 1s}              | 13 | needs either 'do'
          POST /init        | {do: x, timeout: soon}     | 13 | soon
          POST /init        | {do: x, when: always}      | 13 | 'always' is not one of start, restart
          """)
  void mistakesAreReportedWithTheirLine(String right, String wrong, int line, String message) {
    assertThatThrownBy(() -> read(SHOP.replace(right, wrong)))
        .isInstanceOf(UserError.class)
        .hasMessageContainingAll("shop.yaml:" + line + ":", message);
  }
}
