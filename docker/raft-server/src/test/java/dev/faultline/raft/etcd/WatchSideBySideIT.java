package dev.faultline.raft.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Message;
import dev.faultline.raft.consensus.NodePolicy;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Watches etcd and the bundled server while both take the same random requests, and compares what
 * each watch is told. Skipped where there is no etcd on the path.
 */
@Timeout(180)
@Tag("nightly")
class WatchSideBySideIT {

  private static final int STREAMS = 5;
  private static final int REQUESTS_A_STREAM = 150;
  private static final int REQUESTS_A_WATCH = 8;

  @TempDir Path directory;

  @Test
  void watchesReceiveTheSameEventsAsOnEtcd() throws Exception {
    assumeTrue(EtcdProcess.isOnPath(), "no etcd on the path (Debian: apt-get install etcd-server)");
    KvStateMachine machine =
        new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
    EtcdService ours = new ImmediateNode(machine).service();
    SplittableRandom random = new SplittableRandom(17);
    RandomRequests requests = new RandomRequests(random.split());
    RandomWatches watches = new RandomWatches(random.split());
    try (EtcdProcess etcd = EtcdProcess.start(directory)) {
      ManagedChannel channel = NettyChannelBuilder.forAddress(etcd.client()).usePlaintext().build();
      try {
        KVGrpc.KVBlockingStub theirs = KVGrpc.newBlockingStub(channel).withWaitForReady();
        for (int stream = 0; stream < STREAMS; stream++) {
          WatchRecorder heard = new WatchRecorder();
          WatchRecorder heardFromEtcd = new WatchRecorder();
          WatchStream ourStream = ours.watch(heard);
          StreamObserver<WatchRequest> theirStream =
              WatchGrpc.newStub(channel).withWaitForReady().watch(heardFromEtcd);
          for (int i = 0; i < REQUESTS_A_STREAM; i++) {
            long revision = machine.snapshot().revision();
            if (i % REQUESTS_A_WATCH == 0) {
              WatchRequest request = watches.next(revision, machine.snapshot().compactedRevision());
              // etcd keeps events that it has not told yet from a watch that is cancelled.
              assertSame(heard, heardFromEtcd, "what came before " + request);
              ourStream.request(request);
              theirStream.onNext(request);
              assertSame(heard, heardFromEtcd, request);
            }
            Message request = requests.next(revision);
            if (request instanceof CompactionRequest) {
              // etcd looks previous values up when it tells of an event.
              assertSame(heard, heardFromEtcd, "what came before " + request);
            }
            assertThat(SideBySideIT.ourAnswer(ours, request))
                .isEqualTo(SideBySideIT.theirAnswer(theirs, request));
          }
          assertSame(heard, heardFromEtcd, "the end of stream " + stream);
          ourStream.close();
          theirStream.onCompleted();
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** etcd tells a moment later. */
  private static void assertSame(WatchRecorder ours, WatchRecorder theirs, Object after) {
    await()
        .alias("after " + after)
        .atMost(Duration.ofSeconds(10))
        .pollInterval(Duration.ofMillis(2))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(theirs.lines()).isEqualTo(ours.lines()));
  }
}
