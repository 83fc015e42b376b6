package dev.faultline.harness.story;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.coordination.CoordinationAnomaly;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.harness.simulation.ClusterInvariant;
import dev.faultline.harness.simulation.bundled.LogEntry;
import dev.faultline.harness.simulation.bundled.ServerInvariant;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.results.FindingEvidence;
import dev.faultline.workloads.coordination.LockOperation;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subject of a finding: the client operations and writes that it involves. Used to select the
 * relevant log entries and events.
 *
 * @param finding the violation that the run's headline reports
 * @param invocations the history indexes of the invocations of its operations, in order
 * @param writes the writes of those operations, each as key and value
 */
record Subject(Finding finding, List<Integer> invocations, Set<String> writes) {

  /** Matches a key in the wait queue of a lock or election, which ends with its lease id in hex. */
  private static final Pattern QUEUE_KEY = Pattern.compile(".*/([0-9a-f]{1,16})");

  private static final String DELETED = "null";

  static Subject of(History history, List<CheckResult> results) {
    Finding first =
        results.stream()
            .filter(result -> result.verdict() instanceof Verdict.Invalid)
            .flatMap(result -> result.violations().stream())
            .filter(finding -> !finding.events().isEmpty())
            .findFirst()
            .orElseGet(() -> findingAtLastEvent(history, results));
    Set<Integer> invocations = new TreeSet<>(new FindingEvidence(history).invocations(first));
    Set<String> writes = new HashSet<>();
    for (int invocation : invocations) {
      writes.addAll(revocations(history, invocation));
      if (history.f(invocation).equals("txn")) {
        writes.addAll(writesOfTransaction(history.value(invocation)));
      } else if (history.value(invocation) instanceof Json.Obj(var members)) {
        members.forEach((key, value) -> writes.add(write(key, text(value))));
      } else if (!history.f(invocation).equals("read")) {
        writes.add(write(String.valueOf(history.key(invocation)), written(history, invocation)));
      }
    }
    first.about().values().forEach((key, value) -> writes.add(write(key, text(value))));
    return new Subject(first, List.copyOf(invocations), writes);
  }

  /**
   * Creates a finding at the last event, since a liveness failure such as a missing recovery is
   * certain only when the run ends.
   */
  private static Finding findingAtLastEvent(History history, List<CheckResult> results) {
    String claim =
        results.stream()
            .filter(result -> result.verdict() instanceof Verdict.Invalid)
            .map(CheckResult::summary)
            .findFirst()
            .orElse("nothing is wrong");
    int last = history.place(history.size() - 1);
    return new Finding(Finding.Severity.VIOLATION, claim, null, List.of(last), List.of());
  }

  private static List<String> writesOfTransaction(Json operations) {
    return operations instanceof Json.Array(List<Json> all)
        ? all.stream()
            .flatMap(each ->
                each instanceof Json.Array(List<Json> fields)
                        && fields.size() == 3
                        && !isRead(fields)
                    ? Stream.of(write(text(fields.get(1)), text(fields.getLast())))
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
    if (finding.is(CoordinationAnomaly.GARBAGE_WORD) && key.startsWith(finding.key() + "/")) {
      return true;
    }
    if (value == null) {
      return writes.contains(write(key, DELETED))
          || about().values().containsKey(key)
          || key.equals(finding.key());
    }
    // An append is logged as the whole comma-separated list, with the new element last.
    return writes.contains(write(key, value))
        || writes.contains(write(key, value.substring(value.lastIndexOf(',') + 1)));
  }

  /**
   * Returns the deletions that would revoke the lock, leadership or lease that an operation
   * acquired.
   */
  private static Set<String> revocations(History history, int invocation) {
    Set<String> deletions = new LinkedHashSet<>();
    deletions.add(write(history.key(invocation) + ".lock", DELETED));
    if (completionMeta(history, invocation).get(LockOperation.LEASE)
        instanceof Json.Int(long lease)) {
      deletions.add(write("lease " + lease, DELETED));
    }
    String queueKey = place(history, invocation);
    if (queueKey != null) {
      deletions.add(write(queueKey, DELETED));
      deletions.add(write(lease(queueKey), DELETED));
    }
    return deletions;
  }

  /**
   * Returns the lease of a wait queue key, named as in log entries; an empty string if the key has
   * none.
   */
  static String lease(String queueKey) {
    Matcher lease = QUEUE_KEY.matcher(queueKey);
    return lease.matches() ? "lease " + Long.parseUnsignedLong(lease.group(1), 16) : "";
  }

  /**
   * Returns the wait queue key through which an operation acquired a lock or leadership, or null.
   */
  static @Nullable String place(History history, int invocation) {
    return completionMeta(history, invocation).get(LockOperation.STORE_KEY)
            instanceof Json.Text(String key)
        ? key
        : null;
  }

  /** Returns the metadata of an operation's completion. */
  private static Map<String, Json> completionMeta(History history, int invocation) {
    int completion = history.counterpart(invocation);
    Json.Obj meta = completion < 0 ? null : history.meta(completion);
    return meta == null ? Map.of() : meta.members();
  }

  /** Returns the value that an operation writes; for a compare-and-set, the new value. */
  static String written(History history, int invocation) {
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

  static String text(Json value) {
    return value instanceof Json.Text(String text) ? text : JsonWriter.toString(value);
  }

  private static String write(String key, String value) {
    return key + "=" + value;
  }

  /** Returns whether the operation invoked at index {@code invocation} has a known outcome. */
  static boolean hasKnownOutcome(History history, int invocation) {
    int completion = history.counterpart(invocation);
    return completion >= 0 && history.type(completion) != EventType.INFO;
  }
}
