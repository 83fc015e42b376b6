package dev.faultline.harness.run.load;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.MapMaker;
import com.google.common.collect.Table;
import dev.faultline.checkers.service.Attempt;
import dev.faultline.checkers.service.FollowUp;
import dev.faultline.checkers.service.Gap;
import dev.faultline.checkers.service.Hangs;
import dev.faultline.checkers.service.OpenIntervals;
import dev.faultline.checkers.service.ServiceEvents;
import dev.faultline.checkers.service.ServiceRule;
import dev.faultline.checkers.service.ServiceView;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.health.Trickle;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.revisions.PollWatches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Sends more requests to a recovered cluster where an interval without success is still open. It
 * only records them; the rule for service draws the conclusions from the history.
 *
 * <p>Operations on keys are {@linkplain Repetition sent again}. Others may depend on a session or
 * must not be duplicated, so the workload continues instead. Confined to the scheduler's thread.
 */
public final class ServiceFollowUp {
  static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The workload is not continued for a request that it has not attempted for this long. */
  static final Duration MAX_IDLE_TIME = Duration.ofSeconds(15);

  private static final int MAX_REPEATED_REQUESTS = 32;
  private static final int MIN_SUSPECTED_HANGS = 2;

  /** So many of the mean intervals between the suspects, without a hang, refute the suspicion. */
  private static final int QUIET_INTERVALS = 8;

  final Scheduler scheduler;
  final Duration limit;
  final OpenIntervals open;
  private final ServiceView view;
  private final RunLog log;
  private final Duration shortTimeout;
  private final Duration longTimeout;
  private final BooleanSupplier isCancelled;

  /** The operations of the attempts that the view still refers to and that can be sent again. */
  private final Map<Attempt, Operation> repeatable = new MapMaker().weakKeys().makeMap();

  /** For each kind and node, the latest operation that succeeded and can be sent again. */
  final Table<String, String, Operation> served = HashBasedTable.create();

  private final Set<String> blockingFunctions = new LinkedHashSet<>();

  /** The requests that the current follow-up has sent again. */
  private final List<Attempt> retries = new ArrayList<>();

  private Optional<Attempt> latest = Optional.empty();
  private boolean hasFoundFailure;
  private boolean hasWorkloadEnded;
  private long startNanos;

  /** Creates a follow-up, and keeps {@code view} up to date with {@code log}. */
  public ServiceFollowUp(
      RunLog log, ServiceView view, Scenario scenario, BooleanSupplier isCancelled) {
    this.log = log;
    this.scheduler = log.scheduler();
    this.view = view;
    this.open = new OpenIntervals(view);
    this.limit = scenario.recoveryTimeout();
    this.shortTimeout = scenario.load().timeout();
    this.longTimeout = ClientLoad.longTimeout(scenario);
    this.isCancelled = isCancelled;
    // Test commands report their own failures.
    boolean hasClients = !CommandsWorkload.runsCommands(scenario.workload());
    log.onStored(event -> {
      if (hasClients) {
        latest = view.add(event);
      }
    });
    log.onCompleted(this::observe);
  }

  private void observe(FinishedOperation finished) {
    Operation operation = finished.operation();
    if (Repetition.supports(operation) && (!finished.wasServed() || hasWorkloadEnded)) {
      latest.ifPresent(attempt -> repeatable.put(attempt, operation));
    }
    if (Repetition.supports(operation)) {
      latest
          .filter(attempt -> attempt.error() == null)
          .ifPresent(success -> served.put(success.kind(), success.node(), operation));
    }
    if (asksToWait(operation) && blockingFunctions.add(operation.f())) {
      view.declareBlocking(operation.f());
    }
  }

  private boolean asksToWait(Operation operation) {
    return switch (operation) {
      case LockOperation.Acquire acquire -> acquire.blocking();
      case LockOperation.FencedAcquire acquire -> acquire.blocking();
      case LockOperation.Campaign _ -> true;
      case LockOperation.TakeOver _ -> true;
      case PollWatches poll -> poll.duration().compareTo(shortTimeout.dividedBy(2)) > 0;
      default -> operation.isClusterWide();
    };
  }

