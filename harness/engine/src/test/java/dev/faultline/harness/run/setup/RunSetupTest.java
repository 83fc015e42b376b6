package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.nemeses.plan.Trigger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunSetupTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "process | partition                | PROXIES",
        "docker  | partition,kill,pause     | PACKETS",
        "docker  | partition:drop-out       | PACKETS",
        "docker  | partition:mute           | PROXIES",
        "docker  | partition,slow           | PROXIES",
        "docker  | none                     | PACKETS"
      })
  void theLinkBackendFollowsFromTheFaults(String cluster, String faults, LinkBackend expected) {
    assertThat(
            prepared(Map.of(ClusterSettings.CLUSTER, cluster, FaultSettings.FAULTS, faults))
                .links())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"10s, 9600, 200", "100ms, 0, 50"})
  void aFinalRestartEndsBeforeTheWorkload(String duration, long atMillis, long downMillis) {
    RunRequest request =
        prepared(
            Map.of(
                FaultSettings.FAULTS, "none",
                FaultSettings.FINAL_RESTART, "yes",
                LoadSettings.DURATION, duration));

    assertThat(request.plan().steps())
        .singleElement()
        .satisfies(step -> {
          assertThat(step.fault().spec()).hasToString("kill:all");
          assertThat(step.trigger()).isEqualTo(new Trigger.At(Duration.ofMillis(atMillis)));
          assertThat(step.duration()).hasMillis(downMillis);
        });
  }

  @Test
  void aSystemWithRulesIsRunWithThem(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("bank.yaml"),
            """
            name: bank
            program: sh
            peers: direct
            http: {}
            operations: {pay: {arguments: {amount: 1..5}, do: 'POST /pay {"amount": {amount}}'}}
            rules: {no-debts: {ask: GET /lowest, always: ">= 0"}}
            """);
    Map<ScenarioKey<?>, String> options =
        new HashMap<>(Map.of(ClusterSettings.SYSTEM, file.toString()));
    options.put(FaultSettings.FAULTS, "kill");
    assertThat(prepared(options).workload().functions()).containsExactly("pay", "expect");
    options.put(Scenario.key("workload").orElseThrow(), "register");
    assertThatThrownBy(() -> prepared(options)).hasMessageContaining("Supported workloads: rules");
    options.put(ClusterSettings.SYSTEM, "raft");
    options.put(Scenario.key("workload").orElseThrow(), "rules");
    assertThatThrownBy(() -> prepared(options)).hasMessageContaining("that defines 'rules'");
  }

  @ParameterizedTest
  @CsvSource({"raft, 300ms, 1s, 1500ms", "etcd, 300ms, 1s, 1500ms", "etcd, 1s, 60s, at most 50s"})
  void timesThatNoNodeWouldStartWithAreRefused(
      String system, String heartbeat, String election, String remedy) {
    assertThatThrownBy(() ->
            prepared(
                Map.of(
                    ClusterSettings.SYSTEM, system,
                    ClusterSettings.HEARTBEAT, heartbeat,
                    ClusterSettings.ELECTION, election)))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(remedy);
  }

  @Test
  void onlySystemsThatSpeakTlsAreRunWithIt(@TempDir Path directory) throws Exception {
    Path silent = directory.resolve("db.yaml");
    Files.writeString(silent, "name: db\nprogram: sh\npeers: direct\n");
    assertThat(prepared(Map.of(ClusterSettings.TLS, "true")).certificates()).isPresent();
    assertThat(prepared(Map.of()).certificates()).isEmpty();
    assertThatThrownBy(() ->
            prepared(Map.of(ClusterSettings.TLS, "true", ClusterSettings.CLUSTER, "simulated")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("simulated in process, without sockets or TLS");
    assertThatThrownBy(() ->
            prepared(
                Map.of(
                    ClusterSettings.TLS,
                    "true",
                    ClusterSettings.SYSTEM,
                    silent.toString(),
                    FaultSettings.FAULTS,
                    "kill")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("db has no TLS configuration");
  }

  @Test
  void aPlanMayComeThroughAPipe(@TempDir Path directory) throws Exception {
    Path pipe = directory.resolve("plan");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Thread.ofPlatform().daemon().start(() -> tellOnce(pipe, "{\"version\": 1, \"steps\": []}"));

    RunRequest run = prepared(Map.of(FaultSettings.PLAN, pipe.toString()));

    assertThat(run.plan().steps()).isEmpty();
  }

  /** Who reads again gets nothing. */
  private static void tellOnce(Path pipe, String text) {
    try {
      for (String rest = text; ; rest = "") {
        Files.writeString(pipe, rest, StandardOpenOption.WRITE);
      }
    } catch (IOException _) {
      // The test is over, and its directory gone.
    }
  }

  @ParameterizedTest
  @CsvSource({
    "kill, kill:one, '', false",
    "kill, member:one, '', true",
    "member, '', '', true",
    "'kill,member:one', '', members=false, false"
  })
  void nodesAreConfiguredInAdvanceForReplacement(
      String faults, String planned, String arguments, String told, @TempDir Path directory)
      throws Exception {
    Path plan = directory.resolve("plan.json");
    Files.writeString(
        plan,
        """
        {"version": 1, "steps": [
          {"id": "f1", "at": "1s", "for": "1s", "fault": "%s", "nodes": ["n1"]}]}
        """
            .formatted(planned));
    Path system = directory.resolve("db.yaml");
    Files.writeString(
        system,
        """
        name: db
        program: sh
        peers: direct
        options: {members: false}
        members: {}
        arguments: ['{members}']
        """);
    RunRequest run =
        prepared(
            Map.of(
                ClusterSettings.SYSTEM,
                system.toString(),
                ClusterSettings.ARGUMENTS,
                arguments,
                FaultSettings.FAULTS,
                faults,
                FaultSettings.PLAN,
                planned.isEmpty() ? "" : plan.toString()));
    assertThat(
            run.system()
                .process(
                    NodeProvisioning.placeholderAddresses(run.system(), List.of("n1")),
                    run.scenario().cluster().options())
                .words())
        .endsWith(told);
  }

  @Test
  void anExplicitLinkBackendIsUsed() {
    assertThat(
            prepared(Map.of(ClusterSettings.CLUSTER, "docker", ClusterSettings.LINKS, "proxies"))
                .links())
        .isEqualTo(LinkBackend.PROXIES);
  }

  @Test
  void aFaultThatTheLinksCannotShowIsRefusedWithWhatTheyCan() {
    assertThatThrownBy(() ->
            prepared(
                Map.of(
                    ClusterSettings.CLUSTER, "docker",
                    ClusterSettings.LINKS, "packets",
                    FaultSettings.FAULTS, "slow")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("slow")
        .hasMessageContaining("delay messages")
        .hasMessageContaining("partition:drop-out");
  }

  @Test
  void leaseWorkloadsRefuseClockRateFaults() {
    for (String workload : new String[] {"lock", "election", "discovery"}) {
      assertThatThrownBy(() ->
              prepared(
                  Map.of(
                      Scenario.key("workload").orElseThrow(),
                      workload,
                      FaultSettings.FAULTS,
                      "clock:rate")))
          .isInstanceOf(UserError.class)
          .hasMessageContaining("'" + workload + "' relies on leases");
    }
  }

  @Test
  void processesHaveNoPacketFilter() {
    assertThatThrownBy(() -> prepared(Map.of(ClusterSettings.LINKS, "packets")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("'packets'")
        .hasMessageContaining("proxies");
  }

  @Test
  void faultsThatNoOneKindOfLinkCanShowTogetherAreRefused() {
    assertThatThrownBy(() ->
            prepared(
                Map.of(
                    ClusterSettings.CLUSTER, "docker",
                    FaultSettings.FAULTS, "slow,partition:drop-in")))
        .isInstanceOf(UserError.class);
  }

  private static RunRequest prepared(Map<ScenarioKey<?>, String> words) {
    Map<ScenarioKey<?>, String> all = new HashMap<>();
    all.put(Scenario.SEED, "0x1");
    all.putAll(words);
    Scenario scenario = Scenario.resolve(GivenOptions.ofOptions(all));
    try (RunSetup preparation = RunSetup.of(scenario, Path.of("runs"), List.of())) {
      return preparation.request();
    }
  }
}
