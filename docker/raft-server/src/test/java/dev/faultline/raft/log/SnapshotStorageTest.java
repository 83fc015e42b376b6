package dev.faultline.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import dev.faultline.raft.requests.ProtocolConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose beginning a snapshot stands for. */
class SnapshotStorageTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final long TERM = 3;

  private final MemoryDirectory disk = new MemoryDirectory("data");

  @Test
  void goesOnFromASnapshotAndKeepsSomeEntriesBeforeIt() throws IOException {
    LogStorage storage = open(disk).storage();
    for (long index = 1; index <= 10; index++) {
      append(storage, index);
    }
    compact(storage, snapshot(8, "eight"), 5);
    append(storage, 11);
    compact(storage, snapshot(11, "eleven"), 10);

    BootState boot = open(disk).boot();

    assertThat(contents(boot.snapshot())).isEqualTo("11/3 eleven");
    assertThat(boot.log()).extracting(Entry::index).containsExactly(11L);
    assertThat(boot.state()).isEqualTo(new HardState(TERM, N1));
  }

  @Test
  void takesASnapshotInPlaceOfTheLog() throws IOException {
    LogStorage storage = open(disk).storage();
    append(storage, 1);
    storage.write(
        List.of(
            new Effect.Persist(2, null, snapshot(20, "elsewhere"), List.of(entry(21))),
            new Effect.Persist(3, null, null, List.of(entry(22)))));

    BootState boot = open(disk).boot();

    assertThat(contents(boot.snapshot())).isEqualTo("20/3 elsewhere");
    assertThat(boot.log()).extracting(Entry::index).containsExactly(21L, 22L);
  }

  /** The first release's segments do not say after which entry they begin. */
  @Test
  void goesOnWithALogOfTheFirstRelease() throws IOException {
    LogFile segment = disk.create("wal-0000000000000001.log");
    var header = ByteBuffer.allocate(SegmentFormat.SEGMENT_HEADER_BYTES);
    header.putLong(0x464c_5241_4654_4c47L).putInt(1).putLong(1).putLong(77);
    header.putInt(EntryCodec.crc(header.duplicate().flip()));
    segment.write(header.flip(), 0);
    new SegmentWriter(segment, 77, SegmentFormat.SEGMENT_HEADER_BYTES)
        .append(
            List.of(
                new LogRecord.Boot(N1, 1),
                new LogRecord.State(new HardState(TERM, N1)),
                new LogRecord.Append(entry(1)),
                new LogRecord.Append(entry(2))));

    LogStorage.Opened opened = open(disk);
    assertThat(opened.boot().log()).extracting(Entry::index).containsExactly(1L, 2L);
    append(opened.storage(), 3);
    compact(opened.storage(), snapshot(3, "three"), 3);
    append(opened.storage(), 4);

    BootState boot = open(disk).boot();
    assertThat(contents(boot.snapshot())).isEqualTo("3/3 three");
    assertThat(boot.log()).extracting(Entry::index).containsExactly(4L);
    assertThat(boot.incarnation()).isEqualTo(3);
  }

  @Test
  void refusesToBeginWithADamagedSnapshotOrWithout() throws IOException {
    LogStorage storage = open(disk).storage();
    for (long index = 1; index <= 10; index++) {
      append(storage, index);
    }
    compact(storage, snapshot(10, "ten"), 10);
    disk.completeSyncs();
    String name =
        disk.fileNames().stream().filter(each -> each.endsWith(".snap")).findFirst().get();
    for (RandomGenerator random : List.of(new SplittableRandom(1), new SplittableRandom(2))) {
      byte[] flipped = flip(name, random);
      assertThatThrownBy(() -> open(disk))
          .isInstanceOf(CorruptLogException.class)
          .hasMessageContaining(name);
      disk.open(name).write(ByteBuffer.wrap(flipped), 0);
    }
    assertThat(contents(open(disk).boot().snapshot())).isEqualTo("10/3 ten");

    disk.delete(name);

    assertThatThrownBy(() -> open(disk))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("missing");
  }

  /** Changes a bit of a file and returns what it held. */
  private byte[] flip(String name, RandomGenerator random) throws IOException {
    LogFile file = disk.open(name);
    var bytes = ByteBuffer.allocate((int) file.sizeBytes());
    file.read(bytes, 0);
    byte[] before = bytes.array().clone();
    bytes.array()[random.nextInt(before.length)] ^= 4;
    file.write(bytes.flip(), 0);
    return before;
  }

  /** Stops the machine at every step of a history; all that was reported as durable stays. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void losesNothingWhereverTheMachineStops(boolean namesReachTheDiskByThemselves)
      throws IOException {
    boolean finished = false;
    for (int steps = 1; !finished; steps++) {
      var memory = new MemoryDirectory("data");
      var machine = new StoppingDirectory(memory, steps);
      var written = new ArrayList<Long>();
      try {
        live(machine, written);
        finished = true;
      } catch (IOException stopped) {
        assertThat(stopped).hasStackTraceContaining(StoppingDirectory.STOPPED);
      }
      if (namesReachTheDiskByThemselves) {
        memory.sync();
        memory.completeSyncs();
      }
      memory.crash(new SplittableRandom(steps));
      BootState boot = open(memory).boot();
      long snapshotIndex = boot.snapshot() == null ? 0 : boot.snapshot().index();
      long lastIndex = boot.log().isEmpty() ? snapshotIndex : boot.log().getLast().index();
      assertThat(Math.max(lastIndex, snapshotIndex))
          .as("after %d steps", steps)
          .isGreaterThanOrEqualTo(written.isEmpty() ? 0 : written.getLast());
      if (!boot.log().isEmpty()) {
        assertThat(boot.log().getFirst().index()).isLessThanOrEqualTo(snapshotIndex + 1);
      }
    }
  }

  /** Each write is as large as ten blocks: many writers, or a disk that is slow to sync. */
  @Test
  void theLogGrowsByTheSnapshotsSizeAtMostUntilThatIsWhole() throws IOException {
    List<byte[]> blocks = Collections.nCopies(1_000, new byte[100]);
    var compaction = new Compaction(new Snapshot(1, TERM, new byte[] {1}, blocks), 1);
    LogStorage storage = open(disk).storage();
    append(storage, 1);
    long index = 2;
    while (storage.continueCompaction(compaction)) {
      var id = new ProposalId(N1, 1, index, index);
      var entry = new Entry(index, TERM, new Payload.Command(id, new byte[1_000]));
      storage.write(List.of(new Effect.Persist(index, null, null, List.of(entry))));
      index++;
    }

    assertThat(index * 1_000).isBetween(50_000L, 110_000L);
  }

  /** A node that gets a snapshot may take long, and the log is kept for it meanwhile. */
  @Test
  void aLogThatIsNotCutDoesNotHaveAFileForEachEntry() throws IOException {
    LogStorage storage = open(disk, 1).storage();
    for (long index = 1; index <= 20_000; index++) {
      append(storage, index);
    }

    assertThat(disk.fileNames()).hasSizeBetween(100, 2_000);
    assertThat(open(disk, 1).boot().log()).hasSize(20_000);
  }

  private static void live(LogDirectory directory, List<Long> written) throws IOException {
    LogStorage storage = open(directory).storage();
    for (long index = 1; index <= 6; index++) {
      append(storage, index);
      written.add(index);
    }
    compact(storage, snapshot(4, "four"), 2);
    append(storage, 7);
    written.add(7L);
    compact(storage, snapshot(7, "seven"), 7);
    storage.write(
        List.of(new Effect.Persist(9, new HardState(TERM + 1, N1), snapshot(20, "x"), List.of())));
    written.add(20L);
    append(storage, 21);
    written.add(21L);
    compact(storage, snapshot(21, "y"), 20);
  }

  private static LogStorage.Opened open(LogDirectory directory) throws IOException {
    return open(directory, SnapshotConfig.UNLIMITED);
  }

  private static LogStorage.Opened open(LogDirectory directory, int maxPartBytes)
      throws IOException {
    return LogStorage.open(
        directory,
        N1,
        1,
        new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND),
        new SplittableRandom(1),
        () -> 0,
        maxPartBytes);
  }

  private static void append(LogStorage storage, long index) throws IOException {
    HardState state = index == 1 ? new HardState(TERM, N1) : null;
    storage.write(List.of(new Effect.Persist(index, state, null, List.of(entry(index)))));
  }

  private static Entry entry(long index) {
    return new Entry(index, TERM, new Payload.NoOp());
  }

  private static void compact(LogStorage storage, Snapshot snapshot, long index)
      throws IOException {
    var compaction = new Compaction(snapshot, index);
    while (storage.continueCompaction(compaction)) {}
  }

  private static Snapshot snapshot(long index, String contents) {
    return new Snapshot(index, TERM, new byte[] {1}, List.of(contents.getBytes(UTF_8)));
  }

  private static String contents(@Nullable Snapshot snapshot) {
    if (snapshot == null) {
      return "none";
    }
    var text = new StringBuilder(snapshot.index() + "/" + snapshot.term() + " ");
    snapshot.contents().forEach(block -> text.append(new String(block, UTF_8)));
    return text.toString();
  }
}
