package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.OfferedFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RolePlansTest {

  private static final List<String> NODES =
      List.of("db1", "db2", "db3", "my-cache1", "app1", "app2");
  private static final List<Role> ALL =
      List.of(
          new Role("db", NODES.subList(0, 3), List.of("db"), true, List.of("backup")),
          new Role("my-cache", NODES.subList(3, 4), List.of(), false, List.of()),
          new Role("app", NODES.subList(4, 6), List.of("db", "my-cache"), false, List.of()));
  private static final Roles PROXIED = new Roles(NODES, ALL, NODES.subList(4, 6), false);

  private static SupportedFaults supported(Roles roles) {
    return new SupportedFaults(
        roles,
        EnumSet.complementOf(EnumSet.of(Capability.LEADER, Capability.MEMBERS)),
        List.of(
            new OfferedFault(
                new CustomFault("backup"), "", Reach.CLUSTER, false, Optional.empty())));
  }

  /** Returns the faults of ten plans, each of which must be valid and survive being stored. */
  private static List<ActiveFault> faults(Roles roles, String... specs) {
    List<ActiveFault> faults = new ArrayList<>();
    for (int seed = 0; seed < 10; seed++) {
      FaultPlan plan =
          PlanGenerator.generate(
                  new SplittableRandom(seed),
                  new PlanGenerator.Settings(
                      roles.nodes(),
                      supported(roles),
                      Stream.of(specs).map(FaultSpec::parse).toList(),
                      Duration.ofSeconds(2),
                      Duration.ofSeconds(1),
                      Duration.ofSeconds(30),
                      true))
              .plan();
      plan.check(roles.nodes(), supported(roles));
      assertThat(new PlanJson().read(new PlanJson().write(plan), "plan")).isEqualTo(plan);
      plan.steps().forEach(step -> faults.add(step.fault().resolve(step.id(), roles, "db2")));
    }
    assertThat(faults).isNotEmpty();
    return faults;
  }

  @ParameterizedTest
  @CsvSource({
    "kill:db, db1 db2 db3",
    "kill:db:leader, db2",
    "kill:leader, db2",
    "pause:app2, app2",
    "kill:my-cache, my-cache1",
    "disk:app:full, app1 app2",
    "backup, db1 db2 db3",
    "kill, db1 db2 db3 my-cache1 app1 app2"
  })
  @Tag("nightly")
  void aFaultHitsOnlyItsTarget(String spec, String nodes) {
    assertThat(faults(PROXIED, spec).stream().flatMap(fault -> fault.targets().stream()).distinct())
        .containsExactlyInAnyOrder(nodes.split(" "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"partition", "reset", "slow"})
  void aLinkFaultAffectsBothDirectionsBetweenTwoRoles(String kind) {
    assertThat(faults(PROXIED, kind + ":app-my-cache"))
        .allSatisfy(fault ->
            assertThat(fault.links().keySet())
                .map(Link::toString)
                .containsExactlyInAnyOrder(
                    "app1->my-cache1", "app2->my-cache1", "my-cache1->app1", "my-cache1->app2"));
  }

  @Test
  void majoritiesAreThoseOfOneRole() {
    assertThat(faults(PROXIED, "kill:minority"))
        .allSatisfy(
            fault -> assertThat(fault.targets()).singleElement().asString().startsWith("db"));
  }

  @Test
  void faultsWithoutATargetAffectOnlyLinksThatExist() {
    assertThat(faults(PROXIED, "partition", "slow", "reset:all", "partition:db"))
        .allSatisfy(
            fault -> assertThat(fault.links().keySet()).isNotEmpty().isSubsetOf(PROXIED.links()));
    assertThat(PROXIED.links())
        .doesNotContain(new Link("app1", "app2"), new Link("db1", "my-cache1"));
  }

  @Test
  void dataIsNotCorruptedUnlessOneRoleHasReplicas() {
    List<Role> small = ALL.subList(1, 3);
    Roles roles = new Roles(NODES.subList(3, 6), small, NODES.subList(4, 6), true);
    assertThatThrownBy(() -> supported(roles).require(FaultSpec.parse("corrupt")))
        .hasMessageContaining("no role with enough nodes");
    assertThat(faults(PROXIED, "corrupt"))
        .allSatisfy(fault -> assertThat(fault.targets()).isSubsetOf(NODES.subList(0, 3)));
  }

  @Test
  void aNodeCanBeTargetedWithoutRoles() {
    assertThat(faults(Roles.single(List.of("n1", "n2", "n3")), "partition:n1-n3"))
        .allSatisfy(fault ->
            assertThat(fault.links()).containsOnlyKeys(new Link("n1", "n3"), new Link("n3", "n1")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          kill:dbb              | unknown role, node or link 'dbb' in 'kill:dbb'; did you mean 'db'?
          slow:app-web          | unknown role, node or link 'app-web'
          kill:app-db           | kill:app-db names a link, but kill affects nodes
          kill:app:leader       | not possible for 'app', which has 2 nodes and reports no leader
          partition:db-my-cache | affects no connection that passes through a proxy
          backup:app            | backup:app is not possible for 'app'
          kill:db:leeder        | did you mean 'kill:leader'?
          """)
  void impossibleTargetsAreRejected(String spec, String message) {
    assertThatThrownBy(() -> supported(PROXIED).require(FaultSpec.parse(spec)))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining(message);
  }
}
