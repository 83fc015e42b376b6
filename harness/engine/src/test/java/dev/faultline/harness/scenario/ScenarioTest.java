package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.plan.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScenarioTest {

  @TempDir Path directory;

  @Test
  void everyWordHasADefaultThatResolves() {
    Scenario scenario = Scenario.resolve(GivenOptions.NONE);
    assertThat(scenario.cluster().nodes()).isEqualTo(5);
    assertThat(scenario.name()).isEqualTo("register");
    assertThat(scenario.faults().kinds())
        .extracting(FaultSpec::toString)
        .containsExactly("partition", "kill", "pause");
    assertThat(scenario.load().concurrency() % scenario.cluster().nodes()).isZero();
  }

  @Test
  void linksAreLeftAloneWhereTheyCannotBeCut() throws Exception {
    Path file = write("name: s\nprogram: s\npeers: direct\n");
    Map<ScenarioKey<?>, String> given = Map.of(ClusterSettings.SYSTEM, file.toString());
    assertThat(Scenario.resolve(GivenOptions.ofOptions(given)).faults().kinds())
        .extracting(FaultSpec::toString)
        .containsExactly("kill", "pause");
    GivenOptions simulated =
        GivenOptions.ofOptions(given).with(ClusterSettings.CLUSTER, "simulated");
    assertThat(Scenario.resolve(simulated).faults().kinds()).hasSize(3);
  }

  @Test
  void switchesAcceptOnlyBooleans() {
    Scenario on = Scenario.resolve(GivenOptions.ofOptions(Map.of(ClusterSettings.TLS, "true")));
    assertThat(on.cluster().tls()).isTrue();
    assertThat(on.toYaml()).contains("tls: true\n");
    assertThat(Scenario.resolve(GivenOptions.NONE).toYaml()).doesNotContain("tls");
    assertThatThrownBy(
            () -> Scenario.resolve(GivenOptions.ofOptions(Map.of(ClusterSettings.TLS, "maybe"))))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("'maybe' is not a boolean");
  }

  @Test
  void anEmptyFileIsRejected() throws Exception {
    Path file = write("# nodes: 3\n\n");
    assertThatThrownBy(() -> GivenOptions.read(file))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("the scenario file is empty");
  }

  @Test
  void aSecondDocumentIsRefusedWithItsPlace() throws Exception {
    Path file = write("nodes: 3\n---\nnodes: 5\n");
    assertThatThrownBy(() -> GivenOptions.read(file))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(":3:1")
        .hasMessageContaining("a file can contain only one scenario");
  }

  @Test
  void optionsWinOverTheFileAndTheFileOverDefaults() throws Exception {
    Path file = write("duration: 12s\nnodes: 3\nfaults: [kill, pause]\nseed: 0x2a\n");
    GivenOptions words =
        GivenOptions.read(file)
            .overlaidWith(
                GivenOptions.ofOptions(
                    Map.of(ClusterSettings.NODES, "7", LoadSettings.CONCURRENCY, "2n")));
    Scenario scenario = Scenario.resolve(words);
    assertThat(scenario.load().duration()).isEqualTo(Duration.ofSeconds(12));
    assertThat(scenario.cluster().nodes()).isEqualTo(7);
    assertThat(scenario.load().concurrency()).isEqualTo(14);
    assertThat(scenario.faults().kinds())
        .extracting(FaultSpec::toString)
        .containsExactly("kill", "pause");
    assertThat(scenario.seed()).isEqualTo(new Seed(42));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "faults: []",
        "faults:",
        "faults: ''",
        "faults: none",
        "faults: ~",
        "faults: null"
      })
  void anEmptyListOfFaultsMeansNone(String line) throws Exception {
    assertThat(Scenario.resolve(GivenOptions.read(write(line + "\n"))).faults().kinds()).isEmpty();
  }

  @Test
  void anEmptyOptionMeansNoFaultsAlthoughTheFileNamesSome() throws Exception {
    GivenOptions words =
        GivenOptions.read(write("faults: [kill]\n"))
            .overlaidWith(GivenOptions.ofOptions(Map.of(FaultSettings.FAULTS, "")));
    assertThat(Scenario.resolve(words).faults().kinds()).isEmpty();
  }

  @Test
  void aScenarioRoundTrips() throws Exception {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    ClusterSettings.DEVIATION, "leader-local-read",
                    FaultSettings.FAULTS, "none",
                    ClusterSettings.CLUSTER, "docker",
                    ClusterSettings.LINKS, "proxies",
                    ClusterSettings.IMAGE, "example.org/etcd:v3.5.16",
                    ClusterSettings.PROGRAM, "/opt/etcd 3.5/etcd",
                    ClusterSettings.ARGUMENTS, "--snapshot-count=100  -v",
                    LoadSettings.RATE, "12.5",
                    FaultSettings.PLAN, "some where/plan.json")));
    assertThat(Scenario.resolve(GivenOptions.read(write(scenario.toYaml())))).isEqualTo(scenario);
  }

  @Test
  void anInlinePlanSurvivesTheScenarioFile() throws Exception {
    FaultPlan plan =
        PlanSource.parse(
                """
                {"version": 1, "steps": [{"id": "a//b, c", "at": "1s", "for": "1s", "fault": "kill:all"}]}
                """)
            .plan();
    String yaml = Scenario.resolve(GivenOptions.NONE).withPlan(plan).toYaml();
    assertThat(Scenario.resolve(GivenOptions.read(write(yaml))).faults().plan())
        .contains(new PlanSource.Inline(plan));
  }

  @Test
  void moreArgumentsAreWordsOrAList() throws Exception {
    for (String line : new String[] {"--a 1 --b", "[--a, 1, --b]"}) {
      assertThat(
              Scenario.resolve(GivenOptions.read(write("arguments: " + line + "\n")))
                  .cluster()
                  .options()
                  .arguments())
          .containsExactly("--a", "1", "--b");
    }
  }

  @Test
  void filesThatAScenarioNamesLieBesideIt() throws Exception {
    Path file = write("system: systems/my.yaml\nplugin: [a.jar, /lib/b.jar]\n");
    Scenario scenario = Scenario.resolve(GivenOptions.read(file));
    assertThat(scenario.cluster().system())
        .isEqualTo(directory.resolve("systems/my.yaml").toString());
    assertThat(scenario.cluster().plugins())
        .containsExactly(directory.resolve("a.jar"), Path.of("/lib/b.jar"));
  }

  @Test
  void pluginOptionsAreStoredSortedByName() throws Exception {
    Path file = write("plugin: a.jar\nbatch-size: 5\nbatch: 2\n");
    assertThat(Scenario.resolve(GivenOptions.read(file)).toYaml())
        .endsWith("batch: '2'\nbatch-size: '5'\n");
  }

  @Test
  void filesThatAnOptionNamesAreSeenFromTheWorkingDirectory() throws Exception {
    Path file = write("system: systems/my.yaml\n");
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.read(file)
                .overlaidWith(GivenOptions.ofOptions(Map.of(ClusterSettings.SYSTEM, "other.yml"))));
    assertThat(scenario.cluster().system())
        .isEqualTo(Path.of("other.yml").toAbsolutePath().toString());
  }

  @Test
  void aStoredScenarioNamesItsFilesWhereverItLies() throws Exception {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(
                    ClusterSettings.SYSTEM, "some where/it's.yaml",
                    ClusterSettings.PLUGIN, "a.jar,b.jar")));
    assertThat(Scenario.resolve(GivenOptions.read(write(scenario.toYaml())))).isEqualTo(scenario);
  }

  /** YAML knows these words as well, and editors, chats and keyboards leave their traces. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "nodes: 3\nsystem: paxos\ntls: true\nfaults: [kill:leader, pause]\n",
        "Nodes: 3\nSYSTEM: PAXOS\ntls: Yes\nfaults: [Kill:Leader, PAUSE]\n",
        "nodes:\u00a03\nsystem: paxos\u00a0\n\u00a0\ntls: on\nfaults: kill:leader,\u00a0pause\n",
        "```yaml\nnodes: 3\nsystem: paxos\ntls: true\nfaults: [kill:leader, pause]\n```\n",
        "\n~~~\nnodes: 3\nsystem: paxos\ntls: true\nfaults: [kill:leader, pause]\n~~~",
        "nodes: “3”\nsystem: ‘paxos’\ntls: true\nfaults: [“kill:leader”, pause]",
        "\tnodes: 3\n\tsystem: paxos\n\ttls: true\n\tfaults:\n\t\t- kill:leader\n\t\t- pause\n",
        "nodes: 3\r\nsystem: paxos\r\ntls: true\r\nfaults: [kill:leader, pause]\r\n",
      })
  void aScenarioIsUnderstoodAsPeopleTypeIt(String text) throws Exception {
    Scenario scenario = Scenario.resolve(GivenOptions.read(write(text)));

    assertThat(scenario.cluster().nodes()).isEqualTo(3);
    assertThat(scenario.cluster().system()).isEqualTo("paxos");
    assertThat(scenario.cluster().tls()).isTrue();
    assertThat(scenario.faults().kinds()).hasToString("[kill:leader, pause]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nachtprüfung", "夜間検査", "ночная_проверка", "nightly run 2", "true"})
  void aRunMayHaveANameInAnyScript(String name) throws Exception {
    Scenario scenario = Scenario.resolve(GivenOptions.read(write("name: " + name + "\n")));

    assertThat(scenario.name()).isEqualTo(name);
    assertThat(Scenario.resolve(GivenOptions.read(write(scenario.toYaml())))).isEqualTo(scenario);
  }

  @Test
  void aQuotedNullIsAString() throws Exception {
    GivenOptions given = GivenOptions.read(write("name: 'null'\nimage: null\n"));

    assertThat(given.text(Scenario.NAME)).hasValue("null");
    assertThat(given.text(ClusterSettings.IMAGE)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nodez: 3|:1:1: unknown key 'nodez'; did you mean 'nodes'?",
        "nodes: 3\\nnodes: 4|:2:1: duplicate key 'nodes'",
        "nodes: many|:1:8: 'many' is not an integer between 1 and 9",
        "nodes: 10|:1:8: '10' is not an integer between 1 and 9",
        "nodes: 3\\nduration: 30|:2:11: '30' is not a duration",
        "duration: 0s|:1:11: 'duration' must be greater than zero",
        "values: big|:1:9: 'big' is not valid; use unique or small",
        "rate: -1|:1:7: '-1' is not a valid rate",
        "concurrency: 0n|:1:14: the number of clients must be",
        "seed: abc|:1:7: 'abc' is not a valid seed",
        "name: ../x|:1:7: '../x' is not a valid name",
        "faults: {a: b}|:1:9: 'faults' must be a value or a list",
        "- a|:1:1: a scenario must be a mapping of 'key: value' pairs",
        "nodes: [|:1:9: invalid YAML: this bracket is never closed",
        "faults: [kill\\nnodes: 3|:1:9: invalid YAML: this bracket is never closed",
        "name: \"x\\nnodes: 3|:1:7: invalid YAML: this quote is never closed",
        "faults:\\n  - kill\\n\t- pause|:3:1: invalid YAML: this line is indented with a tab",
        "name: @night|:1:7: invalid YAML: a value that starts with this character needs quotes",
        "name: a: b|:1:8: invalid YAML: unexpected ':'",
        "nodes: 3\\nkill\\n|:2:1: invalid YAML: a ':' is missing after this key",
        "faults:\\n  - kill\\n   - pause\\n  nodes: 3|:4:3: invalid YAML: unexpected text",
      })
  void errorsNameThePositionAndTheProblem(String text, String message) throws IOException {
    Path file = write(text.replace("\\n", "\n"));
    assertThatThrownBy(() -> Scenario.resolve(GivenOptions.read(file)))
        .isInstanceOf(UserError.class)
        .hasMessageStartingWith(file.toString())
        .hasMessageContaining(message);
  }

  @Test
  void anOptionIsNamedAsAnOption() {
    GivenOptions words = GivenOptions.ofOptions(Map.of(LoadSettings.DURATION, "soon"));
    assertThatThrownBy(() -> Scenario.resolve(words))
        .hasMessageStartingWith("--duration: 'soon' is not a duration");
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("scenario.yaml"), text);
  }
}
