package dev.faultline.harness.simulation.kernel;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.Link;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a TCP connection. Segments arrive in order. While the link is partitioned they
 * are queued and retransmitted with exponential backoff.
 */
final class TcpFlow {

  private static final long FIRST_RETRY_NANOS = Duration.ofMillis(200).toNanos();
  private static final long MAX_RETRY_NANOS = Duration.ofSeconds(2).toNanos();

  private final LoopbackNetwork network;
  private final Supplier<@Nullable Link> link;
  private final Runnable onReset;
  private final Runnable onRetransmittingChanged;

  /** The segments that await retransmission. */
  private final Queue<Runnable> retransmitQueue = new ArrayDeque<>();

  private Scheduler.@Nullable Timer retransmitTimer;
  private long retransmittingSinceNanos;
  private long lastArrivalNanos;

  /**
   * Creates one direction of a connection.
   *
   * @param link supplies the network link, or null if both ends are on the same node
   * @param onReset called when a fault on the link resets the connection
   * @param onRetransmittingChanged called when retransmission begins or succeeds
   */
  TcpFlow(
      LoopbackNetwork network,
      Supplier<@Nullable Link> link,
      Runnable onReset,
      Runnable onRetransmittingChanged) {
    this.network = network;
    this.link = link;
    this.onReset = onReset;
    this.onRetransmittingChanged = onRetransmittingChanged;
  }

  /**
   * Sends a segment: runs {@code delivery} when it reaches the other end, after all earlier
   * segments.
   */
  void send(int sizeBytes, Runnable delivery) {
    Link currentLink = link.get();
    Runnable arrival = network.holdable(currentLink, sizeBytes, delivery);
    OptionalLong nanos =
        retransmitQueue.isEmpty()
            ? network.latencyNanos(currentLink, sizeBytes)
            : OptionalLong.empty();
    if (nanos.isEmpty()) {
      retransmitQueue.add(arrival);
      if (retransmitQueue.size() == 1) {
        retransmittingSinceNanos = network.nowNanos();
        retransmitAfter(FIRST_RETRY_NANOS);
        onRetransmittingChanged.run();
      }
      return;
    }
    if (network.shouldReset(currentLink, nanos.getAsLong())) {
      onReset.run();
      return;
    }
    scheduleArrivalInOrder(nanos.getAsLong(), arrival);
  }

  boolean isRetransmitting() {
    return !retransmitQueue.isEmpty();
  }

  /** Returns when the oldest segment that awaits retransmission was first sent. */
  long retransmittingSinceNanos() {
    return retransmittingSinceNanos;
  }

  /** Drops the segments that await retransmission. Those in flight still arrive. */
  void stopRetransmitting() {
    if (retransmitTimer != null && isRetransmitting()) {
      retransmitTimer.cancel();
      retransmitQueue.clear();
    }
  }

  /** Holds all segments that are sent from now on back for at least {@code nanos}. */
  void delayFor(long nanos) {
    lastArrivalNanos = Math.max(lastArrivalNanos, network.nowNanos() + nanos);
  }

  private void scheduleArrivalInOrder(long latencyNanos, Runnable arrival) {
    lastArrivalNanos = Math.max(lastArrivalNanos, network.nowNanos() + latencyNanos);
    network.scheduler().at(lastArrivalNanos, arrival);
  }

  private void retransmitAfter(long delayNanos) {
    retransmitTimer =
        network
            .scheduler()
            .after(
                delayNanos,
                () -> {
                  OptionalLong nanos = network.latencyNanos(link.get(), 0);
                  if (nanos.isEmpty()) {
                    retransmitAfter(Math.min(2 * delayNanos, MAX_RETRY_NANOS));
                    return;
                  }
                  for (Runnable arrival; (arrival = retransmitQueue.poll()) != null; ) {
                    scheduleArrivalInOrder(nanos.getAsLong(), arrival);
                  }
                  onRetransmittingChanged.run();
                });
  }
}
