package dev.faultline.harness.run.load;

import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Step;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Runs a workload's final reads, and then repeats those that no node has answered. Confined to the
 * scheduler's thread.
 */
final class FinalReadPhase {

  /** The length of the idle period before the final reads, in election timeouts. */
  private static final int IDLE_ELECTION_TIMEOUTS = 10;

  private static final long DELAY_NOT_BEGUN = Long.MIN_VALUE;

  /** The time limit for the final reads if the cluster did not recover. */
  private static final Duration UNRECOVERED_READ_LIMIT = Duration.ofSeconds(10);

  /** No read is repeated this close to the timeout, so that the last ones can finish. */
  private static final Duration RETRY_MARGIN = Duration.ofSeconds(15);

  private final Scenario scenario;
  private final Scheduler scheduler;
  private final int nodeCount;
  private final IntPredicate threads;
  private final Function<Generator, CompletionStage<Void>> runRound;
  private final UnansweredReads unanswered = new UnansweredReads();
  private final RefusedReads refused;
  private boolean mayRetry = true;
  private long observedReads;

  /**
   * Creates the phase.
   *
   * @param runRound executes a generator's operations, and passes each result to {@link #observe}
   */
  FinalReadPhase(
      Scenario scenario,
      Scheduler scheduler,
      List<String> nodes,
      Set<String> skippedNodes,
      Function<Generator, CompletionStage<Void>> runRound) {
    this.scenario = scenario;
    this.scheduler = scheduler;
    this.nodeCount = nodes.size();
    this.threads = thread -> !skippedNodes.contains(nodes.get(thread % nodes.size()));
    this.refused = new RefusedReads(nodes);
    this.runRound = runRound;
  }

  /** See {@link ClientLoad#runFinalReads}. */
  CompletionStage<Void> run(Generator reads, boolean recovered, Duration timeout) {
    long retryDeadlineNanos = scheduler.nowNanos() + timeout.minus(RETRY_MARGIN).toNanos();
    Generator assigned = reads.onThreads(threads);
    Generator bounded =
        recovered ? refused.omitFrom(assigned) : assigned.timeLimit(UNRECOVERED_READ_LIMIT);
    CompletionStage<Void> firstRound =
        runRound.apply(new DelayedGenerator(bounded, idlePeriod().toNanos(), DELAY_NOT_BEGUN));
    return recovered
        ? firstRound.thenCompose(_ ->
            retryUntil(
                Math.min(
                    retryDeadlineNanos,
                    scheduler.nowNanos() + scenario.recoveryTimeout().toNanos())))
        : firstRound;
  }

  void observe(FinishedOperation finished) {
    observedReads++;
    refused.observe(finished);
    unanswered.observe(finished.operation(), finished.wasServed());
  }

  void cancelRetries() {
    mayRetry = false;
  }

  private CompletionStage<Void> retryUntil(long deadlineNanos) {
    List<Operation> reads = unanswered.toRetry();
    Duration remaining = Duration.ofNanos(deadlineNanos - scheduler.nowNanos());
    if (!mayRetry || reads.isEmpty() || !remaining.isPositive()) {
      return CompletableFuture.completedFuture(null);
    }
    long observedBefore = observedReads;
    return runRound
        .apply(FinalReads.onEachNode(nodeCount, reads).onThreads(threads).timeLimit(remaining))
        .thenCompose(_ ->
            observedReads > observedBefore
                ? retryUntil(deadlineNanos)
                : CompletableFuture.completedFuture(null));
  }

  private Duration idlePeriod() {
    SimulatorFaultOptions simulatorFaults = scenario.simulatorFaults();
    return simulatorFaults.enabled().contains(SimulatorFault.IDLE_CLIENTS)
            && !simulatorFaults.disabled().contains(SimulatorFault.IDLE_CLIENTS)
        ? scenario.cluster().options().electionTimeout().multipliedBy(IDLE_ELECTION_TIMEOUTS)
        : Duration.ZERO;
  }

  /**
   * Delays a generator by an idle period. Without it, client requests could mask a bug in which a
   * node fails to make progress on its own.
   */
  private record DelayedGenerator(Generator inner, long delayNanos, long endNanos)
      implements Generator {

    @Override
    public Step next(Context context) {
      long end = endNanos == DELAY_NOT_BEGUN ? context.nowNanos() + delayNanos : endNanos;
      return context.nowNanos() < end
          ? new Step.Pending(new DelayedGenerator(inner, delayNanos, end), end)
          : inner.next(context);
    }
  }
}
