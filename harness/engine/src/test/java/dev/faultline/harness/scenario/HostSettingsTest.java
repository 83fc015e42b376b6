package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostSettingsTest {

  @TempDir Path directory;

  private static ClusterSettings cluster(String hosts) {
    return Scenario.resolve(
            GivenOptions.NONE.with(ClusterSettings.CLUSTER, "ssh").with(HostSettings.HOSTS, hosts))
        .cluster();
  }

  @Test
  void eachHostRunsANode() {
    ClusterSettings cluster = cluster("db1, root@db2,10.0.0.3");
    assertThat(cluster.hosts().hosts()).containsExactly("db1", "root@db2", "10.0.0.3");
    assertThat(cluster.nodeNames()).containsExactly("n1", "n2", "n3");
  }

  @Test
  void hostsThatAreCalledAsNodesGetTheNodesOfTheirNames() {
    assertThat(cluster("n3,n1,n2").hosts().hosts()).containsExactly("n1", "n2", "n3");
  }

  @Test
  void aFileNamesAHostALine() throws IOException {
    Path nodes = directory.resolve("nodes");
    Files.writeString(nodes, "# the rack by the window\ndb1\n\ndb2 # slow\n");
    assertThat(cluster(nodes.toString()).hosts().hosts()).isEqualTo(List.of("db1", "db2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-oX", "a$(b)", "a b"})
  void aUserThatSshCouldMisreadIsRefused(String user) {
    assertThatThrownBy(() -> Scenario.resolve(GivenOptions.NONE.with(HostSettings.USER, user)))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("is not a valid user name");
  }

  private static Scenario existing(String endpoints) {
    return Scenario.resolve(
        GivenOptions.NONE
            .with(ClusterSettings.CLUSTER, "existing")
            .with(HostSettings.ENDPOINTS, endpoints));
  }

  @Test
  void aClusterThatRunsAlreadyHasANodeAtEachEndpointAndIsLeftAlone() {
    Scenario scenario = existing("10.0.0.1:2379,localhost:2379");
    assertThat(scenario.cluster().nodes()).isEqualTo(2);
    assertThat(scenario.cluster().endpoints())
        .extracting(NodeAddresses::text)
        .containsExactly("10.0.0.1:2379", "127.0.0.1:2379");
    assertThat(scenario.faults().kinds()).isEmpty();
    assertThat(scenario.toYaml()).contains("endpoints: ['10.0.0.1:2379', '127.0.0.1:2379']");
  }

  /** A name may stand for several nodes, and nothing here looks it up. */
  @ParameterizedTest
  @ValueSource(strings = {"db1:2379", "10.0.0.1", "10.0.0.1:http", "http://10.0.0.1:2379"})
  void anEndpointIsAnAddressWithAPort(String endpoint) {
    assertThatThrownBy(() -> existing(endpoint))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("is not an IP address with a port");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "db1,db2,db1 | 'db1' is listed twice; each host runs one node",
        "-oProxyCommand=x | '-oProxyCommand=x' is not a valid host name",
        "db 1 | 'db 1' is not a valid host name",
        "root@-oX | 'root@-oX' is not a valid host name",
        "./nowhere/nodes | nowhere/nodes"
      })
  void invalidHostListsAreRefused(String hosts, String why) {
    assertThatThrownBy(() -> cluster(hosts))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(why);
  }
}
