package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Judgement;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Witness;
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

  private static final int SHOWN = 16;

  private final boolean deletionsFind;

  /** Creates a checker that allows deletions of absent keys. */
  public RevisionChecker() {
    this(false);
  }

  private RevisionChecker(boolean deletionsFind) {
    this.deletionsFind = deletionsFind;
  }

  /**
   * Returns a checker for histories in which every successful deletion removed an existing key.
   * This assumption lets it detect slightly more violations.
   */
  public static RevisionChecker whereDeletionsFind() {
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
    Recorded recorded = new Recorded(recording.history());
    List<InvariantViolation> violations = new ArrayList<>();
    String missing = judge(recorded, violations, startNanos + budget.time().toNanos());
    Witness witness = new Witness(recording.history());
    return new Judgement(
            shown(violations).stream().map(broken -> broken.finding(witness)).toList(),
            "%s and %s agree on one sequence of revisions"
                .formatted(
                    Counted.of(recorded.watches.size(), "watch", "watches"),
                    Counted.of(recorded.reads.size(), "read")),
            missing)
        .with("writes", recorded.writes.size())
        .with("watches", recorded.watches.size())
        .with("reads", recorded.reads.size())
        .with("events", recorded.watches.stream().mapToLong(watch -> watch.parts().size()).sum())
        .with("violations", violations.size())
        .by(NAME, startNanos, violations.size() - 1);
  }

  /**
   * Selects the violations to report: the first of each kind, and then the earliest others. Wrong
   * progress notifications come last, because a server that sends them does so in most runs.
   */
  private static List<InvariantViolation> shown(List<InvariantViolation> violations) {
    List<InvariantViolation> ordered = new ArrayList<>(violations);
    ordered.sort(Comparator.comparing(InvariantViolation::concernsProgress));
    Set<Object> kinds = new HashSet<>();
    return Stream.concat(
            ordered.stream().filter(each -> kinds.add(each.identity())).toList().stream(),
            ordered.stream())
        .distinct()
        .limit(SHOWN)
        .toList();
  }

  /** Adds to {@code violations}. Returns why the check is inconclusive, or null if it is not. */
  private @Nullable String judge(
      Recorded recorded, List<InvariantViolation> violations, long endNanos) {
    if (!deletionsFind) {
      Write.findVainDeletions(recorded.writes);
    }
    KnownChanges known = new KnownChanges(recorded.writes);
    Write repetition = known.repetition();
    if (repetition != null) {
      return "operation #%d repeats an earlier write; values must be unique so that each read identifies its write"
          .formatted(repetition.invocation);
    }
    boolean inTime = judge(recorded, known, violations, endNanos);
    if (recorded.writes.stream().anyMatch(write -> write.isLeased)) {
      violations.addAll(InstanceChecker.judge(recorded));
    }
    if (recorded.malformed >= 0) {
      return "the result of operation #%d is malformed".formatted(recorded.malformed);
    }
    if (!inTime) {
      return "the check timed out; raise --check-time";
    }
    return recorded.watches.isEmpty() && recorded.reads.isEmpty()
        ? "the history contains no watches or reads"
        : null;
  }

  /** Checks the writes, watches and reads. Returns false if the deadline passed first. */
  private static boolean judge(
      Recorded recorded, KnownChanges known, List<InvariantViolation> violations, long endNanos) {
    WatchChecker watches = new WatchChecker(known, recorded);
    // After one violation, a watch would fail the later checks for the same reason.
    Set<Recorded.Watch> refuted = Collections.newSetFromMap(new IdentityHashMap<>());
    boolean inTime =
        judge(recorded.writes, write -> happened(write, known), violations, endNanos)
            && judge(recorded.watches, unlessIn(refuted, WatchChecker::order), violations, endNanos)
            // Also infers revisions that the following checks need.
            && judge(recorded.watches, watches::events, violations, endNanos)
            && judge(recorded.watches, unlessIn(refuted, watches::missing), violations, endNanos)
            && judge(recorded.watches, unlessIn(refuted, watches::previous), violations, endNanos)
            && judge(recorded.reads, new ReadChecker(known)::judge, violations, endNanos);
    if (!inTime) {
      return false;
    }
    Sightings sightings = new Sightings(known, recorded.reads);
    return judge(recorded.reads, sightings::outdated, violations, endNanos)
        && judge(
            recorded.watches,
            unlessIn(refuted, watch -> sightings.missing(watch, recorded.compactions)),
            violations,
            endNanos);
  }

  /** Returns a check that skips the watches in {@code refuted}, and adds those that fail it. */
  private static Consumer<Recorded.Watch> unlessIn(
      Set<Recorded.Watch> refuted, Consumer<Recorded.Watch> check) {
    return watch -> {
      if (refuted.add(watch)) {
        check.accept(watch);
        refuted.remove(watch);
      }
    };
  }

  private static <T> boolean judge(
      List<T> operations, Consumer<T> judge, List<InvariantViolation> violations, long endNanos) {
    for (T operation : operations) {
      if (System.nanoTime() > endNanos) {
        return false;
      }
      try {
        judge.accept(operation);
      } catch (InvariantViolation broken) {
        violations.add(broken);
      }
    }
    return true;
  }

  /**
   * Records an acknowledged write at its revision, or throws if that revision is duplicate or
   * stale.
   */
  private static void happened(Write write, KnownChanges known) {
    if (write.revision == Write.UNKNOWN) {
      return;
    }
    Write other = known.owner(write.revision);
    if (other != null) {
      throw new InvariantViolation(
          RevisionAnomaly.DUPLICATE_REVISION,
          "the writes of client %d and client %d both returned revision %d"
              .formatted(other.process, write.process, write.revision),
          About.NOTHING.withRevisions(write.revision),
          other.invocation,
          write.invocation);
    }
    if (write.revision <= write.floor) {
      throw new InvariantViolation(
          RevisionAnomaly.STALE_REVISION,
          "client %d wrote at revision %d, although revision %d had been returned before the write began"
              .formatted(write.process, write.revision, write.floor),
          About.NOTHING.withRevisions(write.revision, write.floor),
          write.invocation);
    }
    known.happened(write);
  }
}
