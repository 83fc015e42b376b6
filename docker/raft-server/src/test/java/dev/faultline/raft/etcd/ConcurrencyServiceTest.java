package dev.faultline.raft.etcd;

import static dev.faultline.raft.etcd.Requests.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.NodePolicy;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Locks and elections: who comes first is first, and who goes is not waited for. */
class ConcurrencyServiceTest {

  private final KvStateMachine machine =
      new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
  private final EtcdService service = new ImmediateNode(machine).service();

  @BeforeEach
  void grantLeases() {
    for (long lease = 1; lease <= 4; lease++) {
      service.leases().grant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build());
    }
  }

  @Test
  void aLockGoesFromOneToTheNext() {
    CompletableFuture<LockResponse> first = lock(3);
    CompletableFuture<LockResponse> second = lock(1);
    CompletableFuture<LockResponse> third = lock(2);
    assertThat(first).isCompleted();

    unlock(first);
    assertThat(second).isCompleted();
    assertThat(third).isNotDone();
    service.leases().revoke(LeaseRevokeRequest.newBuilder().setID(1).build());
    assertThat(third).isCompleted();
  }

  @Test
  void aWaiterThatCancelsLeavesTheQueue() {
    CompletableFuture<LockResponse> first = lock(1);
    CompletableFuture<LockResponse> impatient = lock(2);
    CompletableFuture<LockResponse> patient = lock(3);
    impatient.cancel(false);
    assertThat(machine.snapshot().count(ConcurrencyService.queueKeyRange(utf8("name"))))
        .isEqualTo(2);

    unlock(first);
    assertThat(patient).isCompleted();
  }

  @Test
  void aClientWithoutALeaseIsGrantedOne() {
    CompletableFuture<LockResponse> held = lock(0);
    assertThat(held).isCompleted();
    assertThat(machine.leases.all()).hasSize(5);
  }

  @Test
  void observersReceiveEachLeaderAndItsValues() {
    List<String> heard = new ArrayList<>();
    LeaderRequest office = LeaderRequest.newBuilder().setName(utf8("name")).build();
    Runnable end =
        service
            .concurrency()
            .observe(office, leader -> heard.add(leader.getKv().getValue().toStringUtf8()));
    CompletableFuture<CampaignResponse> first = campaign(1, "one");
    CompletableFuture<CampaignResponse> second = campaign(2, "two");
    assertThat(campaign(1, "uno")).as("campaigns again, with other words").isCompleted();
    assertThat(second).isNotDone();
    service
        .concurrency()
        .resign(ResignRequest.newBuilder().setLeader(first.join().getLeader()).build());
    assertThat(second).isCompleted();
    end.run();
    assertThat(campaign(2, "due")).isCompleted();

    assertThat(heard).containsExactly("one", "uno", "two");
  }

  @Test
  void aCandidateWhoseLeaseEndsIsNotElected() {
    assertThat(campaign(1, "one")).isCompleted();
    CompletableFuture<CampaignResponse> second = campaign(2, "two");
    service.leases().revoke(LeaseRevokeRequest.newBuilder().setID(2).build());
    service.leases().revoke(LeaseRevokeRequest.newBuilder().setID(1).build());
    assertThatThrownBy(second::join).hasRootCauseMessage("election: not leader");
  }

  private CompletableFuture<LockResponse> lock(long lease) {
    return service
        .concurrency()
        .lock(LockRequest.newBuilder().setName(utf8("name")).setLease(lease).build());
  }

  private void unlock(CompletableFuture<LockResponse> held) {
    service.concurrency().unlock(UnlockRequest.newBuilder().setKey(held.join().getKey()).build());
  }

  private CompletableFuture<CampaignResponse> campaign(long lease, String value) {
    return service
        .concurrency()
        .campaign(
            CampaignRequest.newBuilder()
                .setName(utf8("name"))
                .setLease(lease)
                .setValue(utf8(value))
                .build());
  }
}
