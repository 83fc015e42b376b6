package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoleTargetsTest {

  @Test
  void onlyAllowedKindsAreAimedAtRolesAndTheirLinks() {
    Role db = new Role("db", List.of("db1", "db2"), List.of("db"), false, List.of());
    Role app = new Role("app", List.of("app1", "app2"), List.of("db"), false, List.of());
    Roles roles =
        new Roles(List.of("db1", "db2", "app1", "app2"), List.of(db, app), app.nodes(), true);
    assertThat(RoleTargets.of(roles, List.of(KILL, PARTITION)::contains).faults())
        .map(FaultSpec::toString)
        .containsExactlyInAnyOrder("kill:db", "kill:app", "partition:db", "partition:app-db");
    assertThat(RoleTargets.of(Roles.single(roles.nodes()), kind -> true).faults()).isEmpty();
  }
}
