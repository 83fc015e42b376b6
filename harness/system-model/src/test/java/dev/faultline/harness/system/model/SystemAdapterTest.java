package dev.faultline.harness.system.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.JavaSystem;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemAdapterTest {

  private interface Backup extends Ability {}

  private static class Server extends JavaSystem {
    Server() {
      super(SystemAdapterTest.class);
    }

    @Override
    protected List<String> arguments(NodeAddresses node) {
      return List.of();
    }
  }

  private static final class Database extends Server implements Backup {
    @Override
    public boolean reportsStatus() {
      return true;
    }
  }

  /** Its first node is the database, and the others get clients. */
  private static final class Shop extends Server {
    @Override
    public Roles roles(List<String> nodes) {
      List<String> apps = nodes.subList(1, nodes.size());
      return new Roles(
          nodes,
          List.of(
              new Role("db", nodes.subList(0, 1), List.of(), true, List.of()),
              new Role("app", apps, List.of("db"), false, List.of())),
          apps,
          true);
    }

    @Override
    public SystemUnderTest systemOf(String node) {
      return node.equals("a") ? new Database() : this;
    }
  }

  @Test
  void aSingleProgramIsOneRoleOfAnySize() {
    SystemDescription system = SystemAdapter.describe(new Database());
    assertThat(system.layoutOf(List.of("x", "y"))).isEqualTo(Roles.single(List.of("x", "y")));
    assertThat(system.roleOf("y")).isSameAs(system.clientRole());
    assertThat(system.has(Backup.class)).isTrue();
    assertThat(system.has(MembershipChanges.class)).isFalse();
  }

  @Test
  void eachRoleOfAPluginHasItsOwnAbilities() {
    SystemDescription shop = SystemAdapter.describe(new Shop(), List.of("a", "b", "c"));
    List<Class<? extends Ability>> abilities =
        List.of(Backup.class, StatusReporting.class, Upgradable.class);
    assertThat(abilities).map(shop.roleOf("a")::has).containsExactly(true, true, false);
    assertThat(abilities).map(shop.roleOf("c")::has).containsExactly(false, false, true);
  }

  @Test
  void aRoleWithoutNodesIsLeftOutOfACluster() {
    SystemDescription shop = SystemAdapter.describe(new Shop(), List.of("a", "b", "c"));
    assertThat(shop.layoutOf(List.of("c")).all())
        .containsExactly(new Role("app", List.of("c"), List.of(), false, List.of()));
  }
}
