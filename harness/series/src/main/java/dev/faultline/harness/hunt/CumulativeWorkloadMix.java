package dev.faultline.harness.hunt;

import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.system.model.CumulativeWorkloads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Replaces most runs of {@code register} with workloads that never overwrite a value. The others
 * remain, because only they test overwrites and compare-and-set.
 *
 * @param workloads the replacements; empty if the system has none, or declares its own weights
 */
record CumulativeWorkloadMix(List<String> workloads) implements Modifier {
  private static final List<String> ALL =
      List.of("write-once", "ordered-list", "counter", "unique-ids");

  /** Retiring a key early preserves no evidence here, and each key costs a final read per node. */
  private static final int REPLICATED_OPS_PER_KEY = 150;

  static CumulativeWorkloadMix of(SearchSpace space) {
    return new CumulativeWorkloadMix(
        space.variants().profile().workloads().isEmpty()
            ? ALL.stream().filter(space.workloads()::containsKey).toList()
            : List.of());
  }

  /** Returns the cumulative workloads that neither the system's driver nor its profile asks for. */
  static List<String> unwanted(Scenario scenario) {
    List<String> names = new ArrayList<>(ALL);
    names.removeAll(SystemVariants.of(scenario).profile().workloads());
    RunSetup.querySystem(scenario, system -> system.clientRole().ability(CumulativeWorkloads.class))
        .ifPresent(store -> names.removeAll(store.cumulativeWorkloads()));
    return names;
  }

  @Override
  public void apply(RunDraft run) {
    // A workload that the system does not support falls back to register.
    boolean usesRegister =
        run.get(Workloads.WORKLOAD)
            .filter(run.space().workloads()::containsKey)
            .map("register"::equals)
            .orElse(true);
    RandomGenerator random = run.random("cumulative workloads");
    if (!usesRegister || workloads.isEmpty() || !run.draws("cumulative-workloads")) {
      return;
    }
    if (run.hasOneNode() || run.space().sequences().isEmpty()) {
      run.chooseWorkload(random, workloads);
    } else {
      run.chooseWorkload(
          random,
          workloads.stream()
              .flatMap(name -> Collections.nCopies(weightIfReplicated(name), name).stream())
              .toList());
      run.set(CommonOptions.OPS_PER_KEY, REPLICATED_OPS_PER_KEY);
    }
  }

  /**
   * Replication treats all requests alike, so the best workload is the one that notices the most. A
   * list shows every lost, repeated or reordered write, and stale reads. A write with an unknown
   * outcome can hide a loss from a counter, and {@code unique-ids} notices neither repeated writes
   * nor stale reads.
   */
  private static int weightIfReplicated(String workload) {
    return switch (workload) {
      case "ordered-list" -> 8;
      case "write-once", "counter" -> 2;
      default -> 1;
    };
  }
}
