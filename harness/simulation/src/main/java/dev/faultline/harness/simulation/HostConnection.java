package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall.OverdueException;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedNode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client's way of calling a simulated host. Each call behaves like a separate connection.
 *
 * @param delivery delivers requests and responses to the other end
 */
record HostConnection(SimulatedHost host, Consumer<Runnable> delivery, Scheduler scheduler)
    implements SimulatedConnection {

  @Override
  public <A> CompletionStage<A> call(
      Function<SimulatedNode, CompletionStage<A>> request, Duration timeout) {
    PendingResponse<A> response = submit(request);
    response.deadline =
        scheduler.after(
            timeout.toNanos(),
            () -> StageFailure.fail(response, new OverdueException("no answer in time")));
    return response;
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    var _ = scheduler.after(delay.toNanos(), task);
  }

  /** Like {@link #call}, but without a timeout. */
  <A> PendingResponse<A> submit(Function<SimulatedNode, CompletionStage<A>> request) {
    PendingResponse<A> response = new PendingResponse<>();
    delivery.accept(() -> handleRequest(request, response));
    return response;
  }

  private <A> void handleRequest(
      Function<SimulatedNode, CompletionStage<A>> request, PendingResponse<A> response) {
    if (host.isUnplugged()) {
      return; // The packets are dropped silently.
    }
    if (host.node() == null) {
      sendToClient(
          () -> response.finish(null, new UnreachableException("connection refused", false)));
      return;
    }
    Runnable resetConnection =
        () ->
            sendToClient(
                () -> response.finish(null, new UnreachableException("connection reset", true)));
    host.addCrashListener(resetConnection);
    host.enqueue(() ->
        request
            .apply(Objects.requireNonNull(host.node()))
            .whenComplete((result, failure) ->
                host.runAfterDiskIdle(() -> {
                  host.removeCrashListener(resetConnection);
                  sendToClient(() -> response.finish(result, failure));
                })));
  }

  private void sendToClient(Runnable onArrival) {
    if (!host.isUnplugged()) {
      delivery.accept(onArrival);
    }
  }

  /** A client's pending response, with an optional deadline. */
  static final class PendingResponse<A> extends CompletableFuture<A> {

    private Scheduler.@Nullable Timer deadline;

    private void finish(@Nullable A result, @Nullable Throwable failure) {
      if (deadline != null) {
        deadline.cancel();
      }
      if (failure == null) {
        complete(result);
      } else {
        StageFailure.fail(this, failure);
      }
    }
  }
}
