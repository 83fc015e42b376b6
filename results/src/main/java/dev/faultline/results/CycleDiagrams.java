package dev.faultline.results;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.transactions.Diagram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Writes an SVG diagram for each dependency cycle between transactions. */
public final class CycleDiagrams {

  private CycleDiagrams() {}

  /**
   * Writes the diagrams in {@code results} to {@code directory}, which is created if there are any.
   *
   * @return the files written, with those of violations first
   */
  public static List<Path> write(
      Path directory, String fileNamePrefix, Collection<CheckResult> results) throws IOException {
    return write(directory, fileNamePrefix, results, OutputKind.DIAGRAM);
  }

  private static List<Path> write(
      Path directory, String fileNamePrefix, Collection<CheckResult> results, OutputKind kind)
      throws IOException {
    List<Path> written = new ArrayList<>();
    for (CheckResult result : results) {
      for (Diagram diagram : Diagram.of(result)) {
        Files.createDirectories(directory);
        Path file = directory.resolve(fileNamePrefix + diagram.name() + ".svg");
        OutputFile.of(file, kind).write(diagram.svg());
        written.add(file);
      }
    }
    return List.copyOf(written);
  }

  /** Writes a run's diagrams, after deleting those of any earlier check. */
  public static void replace(Path directory, Collection<CheckResult> results) throws IOException {
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> old = Files.newDirectoryStream(directory, "*.svg")) {
        for (Path file : old) {
          Files.delete(file);
        }
      }
    }
    write(directory, "", results, OutputKind.RUN_FILE);
  }

  static boolean hasDiagrams(Collection<CheckResult> results) {
    return results.stream().anyMatch(result -> !Diagram.of(result).isEmpty());
  }
}
