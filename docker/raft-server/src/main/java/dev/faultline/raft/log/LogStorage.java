package dev.faultline.raft.log;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stores a node's durable state, log and incarnation number in append-only files, as described in
 * the package documentation. Not thread-safe. The first I/O error is permanent.
 */
public final class LogStorage implements AutoCloseable {

  /**
   * The result of opening a data directory. The recovered state is large and should not be
   * retained.
   */
  public record Opened(BootState boot, LogStorage storage) {}

  private static final int SEGMENT_BYTES = 16 << 20;

  /**
   * The target size of a group: the records that are written and synced together under one
   * checksum.
   */
  private static final int GROUP_BYTES = 4 << 20;

  /**
   * The flush interval when the injected bug that acknowledges writes before syncing them is
   * enabled.
   */
  private static final long FLUSH_NANOS = 1_000_000_000L;

  private static final long MAX_BUFFERED_BYTES = 1 << 20;

  /**
   * The segment size doubles with each multiple of this many segments. The log is not compacted
   * while a large snapshot is being written, and a small segment size would produce one file per
   * entry.
   */
  private static final int SEGMENTS_PER_DOUBLING = 100;

  private static final int MAX_DOUBLINGS = 24; // From one byte to SEGMENT_BYTES.

  /**
   * If a segment's initial records exceed this size, the segment may grow to at least twice their
   * size.
   */
  private static final int LARGE_PREAMBLE_BYTES = 4 << 10;

  private final LogDirectory directory;
  private final NodeId self;
  private final NodePolicy policy;
  private final long incarnation;
  private final SegmentDirectory segments;
  private final SnapshotDirectory snapshots;
  private final int segmentBytes;

  /** The size of the current segment when it held only its header and initial records. */
  private long preambleBytes;

  private final int groupBytes;

  private SegmentWriter writer;
  private DurableState state;

  /**
   * The last entry written to disk. The next field is the last index including the group being
   * assembled.
   */
  private LogRecord.Start written;

  private long lastIndex;

  /**
   * The compaction in progress. The next field writes its snapshot, until that file is complete.
   */
  private @Nullable Compaction compaction;

  private @Nullable SnapshotWriter snapshotWriter;

  /** The growth of the log since the last snapshot chunk was written. */
  private long logGrowthBytes;

  /** The index of the newest durable snapshot. */
  private long snapshotIndex;

  private long snapshotBytes;
  private @Nullable IOException failure;

  private final LongSupplier clockNanos;

  /**
   * Writes that an injected bug has reported as durable while they are only in memory, where a kill
   * loses them.
   */
  private final List<Effect.Persist> buffered = new ArrayList<>();

  private long bufferedBytes;
  private long lastFlushNanos;

  private LogStorage(
      LogDirectory directory,
      NodeId self,
      RandomGenerator entropy,
      LongSupplier clockNanos,
      int segmentBytes,
      LogReplay replay)
      throws IOException {
    this.directory = directory;
    this.clockNanos = clockNanos;
    this.self = self;
    this.policy = replay.protocol.policy();
    this.segmentBytes = Math.min(SEGMENT_BYTES, segmentBytes);
    this.groupBytes = Math.min(GROUP_BYTES, segmentBytes);
    this.segments = new SegmentDirectory(directory, entropy, policy);
    this.snapshots = new SnapshotDirectory(directory, entropy, policy);
    SegmentWriter last = segments.replay(replay);
    Snapshot snapshot = snapshots.newest(replay.previousIndex());
    if (snapshot == null && replay.previousIndex() > 0) {
      throw segments.missingPrefixError(replay.previousIndex());
    }
    boolean logContinuesSnapshot = snapshot == null || replay.continueFrom(snapshot);
    BootState boot = replay.toBootState();
    this.incarnation = boot.incarnation();
    this.state = boot.state();
    this.written = new LogRecord.Start(replay.lastIndex(), replay.lastTerm());
    this.lastIndex = written.index();
    if (last != null && logContinuesSnapshot) {
      this.writer = last;
      writer.append(List.of(new LogRecord.Boot(self, incarnation)));
    } else {
      this.writer = segments.create(preamble(), lastIndex);
      if (last != null) {
        last.close();
      }
    }
    this.snapshotIndex = snapshot == null ? 0 : snapshot.index();
    snapshots.deleteAllExcept(snapshot);
    segments.deleteSkippedSegments();
    this.lastFlushNanos = clockNanos.getAsLong();
  }

