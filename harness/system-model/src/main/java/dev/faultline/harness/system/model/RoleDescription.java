package dev.faultline.harness.system.model;

import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.Timekeeping;
import java.util.Optional;

/**
 * The program and the abilities of one role's nodes. Immutable.
 *
 * @param driver talks to the role's nodes; for a role that gets clients, it creates them
 */
public record RoleDescription(
    NodeLauncher launcher,
    NodeNetwork network,
    HealthProbes probes,
    Timekeeping timekeeping,
    SystemDriver driver,
    Abilities abilities) {

  /** Returns the ability of the given type that the role or else its driver has, if any. */
  public <T extends Ability> Optional<T> ability(Class<T> type) {
    return abilities
        .find(type)
        .or(() -> Optional.of(driver).filter(type::isInstance).map(type::cast));
  }

  /** Returns whether the role has an ability of the given type. */
  public boolean has(Class<? extends Ability> type) {
    return ability(type).isPresent();
  }

  /** Returns whether the nodes answer status queries, even if not with their leader. */
  public boolean hasStatusProbe() {
    return has(StatusReporting.class) || !driver.nodeStateFields().isEmpty();
  }

  /** Returns a copy with another launcher and other abilities. */
  public RoleDescription with(NodeLauncher otherLauncher, Abilities otherAbilities) {
    return new RoleDescription(otherLauncher, network, probes, timekeeping, driver, otherAbilities);
  }

  /** Returns a copy that uses {@code other} for everything that it used its driver for. */
  public RoleDescription withDriver(SystemDriver other) {
    Abilities rebound = abilities.without(StatusReporting.class).with(StatusReporting.of(other));
    if (abilities.find(MembershipChanges.class).orElse(null)
        instanceof MembershipChanges.ThroughDriver) {
      rebound = rebound.with(new MembershipChanges.ThroughDriver(other));
    }
    return new RoleDescription(launcher, network, probes, timekeeping, other, rebound);
  }
}
