package dev.faultline.harness.hunt;

import dev.faultline.harness.UserError;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The method coverage of an unmodified server in a hunt, stored as {@code code.txt} in the hunt's
 * directory. Methods that never ran are listed first, because they are untested.
 */
public final class MethodCoverageFile {

  private static final String NEVER_RAN_PREFIX = "never ";
  private static final String RAN_PREFIX = "ran   ";

  private final Path file;

  /** Creates a handle for the coverage file of the hunt in {@code directory}. */
  public MethodCoverageFile(Path directory) {
    this.file = directory.resolve("code.txt");
  }

  /**
   * Deletes the file of an earlier hunt.
   *
   * @throws UserError if a file of this name has other content
   */
  public void reset() throws IOException {
    if (Files.exists(file)) {
      try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
        if (!lines.allMatch(
            line -> line.startsWith(NEVER_RAN_PREFIX) || line.startsWith(RAN_PREFIX))) {
          throw new UserError(
              file.toString(),
              "a hunt would overwrite this file. Move it, or choose another directory with --out.");
        }
      }
    }
    Files.deleteIfExists(file);
  }

  /**
   * Merges the coverage of further runs into the file.
   *
   * @param methods the methods of all loaded classes, and whether each has run
   */
  public void add(Map<String, Boolean> methods) throws IOException {
    if (methods.isEmpty()) {
      return; // The servers are not Java programs.
    }
    SortedMap<String, Boolean> all = readHasRunByMethod();
    methods.forEach((name, ran) -> all.merge(name, ran, Boolean::logicalOr));
    Path temporary = file.resolveSibling("." + file.getFileName() + ".tmp");
    Files.write(
        temporary, Stream.concat(linesWithStatus(all, false), linesWithStatus(all, true)).toList());
    Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
  }

  private static Stream<String> linesWithStatus(
      SortedMap<String, Boolean> hasRunByMethod, boolean ran) {
    return hasRunByMethod.entrySet().stream()
        .filter(method -> method.getValue() == ran)
        .map(method -> (ran ? RAN_PREFIX : NEVER_RAN_PREFIX) + method.getKey());
  }

  private SortedMap<String, Boolean> readHasRunByMethod() throws IOException {
    SortedMap<String, Boolean> methods = new TreeMap<>();
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        methods.put(line.substring(NEVER_RAN_PREFIX.length()), line.startsWith(RAN_PREFIX));
      }
    }
    return methods;
  }

  /**
   * Returns a one-line summary of how many methods never ran and where they are listed; empty if
   * there is no coverage data.
   */
  public Optional<String> summary() throws IOException {
    SortedMap<String, Boolean> methods = readHasRunByMethod();
    long never = methods.values().stream().filter(ran -> !ran).count();
    return methods.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s of %s methods in the server's loaded classes never ran; see %s"
                .formatted(NumberText.count(never), NumberText.count(methods.size()), file));
  }
}
