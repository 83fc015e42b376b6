package dev.faultline.harness.differential;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Iterables;
import com.google.protobuf.Message;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.WatchChannel;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes one sequence on one cluster, a step at a time. Confined to the cluster's event loop. */
final class SequenceExecution {

  private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(6);
  private static final Duration EXPIRY_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The part of its TTL that a lease must last. The rest allows for coarse timers. */
  private static final double MIN_LIFETIME_SHARE = 0.9;

  /** A write in the form that Kubernetes uses, which is the only one that some servers accept. */
  private static final Message CREATE =
      EtcdCall.TXN.request(
          "compare{key:'/start' target:MOD mod_revision:0} success{request_put{key:'/start'}}");

  private static final Message PUT = EtcdCall.PUT.request("key:'/start'");
  private static final Message RENEW = EtcdCall.LEASE_KEEP_ALIVE.request("ID:1");
  private static final Message READ = EtcdCall.RANGE.request("key:'/start'");

  private final LeaderConnection connection;
  private final Scheduler loop;
  private final Normalizer normalizer;
  private final Duration answerTimeout;
  private final WatchTimeouts timeouts;
  private final Transcript reference;
  private final long startNanos;
  private final List<Answer> answers = new ArrayList<>();
  private final List<Integer> watchCounts = new ArrayList<>();
  private final Set<Long> grantedLeases = new LinkedHashSet<>();
  private WatchLog watches = new WatchLog();
  private @Nullable WatchChannel stream;
  private Runnable onWatchResponse = () -> {};
  private long caughtUpNanos;
  private long revision = 1;
  private long writtenRevision = 1;
  private long lastGrantedSeconds;
  private long grantedNanos;
  private long renewedNanos;
  private boolean hasLateWatch;
  private boolean hasLostRevocation;

  /**
   * How many of the reference's watch responses did not arrive in time. They are not awaited again.
   */
  private int missingResponses;

  /**
   * Prepares an execution.
   *
   * @param reference another server's transcript of the same sequence, which determines how many
   *     watch responses to wait for; may be empty
   */
  SequenceExecution(
      LeaderConnection connection,
      Normalizer normalizer,
      Duration answerTimeout,
      WatchTimeouts timeouts,
      Transcript reference) {
    this.connection = connection;
    this.loop = connection.loop();
    this.normalizer = normalizer;
    this.answerTimeout = answerTimeout;
    this.timeouts = timeouts;
    this.reference = reference;
    this.startNanos = loop.nowNanos();
  }

  CompletionStage<Transcript> execute(List<Step> steps, boolean isDisturbed) {
    CompletionStage<?> done = findInitialRevision();
    for (Step step : steps) {
      done =
          done.thenCompose(
              _ -> hasLostAnswer() ? completedFuture(true) : execute(step).thenApply(answers::add));
    }
    return done.thenCompose(_ -> drainWatches())
        .thenRun(this::closeWatches)
        .thenCompose(_ -> revokeLeases())
        .thenCompose(_ -> connection.startKilledNodes())
        .thenApply(_ ->
            new Transcript(
                List.copyOf(answers), List.copyOf(watchCounts), isDisturbed || hasLateWatch));
  }

