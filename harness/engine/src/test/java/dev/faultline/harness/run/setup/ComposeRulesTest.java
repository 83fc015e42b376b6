package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.driver.HttpDriver;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeRulesTest {

  private static final String FILE =
      """
      services:
        db: {image: db}
        app: {image: app, expose: [80], depends_on: [db]}
      x-faultline:
        clients: app
        roles: {db: {ports: {client: 81}}}
        operations: {charge: {do: POST /charges}}
        rules: {paid: {role: db, ask: GET /due, always: 0}}
      """;

  @TempDir Path directory;

  private RunSetup prepare(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), text);
    return RunSetup.of(
        Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString())));
  }

  @Test
  void rulesImplyHttpAndCanQueryAnotherService() throws IOException {
    try (RunSetup setup = prepare(FILE)) {
      SystemDescription system = setup.request().system();
      assertThat(system.driver()).isInstanceOf(HttpDriver.class);
      assertThat(system.ability(RoleQueries.class).orElseThrow().targets()).containsOnlyKeys("db");
      assertThat(setup.request().images()).map(ContainerImage::clientPort).containsExactly(81, 80);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          role: db     | role: bd           | unknown role 'bd'
          roles: {db   | roles: {bd         | unknown service 'bd'
          clients: app | clients: [app, db] | 'db' gets clients
          ports:       | files:             | unknown key 'files'
          {client: 81} | {}                 | 'db', whose port is unknown
          GET /due     | select 1           | give it a 'jdbc' with a 'url' under 'roles'
          roles: {db: {ports: {client: 81}}} | roles: {db: {jdbc: {}}} | 'url' is missing
          """)
  void mistakesAreReportedBeforeAnythingStarts(String right, String wrong, String message) {
    assertThatThrownBy(() -> prepare(FILE.replace(right, wrong)))
        .isInstanceOf(UserError.class)
        .hasMessageContainingAll("compose.yaml:", message);
  }

  @Test
  void aQueriedServiceMustBeANode() {
    assertThatThrownBy(() -> prepare(FILE + "  run: {services: [app]}"))
        .hasMessageContainingAll("'db', which is not a node", "kill:app");
  }

  @Test
  void aRequestForProcessesNamesTheAlternatives() {
    assertThatThrownBy(() -> prepare(FILE + "  run: {cluster: process}"))
        .hasMessageContainingAll("--cluster docker", "--cluster simulated");
  }

  @Test
  void everyReplicaOfAnotherServiceIsQueriedAndCompared() throws IOException {
    String replica = "http: {replica: {request: GET /replica, position: /at, data: /hash}}, ";
    try (RunSetup setup =
        prepare(
            FILE.replace("image: db", "image: db, scale: 3")
                .replace("ports:", replica + "ports:"))) {
      List<Role> compared = setup.request().system().comparedSupportingRoles();

      assertThat(compared).map(Role::name).containsExactly("db");
      assertThat(((RulesWorkload) setup.request().workload()).nodesByRole())
          .containsEntry("db", compared.getFirst().nodes());
    }
  }

  @Test
  void anImpossibleFaultIsNotBlamedOnOneThatNeedsProxies() {
    assertThatThrownBy(
            () -> prepare(FILE + "  run: {faults: ['lost-reply:app-db', 'kill:db:leader']}"))
        .hasMessageContaining("kill:db:leader is not possible for 'db', which has 1 node");
  }
}
