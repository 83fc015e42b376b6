package dev.faultline.harness.run.load;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Writes extra keys as fast as possible while a fault waits for a number of writes. Confined to the
 * scheduler's thread.
 *
 * <p>The workload alone would need a minute for thousands of writes, and each would have to be
 * recorded and checked. These writes are not part of the history. Many are in flight at once, so
 * the system handles them in batches that share their messages and syncs.
 *
 * <p>A client that cannot pipeline its writes gets a separate key. Its write may be a transaction
 * or a compare-and-set, of which only one at a time would succeed on a shared key.
 */
public final class FillerWrites {

  /** No built-in workload reads or watches keys that begin with this. */
  static final String KEY = "_filler";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration CLIENT_CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_IN_FLIGHT = 512;
  private static final int MAX_CLIENTS = 32;

  private final Scheduler scheduler;
  private final ClientFactory clients;
  private final PlanRunner nemesis;
  private final List<String> nodes;
  private final Supplier<Optional<String>> leader;
  private final List<Writer> writers = new ArrayList<>();
  private int writesInFlight;
  private int openAttempts;
  private long nextValue;
  private boolean isOpening;
  private boolean isSuspended;
  private boolean isStopped;

  public FillerWrites(
      Scheduler scheduler,
      ClientFactory clients,
      PlanRunner nemesis,
      List<String> nodes,
      Supplier<Optional<String>> leader) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.nemesis = nemesis;
    this.nodes = nodes;
    this.leader = leader;
  }

  /** Starts waiting for faults that need writes. Does nothing if the system has no plain writes. */
  public void start() {
    if (clients.supports().stream()
        .anyMatch(type -> type.isAssignableFrom(Operation.Write.class))) {
      adjustWritersAndReschedule();
    }
  }

  /** While suspended, no further write is sent. */
  public void setSuspended(boolean isSuspended) {
    this.isSuspended = isSuspended;
  }

  public void stop() {
    isStopped = true;
    List.copyOf(writers).forEach(Writer::close);
  }

  private void adjustWritersAndReschedule() {
    if (isStopped) {
      return;
    }
    if (nemesis.missingWrites() == 0) {
      List.copyOf(writers).forEach(Writer::close); // The next fault may target their node.
    }
    List.copyOf(writers).forEach(Writer::sendMoreWrites);
    if (needsMoreWritesInFlight() && !isOpening && writers.size() < MAX_CLIENTS) {
      open();
    }
    scheduler.after(POLL_INTERVAL.toNanos(), this::adjustWritersAndReschedule);
  }

  private boolean needsMoreWritesInFlight() {
    return !isSuspended && writesInFlight < Math.min(MAX_IN_FLIGHT, nemesis.missingWrites());
  }

  /** Connects to the leader if no fault targets it, and otherwise to the other nodes in turn. */
  private void open() {
    List<String> targets = nemesis.activeTargets();
    List<String> healthy = nodes.stream().filter(node -> !targets.contains(node)).toList();
    List<String> candidates = healthy.isEmpty() ? nodes : healthy;
    String next = candidates.get(openAttempts++ % candidates.size());
    String node = leader.get().filter(candidates::contains).orElse(next);
    isOpening = true;
    TimedCall.start(
        scheduler,
        CLIENT_CALL_TIMEOUT,
        "no connection within ",
        () -> clients.open(node),
        (client, _) -> {
          isOpening = false;
          if (client != null && isStopped) {
            client.close();
          } else if (client != null) {
            Writer writer = new Writer(client);
            writers.add(writer);
            writer.sendMoreWrites();
          }
        },
        Client::close);
  }

  private String unusedKey() {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> KEY + number)
        .filter(key -> writers.stream().noneMatch(writer -> writer.key.equals(key)))
        .findFirst()
        .orElseThrow();
  }

  /** One client, which is discarded at its first failure. */
  private final class Writer {

    private final Client client;
    private final String key;
    private int pendingWrites;
    private boolean isClosed;

    Writer(Client client) {
      this.client = client;
      this.key = client.pipelinesWrites() ? KEY : unusedKey();
    }

    void sendMoreWrites() {
      while (!isClosed
          && needsMoreWritesInFlight()
          && (pendingWrites == 0 || client.pipelinesWrites())) {
        pendingWrites++;
        writesInFlight++;
        Operation write = new Operation.Write(key, ++nextValue);
        TimedCall.start(
            scheduler,
            CLIENT_CALL_TIMEOUT,
            "no response within ",
            () -> client.invoke(write),
            (outcome, _) -> onWriteCompleted(outcome instanceof Outcome.Ok));
      }
    }

    private void onWriteCompleted(boolean isAcknowledged) {
      if (isClosed) {
        return;
      }
      pendingWrites--;
      writesInFlight--;
      if (!isAcknowledged) {
        close();
        return;
      }
      nemesis.writeAcknowledged();
      if (pendingWrites == 0) { // Whole batches need fewer system calls than single requests.
        sendMoreWrites();
      }
    }

    void close() {
      isClosed = true;
      writesInFlight -= pendingWrites;
      writers.remove(this);
      client.close();
    }
  }
}
