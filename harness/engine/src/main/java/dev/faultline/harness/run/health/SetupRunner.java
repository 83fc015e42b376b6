package dev.faultline.harness.run.health;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.nemeses.plan.HumanDuration;
import java.io.IOException;
import java.net.SocketException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs {@linkplain SetupStep setup steps} against a cluster. Confined to the scheduler's thread.
 */
public record SetupRunner(Scheduler scheduler, ManagedCluster cluster, ClusterWatch watch) {

  private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(4);

  /** The time that killing a command may take. */
  private static final Duration KILL_GRACE_PERIOD = Duration.ofSeconds(6);

  private static final int OUTPUT_LINES_SHOWN = 5;

  /** Returns the longest time that {@code step} can take for all of its nodes. */
  static Duration maxDuration(SetupStep step) {
    return step.timeout()
        .plus(KILL_GRACE_PERIOD)
        .plus(MAX_RETRY_DELAY)
        .multipliedBy((long) step.attempts() * step.nodes().size());
  }

  /**
   * Completes when {@code nodes} respond to their health check in any way. They need not pass it,
   * because a server may be unhealthy until it has been set up. They must respond twice in a row,
   * because many servers open their port a moment before they accept requests.
   */
  public CompletionStage<?> untilUp(List<String> nodes, Duration timeout) {
    if (nodes.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Deque<String> previous = new ArrayDeque<>(List.of("it has not been checked yet"));
    return watch.until(
        () -> watch.describeUnhealthy(nodes, SetupRunner::indicatesNodeIsDown),
        timeout,
        down -> {
          String before = previous.remove();
          previous.add(down);
          return down.isEmpty() ? before : down;
        });
  }

  private static boolean indicatesNodeIsDown(Throwable failure) {
    return StageFailure.isTimeout(failure)
        || Throwables.getCausalChain(failure).stream()
            .anyMatch(
                cause -> cause instanceof SocketException || cause instanceof HttpTimeoutException);
  }

  /**
   * Runs {@code step} for {@code node}, with a growing delay between its attempts. A step that
   * timed out is not attempted again. Fails with a {@link StagedStart.StageException}.
   */
  public CompletionStage<?> run(SetupStep step, String node, BooleanSupplier isCancelled) {
    return runWithRetries(step, node, isCancelled, 1, FIRST_RETRY_DELAY);
  }

  private CompletionStage<Boolean> runWithRetries(
      SetupStep step,
      String node,
      BooleanSupplier isCancelled,
      int attemptNumber,
      Duration retryDelay) {
    if (isCancelled.getAsBoolean() || watch.isAbandoned()) {
      return CompletableFuture.failedFuture(
          new CancellationException("the step is no longer needed"));
    }
    return runOnce(step, node)
        .exceptionallyCompose(failure -> {
          boolean timedOut = isTimeout(failure);
          if (timedOut || attemptNumber == step.attempts()) {
            String failureText =
                timedOut
                    ? "did not finish within its timeout of " + HumanDuration.format(step.timeout())
                    : (attemptNumber == 1 ? "failed: " : "failed " + attemptNumber + " times: ")
                        + StageFailure.message(failure);
            throw new StagedStart.StageException(
                "%s: the setup step for %s %s".formatted(step.where(), node, failureText),
                List.of(node),
                false);
          }
          Duration next = Comparators.min(retryDelay.multipliedBy(2), MAX_RETRY_DELAY);
          return scheduler
              .delay(retryDelay)
              .thenCompose(_ -> runWithRetries(step, node, isCancelled, attemptNumber + 1, next));
        });
  }

  private static boolean isTimeout(Throwable failure) {
    Throwable cause = StageFailure.cause(failure);
    return cause instanceof TimeoutException || cause instanceof HttpTimeoutException;
  }

  private CompletableFuture<Boolean> runOnce(SetupStep step, String nodeName) {
    return TimedCall.withTimeout(
            scheduler, step.timeout(), "finding " + nodeName, () -> cluster.faultTarget(nodeName))
        .thenCompose(node ->
            switch (step.action()) {
              case SetupStep.Command command ->
                  TimedCall.withTimeout(
                      scheduler,
                      step.timeout().plus(KILL_GRACE_PERIOD),
                      "setup",
                      () -> run(command, node, step.timeout()));
              case SetupStep.Request request ->
                  TimedCall.withTimeout(
                      scheduler,
                      step.timeout(),
                      "setup",
                      () ->
                          cluster.runBlocking(() -> {
                            request.send(node, step.timeout());
                            return true;
                          }));
            });
  }

  private CompletionStage<Boolean> run(
      SetupStep.Command command, FaultedNode node, Duration timeout) {
    try {
      return cluster
          .run(command.words(node), command.directory(), timeout)
          .thenApply(result -> {
            if (result.exitCode() != 0) {
              throw new CompletionException(
                  new IOException(
                      "exit code " + result.exitCode() + indentedLastLines(result.output())));
            }
            return true;
          });
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static String indentedLastLines(String output) {
    List<String> lines = output.strip().lines().toList();
    return lines.subList(Math.max(0, lines.size() - OUTPUT_LINES_SHOWN), lines.size()).stream()
        .map(line -> "\n    " + line)
        .collect(Collectors.joining());
  }
}
