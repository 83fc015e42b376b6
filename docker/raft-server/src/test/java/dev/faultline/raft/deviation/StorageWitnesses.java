package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.log.LogFile;
import dev.faultline.raft.log.LogStorage;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.log.MemoryDirectory;
import dev.faultline.raft.log.StorageException;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Scenarios of disks: what was reported as durable is there later, or the node says that it is not.
 */
final class StorageWitnesses {

  private static final NodeId N1 = new NodeId("n1");
  private static final String SEGMENT = "wal-0000000000000001.log";
  private static final String LOST = "the entries that were reported as durable";

  /** Draws how much survives of what was not synced. */
  private static final RandomGenerator NOTHING_SURVIVES = () -> 0;

  static final List<Witness> ALL =
      List.of(
          new Witness("no-directory-sync", LOST, policy -> run(policy, StorageWitnesses::powerCut)),
          new Witness("cut-damaged-log", LOST, policy -> run(policy, StorageWitnesses::damage)),
          new Witness(
              "drop-log-before-snapshot",
              LOST,
              policy -> run(policy, StorageWitnesses::powerCutWhileASnapshotIsWritten)),
          new Witness(
              "ignore-disk-errors", LOST, policy -> run(policy, StorageWitnesses::failedSync)));

  private StorageWitnesses() {}

  private interface Scenario {
    void run(Disk disk) throws IOException;
  }

  private static void run(Supplier<NodePolicy> policy, Scenario scenario) {
    try {
      scenario.run(new Disk(new MemoryDirectory("data"), policy.get()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A disk, and the policy by which a node uses it. */
  private record Disk(MemoryDirectory directory, NodePolicy policy) {

    LogStorage.Opened open() throws IOException {
      return LogStorage.open(
          directory,
          N1,
          1,
          new RaftProtocol(ProtocolConfig.defaults(), policy),
          new SplittableRandom(1),
          () -> 0,
          SnapshotConfig.UNLIMITED);
    }

    void holds(int entries) throws IOException {
      BootState boot = open().boot();
      assertThat(boot.log()).as(LOST).hasSize(entries);
    }
  }

  private static void append(LogStorage storage, long index) throws IOException {
    Entry entry = new Entry(index, 1, new Payload.NoOp());
    storage.write(List.of(new Effect.Persist(index, new HardState(1, N1), null, List.of(entry))));
  }

  private static void powerCut(Disk disk) throws IOException {
    append(disk.open().storage(), 1);
    disk.directory().completeSyncs();
    disk.directory().crash(NOTHING_SURVIVES);
    disk.holds(1);
  }

  private static void powerCutWhileASnapshotIsWritten(Disk disk) throws IOException {
    LogStorage storage = disk.open().storage();
    append(storage, 1);
    Snapshot snapshot = new Snapshot(1, 1, new byte[0], List.of(new byte[1]));
    assertThat(storage.continueCompaction(new Compaction(snapshot, 1))).isTrue();
    disk.directory().completeSyncs();
    disk.directory().crash(NOTHING_SURVIVES);
    try {
      disk.holds(1);
    } catch (CorruptLogException refused) {
      throw new AssertionError(LOST + " are gone: " + refused.getMessage(), refused);
    }
  }

  private static void damage(Disk disk) throws IOException {
    LogStorage storage = disk.open().storage();
    LogFile file = disk.directory().open(SEGMENT);
    append(storage, 1);
    long middle = file.sizeBytes() - 1;
    append(storage, 2);
    file.write(ByteBuffer.wrap(new byte[] {77}), middle);
    try {
      disk.holds(2);
    } catch (CorruptLogException refused) {
      assertThat(refused).hasMessageContaining("damaged");
    }
  }

  private static void failedSync(Disk disk) throws IOException {
    LogStorage storage = disk.open().storage();
    disk.directory().completeSyncs();
    disk.directory().failSyncs("Input/output error");
    int reported = 0;
    try {
      append(storage, 1);
      reported++;
    } catch (StorageException refused) {
      assertThat(refused).hasMessageContaining("Input/output error");
    }
    disk.directory().failSyncs(null);
    disk.directory().completeSyncs();
    disk.directory().crash(NOTHING_SURVIVES);
    disk.holds(reported);
  }
}
