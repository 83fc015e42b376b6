package dev.faultline.checkers.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records how long each node's log was when Faultline began to shut the cluster down. Later lines,
 * such as PostgreSQL's "FATAL: terminating connection", are caused by the shutdown.
 *
 * <p>The size in bytes of {@code NAME.log} is stored in {@code NAME.log.shutdown}.
 */
public final class ShutdownMark {

  private ShutdownMark() {}

  /** Marks the current end of every log in the node directories below {@code logDirectory}. */
  public static void write(Path logDirectory) throws IOException {
    for (Path node : LogFiles.list(logDirectory, "*")) {
      for (Path log : LogFiles.list(node, "*.log")) {
        Files.writeString(markFileOf(log), Files.size(log) + "\n");
      }
    }
  }

  /** Returns how many bytes of {@code log} precede the shutdown; all of them if it has no mark. */
  static long bytesBefore(Path log) {
    try {
      return Long.parseLong(Files.readString(markFileOf(log)).strip());
    } catch (IOException | NumberFormatException _) {
      return Long.MAX_VALUE;
    }
  }

  private static Path markFileOf(Path log) {
    return log.resolveSibling(log.getFileName() + ".shutdown");
  }
}
