package dev.faultline.checkers.logs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps the logs of a run from filling the disk. A log that exceeds the limit loses its middle, and
 * a file next to it records how much, so that the logs checker does not pass it.
 */
public final class LogLimit {

  /** The size beyond which a log is cut. */
  static final int MAX_BYTES = 256 << 20;

  /** How much remains of its beginning, and of its end. */
  static final int KEPT_BYTES = 4 << 20;

  private static final byte[] NOTE =
      "\n[faultline: this log was too long, and was cut here]\n".getBytes(StandardCharsets.UTF_8);

  private LogLimit() {}

  /** Cuts the logs that have grown too long. Their programs may go on appending to them. */
  public static void apply(Path logDirectory) throws IOException {
    for (Path node : LogFiles.list(logDirectory, "*")) {
      for (Path log : LogFiles.list(node, "*.log")) {
        long size = Files.size(log);
        // A log that is incomplete anyway stays small, so that it is quick to check and to mask.
        if (size > MAX_BYTES || (size > 4 * KEPT_BYTES && droppedBytes(log) > 0)) {
          cut(log);
        }
      }
    }
  }

  /** Returns by how many bytes {@code log} is shorter than what its program wrote. */
  public static long droppedBytes(Path log) throws IOException {
    return Files.exists(recordOf(log))
        ? Long.parseLong(Files.readString(recordOf(log)).strip())
        : 0;
  }

  private static void cut(Path log) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      byte[] end = new byte[KEPT_BYTES];
      file.seek(file.length() - end.length);
      file.readFully(end);
      long dropped = file.length() - 2L * KEPT_BYTES - NOTE.length;
      file.setLength(2L * KEPT_BYTES + NOTE.length);
      file.seek(KEPT_BYTES);
      file.write(NOTE);
      file.write(end);
      Files.writeString(recordOf(log), droppedBytes(log) + dropped + "\n");
    }
  }

  private static Path recordOf(Path log) {
    return log.resolveSibling(log.getFileName() + ".cut");
  }
}
