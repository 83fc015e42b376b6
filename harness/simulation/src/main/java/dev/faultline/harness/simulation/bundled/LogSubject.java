package dev.faultline.harness.simulation.bundled;

import static dev.faultline.harness.simulation.story.RecordedOperations.completionMeta;
import static dev.faultline.harness.simulation.story.RecordedOperations.lease;
import static dev.faultline.harness.simulation.story.RecordedOperations.queueKey;
import static dev.faultline.harness.simulation.story.RecordedOperations.text;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.coordination.CoordinationAnomaly;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.harness.simulation.ClusterInvariant;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.StorySubject;
import dev.faultline.workloads.coordination.LockOperation;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A finding with the writes that it involves, which select the relevant entries of the bundled
 * server's log.
 *
 * @param finding the violation that the run's headline reports
 * @param invocations the history indexes of the invocations of its operations, in order
 * @param writes the writes of those operations, each as key and value
 */
record LogSubject(Finding finding, List<Integer> invocations, Set<String> writes) {

  private static final String DELETED_VALUE = "null";

  static LogSubject of(StorySubject subject) {
    History history = subject.history();
    Set<String> writes = new HashSet<>();
    for (int invocation : subject.invocations()) {
      writes.addAll(revocations(history, invocation));
      if (history.f(invocation).equals("txn")) {
        writes.addAll(writesOfTransaction(history.value(invocation)));
      } else if (history.value(invocation) instanceof Json.Obj(var members)) {
        members.forEach((key, value) -> writes.add(formatWrite(key, text(value))));
      } else if (!history.f(invocation).equals("read")) {
        writes.add(
            formatWrite(
                String.valueOf(history.key(invocation)), writtenValue(history, invocation)));
      }
    }
    subject
        .finding()
        .about()
        .values()
        .forEach((key, value) -> writes.add(formatWrite(key, text(value))));
    return new LogSubject(subject.finding(), subject.invocations(), writes);
  }

  private static List<String> writesOfTransaction(Json microOperations) {
    return microOperations instanceof Json.Array(List<Json> all)
        ? all.stream()
            .flatMap(each ->
                each instanceof Json.Array(List<Json> fields)
                        && fields.size() == 3
                        && !isRead(fields)
                    ? Stream.of(formatWrite(text(fields.get(1)), text(fields.getLast())))
                    : null)
            .toList()
        : List.of();
  }

  private static boolean isRead(List<Json> microOperation) {
    return List.of("r", "scan").contains(text(microOperation.getFirst()));
  }

  About about() {
    return finding.about();
  }

  /**
   * Returns whether the finding is a liveness failure, for which it matters what the nodes are
   * waiting for.
   */
  boolean isLivenessFailure() {
    return finding.is(RecoveryChecker.Failure.NOT_RECOVERED)
        || violates(
            ClusterInvariant.MAJORITY_SERVES,
            ServerInvariant.MEMBERS_GET_ENTRIES,
            ServerInvariant.TAKES_PROPOSALS);
  }

  /** Returns whether the finding names revisions, some of which a compaction may have discarded. */
  boolean isAboutRevisions() {
    return !about().revisions().isEmpty();
  }

  /** Returns whether the finding is a violation of one of the invariants in {@code invariants}. */
  boolean violates(SafetyInvariant... invariants) {
    return Arrays.stream(invariants)
        .anyMatch(invariant -> invariant.word().equals(about().which()));
  }

  /** Returns whether the finding involves the content or the index of {@code entry}. */
  boolean includes(LogEntry entry) {
    String key = entry.key();
    String value = entry.value();
    if (key == null || about().entries().contains(entry.index())) {
      return about().entries().contains(entry.index());
    }
    if (finding.is(CoordinationAnomaly.UNPROCLAIMED_VALUE) && key.startsWith(finding.key() + "/")) {
      return true;
    }
    if (value == null) {
      return writes.contains(formatWrite(key, DELETED_VALUE))
          || about().values().containsKey(key)
          || key.equals(finding.key());
    }
    // An append is logged as the whole comma-separated list, with the new element last.
    return writes.contains(formatWrite(key, value))
        || writes.contains(formatWrite(key, value.substring(value.lastIndexOf(',') + 1)));
  }

  /**
   * Returns the deletions that would revoke the lock, leadership or lease that an operation
   * acquired.
   */
  private static Set<String> revocations(History history, int invocation) {
    Set<String> deletions = new LinkedHashSet<>();
    deletions.add(formatWrite(history.key(invocation) + ".lock", DELETED_VALUE));
    if (completionMeta(history, invocation).get(LockOperation.LEASE)
        instanceof Json.Int(long lease)) {
      deletions.add(formatWrite("lease " + lease, DELETED_VALUE));
    }
    String queueKey = queueKey(history, invocation);
    if (queueKey != null) {
      deletions.add(formatWrite(queueKey, DELETED_VALUE));
      deletions.add(formatWrite(lease(queueKey), DELETED_VALUE));
    }
    return deletions;
  }

  /** Returns the value that an operation writes; for a compare-and-set, the new value. */
  private static String writtenValue(History history, int invocation) {
    Json value = history.value(invocation);
    return text(
        value instanceof Json.Array(List<Json> pair) && pair.size() == 2 ? pair.getLast() : value);
  }

  /** Returns whether an operation is read-only. */
  static boolean isReadOnly(History history, int invocation) {
    return switch (history.f(invocation)) {
      case "read" -> true;
      case "txn" ->
          history.value(invocation) instanceof Json.Array(List<Json> parts)
              && parts.stream()
                  .allMatch(
                      part -> part instanceof Json.Array(List<Json> fields) && isRead(fields));
      default -> false;
    };
  }

  private static String formatWrite(String key, String value) {
    return key + "=" + value;
  }
}
