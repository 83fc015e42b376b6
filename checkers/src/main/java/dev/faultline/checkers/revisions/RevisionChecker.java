package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that watches and multi-key reads agree on a single sequence of revisions.
 *
 * <p>The package documentation lists the guarantees. A history may contain these operations:
 *
 * <pre>{@code
 * write {"k1":5,"k3":null}   sets keys to unique values, and deletes keys whose value is null;
 *                            ok with meta {"revision":42}
 * watch 41                   with a prefix as its key; ok [[42,{"k1":5,"k3":null},{"k1":4}],[45,{}]]
 * poll-watches               ok with a WatchSegment for each long-lived watch that received something:
 *                            [{"id":1,"prefix":"k","start":9,"lastEvent":41,"events":[[42,{"k1":5}]]}]
 * read                       with a prefix as its key; ok {"k1":5} with meta {"revision":45}
 * local-read                 a read that one node may serve locally, and that may be stale
 * compact 40                 discards the revisions before 40
 * register {"i1":7}          sets a key under a lease; ok with meta {"revision":42,"ttlSeconds":2}
 * renew "i1"                 renews the lease; leave "i1" revokes it and returns a revision
 * }</pre>
 */
public final class RevisionChecker implements Checker {

  public static final String NAME = "revisions";

  /** The function name of an operation that returns {@link WatchSegment}s. */
  public static final String POLL_WATCHES = "poll-watches";

  private static final int MAX_REPORTED_VIOLATIONS = 16;

  private final boolean deletedKeysExist;

  /** Creates a checker that allows deletions of absent keys. */
  public RevisionChecker() {
    this(false);
  }

  private RevisionChecker(boolean deletedKeysExist) {
    this.deletedKeysExist = deletedKeysExist;
  }

  /**
   * Returns a checker for histories in which every successful deletion removed an existing key.
   * This assumption lets it detect slightly more violations.
   */
  public static RevisionChecker assumingDeletedKeysExist() {
    return new RevisionChecker(true);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    RevisionHistory recorded = new RevisionHistory(recording.history());
    List<InvariantViolation> violations = new ArrayList<>();
    String inconclusiveReason =
        checkAll(recorded, violations, startNanos + budget.time().toNanos());
    FindingFactory findingFactory = new FindingFactory(recording.history());
    return new CheckOutcome(
            selectReported(violations).stream()
                .map(violation -> violation.finding(findingFactory))
                .toList(),
            "%s and %s agree on one sequence of revisions"
                .formatted(
                    Plurals.of(recorded.watches.size(), "watch", "watches"),
                    Plurals.of(recorded.reads.size(), "read")),
            inconclusiveReason)
        .with("writes", recorded.writes.size())
        .with("watches", recorded.watches.size())
        .with("reads", recorded.reads.size())
        .with("events", recorded.watches.stream().mapToLong(watch -> watch.batches().size()).sum())
        .with("violations", violations.size())
        .withViolationCount(Json.of(violations.size()))
        .toResult(NAME, startNanos, violations.size() - 1)
        .dependingOnDurations(recording.history());
  }

  /**
   * Selects the violations to report: the first of each kind, and then the earliest others. Wrong
   * progress notifications come last, because a server that sends them does so in most runs.
   */
  private static List<InvariantViolation> selectReported(List<InvariantViolation> violations) {
    List<InvariantViolation> ordered = new ArrayList<>(violations);
    ordered.sort(Comparator.comparing(InvariantViolation::concernsProgressNotification));
    Set<Object> kinds = new HashSet<>();
    return Stream.concat(
            ordered.stream().filter(each -> kinds.add(each.deduplicationKey())).toList().stream(),
            ordered.stream())
        .distinct()
        .limit(MAX_REPORTED_VIOLATIONS)
        .toList();
  }

