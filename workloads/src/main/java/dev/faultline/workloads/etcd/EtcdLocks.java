package dev.faultline.workloads.etcd;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.definiteFailure;
import static dev.faultline.workloads.etcd.EtcdTransport.okAtRevision;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.coordination.LockOperation.Ownership;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.PutOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Executes lock, election and lease operations on etcd. Clients that queue for a lock use etcd's
 * lock service. The others use the common recipe, in which the client that creates the lock's key
 * holds the lock.
 */
record EtcdLocks(EtcdTransport etcd) {

  private static final Outcome OK_WITHOUT_VALUE = new Outcome.Ok(Json.NULL, null);

  CompletionStage<Outcome> perform(LockOperation operation) {
    return switch (operation) {
      case LockOperation.Grant(String _, long ttlSeconds) ->
          etcd.call(client -> client.getLeaseClient().grant(ttlSeconds))
              .thenApply(granted ->
                  okWithMeta(granted.getTTL(), LockOperation.LEASE, Json.of(granted.getID())));
      case LockOperation.Renew(String _, long lease) ->
          etcd.call(client -> client.getLeaseClient().keepAliveOnce(lease))
              .thenApply(renewed -> new Outcome.Ok(Json.of(renewed.getTTL()), null));
      case LockOperation.Acquire(String key, long lease, boolean blocking) ->
          blocking
              ? acquireViaService(
                  key,
                  lease,
                  locked ->
                      acquiredOutcome(locked.getHeader().getRevision(), text(locked.getKey())))
              : acquireByCreatingKey(bytes(lockKey(key)), lease);
      case LockOperation.FencedAcquire(String key, long lease, boolean blocking) ->
          blocking
              ? acquireViaService(
                  key, lease, locked -> readFencingToken(text(locked.getKey()), lease))
              : acquireByCreatingKey(bytes(lockKey(key)), lease);
      case LockOperation.Release(String key, Ownership lock) -> release(key, lock);
      case LockOperation.Campaign(String key, long lease) ->
          campaign(
              key,
              lease,
              elected ->
                  acquiredOutcome(
                      elected.getLeader().getRevision(), text(elected.getLeader().getKey())));
      case LockOperation.Proclaim(String key, Ownership leadership) ->
          proclaim(leaderKey(key, leadership), leadership.writeCount() + 1L)
              .thenApply(_ -> new Outcome.Ok(operation.value(), null));
      case LockOperation.Resign(String key, Ownership leadership) ->
          resignTwice(leaderKey(key, leadership), leadership.writeCount());
      case LockOperation.Observe(String key) ->
          etcd.call(client -> client.getElectionClient().leader(bytes(key)))
              .handle((response, failure) ->
                  failure == null
                      ? leaderOutcome(response)
                      : failedLeaderQueryOutcome(CallFailure.of(failure)));
      case LockOperation.TakeOver(String key, long ttlSeconds) ->
          etcd.call(client -> client.getLeaseClient().grant(ttlSeconds))
              .thenCompose(granted -> campaignThenRevokeLease(key, granted.getID()));
    };
  }

  private static String lockKey(String key) {
    return key + ".lock";
  }

  private static Outcome okWithMeta(long result, String metaName, Json metaValue) {
    return new Outcome.Ok(Json.of(result), new Json.Obj(Map.of(metaName, metaValue)));
  }

  private static CompletionStage<Outcome> acquiredOutcome(long token, String storeKey) {
    return CompletableFuture.completedFuture(
        okWithMeta(token, LockOperation.STORE_KEY, Json.of(storeKey)));
  }

  /**
   * Handles the result of a call that acquires a lock or leadership under a lease. If the call's
   * outcome is unknown, the lease is revoked, which releases anything that the call acquired or may
   * still acquire.
   */
  private <R> CompletionStage<Outcome> handleAcquire(
      long lease, CompletionStage<R> call, Function<R, CompletionStage<Outcome>> onAcquired) {
    return call.handle((reply, failure) ->
            failure == null
                ? onAcquired.apply(reply)
                : abandonAcquire(lease, CallFailure.of(failure)))
        .thenCompose(Function.identity());
  }

  /**
   * Returns the outcome of a failed acquisition. After an indefinite error it revokes the lease,
   * which makes the failure definite if the revocation succeeds.
   */
  private CompletionStage<Outcome> abandonAcquire(long lease, CallFailure failure) {
    OperationError error = ErrorTable.etcd().classify(failure);
    if (error.definite()) {
      return CompletableFuture.completedFuture(new Outcome.Fail(error));
    }
    var gaveUp =
        new OperationError(
            LockFunctions.GAVE_UP,
            "revoked the lease after " + failure.status() + ", which cancels the attempt",
            true);
    return etcd.call(client -> client.getLeaseClient().revoke(lease))
        .handle((_, revokeFailure) ->
            revokeFailure == null || CallFailure.of(revokeFailure).status().equals("NOT_FOUND")
                ? new Outcome.Fail(gaveUp)
                : new Outcome.Info(error));
  }

  private CompletionStage<Outcome> acquireViaService(
      String key, long lease, Function<LockResponse, CompletionStage<Outcome>> onAcquired) {
    return handleAcquire(
        lease,
        etcd.call(client -> client.getLockClient().lock(bytes(lockKey(key)), lease)),
        onAcquired);
  }

