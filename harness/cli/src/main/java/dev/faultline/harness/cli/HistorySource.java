package dev.faultline.harness.cli;

import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFolder;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A history that the user named, together with a file from which it can be read repeatedly.
 *
 * <p>Input that is not a regular file, such as a pipe, can be read only once. It is copied to a
 * temporary file, which is deleted on close, or else when the JVM exits.
 *
 * @param name the name to show in messages
 * @param clientFiles the files of a directory with one per client, of which {@code file} is the
 *     first
 */
record HistorySource(Path name, Path file, List<Path> clientFiles) implements AutoCloseable {

  static final Path STANDARD_INPUT = Path.of("-");

  private HistorySource(Path name, Path file) {
    this(name, file, List.of());
  }

  /**
   * Opens a file, a pipe, {@code -} for standard input, or a directory that contains a history: a
   * Faultline run, a Jepsen store or a report of etcd's robustness tests. A path that does not
   * exist is reported later, when it is read.
   *
   * @throws IOException if the input can be read only once and cannot be copied
   */
  static HistorySource open(Path input) throws IOException {
    if (input.equals(STANDARD_INPUT)) {
      return new HistorySource(input, copyToTempFile(input, System.in));
    }
    if (Files.isDirectory(input)) {
      List<Path> files = HistoryFolder.files(input);
      if (files.size() > 1 && !HistoryFolder.areParts(files)) {
        return new HistorySource(input, files.getFirst(), files);
      }
      if (files.size() > 1) {
        try (InputStream all = HistoryFolder.openJoined(files)) {
          return new HistorySource(input, copyToTempFile(input, all));
        }
      }
      Path found = files.isEmpty() ? input : files.getFirst();
      return new HistorySource(found, found);
    }
    if (Files.exists(input) && !Files.isRegularFile(input)) {
      try (InputStream in = Files.newInputStream(input)) {
        return new HistorySource(input, copyToTempFile(input, in));
      }
    }
    return new HistorySource(input, input);
  }

  /** Reads the history. */
  History read(Optional<HistoryFormat> format, Optional<EventOrder> order, Mapping mapping)
      throws IOException {
    return clientFiles.isEmpty()
        ? HistoryImport.read(file, format, order, mapping)
        : HistoryFolder.readClients(clientFiles, format, order, mapping);
  }

  private static Path copyToTempFile(Path displayName, InputStream content) throws IOException {
    try {
      Path copy = Files.createTempFile("faultline-check", ".history");
      copy.toFile().deleteOnExit();
      try (OutputStream out =
          Files.newOutputStream(copy)) { // Keeps the file's owner-only permissions.
        content.transferTo(out);
      } catch (IOException e) {
        Files.deleteIfExists(copy);
        throw e;
      }
      return copy;
    } catch (IOException e) {
      throw new IOException(
          displayName
              + " can be read only once, and cannot be copied to "
              + System.getProperty("java.io.tmpdir")
              + ": "
              + (e.getMessage() == null ? e.toString() : e.getMessage())
              + "; free space there, choose another directory with JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIRECTORY, or check a regular file",
          e);
    }
  }

  /**
   * Returns {@code text} with the path of the temporary copy replaced by the name that the user
   * gave.
   */
  String withOriginalName(String text) {
    return clientFiles.isEmpty() ? text.replace(file.toString(), name.toString()) : text;
  }

  @Override
  public void close() {
    if (!file.equals(name) && clientFiles.isEmpty()) {
      var _ = file.toFile().delete(); // On failure, deleteOnExit tries again.
    }
  }
}
