package dev.faultline.raft.deviation;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.ImmediateNode;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.etcd.WatchStream;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Scenarios of leases, locks and watches. They need one node, whose log needs no time. */
final class ServiceWitnesses {

  private static final long LEASE = 7;
  private static final long TTL_SECONDS = 10;

  static final List<Witness> ALL =
      List.of(
          new Witness(
              "expire-by-own-clock",
              "the key is there as long as the log has not ended its lease",
              ServiceWitnesses::aClockRunsAhead),
          new Witness(
              "lock-without-lease",
              "a lock is held by a lease that lasts",
              ServiceWitnesses::aWaiterExpires),
          new Witness(
              "drop-events-when-slow",
              "every event reaches a slow watcher",
              ServiceWitnesses::aWatcherPauses),
          new Witness(
              "repeat-event-on-resume",
              "a watch that goes on tells nothing twice",
              ServiceWitnesses::aWatcherReconnects),
          new Witness(
              "forget-revisions",
              "no later key has an earlier revision",
              ServiceWitnesses::aNodeGoesOnFromASnapshot));

  private ServiceWitnesses() {}

  /** A follower whose clock is fast finds a lease expired, of which the leader knows nothing. */
  private static void aClockRunsAhead(Supplier<NodePolicy> policy) {
    var store = new KvStateMachine(policy.get(), AutoCompaction.NEVER, Integer.MAX_VALUE);
    var node = new ImmediateNode(store);
    EtcdService etcd = node.service();
    Supplier<ConsensusStatus> follower = node::statusOfFollower;
    store.dueCommands(0, follower);
    grant(etcd, LEASE);
    etcd.put(put("key", "").toBuilder().setLease(LEASE).build());
    store.dueCommands(1, follower);

    store.dueCommands(TimeUnit.SECONDS.toNanos(2 * TTL_SECONDS), follower);

    assertThat(store.snapshot().sizeBytes())
        .as("the key is there as long as the log has not ended its lease")
        .isPositive();
  }

  /** A client waits for a lock; its lease ends; then the lock becomes free. */
  private static void aWaiterExpires(Supplier<NodePolicy> policy) {
    EtcdService etcd = service(policy);
    grant(etcd, 1);
    grant(etcd, 2);
    assertThat(lock(etcd, 1)).isCompleted();
    CompletableFuture<LockResponse> waiting = lock(etcd, 2);
    assertThat(waiting).isNotDone();
    etcd.leases().revoke(LeaseRevokeRequest.newBuilder().setID(2).build());
    assertThat(waiting).isNotDone();
    etcd.leases().revoke(LeaseRevokeRequest.newBuilder().setID(1).build());

    assertThat(waiting).as("a lock is held by a lease that lasts").isCompletedExceptionally();
  }

  /** A watcher stops reading for a while. */
  private static void aWatcherPauses(Supplier<NodePolicy> policy) {
    EtcdService etcd = service(policy);
    var watcher = new Watcher();
    WatchStream stream = etcd.watch(watcher);
    stream.request(watch(1));
    watcher.ready = false;
    etcd.put(put("key", "1"));
    watcher.ready = true;
    etcd.put(put("key", "2"));

    assertThat(watcher.values).as("every event reaches a slow watcher").containsExactly("1", "2");
  }

  /** A watcher loses its connection, and asks for what comes after the last event that it had. */
  private static void aWatcherReconnects(Supplier<NodePolicy> policy) {
    EtcdService etcd = service(policy);
    var watcher = new Watcher();
    WatchStream stream = etcd.watch(watcher);
    stream.request(watch(0));
    etcd.put(put("key", "1"));
    stream.close();
    long lastSeen = watcher.revision;
    etcd.put(put("key", "2"));
    etcd.watch(watcher).request(watch(lastSeen + 1));

    assertThat(watcher.values)
        .as("a watch that goes on tells nothing twice")
        .containsExactly("1", "2");
  }

  /** A key is made and deleted; then the node comes back with a snapshot, and another is made. */
  private static void aNodeGoesOnFromASnapshot(Supplier<NodePolicy> policy) {
    var before = new KvStateMachine(policy.get(), AutoCompaction.NEVER, Integer.MAX_VALUE);
    EtcdService etcd = new ImmediateNode(before).service();
    etcd.put(put("key", "1"));
    etcd.deleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("key")).build());
    long given = before.snapshot().revision();
    var after = new KvStateMachine(policy.get(), AutoCompaction.NEVER, Integer.MAX_VALUE);
    after.restore(2, before.contents());
    new ImmediateNode(after).service().put(put("key", "2"));

    assertThat(after.snapshot().revision())
        .as("no later key has an earlier revision")
        .isGreaterThan(given);
  }

  private static final class Watcher implements WatchClient {
    private final List<String> values = new ArrayList<>();
    private boolean ready = true;
    private long revision;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void send(WatchResponse response) {
      response
          .getEventsList()
          .forEach(event -> {
            values.add(event.getKv().getValue().toStringUtf8());
            revision = event.getKv().getModRevision();
          });
    }
  }

  private static EtcdService service(Supplier<NodePolicy> policy) {
    NodePolicy decisions = policy.get();
    return new ImmediateNode(new KvStateMachine(decisions, AutoCompaction.NEVER, Integer.MAX_VALUE))
        .service(decisions);
  }

  private static void grant(EtcdService etcd, long lease) {
    etcd.leases().grant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(TTL_SECONDS).build());
  }

  private static CompletableFuture<LockResponse> lock(EtcdService etcd, long lease) {
    return etcd.concurrency()
        .lock(LockRequest.newBuilder().setName(copyFromUtf8("lock")).setLease(lease).build());
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)).build();
  }

  private static WatchRequest watch(long revision) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(copyFromUtf8("key")).setStartRevision(revision))
        .build();
  }
}
