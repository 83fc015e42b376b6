package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where histories with known verdicts lie: in subdirectories of the directory that the property
 * {@code faultline.data} or the environment's {@code FAULTLINE_DATA} names. They are of third
 * parties and no part of this project; tests that need them are skipped without.
 */
public final class GoldenData {

  private GoldenData() {}

  /** Returns whether Elle has {@code model}. It lacks the session variants of the weak levels. */
  public static boolean isKnownToElle(ConsistencyModel model) {
    return model.compareTo(ConsistencyModel.STRONG_SESSION_MONOTONIC_ATOMIC_VIEW) < 0;
  }

  /** Returns the file of Elle's called {@code name}, if it is there. */
  public static Optional<Path> file(String name) {
    return file("elle", name);
  }

  static Optional<Path> file(String set, String name) {
    String named = System.getProperty("faultline.data", System.getenv("FAULTLINE_DATA"));
    Path directory = named != null ? Path.of(named) : Path.of("..", "..", "shared", "data");
    return Optional.of(directory.resolve(set).resolve(name)).filter(Files::isReadable);
  }
}
