package dev.faultline.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class FaultyDiskTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final Pattern SEGMENT = Pattern.compile("wal-.*[.]log");
  private static final List<Effect.Persist> BATCH =
      List.of(new Effect.Persist(1, new HardState(1, N1), null, List.of()));

  private final MemoryDirectory disk = new MemoryDirectory("data");

  @Test
  void aFailedSyncIsFinal() throws IOException {
    try (LogStorage storage = open()) {
      disk.failSyncs("Input/output error");
      assertThatThrownBy(() -> storage.write(BATCH))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("Input/output error");
      disk.failSyncs(null);
      int syncs = disk.syncCount();

      assertThatThrownBy(() -> storage.write(BATCH))
          .as("a second sync could report success for pages that were dropped")
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("failed before");
      assertThat(disk.syncCount()).isEqualTo(syncs);
    }
  }

  @Test
  void noticesEveryBitThatTheDiskHasChanged() throws IOException {
    RandomGenerator random = new SplittableRandom(7);
    for (int i = 0; i < 200; i++) {
      try (LogStorage storage = open()) {
        disk.completeSyncs();
        storage.write(BATCH);
        disk.completeSyncs();
      }
      var _ = disk.damage(random, name -> true);
      assertThat(disk.isDamaged()).isTrue();
      assertThatThrownBy(this::open).isInstanceOf(CorruptLogException.class);
      disk.repair();
    }
    open().close();
  }

  @Test
  void reportsAFullDisk() throws IOException {
    try (LogStorage storage = open()) {
      disk.failWrites("No space left on device");

      assertThatThrownBy(() -> storage.write(BATCH))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("is full")
          .hasMessageContaining("data");
    }
  }

  @Test
  void reportsAFullDiskAtStartup() {
    disk.failWrites("No space left on device");

    assertThatThrownBy(this::open)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("full");
    assertThat(disk.fileNames()).as("a segment without its head").noneMatch(SEGMENT.asPredicate());
  }

  private LogStorage open() throws IOException {
    return LogStorage.open(
            disk,
            N1,
            1,
            new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND),
            new SplittableRandom(1),
            () -> 0,
            SnapshotConfig.UNLIMITED)
        .storage();
  }
}
