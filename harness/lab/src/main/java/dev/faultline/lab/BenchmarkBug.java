package dev.faultline.lab;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A bug of the benchmark, and the signs by which it is recognized from outside.
 *
 * @param options select the build that has it; bugs with equal options share a hunt
 * @param reached matches a log line that shows that its code ran
 * @param triggered matches a log line that shows that it took effect
 * @param kind matches the kinds of finding that it causes
 * @param isOnlyLogged whether it shows only in the log, so that its plan need not be INVALID
 */
record BenchmarkBug(
    String name,
    List<String> options,
    Optional<Pattern> reached,
    Optional<Pattern> triggered,
    Pattern kind,
    boolean isOnlyLogged) {

  boolean causes(String findingKind) {
    return kind.matcher(findingKind).find();
  }

  Stream<Pattern> logPatterns() {
    return Stream.concat(reached.stream(), triggered.stream());
  }

  /** Without a log line, the only sign that the bug took effect is its violation. */
  boolean isTriggeredIn(ObservedRun run) {
    return triggered.map(run::hasLogged).orElseGet(() -> isViolatedIn(run));
  }

  boolean isShownBy(ObservedRun run) {
    return isTriggeredIn(run) && (isOnlyLogged || isViolatedIn(run));
  }

  private boolean isViolatedIn(ObservedRun run) {
    return run.violationKinds().stream().anyMatch(this::causes);
  }
}