  /**
   * Recovers the log in a directory and starts a new incarnation of the node. The new incarnation
   * number is durable when this method returns.
   *
   * @param directory closed when the storage is closed, or if this method fails
   * @param firstIncarnation the incarnation number to use if the directory is empty
   * @param entropy the source of the salts that distinguish a file's groups from copies of them;
   *     must be unpredictable
   * @throws CorruptLogException if durable data is corrupt
   */
  public static Opened open(
      LogDirectory directory,
      NodeId self,
      long firstIncarnation,
      Protocol protocol,
      RandomGenerator entropy,
      LongSupplier clockNanos,
      int segmentBytes)
      throws IOException {
    try {
      var replay = new LogReplay(self, protocol, firstIncarnation);
      var storage = new LogStorage(directory, self, entropy, clockNanos, segmentBytes, replay);
      return new Opened(replay.toBootState(), storage);
    } catch (IOException e) {
      directory.close();
      throw asStorageException(e, directory.path());
    } catch (RuntimeException | Error e) {
      directory.close();
      throw e;
    }
  }

  /**
   * Writes {@code batch} and returns once all of it is durable. After a failure, all later writes
   * fail too.
   */
  public void write(List<Effect.Persist> batch) throws IOException {
    if (policy.keeps(Rule.SYNC_BEFORE_ACKNOWLEDGING)) {
      writeNow(batch);
      return;
    }
    for (Effect.Persist persist : batch) {
      buffered.add(persist);
      bufferedBytes += persist.entries().stream().mapToLong(EntryCodec::sizeBytes).sum();
    }
    if (bufferedBytes >= MAX_BUFFERED_BYTES
        || clockNanos.getAsLong() - lastFlushNanos >= FLUSH_NANOS) {
      flush();
    }
  }

  private void flush() throws IOException {
    writeNow(buffered);
    buffered.clear();
    bufferedBytes = 0;
    lastFlushNanos = clockNanos.getAsLong();
  }

  private void writeNow(List<Effect.Persist> batch) throws IOException {
    checkNotFailed();
    try {
      writeGroups(batch);
    } catch (IOException e) {
      fail(e);
    }
  }

  /**
   * Marks the storage as permanently failed and throws, unless an injected bug ignores disk errors.
   */
  private void fail(IOException e) throws IOException {
    if (policy.keeps(Rule.STOP_WHEN_THE_DISK_FAILS)) {
      failure = asStorageException(e, directory.path());
      throw failure;
    }
  }

  private void checkNotFailed() throws IOException {
    if (failure != null) {
      throw new StorageException("the log failed before and is not written again", failure);
    }
  }

  private void writeGroups(List<Effect.Persist> batch) throws IOException {
    var group = new ArrayList<LogRecord>();
    int pendingBytes = 0;
    for (Effect.Persist persist : batch) {
      if (persist.snapshot() != null) {
        if (persist.state() != null) {
          // The stored term must never lag behind the log.
          group.add(new LogRecord.State(persist.state()));
        }
        append(group);
        group.clear();
        pendingBytes = 0;
        installSnapshot(persist.snapshot());
      }
      for (LogRecord record : records(persist)) {
        int recordBytes = record.sizeBytes();
        if (!group.isEmpty() && pendingBytes + recordBytes > groupBytes) {
          append(group);
          group.clear();
          pendingBytes = 0;
        }
        group.add(record);
        pendingBytes += recordBytes;
      }
    }
    append(group);
  }

  /** Converts a write to log records, and moves {@code lastIndex} to its last entry. */
  private List<LogRecord> records(Effect.Persist persist) {
    var records = new ArrayList<LogRecord>(persist.entries().size() + 1);
    if (persist.state() != null) {
      records.add(new LogRecord.State(persist.state()));
    }
    for (Entry entry : persist.entries()) {
      if (entry.index() < 1 || entry.index() > lastIndex + 1) {
        throw new IllegalStateException(
            "entry %d would leave a gap: the log ends at %d".formatted(entry.index(), lastIndex));
      }
      records.add(new LogRecord.Append(entry));
      lastIndex = entry.index();
    }
    return records;
  }

  private void append(List<LogRecord> group) throws IOException {
    if (group.isEmpty()) {
      return;
    }
    if (writer.sizeBytes() >= segmentLimitBytes()) {
      beginSegment();
    }
    long before = writer.sizeBytes();
    writer.append(group);
    logGrowthBytes += writer.sizeBytes() - before;
    for (LogRecord record : group) {
      switch (record) {
        case LogRecord.State(DurableState durable) -> state = durable;
        case LogRecord.Append(Entry entry) ->
            written = new LogRecord.Start(entry.index(), entry.term());
        case LogRecord.Boot _ -> {}
        case LogRecord.Start _ -> {}
      }
    }
  }

