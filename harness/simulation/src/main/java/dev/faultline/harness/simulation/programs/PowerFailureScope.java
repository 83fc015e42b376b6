package dev.faultline.harness.simulation.programs;

import java.util.List;
import java.util.random.RandomGenerator;

/** Chooses the nodes that a background power failure affects. */
final class PowerFailureScope {

  /**
   * The probability that each other node loses power together with the first one. One value is
   * chosen at random per power failure.
   */
  private static final double[] SPREAD_PROBABILITIES = {0, 0, 0.5, 1};

  private final RandomGenerator random;

  PowerFailureScope(RandomGenerator random) {
    this.random = random;
  }

  /** Returns {@code first} and, if the failure may spread, a random subset of the other nodes. */
  List<String> choose(String first, List<String> nodes, boolean maySpread) {
    double probability =
        maySpread ? SPREAD_PROBABILITIES[random.nextInt(SPREAD_PROBABILITIES.length)] : 0;
    return nodes.stream()
        .filter(node -> node.equals(first) || random.nextDouble() < probability)
        .toList();
  }
}
