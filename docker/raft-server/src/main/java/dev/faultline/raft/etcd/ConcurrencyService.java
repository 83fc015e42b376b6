package dev.faultline.raft.etcd;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvSnapshot;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ProclaimResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResignResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.api.lock.UnlockResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * etcd's lock and election APIs, which its client libraries call "concurrency". Must be called on
 * the node's thread.
 *
 * <p>Contenders form a queue. Each creates a key under a common prefix and attaches it to a lease,
 * and the key with the lowest create revision holds the lock or leadership. The keys are the same
 * as those of etcd's services and client libraries, so all of them can share a queue. A {@link
 * LeaderKey} identifies a position in the queue, for locks too.
 *
 * <p>A lock is lost when its lease expires. A client must therefore present the revision of its
 * lock key to the guarded resource as a fencing token, or it may act after losing the lock.
 */
public record ConcurrencyService(
    EtcdService etcd, NodeCalls calls, KvStateMachine store, NodePolicy policy) {

  /** The TTL of the lease that the server grants to a client that supplies none, as in etcd. */
  private static final long DEFAULT_LEASE_SECONDS = 60;

  /**
   * Acquires a lock. The future completes once the lock is held, and should be cancelled if the
   * client stops waiting.
   */
  public CompletableFuture<LockResponse> lock(LockRequest request) {
    return acquire(
        request.getName(),
        request.getLease(),
        ByteString.EMPTY,
        EtcdError.SESSION_EXPIRED,
        (header, leaderKey) ->
            LockResponse.newBuilder().setHeader(header).setKey(leaderKey.getKey()).build());
  }

  public CompletionStage<UnlockResponse> unlock(UnlockRequest request) {
    return etcd.deleteRange(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build())
        .thenApply(response -> UnlockResponse.newBuilder().setHeader(response.getHeader()).build());
  }

  /**
   * Campaigns in an election. The future completes once the candidate is elected, and should be
   * cancelled if it withdraws.
   */
  public CompletableFuture<CampaignResponse> campaign(CampaignRequest request) {
    return acquire(
        request.getName(),
        request.getLease(),
        request.getValue(),
        EtcdError.ELECTION_NOT_LEADER,
        (header, leaderKey) ->
            CampaignResponse.newBuilder().setHeader(header).setLeader(leaderKey).build());
  }

  public CompletionStage<ProclaimResponse> proclaim(ProclaimRequest request) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedStage(EtcdError.NO_LEADER_KEY.exception());
    }
    return updateValue(request.getLeader(), request.getValue(), EtcdError.ELECTION_NOT_LEADER)
        .thenApply(
            response -> ProclaimResponse.newBuilder().setHeader(response.getHeader()).build());
  }

  public CompletionStage<ResignResponse> resign(ResignRequest request) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedStage(EtcdError.NO_LEADER_KEY.exception());
    }
    return leaveQueue(request.getLeader())
        .thenApply(response -> ResignResponse.newBuilder().setHeader(response.getHeader()).build());
  }

  public CompletionStage<LeaderResponse> leader(LeaderRequest request) {
    return calls.read(
        false,
        snapshot -> {
          KeyValue leader = first(snapshot, request.getName());
          if (leader == null) {
            throw EtcdError.ELECTION_NO_LEADER.exception();
          }
          return response(leader, snapshot.revision());
        });
  }

  /**
   * Reports the current leader of an election to {@code observer}, and every later change of the
   * leader or its value. Returns an action that ends the observation.
   */
  public Runnable observe(LeaderRequest request, Consumer<LeaderResponse> observer) {
    KvStateMachine.Listener listener =
        new KvStateMachine.Listener() {
          private long reportedRevision;

          @Override
          public void changed() {
            KvSnapshot snapshot = store.snapshot();
            KeyValue leader = first(snapshot, request.getName());
            if (leader != null && leader.getModRevision() != reportedRevision) {
              reportedRevision = leader.getModRevision();
              observer.accept(response(leader, snapshot.revision()));
            }
          }
        };
    store.addListener(listener);
    listener.changed();
    return () -> store.removeListener(listener);
  }

  private LeaderResponse response(KeyValue leader, long revision) {
    return LeaderResponse.newBuilder().setHeader(calls.header(revision)).setKv(leader).build();
  }

  // ---- queues

  static KeyRange queueKeyRange(ByteString name) {
    return KeyRange.of(
        name.concat(ByteString.copyFromUtf8("/")), name.concat(ByteString.copyFromUtf8("0")));
  }

  /**
   * Returns the key with the lowest create revision in queue {@code name}, or null if it is empty.
   */
  private static @Nullable KeyValue first(KvSnapshot store, ByteString name) {
    KeyValue first = null;
    for (KeyValue key : store.in(queueKeyRange(name))) {
      if (first == null || key.getCreateRevision() < first.getCreateRevision()) {
        first = key;
      }
    }
    return first;
  }

  /**
   * Joins the queue {@code name}. The future completes when the client reaches the front, and
   * should be cancelled if the client leaves. It fails with {@code errorIfDeleted} if the client's
   * key has been deleted by then.
   */
  private <T> CompletableFuture<T> acquire(
      ByteString name,
      long lease,
      ByteString value,
      EtcdError errorIfDeleted,
      BiFunction<ResponseHeader, LeaderKey, T> toResponse) {
    var acquired = new CompletableFuture<T>();
    var _ =
        join(name, lease, value, errorIfDeleted)
            .whenComplete((entry, failure) -> {
              if (failure == null) {
                LeaderKey leaderKey = entry.leaderKey();
                await(
                    entry,
                    acquired,
                    errorIfDeleted,
                    header -> acquired.complete(toResponse.apply(header, leaderKey)));
              } else {
                acquired.completeExceptionally(toEtcdError(failure));
              }
            });
    return acquired;
  }

  /**
   * Translates "lease not found", for which etcd's lock and election services use a different
   * status code.
   */
  private static Throwable toEtcdError(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof EtcdException etcdException
            && etcdException.error() == EtcdError.LEASE_NOT_FOUND
        ? EtcdError.SESSION_NOT_FOUND.exception()
        : failure;
  }

  private record QueueEntry(LeaderKey leaderKey, ResponseHeader header) {}

  /** Creates the client's key, or sets it to {@code value} if it already exists. */
  private CompletionStage<QueueEntry> join(
      ByteString name, long lease, ByteString value, EtcdError errorIfDeleted) {
    if (lease == 0) {
      return etcd.leases()
          .grant(LeaseGrantRequest.newBuilder().setTTL(DEFAULT_LEASE_SECONDS).build())
          .thenCompose(granted -> join(name, granted.getID(), value, errorIfDeleted));
    }
    ByteString key = name.concat(ByteString.copyFromUtf8("/" + Long.toHexString(lease)));
    LeaderKey.Builder leaderKey = LeaderKey.newBuilder().setName(name).setKey(key).setLease(lease);
    TxnRequest request =
        ifCreateRevisionIs(0, key, put(key, value, lease)).addFailure(get(key)).build();
    return etcd.txn(request)
        .thenCompose(response -> {
          ResponseHeader header = response.getHeader();
          if (response.getSucceeded()) {
            leaderKey.setRev(header.getRevision());
            return CompletableFuture.completedStage(new QueueEntry(leaderKey.build(), header));
          }
          KeyValue existing = response.getResponses(0).getResponseRange().getKvs(0);
          QueueEntry before =
              new QueueEntry(leaderKey.setRev(existing.getCreateRevision()).build(), header);
          return existing.getValue().equals(value)
              ? CompletableFuture.completedStage(before)
              : updateValue(before.leaderKey(), value, errorIfDeleted).thenApply(_ -> before);
        });
  }

  /**
   * Calls {@code onAcquired} when {@code entry} reaches the front of the queue, or fails {@code
   * acquired}.
   */
  private void await(
      QueueEntry entry,
      CompletableFuture<?> acquired,
      EtcdError errorIfDeleted,
      Consumer<ResponseHeader> onAcquired) {
    LeaderKey leaderKey = entry.leaderKey();
    if (isFirst(leaderKey)) {
      onAcquired.accept(entry.header());
    }
    KvStateMachine.Listener listener =
        new KvStateMachine.Listener() {
          @Override
          public void changed() {
            if (isFirst(leaderKey)) {
              store.removeListener(this);
              confirmOwnership(leaderKey, acquired, errorIfDeleted, onAcquired);
            }
          }
        };
    var _ =
        acquired.whenComplete((_, _) -> {
          store.removeListener(listener);
          if (acquired.isCancelled()) {
            var _ = leaveQueue(leaderKey);
          }
        });
    if (!acquired.isDone()) {
      store.addListener(listener);
    }
  }

  /** Returns whether no key precedes {@code leaderKey} in this node's local state. */
  private boolean isFirst(LeaderKey leaderKey) {
    KeyValue first = first(store.snapshot(), leaderKey.getName());
    return first == null || first.getCreateRevision() >= leaderKey.getRev();
  }

  /**
   * Confirms with a linearizable read that the client's key still exists, since its lease may have
   * expired during the wait.
   */
  private void confirmOwnership(
      LeaderKey leaderKey,
      CompletableFuture<?> acquired,
      EtcdError errorIfDeleted,
      Consumer<ResponseHeader> onAcquired) {
    var _ =
        etcd.txn(ifKeyExists(leaderKey, get(leaderKey.getKey())))
            .whenComplete((response, failure) -> {
              if (failure != null) {
                var _ = leaveQueue(leaderKey);
                acquired.completeExceptionally(failure);
              } else if (response.getSucceeded() || !policy.keeps(Rule.RECHECK_LEASE_AFTER_WAIT)) {
                onAcquired.accept(response.getHeader());
              } else {
                acquired.completeExceptionally(errorIfDeleted.exception());
              }
            });
  }

  private CompletionStage<TxnResponse> leaveQueue(LeaderKey leaderKey) {
    DeleteRangeRequest deletion =
        DeleteRangeRequest.newBuilder().setKey(leaderKey.getKey()).build();
    return etcd.txn(ifKeyExists(leaderKey, RequestOp.newBuilder().setRequestDeleteRange(deletion)));
  }

  private CompletionStage<TxnResponse> updateValue(
      LeaderKey leaderKey, ByteString value, EtcdError errorIfDeleted) {
    return etcd.txn(ifKeyExists(leaderKey, put(leaderKey.getKey(), value, leaderKey.getLease())))
        .thenApply(response -> {
          if (!response.getSucceeded()) {
            throw errorIfDeleted.exception();
          }
          return response;
        });
  }

  private static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
  }

  private static RequestOp.Builder get(ByteString key) {
    return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
  }

  private static TxnRequest ifKeyExists(LeaderKey leaderKey, RequestOp.Builder then) {
    return ifCreateRevisionIs(leaderKey.getRev(), leaderKey.getKey(), then).build();
  }

  /**
   * Builds a transaction conditional on the key's create revision being {@code createRevision},
   * where 0 means absent.
   */
  private static TxnRequest.Builder ifCreateRevisionIs(
      long createRevision, ByteString key, RequestOp.Builder then) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(CompareTarget.CREATE)
                .setResult(CompareResult.EQUAL)
                .setCreateRevision(createRevision))
        .addSuccess(then);
  }
}
