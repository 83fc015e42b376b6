package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.Deadline;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides a weak level for a history with ambiguous reads, by choosing a source for each of them
 * and running {@link VisibilitySaturation}.
 *
 * <p>A failure is reduced to the choices that cause it, and the last of them is changed. Unrelated
 * choices stay as they are (dynamic backtracking, Ginsberg 1993).
 */
final class SourceSearch implements ResumableSolver {
  /**
   * The sources of one read that are ruled out while the earlier reads in {@code causes} keep
   * theirs.
   */
  private record Excluded(Set<Integer> sources, BitSet causes) {}

  private final CommittedHistory history;
  private final Level level;
  private final Deadline deadline;
  private final long memoryBytes;

  /** The ambiguous reads, each with its current source alone. */
  private final List<AmbiguousRead> chosen = new ArrayList<>();

  /** The index of each read that has several sources, by micro-operation. */
  private final Map<Integer, Integer> indexes = new HashMap<>();

  /** The sources that are ruled out for each read, by its index in {@code chosen}. */
  private final Map<Integer, Excluded> excluded = new HashMap<>();

  /** The transactions involved in the proof that no order exists. */
  private final BitSet core = new BitSet();

  private @Nullable Schedule solution;
  private boolean isDone;
  private long attempts;

  SourceSearch(CommittedHistory history, Level level, Deadline deadline, long memoryBytes) {
    this.memoryBytes = memoryBytes;
    this.history = history;
    this.level = level;
    this.deadline = deadline;
    for (AmbiguousRead read : history.ambiguousReads) {
      if (history.sourcesOf(read).length > 1) {
        indexes.put(read.operation(), chosen.size());
      }
      chosen.add(read.withSource(likeliestSource(read, Set.of())));
    }
  }

  @Override
  public @Nullable Schedule solve() {
    var _ = advance(Long.MAX_VALUE);
    return solution;
  }

  @Override
  public boolean advance(long steps) {
    long cost = 4L * (history.writer.length + history.source.length + chosen.size());
    for (long remaining = steps; remaining > 0 && !isDone; remaining -= cost) {
      attempts++;
      Solver solver =
          new VisibilitySaturation(history.withResolvedReads(chosen), level, deadline, memoryBytes);
      Schedule schedule = solver.solve();
      if (schedule != null) {
        solution =
            schedule.withSources(
                history, chosen.stream().mapToInt(read -> read.sources().getFirst()).toArray());
        isDone = true;
      } else {
        core.or(solver.core());
        isDone = !changeOneOf(causes(solver.core()));
      }
    }
    return isDone;
  }

  /** Returns a minimal set of the current choices with which {@code members} have no order. */
  private BitSet causes(BitSet members) {
    CommittedHistory part = history.withAmbiguousReads(chosen).restrictTo(members);
    List<AmbiguousRead> needed = new ArrayList<>(part.ambiguousReads);
    BitSet causes = new BitSet();
    for (int i = needed.size() - 1; i >= 0; i--) {
      Integer index = indexes.get(needed.get(i).operation());
      if (index != null) {
        AmbiguousRead read = needed.remove(i);
        if (new VisibilitySaturation(part.withResolvedReads(needed), level, deadline, memoryBytes)
                .solve()
            != null) {
          needed.add(i, read);
          causes.set(index);
        }
      }
    }
    return causes;
  }

  /** Changes a choice so that {@code conflict} does not recur. Returns false if none is left. */
  private boolean changeOneOf(BitSet conflict) {
    while (!conflict.isEmpty()) {
      int last = conflict.length() - 1;
      conflict.clear(last);
      Excluded known =
          excluded.computeIfAbsent(last, _ -> new Excluded(new HashSet<>(), new BitSet()));
      known.sources.addAll(chosen.get(last).sources());
      known.causes.or(conflict);
      excluded.values().removeIf(other -> other.causes.get(last));
      AmbiguousRead read = history.ambiguousReads.get(last);
      int source = likeliestSource(read, known.sources);
      if (source != CommittedHistory.NONE) {
        chosen.set(last, read.withSource(source));
        return true;
      }
      conflict.or(known.causes);
      excluded.remove(last);
      chosen.set(last, read.withSource(likeliestSource(read, Set.of())));
    }
    return false;
  }

  /**
   * Returns the best source that is not {@code ruledOut}, if any. That is the last one to complete
   * before the reader, or the oldest if the read may be stale.
   */
  private int likeliestSource(AmbiguousRead read, Set<Integer> ruledOut) {
    boolean mayBeStale =
        level.reads() == Level.Reads.COMMITTED || history.scans.mayBeStale(read.operation());
    int best = CommittedHistory.NONE;
    for (int write : history.sourcesOf(read)) {
      deadline.check();
      if (!ruledOut.contains(write)
          && (best == CommittedHistory.NONE
              || (!mayBeStale && history.writer[write] < read.reader()))) {
        best = write;
      }
    }
    return best;
  }

  @Override
  public BitSet core() {
    BitSet members = (BitSet) core.clone();
    history.addSources(members);
    return members;
  }

  @Override
  public String progress() {
    return "it was at attempt " + attempts + " to match reads with the writes that they observed";
  }
}
