package dev.faultline.harness.run.load;

import dev.faultline.harness.interpreter.FinishedOperation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Tracks outages that no fault explains: a node has stopped serving a kind of operation, and no
 * other node has taken its place. It sets no timer, so it does not change a simulated run. Confined
 * to the scheduler's thread.
 */
public final class OutageTracker {

  /** The highest probability of a series of failures that is not put down to chance. */
  private static final double SIGNIFICANCE = 1e-4;

  /** The lowest assumed probability that a working operation fails. */
  private static final double MIN_FAILURE_RATE = 0.3;

  private record KindAndNode(String kind, String node) {}

  /** How one node has served one kind of operation since it first did. */
  private static final class NodeService {
    long successes;
    long failuresBeforeLastSuccess;
    long failures;
    long lastSuccessNanos;
  }

  /** The failures of one kind on one node since its last success, while no fault was active. */
  static final class Outage {
    private final KindAndNode subject;
    private final double usualFailureRate;
    private final long startNanos;

    /** Whether the node had served after the last fault, so that it is not just recovering. */
    final boolean isSpontaneous;

    boolean wasRestarted;

    private long failures;
    private long lastFailureNanos;

    private Outage(
        KindAndNode subject, double usualFailureRate, long startNanos, boolean isSpontaneous) {
      this.subject = subject;
      this.usualFailureRate = usualFailureRate;
      this.startNanos = startNanos;
      this.isSpontaneous = isSpontaneous;
    }

    boolean wasMetSince(long nanos) {
      return lastFailureNanos >= nanos;
    }

    boolean hasLasted(Duration duration) {
      return lastFailureNanos - startNanos >= duration.toNanos();
    }

    @Override
    public String toString() {
      return subject.kind + " through " + subject.node;
    }
  }

  private final ServiceTracker kinds;
  private final LongSupplier disturbedUntilNanos;
  private final Map<KindAndNode, NodeService> services = new LinkedHashMap<>();
  private final Map<KindAndNode, Outage> outages = new LinkedHashMap<>();
  private long restartNanos;

  /** Creates a tracker. {@code disturbedUntilNanos} returns when a fault was last active. */
  public OutageTracker(ServiceTracker kinds, LongSupplier disturbedUntilNanos) {
    this.kinds = kinds;
    this.disturbedUntilNanos = disturbedUntilNanos;
  }

  public void restarting(String node, long nowNanos) {
    restartNanos = nowNanos;
    outages.forEach((subject, outage) -> outage.wasRestarted |= subject.node.equals(node));
  }

  /** Takes an operation of the workload into account, after the {@link ServiceTracker} has. */
  public void observe(FinishedOperation finished) {
    KindAndNode subject = new KindAndNode(ServiceTracker.kindOf(finished), finished.node());
    if (ServiceTracker.isFailure(finished)) {
      failed(subject, finished);
    } else if (!ServiceTracker.isFailedComparison(finished)) {
      NodeService service = services.computeIfAbsent(subject, unused -> new NodeService());
      service.successes++;
      service.failuresBeforeLastSuccess = service.failures;
      service.lastSuccessNanos = Math.max(service.lastSuccessNanos, finished.invokedNanos());
      outages.remove(subject);
    }
  }

  private void failed(KindAndNode subject, FinishedOperation finished) {
    NodeService service = services.get(subject);
    long quietSinceNanos = Math.max(restartNanos, disturbedUntilNanos.getAsLong());
    if (service == null
        || finished.invokedNanos() < Math.max(quietSinceNanos, service.lastSuccessNanos)) {
      return;
    }
    service.failures++;
    double usualFailureRate =
        (service.failuresBeforeLastSuccess + 1.0)
            / (service.failuresBeforeLastSuccess + service.successes + 2);
    Outage outage =
        outages.computeIfAbsent(
            subject,
            unused ->
                new Outage(
                    subject,
                    Math.max(MIN_FAILURE_RATE, usualFailureRate),
                    finished.invokedNanos(),
                    service.lastSuccessNanos >= quietSinceNanos));
    outage.failures++;
    outage.lastFailureNanos = finished.completedNanos();
  }

  /** Returns the outages that no success has ended. */
  List<Outage> ongoing() {
    return outages.values().stream()
        .filter(outage -> {
          ServiceRecord kind = kinds.kind(outage.subject.kind);
          return kind.nodesServingSince(outage.startNanos).size() < kind.requiredNodes();
        })
        .toList();
  }

  /** Returns whether {@code outages} together have too many failures for load shedding. */
  static boolean areSignificant(List<Outage> outages) {
    return outages.stream()
            .mapToDouble(outage -> outage.failures * StrictMath.log(outage.usualFailureRate))
            .sum()
        < StrictMath.log(SIGNIFICANCE);
  }
}
