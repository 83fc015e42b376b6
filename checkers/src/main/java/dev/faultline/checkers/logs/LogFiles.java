package dev.faultline.checkers.logs;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the log files and other files that programs wrote during a run. */
public final class LogFiles {

  private LogFiles() {}

  /**
   * Returns the matching entries of {@code directory}, sorted. The list is empty if it is null or
   * not a directory.
   *
   * @param glob the pattern for file names, such as {@code *.log}
   */
  public static List<Path> list(@Nullable Path directory, String glob) throws IOException {
    List<Path> paths = new ArrayList<>();
    if (directory != null && Files.isDirectory(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
        entries.forEach(paths::add);
      }
    }
    Collections.sort(paths);
    return paths;
  }
}
