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

/** A client's way of calling a simulated host. Each call behaves like a separate connection. */
final class HostConnection implements SimulatedConnection {

  private final SimulatedHost host;
  private final Consumer<Runnable> delivery;
  private final Scheduler scheduler;

  /**
   * Creates a connection to {@code host}.
   *
   * @param delivery delivers requests and responses to the other end
   */
  HostConnection(SimulatedHost host, Consumer<Runnable> delivery, Scheduler scheduler) {
    this.host = host;
    this.delivery = delivery;
    this.scheduler = scheduler;
  }

  @Override
  public <A> CompletionStage<A> call(
      Function<SimulatedNode, CompletionStage<A>> request, Duration timeout) {
    Answer<A> answer = submit(request);
    answer.deadline =
        scheduler.after(
            timeout.toNanos(),
            () -> StageFailure.fail(answer, new OverdueException("no answer in time")));
    return answer;
  }

  @Override
  public void later(Duration delay, Runnable task) {
    var unused = scheduler.after(delay.toNanos(), task);
  }

  /** Like {@link #call}, but without a timeout. */
  <A> Answer<A> submit(Function<SimulatedNode, CompletionStage<A>> request) {
    Answer<A> answer = new Answer<>();
    delivery.accept(() -> arrive(request, answer));
    return answer;
  }

  private <A> void arrive(Function<SimulatedNode, CompletionStage<A>> request, Answer<A> answer) {
    if (host.isUnplugged()) {
      return; // The packets are dropped silently.
    }
    if (host.node() == null) {
      back(() -> answer.end(null, new UnreachableException("connection refused", false)));
      return;
    }
    Runnable hangUp =
        () -> back(() -> answer.end(null, new UnreachableException("connection reset", true)));
    host.whenGone(hangUp);
    host.let(() ->
        request
            .apply(Objects.requireNonNull(host.node()))
            .whenComplete((result, failure) ->
                host.emit(() -> {
                  host.forget(hangUp);
                  back(() -> answer.end(result, failure));
                })));
  }

  private void back(Runnable arrival) {
    if (!host.isUnplugged()) {
      delivery.accept(arrival);
    }
  }

  /** A client's pending response, with an optional deadline. */
  static final class Answer<A> extends CompletableFuture<A> {

    private Scheduler.@Nullable Timer deadline;

    private void end(@Nullable A result, @Nullable Throwable failure) {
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
