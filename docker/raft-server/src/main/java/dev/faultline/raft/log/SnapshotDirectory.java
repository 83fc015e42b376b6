package dev.faultline.raft.log;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.log.SegmentFormat.GroupHeader;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot files of a data directory. Only the newest intact one is used. */
record SnapshotDirectory(LogDirectory directory, RandomGenerator salts, NodePolicy policy) {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);

  private static final Pattern SNAPSHOT_NAME = Pattern.compile("snap-([0-9]{16})\\.snap");
  private static final String TEMP_FILE_NAME = "snap-next.tmp";

  /**
   * Returns the newest intact snapshot that covers {@code previousIndex}, the index before the
   * log's first entry, or null if there is none. Only a log that starts at index 1 is valid without
   * a snapshot.
   */
  @Nullable Snapshot newest(long previousIndex) throws IOException {
    CorruptLogException corruption = null;
    for (String name : fileNamesNewestFirst()) {
      try (LogFile file = directory.open(name)) {
        Snapshot snapshot = new SnapshotReader(file, directory.path().resolve(name)).read();
        if (snapshot.index() >= previousIndex) {
          logCorruption(corruption);
          return snapshot;
        }
      } catch (CorruptLogException e) {
        corruption = e;
      }
    }
    if (corruption != null && previousIndex > 0) {
      throw corruption;
    }
    logCorruption(corruption);
    return null;
  }

  private static void logCorruption(@Nullable CorruptLogException corruption) {
    if (corruption != null) {
      LOG.warn(
          "{} is damaged at offset {}; the log still has what it stands for, and is used instead",
          corruption.file(),
          corruption.offsetBytes());
    }
  }

  private List<String> fileNamesNewestFirst() throws IOException {
    return directory.fileNames().stream()
        .filter(name -> SNAPSHOT_NAME.matcher(name).matches())
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Starts writing {@code snapshot} to a temporary file. */
  SnapshotWriter begin(Snapshot snapshot) throws IOException {
    LogFile file = directory.create(TEMP_FILE_NAME);
    try {
      return new SnapshotWriter(file, snapshot, salts.nextLong());
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Durably renames the completed temporary file to the snapshot's final name. */
  void finish(Snapshot snapshot) throws IOException {
    directory.rename(TEMP_FILE_NAME, name(snapshot));
    if (policy.keeps(Rule.SYNC_DIRECTORY)) {
      directory.sync();
    }
  }

  void deleteAllExcept(@Nullable Snapshot retained) throws IOException {
    directory.delete(TEMP_FILE_NAME);
    for (String name : fileNamesNewestFirst()) {
      if (retained == null || !name.equals(name(retained))) {
        directory.delete(name);
      }
    }
  }

  private static String name(Snapshot snapshot) {
    return "snap-" + SegmentDirectory.zeroPadded(snapshot.index()) + ".snap";
  }

  // ---- file format: a header, then groups as in a segment. The first group is the protocol's
  // metadata, the following ones are the state machine's blocks, and an empty group marks the end.

  static final int VERSION = 1;
  static final int HEADER_BYTES = 40;
  static final long MAGIC = 0x464c_5241_4654_534eL; // "FLRAFTSN"

  private static final class SnapshotReader {

    private final LogFile file;
    private final Path path;
    private long offset;

    SnapshotReader(LogFile file, Path path) {
      this.file = file;
      this.path = path;
    }

    Snapshot read() throws IOException {
      ByteBuffer header = readBytes(HEADER_BYTES);
      if (header.remaining() < HEADER_BYTES || header.getLong() != MAGIC) {
        throw new CorruptLogException(path, 0, "this is not a snapshot of a Raft log");
      }
      int version = header.getInt();
      long index = header.getLong();
      long term = header.getLong();
      long salt = header.getLong();
      if (header.getInt() != EntryCodec.crc(header.rewind().limit(HEADER_BYTES - 4))) {
        throw new CorruptLogException(path, 0, "the snapshot's header fails its checksum");
      }
      if (version != VERSION) {
        throw new StorageException(
            "the snapshot %s has format version %d, but this server reads %d; start the release that wrote it"
                .formatted(path, version, VERSION));
      }
      byte[] protocolState = readGroup(salt);
      List<byte[]> contents = new ArrayList<>();
      for (byte[] block = readGroup(salt); block.length > 0; block = readGroup(salt)) {
        contents.add(block);
      }
      return new Snapshot(index, term, protocolState, contents);
    }

    private byte[] readGroup(long salt) throws IOException {
      long groupOffset = offset;
      ByteBuffer bytes = readBytes(SegmentFormat.GROUP_HEADER_BYTES);
      GroupHeader header = SegmentFormat.readGroupHeader(bytes, salt, groupOffset);
      if (header == null) {
        throw new CorruptLogException(
            path, groupOffset, "a part of the snapshot is damaged or missing");
      }
      ByteBuffer bodyBytes = readBytes(header.lengthBytes());
      var body = new byte[bodyBytes.remaining()];
      bodyBytes.get(body);
      if (body.length < header.lengthBytes()
          || EntryCodec.crc(ByteBuffer.wrap(body)) != header.bodyCrc()) {
        throw new CorruptLogException(
            path, groupOffset, "a part of the snapshot fails its checksum");
      }
      return body;
    }

    /** Reads up to {@code length} bytes; fewer at the end of the file. */
    private ByteBuffer readBytes(int length) throws IOException {
      long available = Math.min(length, file.sizeBytes() - offset);
      ByteBuffer bytes = SegmentFormat.read(file, path, offset, available);
      offset += available;
      return bytes;
    }
  }
}
