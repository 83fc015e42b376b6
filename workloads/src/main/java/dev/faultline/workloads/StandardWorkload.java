package dev.faultline.workloads;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Generator;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A workload assembled from its components, which uses the default checker for its model.
 *
 * @param mainPhaseFactory creates the generator of the main phase from the node names and the
 *     concurrency
 * @param finalPhaseFactory creates the generator of the final phase from the node names and the
 *     keys that were used
 */
public record StandardWorkload(
    String name,
    Set<Class<? extends Operation>> needs,
    List<String> functions,
    String model,
    boolean trustsClocks,
    BiFunction<List<String>, Integer, Generator> mainPhaseFactory,
    BiFunction<List<String>, Collection<String>, Generator> finalPhaseFactory)
    implements Workload {

  /** Returns a copy of this workload with a different final phase. */
  public StandardWorkload withFinalPhase(
      BiFunction<List<String>, Collection<String>, Generator> factory) {
    return new StandardWorkload(
        name, needs, functions, model, trustsClocks, mainPhaseFactory, factory);
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    return mainPhaseFactory.apply(nodes, concurrency);
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    return finalPhaseFactory.apply(nodes, keys);
  }
}