  private long segmentLimitBytes() {
    int doublings = Math.min(segments.count() / SEGMENTS_PER_DOUBLING, MAX_DOUBLINGS);
    long bytes = Math.min((long) segmentBytes << doublings, SEGMENT_BYTES);
    // Each segment starts with the durable state. If that is large, small segments would consist
    // mostly of copies of it.
    return preambleBytes > LARGE_PREAMBLE_BYTES ? Math.max(bytes, 2 * preambleBytes) : bytes;
  }

  private void beginSegment() throws IOException {
    writer.finish();
    writer = segments.create(preamble(), written.index());
    preambleBytes = writer.sizeBytes();
    logGrowthBytes += preambleBytes;
  }

  /** Replaces the whole log with a snapshot received from another node. */
  private void installSnapshot(Snapshot snapshot) throws IOException {
    abortSnapshot(); // A local snapshot in progress covers fewer entries.
    snapshotWriter = snapshots.begin(snapshot);
    while (snapshotWriter.writeNextChunk(0)) {}
    finishSnapshot(snapshotWriter, snapshot);
    snapshotWriter = null;
    written = new LogRecord.Start(snapshot.index(), snapshot.term());
    lastIndex = written.index();
    dropUpTo(lastIndex);
    snapshots.deleteAllExcept(snapshot);
  }

  /**
   * Performs the next step of a compaction, and returns whether more steps remain. The steps write
   * the snapshot in chunks, and the last one deletes the files that it replaces. The caller repeats
   * the call until it returns false, or switches to a newer snapshot. A snapshot that is not newer
   * than the stored one is ignored.
   *
   * <p>Each chunk is at least as large as the log's growth since the previous chunk. Whatever the
   * write load, the log therefore grows by at most the snapshot's size before the snapshot is
   * complete.
   */
  public boolean continueCompaction(Compaction requested) throws IOException {
    checkNotFailed();
    try {
      return compactionStep(requested);
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  /**
   * Writes a chunk of the snapshot, and renames the file after the last one. The following call,
   * when the rename is durable, deletes the files that the snapshot replaces.
   */
  private boolean compactionStep(Compaction requested) throws IOException {
    if (!requested.equals(compaction)) {
      if (requested.snapshot().index() <= snapshotIndex) {
        return false;
      }
      abortSnapshot();
      snapshotWriter = snapshots.begin(requested.snapshot());
      compaction = requested;
      logGrowthBytes = 0;
      if (!policy.keeps(Rule.KEEP_LOG_FOR_SNAPSHOT)) {
        dropUpTo(requested.index());
      }
    }
    if (snapshotWriter == null) {
      dropUpTo(requested.index());
      snapshots.deleteAllExcept(requested.snapshot());
      compaction = null;
      return false;
    }
    boolean more = snapshotWriter.writeNextChunk(logGrowthBytes);
    logGrowthBytes = 0;
    if (!more) {
      finishSnapshot(snapshotWriter, requested.snapshot());
      snapshotWriter = null;
    }
    return true;
  }

  /**
   * Deletes the segments that have no entries after {@code index}. A new segment is started first,
   * so that the current one can be deleted too.
   */
  private void dropUpTo(long index) throws IOException {
    beginSegment();
    segments.removeUpTo(index);
  }

  private void finishSnapshot(SnapshotWriter file, Snapshot snapshot) throws IOException {
    file.close();
    snapshots.finish(snapshot);
    snapshotIndex = snapshot.index();
    snapshotBytes = file.sizeBytes();
  }

  private void abortSnapshot() throws IOException {
    if (snapshotWriter != null) {
      snapshotWriter.close();
    }
    snapshotWriter = null;
    compaction = null;
  }

  public long snapshotBytes() {
    return snapshotBytes;
  }

  /** Returns the records that start every segment. */
  private List<LogRecord> preamble() {
    return List.of(new LogRecord.Boot(self, incarnation), new LogRecord.State(state), written);
  }

  private static IOException asStorageException(IOException e, Path directory) {
    if (e instanceof StorageException) {
      return e;
    }
    String message = String.valueOf(e.getMessage());
    if (message.toLowerCase(Locale.ROOT).contains("no space left")) {
      return new StorageException(
          "the disk under %s is full; nothing that was acknowledged is lost: free some space and start the node again"
              .formatted(directory),
          e);
    }
    return new StorageException(
        "the log in %s cannot be written or read: %s".formatted(directory, message), e);
  }

  @Override
  public void close() throws IOException {
    try (directory) { // Release the directory lock last.
      try {
        if (!buffered.isEmpty()) {
          flush();
        }
        abortSnapshot();
        if (failure == null) {
          writer.truncatePreallocation(); // Not synced: recovery truncates any remainder.
        }
      } finally {
        writer.close();
      }
    }
  }

  /**
   * A request to replace a prefix of the log with a snapshot. Entries after {@code index} are
   * retained for lagging nodes.
   */
  public record Compaction(Snapshot snapshot, long index) {}
}
