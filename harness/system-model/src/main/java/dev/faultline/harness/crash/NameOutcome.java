package dev.faultline.harness.crash;

import dev.faultline.harness.crash.Directory.Entry;
import dev.faultline.harness.crash.NameChange.Kind;
import dev.faultline.harness.crash.NameChange.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The names that a power loss leaves if it keeps only some of the logged changes.
 *
 * <p>btrfs logs the names that a synced file has, and not how it got them. So a rename can survive
 * without the earlier ones of the same file, and then moves it from wherever those left it. No file
 * vanishes merely because its name was reused.
 */
final class NameOutcome {

  /** One name of one file. */
  private record Link(Entry entry, Target target) {}

  private final List<NameChange> log;
  private final KeptChanges kept;

  /** What each entry that the log mentions refers to now, and after the power loss. */
  private final Map<Entry, @Nullable Target> current = new LinkedHashMap<>();

  private final Map<Entry, @Nullable Target> outcome = new HashMap<>();

  /** Keeps the selected changes of {@code log}, and those that they need. */
  NameOutcome(List<NameChange> log, Predicate<NameChange> isSelected) {
    this.log = log;
    for (NameChange change : log) {
      for (int i = 0; i < change.entries.size(); i++) {
        if (!outcome.containsKey(change.entries.get(i))) {
          outcome.put(change.entries.get(i), change.before(i));
        }
        current.put(change.entries.get(i), change.after(i));
      }
    }
    this.kept = new KeptChanges(log, isSelected);
    new Replay().run();
  }

  /**
   * Applies the kept changes. If a file would vanish without a lost rename, it keeps that rename,
   * and backtracks only as far as needed, because this can happen for every rename in the log.
   */
  private final class Replay {

    /** Where a file still is if the rename that gave it a name was lost. */
    private final Map<Link, @Nullable Entry> locations = new HashMap<>();

    /** The latest lost rename of each file that has stayed behind. */
    private final Map<Link, @Nullable NameChange> lostRenames = new HashMap<>();

    private final List<Runnable> undoLog = new ArrayList<>();

    void run() {
      int[] undoSizeBefore = new int[log.size()];
      for (int i = 0; i < log.size(); ) {
        undoSizeBefore[i] = undoLog.size();
        NameChange needed = apply(log.get(i));
        if (needed == null) {
          i++;
          continue;
        }
        long oldest = kept.add(needed);
        while (log.get(i).sequence > oldest) {
          i--;
        }
        while (undoLog.size() > undoSizeBefore[i]) {
          undoLog.removeLast().run();
        }
      }
    }

    /** Returns a lost rename without which {@code change} makes a file vanish; null if none. */
    private @Nullable NameChange apply(NameChange change) {
      boolean isKept = keeps(change);
      for (int i = 0; i < change.entries.size(); i++) {
        Target leaving = change.before(i);
        if (leaving == null) {
          continue;
        }
        Entry from = change.entries.get(i);
        Entry location =
            Objects.requireNonNullElse(set(locations, new Link(from, leaving), null), from);
        boolean moves = change.kind == Kind.EXCHANGE || (change.kind == Kind.RENAME && i == 0);
        if (isKept) {
          if (leaving.equals(outcome.get(location))) {
            set(outcome, location, null);
          }
        } else if (moves && !change.hasDurableTarget) {
          set(locations, new Link(change.entries.get(1 - i), leaving), location);
          set(lostRenames, new Link(location, leaving), change);
        }
      }
      for (int i = 0; (isKept || change.hasDurableTarget) && i < change.entries.size(); i++) {
        Entry entry = change.entries.get(i);
        Target displaced = change.after(i) == null ? null : set(outcome, entry, change.after(i));
        NameChange needed = displaced == null ? null : lostRenames.get(new Link(entry, displaced));
        if (needed != null) {
          return needed;
        }
      }
      return null;
    }

    /** Changes a map in a way that can be undone, and returns the previous value. */
    private <K, V> @Nullable V set(Map<K, @Nullable V> map, K key, @Nullable V value) {
      if (value == null && map.get(key) == null) {
        return null;
      }
      V previous = map.put(key, value);
      undoLog.add(() -> map.put(key, previous));
      return previous;
    }
  }

  boolean keeps(NameChange change) {
    return kept.contains(change);
  }

  /** Returns the lost changes whose loss makes a difference, the oldest first. */
  List<NameChange> visibleLosses() {
    // A change also matters if one that matters has reused its name or its file.
    Set<Object> affected = new HashSet<>(changedEntries());
    Set<NameChange> visible = new HashSet<>();
    for (int count = -1; count < visible.size(); ) {
      count = visible.size();
      for (NameChange change : log.reversed()) {
        if (!keeps(change) && !Collections.disjoint(affected, change.subjects)) {
          visible.add(change);
          affected.addAll(change.subjects);
        }
      }
    }
    return log.stream().filter(visible::contains).toList();
  }

  /** Returns the entries that the power loss changes. */
  List<Entry> changedEntries() {
    return current.keySet().stream().filter(this::differs).toList();
  }

  private boolean differs(Entry entry) {
    return !Objects.equals(current.get(entry), outcome.get(entry));
  }

  /** Returns what each entry that the log mentions refers to now; null if nothing. */
  Map<Entry, @Nullable Target> current() {
    return current;
  }

  /** Returns what an entry refers to after the power loss; null if nothing. */
  @Nullable Target targetOf(Entry entry) {
    return outcome.get(entry);
  }

  /** Returns whether a file has a name after the power loss. */
  boolean hasName(long inode, boolean hasNameNow) {
    return contains(outcome, inode) || (hasNameNow && !contains(current, inode));
  }

  private static boolean contains(Map<Entry, @Nullable Target> names, long inode) {
    return names.values().stream().anyMatch(target -> target != null && target.inode() == inode);
  }
}