  /** Returns whether healthy nodes seem to leave requests unanswered. */
  public boolean suspectsHangs() {
    return view.hangs().suspects(longTimeout) >= MIN_SUSPECTED_HANGS;
  }

  /** Resumes {@code load}, which has ended, while requests may be hanging. */
  public CompletionStage<?> resumeForHangs(ClientLoad load, Runnable stopBackgroundFaults) {
    return testHangs(
        load,
        view.hangs().suspects(longTimeout),
        log.state().mainStartNanos(),
        stopBackgroundFaults);
  }

  /** The load is not reduced, because a hang may need as many requests as before. */
  private CompletionStage<?> testHangs(
      ClientLoad load, int suspects, long sinceNanos, Runnable stopBackgroundFaults) {
    if (isOver() || suspects < MIN_SUSPECTED_HANGS) {
      return CompletableFuture.completedFuture(null);
    }
    long workloadNanos = scheduler.nowNanos() - sinceNanos;
    // Clients that start together may also hang together, after one interval for each of them.
    long intervals = Math.max(QUIET_INTERVALS, 2L * load.concurrency());
    long quietNanos = Math.min(workloadNanos * 3 / 2, workloadNanos / suspects * intervals);
    stopBackgroundFaults.run();
    FollowUp followUp = begin();
    load.setLongTimeoutsOnly(true);
    return resumeWhile(load, () -> view.hangs().isUndecided(scheduler.nowNanos(), quietNanos))
        .thenRun(() -> load.setLongTimeoutsOnly(false))
        .thenRun(() -> end(followUp, true));
  }

  /**
   * Resumes {@code load}, which has ended, while requests that cannot be sent again fail. Hangs
   * that begin meanwhile are tested like earlier ones.
   */
  public CompletionStage<?> resumeForFailures(
      ClientLoad load, Trickle trickle, Runnable stopBackgroundFaults) {
    hasWorkloadEnded = true;
    startNanos = scheduler.nowNanos();
    if (isOver()) {
      return CompletableFuture.completedFuture(null);
    }
    // Full load gives a rare operation many attempts. The later trickle rules out overload.
    trickle.awaitService(startNanos + limit.toNanos() / 3, limit);
    FollowUp followUp = begin();
    return resumeWhileFailing(load)
        .thenCompose(_ -> {
          trickle.endWait();
          int suspects = view.hangs().suspects(longTimeout);
          end(followUp, true);
          return testHangs(load, suspects, startNanos, stopBackgroundFaults);
        });
  }

  private CompletionStage<?> resumeWhileFailing(ClientLoad load) {
    if (isCancelled() || !needsWorkload()) {
      return CompletableFuture.completedFuture(null);
    }
    long resumedNanos = scheduler.nowNanos();
    // The last operations may fail again, unless the workload has run out of them.
    return resumeWhile(load, this::needsWorkload)
        .thenCompose(_ ->
            scheduler.nowNanos() - resumedNanos < POLL_INTERVAL.toNanos()
                ? CompletableFuture.completedFuture(null)
                : resumeWhileFailing(load));
  }

  private boolean needsWorkload() {
    long now = scheduler.nowNanos();
    return now - startNanos < limit.toNanos()
        && open.underLoad(startNanos)
            .map(Gap::lastFailure)
            .anyMatch(failure ->
                !repeatable.containsKey(failure)
                    && now - Math.max(startNanos, failure.completedNanos())
                        < MAX_IDLE_TIME.toNanos());
  }

  private CompletionStage<?> resumeWhile(ClientLoad load, BooleanSupplier isNeeded) {
    CompletableFuture<?> ended = load.resume().toCompletableFuture();
    poll(load, isNeeded, ended);
    return ended;
  }

  private void poll(ClientLoad load, BooleanSupplier isNeeded, CompletableFuture<?> ended) {
    scheduler.after(
        POLL_INTERVAL.toNanos(),
        () -> {
          if (ended.isDone()) {
            return; // The workload has run out of operations.
          }
          if (!isCancelled.getAsBoolean() && isNeeded.getAsBoolean()) {
            poll(load, isNeeded, ended);
          } else {
            var _ = load.end();
          }
        });
  }

