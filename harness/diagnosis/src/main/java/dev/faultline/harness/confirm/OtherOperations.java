package dev.faultline.harness.confirm;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.system.model.CumulativeWorkloads;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.register.RegisterWorkload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses workloads whose operations a failing run did not have. They expose a change that fixes
 * only some operations, such as writes but not compare-and-set.
 *
 * <p>They are limited to those that hunts of the system use in place of each other, because it may
 * not be meant to pass others.
 */
final class OtherOperations {

  private OtherOperations() {}

  /** Returns a copy of {@code failure} for each workload that adds an operation. */
  static List<Candidate> of(Candidate failure) {
    Scenario scenario = failure.scenario();
    List<String> workloads =
        RunSetup.querySystem(scenario, OtherOperations::interchangeableWorkloads);
    boolean systemNamesWorkload =
        GivenOptions.NONE.withDefaultsOf(scenario.system()).text(Workloads.WORKLOAD).isPresent();
    if (!workloads.contains(scenario.workload())
        || systemNamesWorkload
        || scenario.cluster().kind() == ClusterKind.EXISTING) {
      return List.of();
    }
    Set<Class<? extends Operation>> covered = new HashSet<>(operations(failure));
    List<Candidate> others = new ArrayList<>();
    for (String workload : workloads) {
      Candidate other = withWorkload(failure, workload);
      if (RunSetup.supportsWorkload(other.scenario().withPlan(other.plan()))
          && covered.addAll(operations(other))) {
        others.add(other);
      }
    }
    return Collections.unmodifiableList(others);
  }

  private static List<String> interchangeableWorkloads(SystemDescription system) {
    List<String> names = new ArrayList<>(List.of(RegisterWorkload.FACTORY.name()));
    system
        .clientRole()
        .ability(CumulativeWorkloads.class)
        .ifPresent(store -> names.addAll(store.cumulativeWorkloads()));
    List<String> declared = system.huntVariants().profile().workloads();
    if (!declared.isEmpty()) {
      names.retainAll(declared);
    }
    return names;
  }

  /** One key suits any number of clients. The other options return to the system's defaults. */
  private static Candidate withWorkload(Candidate failure, String workload) {
    return new Candidate(
            failure.options().withoutAll(Workloads.options()::contains).without(Scenario.NAME),
            failure.plan())
        .with(Workloads.WORKLOAD, workload)
        .with(Workloads.keyOf(Option.KEYS), 1);
  }

  private static Set<Class<? extends Operation>> operations(Candidate candidate) {
    return RunSetup.queryWorkload(candidate.scenario(), Workload::needs);
  }
}
