package dev.faultline.junit.generated;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** What really happened in all the runs of one command. Faultline never sees it. Thread-safe. */
final class Truth {
  private volatile boolean hasMisbehaved;
  private volatile String failure = "";
  private final Set<String> harmedKeys = new ConcurrentSkipListSet<>();

  /** Notes a misbehavior that no client needs to have noticed. */
  void misbehaved() {
    hasMisbehaved = true;
  }

  /** Notes that a client met a lasting failure, or a wrong answer that its history proves. */
  void met(String description) {
    hasMisbehaved = true;
    failure = description;
  }

  /** Like {@link #met(String)}, for the answer to {@code request}. */
  void met(String description, Store.Request request) {
    met(description + request);
    harmedKeys.add(request.key());
  }

  Set<String> harmedKeys() {
    return harmedKeys;
  }

  boolean hasMisbehaved() {
    return hasMisbehaved;
  }

  /** Returns the last failure that a client met; empty if none did. */
  String failure() {
    return failure;
  }

  /** Describes why {@code exitCode} is wrong; empty if it is right. */
  Optional<String> objection(int exitCode) {
    if (exitCode > 2) {
      return Optional.of("error: exit code " + exitCode);
    }
    if (exitCode == 0) {
      return failure.isEmpty() ? Optional.empty() : Optional.of("false pass: " + failure);
    }
    return hasMisbehaved ? Optional.empty() : Optional.of("false alarm: exit code " + exitCode);
  }
}
