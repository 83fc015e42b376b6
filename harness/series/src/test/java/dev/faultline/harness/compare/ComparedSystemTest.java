package dev.faultline.harness.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.system.SystemOptions;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ComparedSystemTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "raft                                | | raft | | |",
        "raft:apply-twice                    | | raft | apply-twice | |",
        "zookeeper:3.9.3                     | | zookeeper:3.9.3 | | |",
        "old=etcd@/opt/etcd 3.5/etcd         | old | etcd | | /opt/etcd 3.5/etcd |",
        "new=raft@registry:5000/raft:0.2     | new | raft | | registry:5000/raft:0.2 |",
        "slow=raft --fsync-delay 100         | slow | raft | | | --fsync-delay 100",
        "b=raft:forget-vote@lib --a=b -c d@e | b | raft | forget-vote | lib | --a=b -c d@e",
        "my systems/a@b.yaml                 | | my systems/a@b.yaml | | |",
        "1.1=a=b/c.yml:bug@build/x           | 1.1 | a=b/c.yml | bug | build/x |",
      })
  void isReadAsItIsMeant(
      String text, String name, String system, String deviation, String program, String arguments) {
    assertThat(ComparedSystem.parse(text))
        .isEqualTo(
            new ComparedSystem(
                Optional.ofNullable(name),
                system,
                Optional.ofNullable(deviation),
                Optional.ofNullable(program),
                Optional.ofNullable(arguments)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "old=", ":bug", "@program", "raft:", "raft slow"})
  void anInvalidSystemNameIsRefused(String text) {
    assertThatThrownBy(() -> ComparedSystem.parse(text))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("'" + text + "' is not a valid system");
  }

  @Test
  void aNameThatAPersonChoseComesBeforeTheSystemsOwn() {
    assertThat(ComparedSystem.parse("old=etcd").displayName("etcd")).isEqualTo("old");
    assertThat(ComparedSystem.parse("zookeeper:3.9.3").displayName("zookeeper"))
        .isEqualTo("zookeeper:3.9.3");
    assertThat(ComparedSystem.parse("some/where.yaml").displayName("my-system"))
        .isEqualTo("my-system");
    assertThat(ComparedSystem.parse("raft:apply-twice").displayName("raft"))
        .isEqualTo("raft:apply-twice");
  }

  private static Scenario scenario(String system, Map<ScenarioKey<?>, String> forAll) {
    return Scenario.resolve(ComparedSystem.parse(system).applyTo(GivenOptions.ofOptions(forAll)));
  }

  @Test
  void itsOwnWordsOutrankThoseForAll() {
    Map<ScenarioKey<?>, String> forAll =
        Map.of(ClusterSettings.PROGRAM, "/opt/etcd", ClusterSettings.ARGUMENTS, "--all");

    assertThat(scenario("etcd", forAll).cluster().options().program()).contains("/opt/etcd");
    assertThat(scenario("etcd", forAll).cluster().options().arguments()).containsExactly("--all");
    SystemOptions own = scenario("etcd@/opt/new --one 1", forAll).cluster().options();
    assertThat(own.program()).contains("/opt/new");
    assertThat(own.arguments()).containsExactly("--one", "1");
  }

  @Test
  void aProgramForAllIsNotTheBundledServers() {
    Map<ScenarioKey<?>, String> forAll = Map.of(ClusterSettings.PROGRAM, "/opt/etcd");

    assertThat(scenario("raft", forAll).cluster().options().program()).isEmpty();
    assertThat(scenario("raft@" + Path.of("lib"), forAll).cluster().options().program())
        .contains("lib");
  }

  @Test
  void withDockerTheSuffixIsAnImage() {
    ClusterSettings cluster =
        scenario("etcd@etcd:v3.6", Map.of(ClusterSettings.CLUSTER, "docker")).cluster();

    assertThat(cluster.kind()).isEqualTo(ClusterKind.DOCKER);
    assertThat(cluster.options().image()).contains("etcd:v3.6");
  }
}
