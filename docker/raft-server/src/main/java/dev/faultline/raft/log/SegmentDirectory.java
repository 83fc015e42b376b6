package dev.faultline.raft.log;

import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.log.StorageException.CorruptLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log segments of a data directory, numbered consecutively from the oldest one that is still
 * needed.
 */
final class SegmentDirectory {

  private static final Logger log = LoggerFactory.getLogger(SegmentDirectory.class);

  private static final Pattern SEGMENT_NAME = Pattern.compile("wal-([0-9]{16})\\.log");
  private static final int NUMBER_DIGITS = 16;
  private static final String TEMP_FILE_NAME = "wal-next.tmp";

  private final LogDirectory directory;

  /** The source of each segment's random number, which the checksums of its group headers cover. */
  private final RandomGenerator salts;

  private final NodePolicy policy;

  /** Maps each segment number to the last index of the log when that segment was started. */
  private final NavigableMap<Long, Long> startIndexes = new TreeMap<>();

  SegmentDirectory(LogDirectory directory, RandomGenerator salts, NodePolicy policy) {
    this.directory = directory;
    this.salts = salts;
    this.policy = policy;
  }

  int count() {
    return startIndexes.size();
  }

  /**
   * Returns the segment numbers after the last gap. Segments are deleted in order, but a crash may
   * undo some of the deletions.
   */
  private long[] afterLastGap() throws IOException {
    long[] numbers = segmentNumbers();
    int first = numbers.length - 1;
    while (first > 0 && numbers[first - 1] == numbers[first] - 1) {
      first--;
    }
    return first <= 0 ? numbers : Arrays.copyOfRange(numbers, first, numbers.length);
  }

  /**
   * Deletes the segments that {@link #replay} skipped. Called once they are known not to be needed.
   */
  void deleteSkippedSegments() throws IOException {
    for (long number : segmentNumbers()) {
      if (!startIndexes.containsKey(number)) {
        directory.delete(name(number));
      }
    }
  }

  /** Returns the exception for a log whose missing prefix is not covered by any snapshot. */
  CorruptLogException missingPrefixError(long previousIndex) {
    long first = startIndexes.firstKey();
    return first > 1
        ? new CorruptLogException(
            path(first - 1), 0, "the segment is missing, and so is a snapshot of what it held")
        : new CorruptLogException(
            path(first),
            0,
            "the log goes on after entry %d, and the snapshot of what came before is missing"
                .formatted(previousIndex));
  }

  private long[] segmentNumbers() throws IOException {
    return directory.fileNames().stream()
        .map(SEGMENT_NAME::matcher)
        .filter(Matcher::matches)
        .mapToLong(matcher -> Long.parseLong(matcher.group(1)))
        .sorted()
        .toArray();
  }

  /** Atomically creates the next segment, with {@code preamble} as its first group. */
  SegmentWriter create(List<LogRecord> preamble, long lastIndex) throws IOException {
    long number = startIndexes.isEmpty() ? 1 : startIndexes.lastKey() + 1;
    long salt = salts.nextLong();
    LogFile file = directory.create(TEMP_FILE_NAME);
    try {
      file.write(SegmentFormat.segmentHeader(number, salt), 0);
      var writer = new SegmentWriter(file, salt, SegmentFormat.SEGMENT_HEADER_BYTES);
      writer.append(preamble);
      directory.rename(TEMP_FILE_NAME, name(number));
      if (policy.keeps(Rule.SYNC_DIRECTORY)) {
        directory.sync();
      }
      startIndexes.put(number, lastIndex);
      return writer;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Deletes the segments that have no entries after {@code index}, except the last segment. */
  void removeUpTo(long index) throws IOException {
    while (startIndexes.size() > 1
        && startIndexes.higherEntry(startIndexes.firstKey()).getValue() <= index) {
      directory.delete(name(startIndexes.pollFirstEntry().getKey()));
    }
  }

  /**
   * Replays the segments and truncates a torn write. Returns a writer for the last segment, or null
   * if there are no segments.
   */
  @Nullable SegmentWriter replay(LogReplay replay) throws IOException {
    directory.delete(TEMP_FILE_NAME); // It was never part of the log.
    long[] numbers = afterLastGap();
    if (numbers.length == 0) {
      return null;
    }
    long last = numbers[numbers.length - 1];
    for (long number : numbers) {
      startIndexes.put(number, replay.lastIndex());
      if (number == last) {
        break;
      }
      Path path = path(number);
      try (LogFile file = directory.open(name(number))) {
        new SegmentReader(file, path, replay.protocol, number, false)
            .replay((record, offset) -> replay.apply(record, path, offset));
      }
    }
    LogFile file = directory.open(name(last));
    try {
      return replayLast(file, last, replay);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private SegmentWriter replayLast(LogFile file, long number, LogReplay replay) throws IOException {
    Path path = path(number);
    var reader = new SegmentReader(file, path, replay.protocol, number, true);
    long end = reader.replay((record, offset) -> replay.apply(record, path, offset));
    long trailingBytes = file.sizeBytes() - end;
    if (trailingBytes > 0) {
      if (!reader.endsAt(end)) {
        log.warn(
            "{}: cutting off {} bytes at offset {}: a write that was interrupted, and that nobody"
                + " was promised",
            path,
            trailingBytes,
            end);
      }
      file.truncate(end);
      file.sync();
    }
    return new SegmentWriter(file, reader.salt, end);
  }

  private Path path(long number) {
    return directory.path().resolve(name(number));
  }

  private static String name(long number) {
    return "wal-" + zeroPadded(number) + ".log";
  }

  static String zeroPadded(long number) {
    String digits = Long.toString(number);
    return "0".repeat(NUMBER_DIGITS - digits.length()) + digits;
  }
}
