package dev.faultline.workloads.jetcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdScopeTest {

  private final EtcdScope scope = new EtcdScope("run/");
  private final long lease = scope.withLeaseId(LeaseGrantRequest.getDefaultInstance()).getID();

  /** Returns every kind of request that takes a range. */
  private static List<Object> onRange(String key, String end) {
    var from = copyFromUtf8(key);
    var to = copyFromUtf8(end);
    var delete = DeleteRangeRequest.newBuilder().setKey(from).setRangeEnd(to).build();
    var inner =
        TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestDeleteRange(delete));
    return List.of(
        delete,
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner)).build(),
        TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder().setKey(from).setRangeEnd(to))
            .build(),
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(from).setRangeEnd(to))
            .build());
  }

  /** Returns every kind of request that takes a key and a lease. */
  private static List<Object> onKey(String key, long lease) {
    var name = copyFromUtf8(key);
    return List.of(
        PutRequest.newBuilder().setKey(name).setLease(lease).build(),
        LockRequest.newBuilder().setName(name).setLease(lease).build(),
        CampaignRequest.newBuilder().setName(name).setLease(lease).build(),
        ResignRequest.newBuilder()
            .setLeader(LeaderKey.newBuilder().setKey(name).setLease(lease))
            .build());
  }

  @Test
  void aRangeMustStartAndEndInsideThePrefix() {
    assertThat(onRange("run/a", "")).allMatch(scope::permits);
    assertThat(onRange("run/", "run0")).allMatch(scope::permits);
    assertThat(onRange("run/a", "\0")).noneMatch(scope::permits);
    assertThat(onRange("run/a", "run0\0")).noneMatch(scope::permits);
    assertThat(onRange("run/a", "é")).noneMatch(scope::permits);
    assertThat(onRange("run", "run/z")).noneMatch(scope::permits);
  }

  @Test
  void keysAndLeasesMustBelongToTheRun() {
    assertThat(onKey("run/a", lease)).allMatch(scope::permits);
    assertThat(onKey("app/a", lease)).noneMatch(scope::permits);
    assertThat(onKey("run/a", 7)).noneMatch(scope::permits);
    assertThat(scope.permits(LeaseRevokeRequest.newBuilder().setID(lease).build())).isTrue();
    assertThat(scope.permits(LeaseRevokeRequest.newBuilder().setID(7).build())).isFalse();
    assertThat(scope.permits(UnlockRequest.newBuilder().setKey(copyFromUtf8("app/a")).build()))
        .isFalse();
  }

  @Test
  void everythingElseIsDenied() {
    assertThat(
            List.of(
                CompactionRequest.getDefaultInstance(),
                DefragmentRequest.getDefaultInstance(),
                AlarmRequest.getDefaultInstance(),
                MemberRemoveRequest.getDefaultInstance()))
        .noneMatch(scope::permits);
  }

  @Test
  void thePrefixAloneIdentifiesTheLeasesOfARun() {
    assertThat(lease).isPositive();
    assertThat(new EtcdScope("run/").ownsLease(lease)).isTrue();
    assertThat(new EtcdScope("other/").ownsLease(lease)).isFalse();
  }
}
