package dev.faultline.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.deviation.RaftDeviation;
import dev.faultline.raft.log.LogStorage;
import dev.faultline.raft.log.MemoryDirectory;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DiskWriterTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Protocol RAFT =
      new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND);

  private final List<Long> persisted = new CopyOnWriteArrayList<>();
  private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
  private final MemoryDirectory directory = new MemoryDirectory("disk");
  private final AtomicInteger synced = new AtomicInteger();
  private final CountDownLatch proceed = new CountDownLatch(1);
  private final LogStorage storage;
  private final int syncsOfStart;
  private DiskWriter writer;

  DiskWriterTest() throws IOException {
    storage =
        LogStorage.open(
                directory,
                new NodeId("n1"),
                1,
                RAFT,
                new SplittableRandom(1),
                () -> 0,
                SnapshotConfig.UNLIMITED)
            .storage();
    syncsOfStart = directory.syncCount();
    directory.withSyncListener(this::awaitProceed);
    writer = writer(NodePolicy.SOUND);
  }

  private DiskWriter writer(NodePolicy policy) {
    return new DiskWriter(
        "disk",
        storage,
        policy,
        Runnable::run,
        persisted::add,
        _ -> {},
        (message, _) -> fatalErrors.add(message));
  }

  private void awaitProceed() {
    synced.incrementAndGet();
    try {
      proceed.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void writesWhatGatheredDuringASyncAsOneBatch() {
    writeWhileSyncing();

    assertThat(directory.syncCount()).isEqualTo(syncsOfStart + 2);
    assertThat(persisted).containsExactly(1L, 50L);
    assertThat(fatalErrors).isEmpty();
  }

  @Test
  void acknowledgesTooEarlyWithADeviation() {
    writer = writer(RaftDeviation.ACKNOWLEDGE_DURING_SYNC);
    writeWhileSyncing();

    assertThat(persisted).containsExactly(50L, 50L);
  }

  @Test
  void forgetsWritesWithADeviation() {
    writer = writer(RaftDeviation.SHARE_WRITES);
    writeWhileSyncing();

    assertThat(directory.syncCount()).isEqualTo(syncsOfStart + 1);
    assertThat(persisted).containsExactly(50L);
  }

  private void writeWhileSyncing() {
    writer.start();
    writer.submit(persist(1));
    await().atMost(PATIENCE).until(() -> synced.get() == 1);
    for (int sequence = 2; sequence <= 50; sequence++) {
      writer.submit(persist(sequence));
    }
    proceed.countDown();
    writer.close();
  }

  @Test
  void neverWritesAgainAfterAnError() {
    directory.failSyncs("I/O error");
    proceed.countDown();
    writer.start();
    writer.submit(persist(1));
    await().atMost(PATIENCE).until(() -> !fatalErrors.isEmpty());
    directory.failSyncs(null);
    writer.submit(persist(2));
    writer.close();

    assertThat(fatalErrors).singleElement().asString().contains("I/O error");
    assertThat(directory.syncCount()).isEqualTo(syncsOfStart + 1);
    assertThat(persisted).isEmpty();
  }

  @Test
  void neverWritesAgainAfterAnErrorOnTheNodesThread() {
    writeUntilQuick();
    directory.failSyncs("I/O error");
    writer.submit(persist(4));
    await().atMost(PATIENCE).until(() -> !fatalErrors.isEmpty());
    directory.failSyncs(null);
    writer.submit(persist(5));
    writer.close();

    assertThat(fatalErrors).singleElement().asString().contains("I/O error");
    assertThat(persisted).containsExactly(1L, 2L, 3L);
  }

  /** It may be large, and the node has to answer its leader meanwhile. */
  @Test
  void writesSnapshotsOfOthersOnAThreadOfItsOwn() {
    writeUntilQuick();
    Set<String> threads = new ConcurrentSkipListSet<>();
    directory.withSyncListener(() -> threads.add(Thread.currentThread().getName()));
    var snapshot = new Snapshot(9, 1, new byte[0], List.of(new byte[1]));
    writer.submit(new Effect.Persist(4, null, snapshot, List.of()));
    writer.close();

    assertThat(threads).containsExactly("disk");
    assertThat(persisted).endsWith(4L);
  }

  /** As far as this machine lets it be: a slow one has the thread write, and nothing is shown. */
  private void writeUntilQuick() {
    proceed.countDown();
    writer.start();
    for (long sequence : List.of(1L, 2L, 3L)) {
      writer.submit(persist(sequence));
      await().atMost(PATIENCE).until(() -> persisted.contains(sequence));
    }
  }

  private static Effect.Persist persist(long sequence) {
    return new Effect.Persist(
        sequence, null, null, List.of(new Entry(sequence, 1, new Payload.NoOp())));
  }
}
