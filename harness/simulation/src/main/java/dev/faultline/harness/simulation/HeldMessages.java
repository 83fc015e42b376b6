package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.Link;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps messages at the receiving end of their link, while a fault holds the link or an interceptor
 * inspects them. The messages of a link stay in order. Without either, a message is delivered at
 * once, and no task is scheduled.
 */
public final class HeldMessages {
  /**
   * A backlog is delivered this many times as fast as it arrived. All at once, the receiver would
   * read an old reply together with the newer messages that make it obsolete.
   */
  private static final int CATCH_UP_FACTOR = 20;

  private static final CompletableFuture<?> NOT_INTERCEPTED =
      CompletableFuture.completedFuture(null);

  private record Message(long arrivalNanos, CompletableFuture<?> inspection, Runnable delivery) {}

  private final Scheduler scheduler;
  private final Predicate<Link> holdsMessage;

  /** The backlog of each link that has one. */
  private final Map<Link, Queue<Message>> backlogs = new HashMap<>();

  /** The links whose backlog waits for a fault to end. */
  private final Set<Link> blockedLinks = new LinkedHashSet<>();

  private @Nullable Function<Link, CompletableFuture<?>> interceptor;

  /** Creates an instance that asks {@code holdsMessage} whether a fault holds a link. */
  HeldMessages(Scheduler scheduler, Predicate<Link> holdsMessage) {
    this.scheduler = scheduler;
    this.holdsMessage = holdsMessage;
  }

  void setInterceptor(@Nullable Function<Link, CompletableFuture<?>> next) {
    interceptor = next;
  }

  /**
   * Runs {@code delivery} for a message that has crossed {@code link}, now or later.
   *
   * @param hasData false for a TCP segment such as a SYN, which is not intercepted
   */
  public void arrive(Link link, boolean hasData, Runnable delivery) {
    boolean isHeld = holdsMessage.test(link);
    CompletableFuture<?> inspection =
        interceptor == null || isHeld || !hasData ? NOT_INTERCEPTED : interceptor.apply(link);
    Queue<Message> backlog = backlogs.isEmpty() ? null : backlogs.get(link);
    if (backlog == null && !isHeld && inspection.isDone()) {
      delivery.run();
      return;
    }
    backlogs
        .computeIfAbsent(link, _ -> new ArrayDeque<>())
        .add(new Message(scheduler.nowNanos(), inspection, delivery));
    if (backlog == null) {
      deliverNext(link);
    }
  }

  /** Resumes the delivery on links that are no longer held. */
  void onLinksChanged() {
    blockedLinks.forEach(link -> scheduler.post(() -> deliverNext(link)));
    blockedLinks.clear();
  }

  private void deliverNext(Link link) {
    Queue<Message> backlog = Objects.requireNonNull(backlogs.get(link));
    Message first = backlog.element();
    if (!first.inspection.isDone()) {
      var _ = first.inspection.whenComplete((result, failure) -> deliverNext(link));
      return;
    }
    if (holdsMessage.test(link)) {
      blockedLinks.add(link);
      return;
    }
    backlog.remove();
    if (backlog.isEmpty()) {
      backlogs.remove(link);
    } else {
      long gapNanos = backlog.element().arrivalNanos - first.arrivalNanos;
      scheduler.after(gapNanos / CATCH_UP_FACTOR, () -> deliverNext(link));
    }
    first.delivery.run();
  }
}