  /** Adds to {@code violations}. Returns why the check is inconclusive, or null if it is not. */
  private @Nullable String checkAll(
      RevisionHistory recorded, List<InvariantViolation> violations, long deadlineNanos) {
    if (!deletedKeysExist) {
      Write.markPossibleNoOpDeletions(recorded.writes);
    }
    KnownChanges known = new KnownChanges(recorded.writes);
    Write duplicateWrite = known.duplicateWrite();
    if (duplicateWrite != null) {
      return "operation #%d repeats an earlier write; values must be unique so that each read identifies its write"
          .formatted(duplicateWrite.invocation);
    }
    boolean inTime = checkAll(recorded, known, violations, deadlineNanos);
    if (recorded.writes.stream().anyMatch(write -> write.isLeased)) {
      violations.addAll(InstanceChecker.check(recorded));
    }
    if (recorded.malformedEvent >= 0) {
      return "the result of operation #%d is malformed".formatted(recorded.malformedEvent);
    }
    if (!inTime) {
      return "the check timed out; raise --check-time";
    }
    return recorded.watches.isEmpty() && recorded.reads.isEmpty()
        ? "the history contains no watches or reads"
        : null;
  }

  /** Checks the writes, watches and reads. Returns false if the deadline passed first. */
  private static boolean checkAll(
      RevisionHistory recorded,
      KnownChanges known,
      List<InvariantViolation> violations,
      long deadlineNanos) {
    WatchChecker watches = new WatchChecker(known, recorded);
    // After one violation, a watch would fail the later checks for the same reason.
    Set<RevisionHistory.Watch> failedWatches = Collections.newSetFromMap(new IdentityHashMap<>());
    boolean inTime =
        checkAll(recorded.writes, write -> recordWrite(write, known), violations, deadlineNanos)
            && checkAll(
                recorded.watches,
                skippingFailed(failedWatches, WatchChecker::checkOrder),
                violations,
                deadlineNanos)
            // Also infers revisions that the following checks need.
            && checkAll(recorded.watches, watches::checkEvents, violations, deadlineNanos)
            && checkAll(
                recorded.watches,
                skippingFailed(failedWatches, watches::checkNoGaps),
                violations,
                deadlineNanos)
            && checkAll(
                recorded.watches,
                skippingFailed(failedWatches, watches::checkPreviousValues),
                violations,
                deadlineNanos)
            && checkAll(recorded.reads, new ReadChecker(known)::check, violations, deadlineNanos);
    if (!inTime) {
      return false;
    }
    InferredChanges inferredChanges = new InferredChanges(known, recorded.reads);
    return checkAll(recorded.reads, inferredChanges::checkNotStale, violations, deadlineNanos)
        && checkAll(
            recorded.watches,
            skippingFailed(
                failedWatches,
                watch -> inferredChanges.checkDelivered(watch, recorded.compactions)),
            violations,
            deadlineNanos);
  }

  /**
   * Returns a check that skips the watches in {@code failedWatches}, and adds those that fail it.
   */
  private static Consumer<RevisionHistory.Watch> skippingFailed(
      Set<RevisionHistory.Watch> failedWatches, Consumer<RevisionHistory.Watch> check) {
    return watch -> {
      if (failedWatches.add(watch)) {
        check.accept(watch);
        failedWatches.remove(watch);
      }
    };
  }

  /**
   * Applies {@code check} to each operation and collects its violations. Returns false if the
   * deadline passed first.
   */
  private static <T> boolean checkAll(
      List<T> operations,
      Consumer<T> check,
      List<InvariantViolation> violations,
      long deadlineNanos) {
    for (T operation : operations) {
      if (System.nanoTime() > deadlineNanos) {
        return false;
      }
      try {
        check.accept(operation);
      } catch (InvariantViolation violation) {
        violations.add(violation);
      }
    }
    return true;
  }

  /**
   * Records an acknowledged write at its revision, or throws if that revision is duplicate or
   * stale.
   */
  private static void recordWrite(Write write, KnownChanges known) {
    if (write.revision == Write.UNKNOWN) {
      return;
    }
    Write other = known.writeAt(write.revision);
    if (other != null) {
      throw new InvariantViolation(
          RevisionAnomaly.DUPLICATE_REVISION,
          () ->
              "the writes of client %d and client %d both returned revision %d"
                  .formatted(other.process, write.process, write.revision),
          About.NOTHING.withRevisions(write.revision),
          other.invocation,
          write.invocation);
    }
    if (write.revision <= write.revisionAtInvocation) {
      throw new InvariantViolation(
          RevisionAnomaly.STALE_REVISION,
          () ->
              "client %d wrote at revision %d, although revision %d had been returned before the write began"
                  .formatted(write.process, write.revision, write.revisionAtInvocation),
          About.NOTHING.withRevisions(write.revision, write.revisionAtInvocation),
          write.invocation);
    }
    known.recordWrite(write);
  }
}
