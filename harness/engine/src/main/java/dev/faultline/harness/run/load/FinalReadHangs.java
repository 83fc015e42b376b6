package dev.faultline.harness.run.load;

import static java.util.Objects.requireNonNull;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.stats.OperationProperties;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.workloads.client.Operation;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows up on a node that served some final reads and left others unanswered. The workload cannot
 * resume any more, so an unanswered read is sent again, with the long timeout. After each hang, a
 * read that was served shows whether the node still works. Confined to the scheduler's thread.
 */
public final class FinalReadHangs {

  private static final int MIN_SUSPECTS = 2;
  private static final int MIN_HANGS = 4;

  /** So many of the mean intervals between the suspects, without a hang, refute the suspicion. */
  private static final int QUIET_INTERVALS = 8;

  private static final class Reads {
    @Nullable Operation served;
    @Nullable Operation unanswered;
    long count;
    long timeouts;
  }

  private final Scheduler scheduler;
  private final Duration shortTimeout;
  private final Duration recoveryTimeout;
  private final LongSupplier disturbedUntilNanos;
  private final Map<String, Reads> byNode = new TreeMap<>();
  private boolean hasBegun;

  /**
   * Creates a check that is idle until {@link #begin}.
   *
   * @param disturbedUntilNanos returns the latest time at which a fault is known to be active
   */
  public FinalReadHangs(
      Scheduler scheduler,
      Duration shortTimeout,
      Duration recoveryTimeout,
      LongSupplier disturbedUntilNanos) {
    this.scheduler = scheduler;
    this.shortTimeout = shortTimeout;
    this.recoveryTimeout = recoveryTimeout;
    this.disturbedUntilNanos = disturbedUntilNanos;
  }

  /** Notes the start of the final reads. */
  public void begin() {
    hasBegun = true;
  }

  public void observe(FinishedOperation finished) {
    Operation operation = finished.operation();
    if (hasBegun && operation.isReadOnly() && RepeatedRequest.supports(operation)) {
      Reads reads = byNode.computeIfAbsent(finished.node(), unused -> new Reads());
      reads.count++;
      if (finished.wasServed()) {
        reads.served = operation;
      } else if (hung(finished)) {
        reads.unanswered = operation;
        reads.timeouts++;
      }
    }
  }

  private boolean hung(FinishedOperation finished) {
    return HangTracker.mayHaveHung(finished)
        && isSlow(finished)
        && disturbedUntilNanos.getAsLong() < finished.invokedNanos();
  }

  private boolean isSlow(FinishedOperation finished) {
    return finished.completedNanos() - finished.invokedNanos() > shortTimeout.toNanos() / 2;
  }

  /** Tests the node with the most timeouts. Completes with the property that was not shown. */
  CompletionStage<Optional<Property>> check(ClientSource clients, BooleanSupplier isCancelled) {
    return byNode.entrySet().stream()
        .filter(each -> each.getValue().served != null && each.getValue().timeouts >= MIN_SUSPECTS)
        .max(Comparator.comparingLong(each -> each.getValue().timeouts))
        .map(each -> new Probe(each.getKey(), each.getValue(), clients, isCancelled).run())
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  private final class Probe {
    private final String node;
    private final Operation suspect;
    private final Operation control;
    private final long maxAnswers;
    private final NodeClients clients;
    private final BooleanSupplier isCancelled;
    private final long startNanos = scheduler.nowNanos();
    private final CompletableFuture<Optional<Property>> result = new CompletableFuture<>();
    private long answersSinceHang;
    private long lastHangNanos = startNanos;
    private int hangs;

    Probe(String node, Reads reads, ClientSource clients, BooleanSupplier isCancelled) {
      this.node = node;
      this.suspect = requireNonNull(reads.unanswered);
      this.control = requireNonNull(reads.served);
      this.maxAnswers = QUIET_INTERVALS * reads.count / reads.timeouts;
      this.clients = new NodeClients(scheduler, clients);
      this.isCancelled = isCancelled;
    }

    CompletionStage<Optional<Property>> run() {
      send(suspect, this::onSuspect);
      return result.whenComplete((unused, unused2) -> clients.disconnect(node));
    }

    /** A slow answer explains the timeouts. */
    private void onSuspect(FinishedOperation finished) {
      if (hung(finished)) {
        hangs++;
        answersSinceHang = 0;
        lastHangNanos = scheduler.nowNanos();
        clients.disconnect(node);
        send(control, this::onControl);
      } else if (!isSlow(finished)
          && ++answersSinceHang < maxAnswers
          && scheduler.nowNanos() - lastHangNanos < recoveryTimeout.toNanos() / 2) {
        send(suspect, this::onSuspect);
      } else {
        result.complete(Optional.empty());
      }
    }

    /** The hangs must outlast what a fault can leave behind, such as a row lock. */
    private void onControl(FinishedOperation finished) {
      if (!finished.wasServed() || isSlow(finished)) {
        result.complete(Optional.empty());
      } else if (hangs < MIN_HANGS
          || scheduler.nowNanos() - startNanos < recoveryTimeout.toNanos()) {
        send(suspect, this::onSuspect);
      } else {
        result.complete(
            Optional.of(
                Property.notShown(
                    OperationProperties.afterHealing(
                        OutcomeCounts.kindOf(suspect.f(), suspect.value())),
                    Cause.UNAVAILABLE,
                    "final reads from %s kept hanging with no fault active; %s repetitions got no answer while later ones were served"
                        .formatted(node, hangs))));
      }
    }

    private void send(Operation read, Consumer<FinishedOperation> onFinished) {
      if (isCancelled.getAsBoolean()) {
        result.complete(Optional.empty());
        return;
      }
      long invokedNanos = scheduler.nowNanos();
      clients.send(
          node,
          read,
          outcome -> {
            if (outcome.isEmpty()) {
              result.complete(Optional.empty()); // The client failed, rather than the node.
            } else {
              onFinished.accept(
                  new FinishedOperation(
                      node, node, read, outcome.get(), invokedNanos, scheduler.nowNanos()));
            }
          });
    }
  }
}
