package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static dev.faultline.nemeses.fault.StandardFault.RESET;
import static dev.faultline.nemeses.fault.StandardFault.SLOW;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.FaultSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Aims the faults of most runs of a system with roles at one or two of its roles or links. A bug at
 * one link then gets all faults of a run, and the run's options say where they hit. In the other
 * runs, each fault chooses its own target.
 *
 * @param faults the faults with targets that the system supports and should tolerate
 */
record RoleTargets(List<FaultSpec> faults) {

  /** Returns the roles of the system that {@code space} is for. */
  static Roles rolesOf(SearchSpace space) {
    Scenario scenario =
        Scenario.resolve(space.given().withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED));
    return !scenario.system().declaresRoles()
        ? Roles.single(List.of())
        : RunSetup.querySystem(scenario, system -> system.layoutOf(scenario.cluster().nodeNames()));
  }

  /** Lists the faults for {@code roles} whose kinds are {@code allowed}. */
  static RoleTargets of(Roles roles, Predicate<FaultKind> allowed) {
    List<FaultSpec> faults = new ArrayList<>();
    for (Role role : roles.supporting().isEmpty() ? List.<Role>of() : roles.all()) {
      faults.addAll(List.of(KILL.on(role.name()), PAUSE.on(role.name())));
      if (role.hasPeers()) {
        faults.add(PARTITION.on(role.name()));
      }
    }
    for (String link : FaultScope.connections(roles)) {
      // A reset is listed twice: it leaves the outcome of a request unknown, and is over at once.
      Stream.of(RESET, RESET, PARTITION, SLOW).forEach(kind -> faults.add(kind.on(link)));
    }
    faults.removeIf(fault -> !allowed.test(fault.kind()));
    return new RoleTargets(faults);
  }

  Recipe recipe() {
    return Recipe.of("role-targets", _ -> !faults.isEmpty(), this::plan);
  }

  private void plan(RunDraft run, RandomGenerator random) {
    run.setFaults(
        Stream.of(RunDraft.pickOne(faults, random), RunDraft.pickOne(faults, random))
            .distinct()
            .toList());
    run.choose(FaultSettings.EVERY, random, ofSeconds(2), ofSeconds(4));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(500), ofSeconds(1), ofSeconds(3));
  }
}
