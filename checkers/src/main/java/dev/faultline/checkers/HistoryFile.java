package dev.faultline.checkers;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A history loaded from a file. This is the simplest way to check an existing history:
 *
 * <pre>{@code
 * Model<?> model = Models.named("cas-register").orElseThrow();
 * CheckResult result =
 *     HistoryFile.open(Path.of("history.edn")).check(new LinearizabilityChecker(model));
 * }</pre>
 *
 * @param path the file that was read
 * @param history the parsed history
 */
public record HistoryFile(Path path, History history) {

  /**
   * Reads a history file in any format that {@link HistoryImport} supports, plain or gzipped.
   *
   * @throws dev.faultline.checkers.history.HistoryFormatException if the file is malformed; the
   *     message gives the position and the cause
   * @throws IOException if the file cannot be read
   */
  public static HistoryFile open(Path path) throws IOException {
    return new HistoryFile(path, HistoryImport.read(path, Optional.empty()));
  }

  /**
   * Reads a history file whose layout the YAML file {@code mapping} declares. {@code
   * AutomaticChecker} then uses the mapping's model.
   *
   * @throws IOException if either file cannot be read or is malformed
   */
  public static HistoryFile open(Path path, Path mapping) throws IOException {
    return new HistoryFile(
        path, HistoryImport.read(path, Optional.empty(), Optional.empty(), Mapping.read(mapping)));
  }

  /** Runs {@code checker} on the history with the default budget. */
  public CheckResult check(Checker checker) {
    return check(checker, Budget.standard());
  }

  /** Runs {@code checker} on the history within {@code budget}. */
  public CheckResult check(Checker checker, Budget budget) {
    return checker.check(history, budget);
  }
}