  /**
   * Sends the final reads again that hung, and then the requests that last failed, up to the first
   * that keeps failing. They change data, so they must follow all checks of it.
   */
  public CompletionStage<?> repeatRequests(ClientSource clients, List<String> nodes) {
    Optional<Hangs.Reads> reads = view.hangs().suspectReads(MIN_SUSPECTED_HANGS);
    NodeClients connections = new NodeClients(scheduler, clients);
    CompletableFuture<Boolean> probed = new CompletableFuture<>();
    FollowUp followUp = begin();
    reads.ifPresentOrElse(each -> probe(connections, each, 0, probed), () -> probed.complete(true));
    return probed.thenCompose(_ -> {
      connections.disconnectAll();
      end(followUp, true);
      Iterator<Map.Entry<Gap, Attempt>> failures =
          open.toRepeat(startNanos)
              .map(gap -> Map.entry(gap, gap.lastFailure()))
              .filter(each -> repeatable.containsKey(each.getValue()))
              .limit(MAX_REPEATED_REQUESTS)
              .toList()
              .iterator();
      return repeat(failures, connections, nodes, scheduler.nowNanos() + limit.toNanos());
    });
  }

  /** Sends a read that hung. After each hang, a read that was served shows that the node works. */
  private void probe(
      NodeClients clients, Hangs.Reads reads, long answers, CompletableFuture<Boolean> done) {
    Operation read = repeatable.get(answers == 0 ? reads.served() : reads.unanswered());
    if (read == null
        || isOver()
        || answers > QUIET_INTERVALS * reads.readsPerTimeout()
        || !view.hangs().isUndecided(scheduler.nowNanos(), limit.toNanos() / 2)) {
      done.complete(true);
      return;
    }
    clients.attempt(
        reads.served().node(),
        read,
        attempt -> {
          record(attempt);
          if (answers == 0 && attempt.error() != null) {
            done.complete(true);
          } else {
            probe(clients, reads, attempt.isUnanswered() ? 0 : answers + 1, done);
          }
        });
  }

  private CompletionStage<?> repeat(
      Iterator<Map.Entry<Gap, Attempt>> failures,
      NodeClients clients,
      List<String> nodes,
      long deadlineNanos) {
    if (!failures.hasNext() || scheduler.nowNanos() > deadlineNanos || isOver()) {
      return CompletableFuture.completedFuture(null);
    }
    Map.Entry<Gap, Attempt> next = failures.next();
    Operation operation = Objects.requireNonNull(repeatable.get(next.getValue()));
    FollowUp followUp = begin();
    return new Repetition(this, clients, next.getKey(), next.getValue(), operation, nodes)
        .run()
        .thenCompose(gaveUp -> {
          clients.disconnectAll();
          end(followUp, gaveUp);
          return repeat(failures, clients, nodes, deadlineNanos);
        });
  }

  private boolean isOver() {
    return isCancelled() || hasFoundFailure;
  }

  boolean isCancelled() {
    return isCancelled.getAsBoolean();
  }

  private FollowUp begin() {
    FollowUp followUp =
        new FollowUp(
            scheduler.nowNanos(),
            limit.toNanos(),
            shortTimeout.toNanos(),
            longTimeout.toNanos(),
            List.copyOf(blockingFunctions));
    view.setFollowUp(followUp);
    return followUp;
  }

  void record(Attempt retry) {
    view.add(retry);
    retries.add(retry);
  }

  /** Stores the follow-up only if it shows a failure, so that a healthy history has no trace. */
  private void end(FollowUp followUp, boolean mayHaveFailed) {
    if (mayHaveFailed && ServiceRule.judgeFollowUp(view).isPresent()) {
      hasFoundFailure = true;
      long now = scheduler.nowNanos();
      retries.forEach(
          each -> log.append(new Observed(ServiceEvents.RETRY, ServiceEvents.retry(each, now))));
      log.append(new Observed(ServiceEvents.FOLLOW_UP, followUp.endingAt(now)));
    }
    retries.clear();
    view.setFollowUp(null);
  }
}
