package dev.faultline.harness.cli;

import dev.faultline.checkers.history.HistoryFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A history as the user named it, and the file in which its content can be read as often as need
 * be.
 *
 * <p>What is no regular file, such as a pipe, gives its content only once. It is copied to a
 * temporary file, which is deleted when this is closed, or else when the process ends.
 *
 * @param name what it is called in what the user reads
 */
record HistorySource(Path name, Path file) implements AutoCloseable {

  static final Path STANDARD_INPUT = Path.of("-");

  /**
   * Opens what the user named {@code given}: a file, a pipe, {@code -} for standard input, or the
   * directory of a run, also of Jepsen's or of etcd's robustness tests, which stands for its
   * history. What does not exist is left to the reader.
   *
   * @throws IOException if it can be read only once and cannot be copied
   */
  static HistorySource open(Path given) throws IOException {
    if (given.equals(STANDARD_INPUT)) {
      return new HistorySource(given, copy(given, System.in));
    }
    if (Files.isDirectory(given)) {
      List<Path> files = HistoryFolder.files(given);
      if (files.size() > 1) {
        try (InputStream all = HistoryFolder.joined(files)) {
          return new HistorySource(given, copy(given, all));
        }
      }
      Path found = files.isEmpty() ? given : files.getFirst();
      return new HistorySource(found, found);
    }
    if (Files.exists(given) && !Files.isRegularFile(given)) {
      try (InputStream in = Files.newInputStream(given)) {
        return new HistorySource(given, copy(given, in));
      }
    }
    return new HistorySource(given, given);
  }

  private static Path copy(Path name, InputStream content) throws IOException {
    try {
      Path copy = Files.createTempFile("faultline-check", ".history");
      copy.toFile().deleteOnExit();
      try (OutputStream out =
          Files.newOutputStream(copy)) { // It stays readable for its owner only.
        long unused = content.transferTo(out);
      } catch (IOException e) {
        Files.deleteIfExists(copy);
        throw e;
      }
      return copy;
    } catch (IOException e) {
      throw new IOException(
          name
              + " can be read only once, and cannot be copied to "
              + System.getProperty("java.io.tmpdir")
              + ": "
              + (e.getMessage() == null ? e.toString() : e.getMessage())
              + "; free space there, choose another directory with JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIRECTORY, or check a regular file",
          e);
    }
  }

  /** Returns {@code text}, which may speak of the copy, with the name that the user knows. */
  String inWordsOfTheUser(String text) {
    return text.replace(file.toString(), name.toString());
  }

  @Override
  public void close() {
    if (!file.equals(name)) {
      boolean unused = file.toFile().delete(); // If not now, then when the process ends.
    }
  }
}