  /** Keeps this sequence's leases out of later lists, and from expiring during a later sequence. */
  private CompletionStage<?> revokeLeases() {
    return CompletableFuture.allOf(
        grantedLeases.stream()
            .filter(_ -> !hasLostAnswer())
            .map(id ->
                connection
                    .send(EtcdCall.LEASE_REVOKE.request("ID:" + id), answerTimeout)
                    .handle((_, failure) ->
                        failure != null && Normalizer.isTransient(CallFailure.of(failure)))
                    .thenAccept(isLost -> hasLostRevocation |= isLost)
                    .toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  /** Returns whether a revocation after the last step got no answer, and may still take effect. */
  boolean hasLostRevocation() {
    return hasLostRevocation;
  }

  private boolean hasLostAnswer() {
    return !answers.isEmpty() && answers.getLast().isLost();
  }

  /**
   * Writes a key, so that no earlier sequence has compacted the initial revision. Takes the median
   * of three reports of that revision, so that one wrong field does not make all others look wrong.
   */
  private CompletionStage<?> findInitialRevision() {
    return call(CREATE)
        .thenCompose(created -> created.error().isEmpty() ? completedFuture(created) : call(PUT))
        .thenCompose(write ->
            call(READ)
                .thenAccept(read -> {
                  List<Long> reports =
                      Stream.concat(
                              Stream.of(write.revision(), read.revision()),
                              read.responses().stream()
                                  .flatMap(
                                      range -> Messages.children(range, "kvs").stream().limit(1))
                                  .map(kv -> Messages.number(kv, "mod_revision")))
                          .filter(each -> each > 0)
                          .sorted()
                          .toList();
                  normalizer.startAt(reports.isEmpty() ? 1 : reports.get(reports.size() / 2));
                  revision = 1;
                  writtenRevision = 1;
                  if (write.isLost()) {
                    answers.add(write);
                  }
                }));
  }

  private CompletionStage<Answer> execute(Step step) {
    CompletionStage<?> ready = step.racesWithEvents() ? drainWatches() : completedFuture(step);
    return ready.thenCompose(_ ->
        switch (step) {
          case Step.Request(Message request) ->
              step.is(EtcdCall.WATCH) ? watch(request).thenApply(_ -> Answer.NONE) : call(request);
          case Step.Action action -> perform(action);
        });
  }

  private CompletionStage<Answer> call(Message request) {
    long sentNanos = loop.nowNanos();
    return connection
        .send(normalizer.toServer(request), answerTimeout)
        .handle((response, failure) -> {
          if (failure != null) {
            return Answer.of(normalizer.fromServer(CallFailure.of(failure)));
          }
          Answer answer =
              Answer.of(
                  normalizer.fromServer(
                      request, response, Duration.ofNanos(loop.nowNanos() - startNanos)));
          revision = Math.max(revision, answer.revision());
          if (!new Step.Request(request).isReadOnly()) {
            writtenRevision = revision;
          }
          if (Messages.has(request, "TTL")) {
            lastGrantedSeconds = Messages.number(response, "TTL");
            grantedLeases.add(Messages.number(response, "ID"));
            grantedNanos = sentNanos;
            renewedNanos = sentNanos;
          } else if (EtcdCall.of(request) == EtcdCall.LEASE_KEEP_ALIVE
              && Messages.has(response, "TTL")) {
            renewedNanos = sentNanos;
          }
          return answer;
        });
  }

  private CompletionStage<Answer> perform(Step.Action action) {
    if (action.closesWatches()) {
      closeWatches();
    }
    return switch (action) {
      case PAUSE -> withoutAnswer(await(() -> false, PAUSE));
      case HALF_CLOSE -> {
        if (stream != null) {
          stream.halfClose();
        }
        yield withoutAnswer(drainWatches());
      }
      case RENEW_TWICE -> renewTwice();
      case AWAIT_EXPIRY -> {
        // etcd's shortest lease grows with its election timeout.
        long seconds = Math.clamp(lastGrantedSeconds, 0, 30);
        yield awaitRevisionAfter(
                writtenRevision, loop.nowNanos() + EXPIRY_TIMEOUT.plusSeconds(seconds).toNanos())
            .thenApply(_ -> checkExpiry());
      }
      case CHANGE_LEADER -> withoutAnswer(connection.changeLeader());
      case RESTART -> withoutAnswer(connection.restart());
    };
  }

  private static CompletionStage<Answer> withoutAnswer(CompletionStage<?> action) {
    return action.thenApply(_ -> Answer.NONE);
  }

  /** Other steps compare a single renewal, so its error or response is not reported here. */
  private CompletionStage<Answer> renewTwice() {
    return call(RENEW)
        .thenCompose(single ->
            single.error().isPresent()
                ? completedFuture(single.isLost() ? single : Answer.NONE)
                : connection
                    .sendTwice(normalizer.toServer(RENEW), answerTimeout)
                    .handle((_, failure) ->
                        failure == null
                            ? Answer.NONE
                            : Answer.of(Answer.Status.NO_SECOND_RESPONSE)));
  }

  /**
   * Checks the expiry that was just observed. The time counts from when a request was sent, so a
   * slow machine can only make a lease seem to last longer.
   */
  private Answer checkExpiry() {
    long minimumNanos =
        (long)
            (MIN_LIFETIME_SHARE * Math.min(lastGrantedSeconds, EXPIRY_TIMEOUT.toSeconds()) * 1e9);
    if (loop.nowNanos() - grantedNanos < minimumNanos) {
      return Answer.of(Answer.Status.EXPIRED_BEFORE_TTL);
    }
    return loop.nowNanos() - renewedNanos < minimumNanos
        ? Answer.of(Answer.Status.EXPIRED_DESPITE_RENEWAL)
        : Answer.NONE;
  }

  private CompletionStage<?> awaitRevisionAfter(long before, long deadlineNanos) {
    return revision > before || loop.nowNanos() >= deadlineNanos
        ? completedFuture(revision)
        : await(() -> false, EXPIRY_POLL_INTERVAL)
            .thenCompose(_ -> call(READ))
            .thenCompose(_ -> awaitRevisionAfter(before, deadlineNanos));
  }

  private CompletionStage<?> watch(Message request) {
    int step = answers.size();
    boolean creates = Messages.has(request, "create_request");
    if (watches.hasEnded() || (stream == null && !creates)) {
      return completedFuture(step);
    }
    watches.sent(step, request);
    WatchRequest sent =
        EtcdSchema.convert(normalizer.toServer(request), WatchRequest.getDefaultInstance());
    if (stream == null) {
      stream = connection.transport().openWatchChannel(sent, listenerFor(watches));
    } else {
      stream.send(sent);
    }
    if (!creates) {
      return drainWatches();
    }
    long start = Messages.number(Messages.child(request, "create_request"), "start_revision");
    return await(() -> watches.hasResponseTo(step) || watches.hasEnded(), timeouts.expected())
        .thenAccept(isCreated -> {
          hasLateWatch |= !isCreated;
          if (start != 0 && start <= revision) {
            caughtUpNanos = loop.nowNanos() + timeouts.catchUp().toNanos();
          }
        });
  }

  private WatchChannel.Listener listenerFor(WatchLog log) {
    return new WatchChannel.Listener() {
      @Override
      public void received(WatchResponse response) {
        loop.post(() -> {
          log.received(
              normalizer.fromServer(EtcdSchema.convert(response, EtcdCall.WATCH.emptyResponse())));
          onWatchResponse.run();
        });
      }

      @Override
      public void ended(CallFailure failure) {
        loop.post(() -> {
          log.ended(normalizer.fromServer(failure));
          onWatchResponse.run();
        });
      }
    };
  }

  /**
   * Waits until the stream has delivered as much as the reference's did, and has then been silent.
   */
  private CompletionStage<?> drainWatches() {
    if (stream == null || hasLostAnswer()) {
      return completedFuture(false);
    }
    int expected = Iterables.get(reference.watchCounts(), watchCounts.size(), 0);
    return await(
            () -> watches.count() + missingResponses >= expected || watches.hasEnded(),
            timeouts.expected())
        .thenCompose(_ ->
            await(
                watches::hasEnded, Duration.ofNanos(Math.max(0, caughtUpNanos - loop.nowNanos()))))
        .thenCompose(_ -> call(READ)) // If the server has stalled, this waits for it.
        .thenCompose(
            _ -> awaitSilence(loop.nowNanos() + timeouts.quiet().multipliedBy(50).toNanos()))
        .thenRun(() -> {
          missingResponses = Math.max(0, expected - watches.count());
          watchCounts.add(watches.count());
        });
  }

  private CompletionStage<Boolean> awaitSilence(long deadlineNanos) {
    int before = watches.count();
    return await(() -> watches.count() > before, timeouts.quiet())
        .thenCompose(hasMore ->
            hasMore && loop.nowNanos() < deadlineNanos
                ? awaitSilence(deadlineNanos)
                : completedFuture(true));
  }

  /**
   * Tests {@code condition} now and after each watch response. Completes with false after {@code
   * timeout}.
   */
  private CompletionStage<Boolean> await(BooleanSupplier condition, Duration timeout) {
    CompletableFuture<Boolean> isMet = new CompletableFuture<>();
    // Posting lets responses that are already queued go first, in case this JVM has paused.
    Scheduler.Timer timer =
        loop.after(timeout.toNanos(), () -> loop.post(() -> isMet.complete(false)));
    onWatchResponse =
        () -> {
          if (condition.getAsBoolean()) {
            timer.cancel();
            isMet.complete(true);
          }
        };
    onWatchResponse.run();
    return isMet;
  }

  private void closeWatches() {
    if (stream != null) {
      watches.copyTo(answers, revision);
      stream.close();
      stream = null;
      watches = new WatchLog();
      missingResponses = 0;
    }
  }
}
