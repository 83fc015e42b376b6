package dev.faultline.harness.linux.trace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Remembers the result of scanning executables and libraries, so that the runs of a hunt scan each
 * only once. A file that has been replaced or modified is scanned again. Thread-safe.
 */
public final class BinaryCache<T> {

  /** Programs that unpack libraries create new files in every run. */
  private static final int MAX_FILES = 256;

  /** Computes a result from the contents of a file. */
  public interface Scanner<T> {
    T scan(Path file) throws IOException;
  }

  private final Scanner<T> scanner;

  /** The results by the version of their file, least recently used first. */
  private final SequencedMap<Map<String, Object>, T> results = new LinkedHashMap<>();

  public BinaryCache(Scanner<T> scanner) {
    this.scanner = scanner;
  }

  /** Returns the result for the file that {@code path} leads to. */
  public synchronized T get(Path path) throws IOException {
    Map<String, Object> version = Files.readAttributes(path, "unix:dev,ino,size,ctime");
    T known = results.get(version);
    T result = known == null ? scanner.scan(path) : known;
    results.putLast(version, result);
    if (results.size() > MAX_FILES) {
      results.pollFirstEntry();
    }
    return result;
  }
}
