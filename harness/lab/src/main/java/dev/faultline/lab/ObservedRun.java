package dev.faultline.lab;

import com.google.common.io.MoreFiles;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import dev.faultline.results.StoredResultsException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Follows the files of a run that another process executes. A hunt deletes most runs as soon as
 * they end, so the logs are kept open. Not thread-safe.
 */
final class ObservedRun implements Closeable {
  private final RunDirectory directory;
  private final List<Pattern> patterns;
  private final Set<Pattern> matched = new HashSet<>();
  private final Map<Path, Log> logs = new HashMap<>();
  private @Nullable List<String> violationKinds;

  /** An open log, and its last line so far, which may be incomplete. */
  private record Log(Object fileKey, InputStream stream, StringBuilder tail) {}

  ObservedRun(Path directory, List<Pattern> patterns) {
    this.directory = new RunDirectory(directory);
    this.patterns = patterns;
  }

  /** Reads what the run has written since the last call. */
  void update() throws IOException {
    if (isStored()) {
      return;
    }
    try {
      if (!isDeleted()) {
        boolean hasResults = Files.exists(directory.resultsJson());
        openNewLogs();
        if (hasResults) {
          violationKinds =
              FindingKinds.allIn(
                      RunResults.read(directory.resultsJson()).checks().stream()
                          .map(RunResults.Check::result)
                          .toList())
                  .stream()
                  .map(FindingKind::toString)
                  .toList();
        }
      }
    } catch (NoSuchFileException | StoredResultsException _) {
      // The file is not complete yet, or has just been deleted.
    }
    for (Log log : logs.values()) {
      StringBuilder text =
          log.tail.append(new String(log.stream.readAllBytes(), StandardCharsets.ISO_8859_1));
      patterns.stream().filter(pattern -> pattern.matcher(text).find()).forEach(matched::add);
      text.delete(0, text.lastIndexOf("\n") + 1);
    }
  }

  private void openNewLogs() throws IOException {
    for (Path node : MoreFiles.listFiles(directory.logs())) {
      Path file = node.resolve("node.log");
      if (!logs.containsKey(file) && Files.exists(file)) {
        logs.put(file, new Log(fileKey(file), Files.newInputStream(file), new StringBuilder()));
      }
    }
  }

  /** Returns whether the run is gone. A later run may have taken its directory's name. */
  boolean isDeleted() throws IOException {
    try {
      for (Map.Entry<Path, Log> log : logs.entrySet()) {
        if (!fileKey(log.getKey()).equals(log.getValue().fileKey)) {
          return true;
        }
      }
      return !Files.exists(directory.path());
    } catch (NoSuchFileException _) {
      return true;
    }
  }

  private static Object fileKey(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  boolean isStored() {
    return violationKinds != null;
  }

  boolean hasLogged(Pattern pattern) {
    return matched.contains(pattern);
  }

  List<String> violationKinds() {
    return violationKinds == null ? List.of() : violationKinds;
  }

  @Override
  public void close() throws IOException {
    for (Log log : logs.values()) {
      log.stream.close();
    }
  }
}