  /**
   * Reads the create revision of the holder's key, to use as the fencing token. The lock service
   * returns only some revision at which the lock was held, which is not a valid token.
   */
  private CompletionStage<Outcome> readFencingToken(String key, long lease) {
    return etcd.call(client -> client.getKVClient().get(bytes(key)))
        .handle((found, failure) -> {
          if (failure != null) {
            CallFailure callFailure = CallFailure.of(failure);
            // The lock is held, whether or not this call was sent.
            return abandonAcquire(
                lease, new CallFailure(callFailure.status(), callFailure.message(), true));
          }
          List<KeyValue> holders = found.getKvs();
          return holders.isEmpty()
              ? CompletableFuture.completedFuture(
                  definiteFailure(
                      "lost", key + " was deleted before its fencing token could be read"))
              : acquiredOutcome(holders.getFirst().getCreateRevision(), key);
        })
        .thenCompose(Function.identity());
  }

  private CompletionStage<Outcome> acquireByCreatingKey(ByteSequence lock, long lease) {
    PutOption withLease = PutOption.builder().withLeaseId(lease).build();
    return handleAcquire(
        lease,
        etcd.transact(
            List.of(new Cmp(lock, Cmp.Op.EQUAL, CmpTarget.createRevision(0))),
            List.of(Op.put(lock, bytes(Long.toString(lease)), withLease))),
        response ->
            CompletableFuture.completedFuture(
                response.isSucceeded()
                    ? new Outcome.Ok(Json.of(response.getHeader().getRevision()), null)
                    : definiteFailure(LockOperation.LOCK_HELD, "another client held the lock")));
  }

  /**
   * Releases a lock. A key created by the recipe is deleted only if its create revision still
   * matches the holder's token.
   */
  private CompletionStage<Outcome> release(String key, Ownership lock) {
    if (!lock.storeKey().equals(key)) {
      return etcd.call(client -> client.getLockClient().unlock(bytes(lock.storeKey())))
          .thenApply(_ -> OK_WITHOUT_VALUE);
    }
    ByteSequence lockKey = bytes(lockKey(key));
    return etcd.transact(
            List.of(new Cmp(lockKey, Cmp.Op.EQUAL, CmpTarget.createRevision(lock.token()))),
            List.of(Op.delete(lockKey, DeleteOption.DEFAULT)))
        .thenApply(_ -> OK_WITHOUT_VALUE);
  }

  /** Campaigns for leadership with the initial value 0. */
  private CompletionStage<Outcome> campaign(
      String key, long lease, Function<CampaignResponse, CompletionStage<Outcome>> onElected) {
    return handleAcquire(
        lease,
        etcd.call(client -> client.getElectionClient().campaign(bytes(key), lease, bytes("0"))),
        onElected);
  }

  private CompletionStage<Outcome> campaignThenRevokeLease(String key, long lease) {
    return campaign(
        key,
        lease,
        elected ->
            etcd.call(client -> client.getLeaseClient().revoke(lease))
                .handle(
                    (_, _) -> new Outcome.Ok(Json.of(elected.getLeader().getRevision()), null)));
  }

  private static LeaderKey leaderKey(String key, Ownership leadership) {
    return new LeaderKey(
        bytes(key), bytes(leadership.storeKey()), leadership.token(), leadership.lease());
  }

  /**
   * Resigns twice, like a client that retries after a timeout. The late duplicate must not end a
   * term that its sender has won since. The leader's last value is also published again, which must
   * not restore its leadership.
   */
  private CompletionStage<Outcome> resignTwice(LeaderKey leader, long lastValue) {
    CompletionStage<?> first = resign(leader);
    var _ = proclaim(leader, lastValue);
    return resign(leader)
        .thenApply(done -> OK_WITHOUT_VALUE)
        .exceptionallyCompose(second ->
            first.handle((done, failure) -> {
              if (failure == null) {
                return OK_WITHOUT_VALUE;
              }
              throw lessDefinite(CallFailure.of(failure), CallFailure.of(second));
            }));
  }

  private CompletionStage<?> proclaim(LeaderKey leader, long value) {
    return etcd.call(
        client -> client.getElectionClient().proclaim(leader, bytes(Long.toString(value))));
  }

  private CompletionStage<?> resign(LeaderKey leader) {
    return etcd.call(client -> client.getElectionClient().resign(leader));
  }

  /**
   * Returns the less definite of two failures. A duplicated operation has definitely failed only if
   * both copies have.
   */
  private static CallFailure lessDefinite(CallFailure first, CallFailure second) {
    return ErrorTable.etcd().classify(first).definite() ? second : first;
  }

  private static Outcome leaderOutcome(LeaderResponse response) {
    KeyValue leader = response.getKv();
    return okAtRevision(
        Json.array(
            Json.of(leader.getCreateRevision()), Json.of(Long.parseLong(text(leader.getValue())))),
        response.getHeader().getRevision());
  }

  private static Outcome failedLeaderQueryOutcome(CallFailure failure) {
    OperationError error = ErrorTable.etcd().classify(failure);
    return error.code().equals("nobody-elected") ? OK_WITHOUT_VALUE : new Outcome.Fail(error);
  }
}
