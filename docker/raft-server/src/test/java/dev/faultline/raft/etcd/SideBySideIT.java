package dev.faultline.raft.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks etcd and the bundled server the same random questions, one after the other, and compares the
 * answers to the last field. Skipped where there is no etcd on the path.
 */
@Timeout(120)
class SideBySideIT {

  private static final int REQUESTS = 3_000;

  @TempDir Path directory;

  @Tag("nightly")
  @Test
  void theServerAnswersAsEtcdDoes() throws Exception {
    assumeTrue(EtcdProcess.isOnPath(), "no etcd on the path (Debian: apt-get install etcd-server)");
    KvStateMachine machine =
        new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
    EtcdService ours = new ImmediateNode(machine).service();
    try (EtcdProcess etcd = EtcdProcess.start(directory)) {
      ManagedChannel channel = NettyChannelBuilder.forAddress(etcd.client()).usePlaintext().build();
      try {
        KVGrpc.KVBlockingStub theirs = KVGrpc.newBlockingStub(channel).withWaitForReady();
        RandomRequests requests = new RandomRequests(new SplittableRandom(13));
        for (int i = 0; i < REQUESTS; i++) {
          Message request = requests.next(machine.snapshot().revision());
          assertThat(ourAnswer(ours, request))
              .as("answer to request %d, %s", i, request)
              .isEqualTo(theirAnswer(theirs, request));
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  static String ourAnswer(EtcdService service, Message request) {
    try {
      return text(
          switch (request) {
            case RangeRequest range -> service.range(range).toCompletableFuture().join();
            case PutRequest put -> service.put(put).toCompletableFuture().join();
            case DeleteRangeRequest delete ->
                service.deleteRange(delete).toCompletableFuture().join();
            case TxnRequest txn -> service.txn(txn).toCompletableFuture().join();
            case CompactionRequest compaction ->
                service.compact(compaction).toCompletableFuture().join();
            case LeaseGrantRequest grant ->
                service.leases().grant(grant).toCompletableFuture().join();
            case LeaseRevokeRequest revoke ->
                service.leases().revoke(revoke).toCompletableFuture().join();
            case LeaseTimeToLiveRequest ask ->
                timeless(service.leases().timeToLive(ask).toCompletableFuture().join());
            default -> throw new IllegalArgumentException(request.toString());
          });
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof EtcdException refusal)) {
        throw e;
      }
      EtcdError error = refusal.error();
      return error.code() + " " + error.text();
    }
  }

  static String theirAnswer(KVGrpc.KVBlockingStub etcd, Message request) {
    LeaseGrpc.LeaseBlockingStub leases =
        LeaseGrpc.newBlockingStub(etcd.getChannel()).withWaitForReady();
    try {
      return text(
          switch (request) {
            case RangeRequest range -> etcd.range(range);
            case PutRequest put -> etcd.put(put);
            case DeleteRangeRequest delete -> etcd.deleteRange(delete);
            case TxnRequest txn -> etcd.txn(txn);
            case CompactionRequest compaction -> etcd.compact(compaction);
            case LeaseGrantRequest grant -> leases.leaseGrant(grant);
            case LeaseRevokeRequest revoke -> leases.leaseRevoke(revoke);
            case LeaseTimeToLiveRequest ask -> timeless(leases.leaseTimeToLive(ask));
            default -> throw new IllegalArgumentException(request.toString());
          });
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  /** What is left of a lease changes while one asks. Which keys it has has no order in etcd. */
  private static LeaseTimeToLiveResponse timeless(LeaseTimeToLiveResponse response) {
    return response.toBuilder()
        .setTTL(Long.signum(response.getTTL()))
        .clearKeys()
        .addAllKeys(
            response.getKeysList().stream()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .toList())
        .build();
  }

  /** Of the outermost header only the revision can be the same. */
  static String text(Message answer) {
    FieldDescriptor field = answer.getDescriptorForType().findFieldByName("header");
    ResponseHeader header = (ResponseHeader) answer.getField(field);
    return answer.toBuilder()
        .setField(field, ResponseHeader.newBuilder().setRevision(header.getRevision()).build())
        .build()
        .toString();
  }
}
