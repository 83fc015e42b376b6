package dev.faultline.harness.system.blocking;

import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a driver that keeps throwing without involving the server, as an exhausted pool does.
 *
 * <p>A library may use the same exception for its pool and for a server's refusal. After an
 * exception of unclear origin, the next calls are therefore observed. A call cannot have awaited a
 * response if its thread never left the processor, or if it ended in a {@linkplain DriverWaits wait
 * for a lock or a pool}. Scheduling can falsify one observation, so several must agree.
 * Thread-safe.
 */
final class DriverFailures {

  private static final int MIN_SCORE = 3;
  private static final int MAX_SCORE = 8;
  private static final long FIRST_SAMPLE_NANOS = 1_000_000;

  /** Longer than a few simulated clock reads, and shorter than a simulated round trip. */
  private static final long SIMULATED_INSTANT_NANOS = 20_000;

  /** A driver may have a pool for each node, and separate ones for reads and writes. */
  record Route(InetSocketAddress node, boolean isReadOnly) {}

  /** For each observed route, by how much failures within the driver outnumber other ones. */
  private final Map<Route, Integer> scores = new ConcurrentHashMap<>();

  private final DriverWaits waits = new DriverWaits();

  /** Begins a call on the current thread, which must also end it. */
  Call begin(Route route) {
    return new Call(route);
  }

  /** One call of the driver. */
  final class Call {
    private final Route route;
    private final Thread thread = Thread.currentThread();
    private final boolean isObserved;
    private @Nullable CpuTimer timer;
    private volatile boolean isWaitingInDriver;
    private volatile boolean hasEnded;

    private Call(Route route) {
      this.route = route;
      this.isObserved = scores.containsKey(route);
      if (isObserved) {
        sampleAfter(FIRST_SAMPLE_NANOS);
      }
      forgetWaits();
    }

    /**
     * Disregards the call so far, because a wait that succeeded does not explain a later failure.
     */
    void forgetWaits() {
      isWaitingInDriver = false;
      timer = isObserved ? new CpuTimer(CpuTimer.cpuNanos(), System.nanoTime()) : null;
    }

    void returned() {
      scores.remove(route);
    }

    /** Returns the method that threw {@code failure}, if the driver is to blame. */
    Optional<String> threw(Exception failure) {
      boolean isInDriver = isWaitingInDriver || (timer != null && timer.hasNeverWaited());
      if (withCauses(failure).anyMatch(DriverFailures::mayComeFromServer)) {
        scores.remove(route);
        return Optional.empty();
      }
      int score =
          scores.compute(
              route,
              (unused, old) ->
                  old == null ? 0 : Math.clamp(old + (isInDriver ? 1L : -1L), 0, MAX_SCORE));
      return score < MIN_SCORE
          ? Optional.empty()
          : Optional.of(
              Stream.of(failure.getStackTrace())
                  .findFirst()
                  .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                  .orElse("an unknown method"));
    }

    void end() {
      hasEnded = true;
    }

    /** The delay doubles, so the last sample falls in about the second half of the call. */
    private void sampleAfter(long delayNanos) {
      CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> {
            if (!hasEnded) {
              isWaitingInDriver = waits.sample(thread).isPresent();
              sampleAfter(2 * delayNanos);
            }
          });
    }
  }

  /** Measures the current thread's CPU time over an interval that encloses the elapsed time. */
  private record CpuTimer(long startCpuNanos, long startNanos) {
    static long cpuNanos() {
      return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    boolean hasNeverWaited() {
      long elapsedNanos = System.nanoTime() - startNanos;
      // The Java simulator reports its monotonic clock as the CPU time of every thread.
      boolean isSimulated = Math.abs(startNanos - startCpuNanos) < FIRST_SAMPLE_NANOS;
      return elapsedNanos <= (isSimulated ? SIMULATED_INSTANT_NANOS : cpuNanos() - startCpuNanos);
    }
  }

  private static Stream<Throwable> withCauses(Throwable failure) {
    return Streams.stream(
        Traverser.<Throwable>forGraph(each ->
                Stream.concat(Stream.ofNullable(each.getCause()), Stream.of(each.getSuppressed()))
                    .toList())
            .breadthFirst(failure));
  }

  /**
   * Returns whether {@code failure} comes from the network, from a database, or from another
   * thread, such as one that opens a pool's connections.
   */
  private static boolean mayComeFromServer(Throwable failure) {
    if (failure instanceof SocketException
        || (failure instanceof SQLException sql && sql.getSQLState() != null)) {
      return true;
    }
    List<StackTraceElement> frames = List.of(failure.getStackTrace());
    return !frames.isEmpty()
        && ((failure instanceof IOException && frames.getFirst().getModuleName() != null)
            || frames.stream()
                .noneMatch(
                    frame -> frame.getClassName().startsWith(BlockingClients.class.getName())));
  }
}
