package dev.faultline.harness.simulation;

import dev.faultline.nemeses.NodeCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Has the power fail right after a node has written, renamed or removed a file, and before it does
 * anything else: on its machine alone, on half of all, or on all at once. What it had synced by
 * then stays. The fewer files were changed in that way, the likelier: a log is written all the
 * time, and what a node recovers by but seldom.
 */
final class Blackouts {

  /** Ends what a node is at, whose machine has no power any more. */
  static final class PowerFailure extends Error {

    private static final long serialVersionUID = 1;

    private PowerFailure(String after) {
      super("loses its power right after this: " + after, null, false, false);
    }
  }

  /** After so many changes of a kind the power fails half as often. */
  private static final double FEW = 10;

  /** How likely others lose their power, too. */
  private static final double[] OTHERS_TOO = {0, 0.5, 1};

  private final SimulatedCluster cluster;
  private final RandomGenerator random;
  private final Map<String, Integer> changes = new HashMap<>(); // Only ever asked for one.

  Blackouts(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
  }

  /** Takes that a file was changed; {@code kind} says how, and which kind of file. */
  void changed(String kind, WorldSettings world) {
    int before = changes.merge(kind, 1, Integer::sum) - 1;
    if (random.nextDouble() < world.share(WorldFault.BLACKOUT) / (1 + before / FEW)) {
      throw new PowerFailure(kind);
    }
  }

  /** Has {@code host}, whose power has failed, and perhaps others begin anew. */
  void strike(SimulatedHost host, PowerFailure failure) {
    host.struck(String.valueOf(failure.getMessage()));
    double share = OTHERS_TOO[random.nextInt(OTHERS_TOO.length)];
    List<SimulatedHost> hit =
        cluster.hosts().stream()
            .filter(each ->
                each == host
                    || (each.condition() == NodeCondition.RUNNING && random.nextDouble() < share))
            .toList();
    hit.forEach(each -> each.crash(NodeCondition.DOWN));
    hit.forEach(SimulatedHost::start);
  }
}
