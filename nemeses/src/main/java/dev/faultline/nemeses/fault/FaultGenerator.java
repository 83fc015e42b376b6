package dev.faultline.nemeses.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Generates random faults: it chooses the target and the variant unless they were specified, the
 * nodes and the severity. The same random numbers give the same fault.
 */
public final class FaultGenerator {

  private final RandomGenerator random;
  private final List<String> nodes;
  private final SupportedFaults supported;

  /** For each group of replicas, the only ones whose data is corrupted. */
  private final Map<List<String>, List<String>> minorities = new HashMap<>();

  /**
   * Creates a generator.
   *
   * @param supported the faults that the cluster supports; an unspecified variant is chosen only
   *     from these
   */
  public FaultGenerator(RandomGenerator random, List<String> nodes, SupportedFaults supported) {
    this.random = random;
    this.nodes = List.copyOf(nodes);
    this.supported = supported;
  }

  /**
   * Generates one random fault that matches {@code requested}.
   *
   * @throws dev.faultline.nemeses.PlanException if the cluster does not support the requested fault
   */
  public Fault generate(FaultSpec requested) {
    FaultSpec spec = supported.resolve(requested);
    supported.require(spec);
    RoleFaults byRole = new RoleFaults(supported, supported.roles());
    List<FaultScope> scopes = byRole.scopes(spec);
    if (scopes.isEmpty()) {
      Variant variant = spec.variant().orElseGet(() -> pickRandom(supported.variants(spec.kind())));
      boolean clientNodesOnly =
          spec.kind() == StandardFault.CORRUPT && !supported.roles().supporting().isEmpty();
      return generate(
          spec.kind(), variant, "", clientNodesOnly ? supported.roles().clientNodes() : nodes);
    }
    FaultScope scope = pickRandom(scopes);
    return generate(
        spec.kind(),
        pickRandom(byRole.candidateVariants(spec, scope)),
        scope.name(),
        scope.nodes());
  }

  private Fault generate(
      FaultKind kind, Variant variant, String scopeName, List<String> candidateNodes) {
    // Choose the severity, then the nodes, then the call. Changing this order would change the
    // plans of existing seeds.
    FaultAction action = kind.randomAction(variant, random);
    int count = variant.choice().chooseTargetCount(candidateNodes.size(), random);
    List<String> pool =
        new ArrayList<>(
            kind == StandardFault.CORRUPT
                ? minorities.computeIfAbsent(candidateNodes, this::chooseRandomMinority)
                : candidateNodes);

    List<String> chosen = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      chosen.add(pool.remove(random.nextInt(pool.size())));
    }
    Fault fault = new Fault(action.afterTargetsChosen(random), variant, chosen, scopeName);
    fault.check(candidateNodes);
    return fault;
  }

  private List<String> chooseRandomMinority(List<String> replicas) {
    List<String> shuffled = new ArrayList<>(replicas);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, Math.max(1, (replicas.size() - 1) / 2));
  }

  private <T> T pickRandom(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
