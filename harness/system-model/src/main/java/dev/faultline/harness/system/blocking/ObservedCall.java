package dev.faultline.harness.system.blocking;

import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.faultline.workloads.client.Operation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A call that shows whether a driver fails without involving the server, as an exhausted pool does.
 *
 * <p>A library may use the same exception for its pool and for a server's refusal. But a call
 * cannot have awaited a response if its thread never left the processor, or if it ended in a
 * {@linkplain DriverWaits wait for a lock or a pool}. Ordinary calls are not observed, because
 * timers and clock reads change simulated runs.
 */
final class ObservedCall<C> implements BlockingClients.Gate {

  /** Scheduling can falsify an observation, and the first one cannot show a shared object. */
  private static final int AGREEING_CALLS = 5;

  private static final long FIRST_SAMPLE_NANOS = 1_000_000;

  /** Longer than a few simulated clock reads, and shorter than a simulated round trip. */
  private static final long SIMULATED_INSTANT_NANOS = 20_000;

  private final BlockingClients.Adapter<C> adapter;
  private final AtomicReference<@Nullable C> connection = new AtomicReference<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable CpuTimer timer;
  private volatile Optional<String> waitingMethod = Optional.empty();
  private volatile Optional<String> driverError = Optional.empty();
  private volatile boolean exoneratesDriver;
  private volatile boolean isAbandoned;

  private ObservedCall(BlockingClients.Adapter<C> adapter) {
    this.adapter = adapter;
  }

  /** Repeats {@code probe}, and describes its failure if most calls fail in the driver. Blocks. */
  static <C> Optional<String> diagnose(
      BlockingClients.Adapter<C> adapter,
      InetSocketAddress node,
      Operation probe,
      Duration timeout) {
    DriverWaits waits = new DriverWaits();
    int inDriver = 0;
    try {
      for (int calls = 0; calls - inDriver < AGREEING_CALLS; calls++) {
        ObservedCall<C> call = new ObservedCall<>(adapter);
        // Each call needs its own thread to reveal an object that threads share.
        Thread thread =
            Thread.ofPlatform()
                .daemon()
                .name("observed-call")
                .start(() -> call.perform(node, probe));
        Optional<String> error = call.observe(thread, waits, timeout);
        if (call.exoneratesDriver) {
          break;
        }
        if (error.isPresent() && ++inDriver == AGREEING_CALLS) {
          return error;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  /** The delay doubles, so the last sample falls in about the second half of the call. */
  private Optional<String> observe(Thread thread, DriverWaits waits, Duration timeout)
      throws InterruptedException {
    try {
      long leftNanos = timeout.toNanos();
      for (long delayNanos = FIRST_SAMPLE_NANOS; leftNanos > 0; delayNanos *= 2) {
        if (ended.await(Math.min(delayNanos, leftNanos), TimeUnit.NANOSECONDS)) {
          return driverError;
        }
        waitingMethod = waits.sample(thread);
        leftNanos -= delayNanos;
      }
      return waitingMethod.map(
          method -> "the driver was waiting for a lock or a pool in " + method);
    } finally {
      isAbandoned = true;
      disconnect();
    }
  }

  private void perform(InetSocketAddress node, Operation probe) {
    try {
      timer = CpuTimer.start();
      C opened = adapter.connect(node);
      connection.set(opened);
      connected();
      var _ = adapter.perform(opened, probe, this);
      exoneratesDriver = true;
    } catch (Exception e) {
      boolean isInDriver = (timer != null && timer.hasNeverWaited()) || waitingMethod.isPresent();
      exoneratesDriver = withCauses(e).anyMatch(ObservedCall::mayComeFromServer);
      if (isInDriver) {
        String method =
            Stream.of(e.getStackTrace())
                .findFirst()
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .orElse("an unknown method");
        driverError =
            Optional.of(
                "the driver failed without waiting for the node, in %s: %s".formatted(method, e));
      }
    } finally {
      ended.countDown();
      if (isAbandoned) {
        disconnect();
      }
    }
  }

  /** An adapter may connect lazily, so a call that is still running must disconnect again. */
  private void disconnect() {
    C current = ended.getCount() == 0 ? connection.getAndSet(null) : connection.get();
    if (current != null) {
      adapter.disconnect(current);
    }
  }

  @Override
  public void pass() {
    if (isAbandoned) {
      throw new CancellationException("it took too long");
    }
  }

  /** Disregards the call so far, because a wait that succeeded does not explain a later failure. */
  @Override
  public void connected() {
    waitingMethod = Optional.empty();
    timer = CpuTimer.start();
  }

  /** Measures the current thread's CPU time over an interval that encloses the elapsed time. */
  private record CpuTimer(long startCpuNanos, long startNanos) {
    static CpuTimer start() {
      return new CpuTimer(cpuNanos(), System.nanoTime());
    }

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
                .noneMatch(frame -> frame.getClassName().startsWith(ObservedCall.class.getName())));
  }
}
