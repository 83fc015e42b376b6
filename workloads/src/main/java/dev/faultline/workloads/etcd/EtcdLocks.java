package dev.faultline.workloads.etcd;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.done;
import static dev.faultline.workloads.etcd.EtcdTransport.refused;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.coordination.Vocabulary;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.coordination.LockOperation.Possession;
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

  private static final Outcome DONE = new Outcome.Ok(Json.NULL, null);

  CompletionStage<Outcome> perform(LockOperation operation) {
    return switch (operation) {
      case LockOperation.Grant(String unused, long ttlSeconds) ->
          etcd.call(client -> client.getLeaseClient().grant(ttlSeconds))
              .thenApply(granted ->
                  okWithMeta(granted.getTTL(), LockOperation.LEASE, Json.of(granted.getID())));
      case LockOperation.Renew(String unused, long lease) ->
          etcd.call(client -> client.getLeaseClient().keepAliveOnce(lease))
              .thenApply(kept -> new Outcome.Ok(Json.of(kept.getTTL()), null));
      case LockOperation.Acquire(String key, long lease, boolean waits) ->
          waits
              ? waitInLine(
                  key,
                  lease,
                  locked -> held(locked.getHeader().getRevision(), text(locked.getKey())))
              : make(bytes(lock(key)), lease);
      case LockOperation.FencedAcquire(String key, long lease, boolean waits) ->
          waits
              ? waitInLine(key, lease, locked -> lookUp(text(locked.getKey()), lease))
              : make(bytes(lock(key)), lease);
      case LockOperation.Release(String key, Possession lock) -> release(key, lock);
      case LockOperation.Campaign(String key, long lease) ->
          campaign(
              key,
              lease,
              elected ->
                  held(elected.getLeader().getRevision(), text(elected.getLeader().getKey())));
      case LockOperation.Proclaim(String key, Possession office) ->
          proclaim(leader(key, office), office.written() + 1L)
              .thenApply(unused -> new Outcome.Ok(operation.value(), null));
      case LockOperation.Resign(String key, Possession office) ->
          resignTwice(leader(key, office), office.written());
      case LockOperation.Observe(String key) ->
          etcd.call(client -> client.getElectionClient().leader(bytes(key)))
              .handle(
                  (led, failure) -> failure == null ? led(led) : notLed(CallFailure.of(failure)));
      case LockOperation.TakeOver(String key, long ttlSeconds) ->
          etcd.call(client -> client.getLeaseClient().grant(ttlSeconds))
              .thenCompose(granted -> takeOver(key, granted.getID()));
    };
  }

  private static String lock(String key) {
    return key + ".lock";
  }

  private static Outcome okWithMeta(long answer, String metaName, Json value) {
    return new Outcome.Ok(Json.of(answer), new Json.Obj(Map.of(metaName, value)));
  }

  private static CompletionStage<Outcome> held(long token, String storeKey) {
    return CompletableFuture.completedFuture(
        okWithMeta(token, LockOperation.STORE_KEY, Json.of(storeKey)));
  }

  /**
   * Handles the result of a call that acquires a lock or leadership under a lease. If the call's
   * outcome is unknown, the lease is revoked, which releases anything that the call acquired or may
   * still acquire.
   */
  private <R> CompletionStage<Outcome> hold(
      long lease, CompletionStage<R> call, Function<R, CompletionStage<Outcome>> got) {
    return call.handle((reply, failure) ->
            failure == null ? got.apply(reply) : leave(lease, CallFailure.of(failure)))
        .thenCompose(Function.identity());
  }

  /**
   * Returns the outcome of a failed acquisition. After an indefinite error it revokes the lease,
   * which makes the failure definite if the revocation succeeds.
   */
  private CompletionStage<Outcome> leave(long lease, CallFailure failure) {
    OperationError error = ErrorTable.etcd().classify(failure);
    if (error.definite()) {
      return CompletableFuture.completedFuture(new Outcome.Fail(error));
    }
    var gaveUp =
        new OperationError(
            Vocabulary.GAVE_UP,
            "revoked the lease after " + failure.status() + ", which cancels the attempt",
            true);
    return etcd.call(client -> client.getLeaseClient().revoke(lease))
        .handle((unused, second) ->
            second == null || CallFailure.of(second).status().equals("NOT_FOUND")
                ? new Outcome.Fail(gaveUp)
                : new Outcome.Info(error));
  }

  private CompletionStage<Outcome> waitInLine(
      String key, long lease, Function<LockResponse, CompletionStage<Outcome>> got) {
    return hold(
        lease, etcd.call(client -> client.getLockClient().lock(bytes(lock(key)), lease)), got);
  }

  /**
   * Reads the create revision of the holder's key, to use as the fencing token. The lock service
   * returns only some revision at which the lock was held, which is not a valid token.
   */
  private CompletionStage<Outcome> lookUp(String key, long lease) {
    return etcd.call(client -> client.getKVClient().get(bytes(key)))
        .handle((found, failure) -> {
          if (failure != null) {
            CallFailure callFailure = CallFailure.of(failure);
            // The lock is held, whether or not this call was sent.
            return leave(lease, new CallFailure(callFailure.status(), callFailure.message(), true));
          }
          List<KeyValue> holders = found.getKvs();
          return holders.isEmpty()
              ? CompletableFuture.completedFuture(
                  refused("lost", key + " was deleted before its fencing token could be read"))
              : held(holders.getFirst().getCreateRevision(), key);
        })
        .thenCompose(Function.identity());
  }

  private CompletionStage<Outcome> make(ByteSequence lock, long lease) {
    PutOption held = PutOption.builder().withLeaseId(lease).build();
    return hold(
        lease,
        etcd.change(
            List.of(new Cmp(lock, Cmp.Op.EQUAL, CmpTarget.createRevision(0))),
            List.of(Op.put(lock, bytes(Long.toString(lease)), held))),
        made ->
            CompletableFuture.completedFuture(
                made.isSucceeded()
                    ? new Outcome.Ok(Json.of(made.getHeader().getRevision()), null)
                    : refused(LockOperation.TAKEN, "another client held the lock")));
  }

  /**
   * Releases a lock. A key created by the recipe is deleted only if its create revision still
   * matches the holder's token.
   */
  private CompletionStage<Outcome> release(String key, Possession lock) {
    if (!lock.storeKey().equals(key)) {
      return etcd.call(client -> client.getLockClient().unlock(bytes(lock.storeKey())))
          .thenApply(unused -> DONE);
    }
    ByteSequence made = bytes(lock(key));
    return etcd.change(
            List.of(new Cmp(made, Cmp.Op.EQUAL, CmpTarget.createRevision(lock.token()))),
            List.of(Op.delete(made, DeleteOption.DEFAULT)))
        .thenApply(unused -> DONE);
  }

  /** Campaigns for leadership with the initial value 0. */
  private CompletionStage<Outcome> campaign(
      String key, long lease, Function<CampaignResponse, CompletionStage<Outcome>> elected) {
    return hold(
        lease,
        etcd.call(client -> client.getElectionClient().campaign(bytes(key), lease, bytes("0"))),
        elected);
  }

  private CompletionStage<Outcome> takeOver(String key, long lease) {
    return campaign(
        key,
        lease,
        elected ->
            etcd.call(client -> client.getLeaseClient().revoke(lease))
                .handle((unused, unused2) ->
                    new Outcome.Ok(Json.of(elected.getLeader().getRevision()), null)));
  }

  private static LeaderKey leader(String key, Possession office) {
    return new LeaderKey(bytes(key), bytes(office.storeKey()), office.token(), office.lease());
  }

  /**
   * Resigns twice, like a client that retries after a timeout. The late duplicate must not end a
   * term that its sender has won since. The leader's last value is also published again, which must
   * not restore its leadership.
   */
  private CompletionStage<Outcome> resignTwice(LeaderKey leader, long lastWord) {
    CompletionStage<?> first = resign(leader);
    var unused = proclaim(leader, lastWord);
    return resign(leader)
        .thenApply(done -> DONE)
        .exceptionallyCompose(second ->
            first.handle((done, failure) -> {
              if (failure == null) {
                return DONE;
              }
              throw lessCertain(CallFailure.of(failure), CallFailure.of(second));
            }));
  }

  private CompletionStage<?> proclaim(LeaderKey leader, long word) {
    return etcd.call(
        client -> client.getElectionClient().proclaim(leader, bytes(Long.toString(word))));
  }

  private CompletionStage<?> resign(LeaderKey leader) {
    return etcd.call(client -> client.getElectionClient().resign(leader));
  }

  /**
   * Returns the less definite of two failures. A duplicated operation has definitely failed only if
   * both copies have.
   */
  private static CallFailure lessCertain(CallFailure first, CallFailure second) {
    return ErrorTable.etcd().classify(first).definite() ? second : first;
  }

  private static Outcome led(LeaderResponse response) {
    KeyValue leader = response.getKv();
    return done(
        Json.array(
            Json.of(leader.getCreateRevision()), Json.of(Long.parseLong(text(leader.getValue())))),
        response.getHeader().getRevision());
  }

  private static Outcome notLed(CallFailure failure) {
    OperationError error = ErrorTable.etcd().classify(failure);
    return error.code().equals("nobody-elected") ? DONE : new Outcome.Fail(error);
  }
}
