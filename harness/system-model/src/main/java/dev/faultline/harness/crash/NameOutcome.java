package dev.faultline.harness.crash;

import dev.faultline.harness.crash.Directory.Entry;
import dev.faultline.harness.crash.NameChange.Kind;
import dev.faultline.harness.crash.NameChange.Target;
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
  private final Set<NameChange> kept;

  /** What each entry that the log mentions refers to now, and after the power loss. */
  private final Map<Entry, @Nullable Target> current = new LinkedHashMap<>();

  private final Map<Entry, @Nullable Target> outcome = new HashMap<>();

  /** Keeps the selected changes of {@code log}, and those that they need. */
  NameOutcome(List<NameChange> log, Predicate<NameChange> isSelected) {
    this.log = log;
    Map<Entry, @Nullable Target> initial = new HashMap<>();
    for (NameChange change : log) {
      for (int i = 0; i < change.entries.size(); i++) {
        if (!initial.containsKey(change.entries.get(i))) {
          initial.put(change.entries.get(i), change.before(i));
        }
        current.put(change.entries.get(i), change.after(i));
      }
    }
    Set<NameChange> selected = new HashSet<>(log.stream().filter(isSelected).toList());
    Set<NameChange> closure;
    NameChange needed;
    do {
      closure = NameChange.withDependencies(log, selected::contains);
      outcome.putAll(initial);
      needed = replay(closure);
    } while (needed != null && selected.add(needed));
    this.kept = closure;
  }

  /** Applies the kept changes. Stops at a lost rename without which a file would vanish. */
  private @Nullable NameChange replay(Set<NameChange> keeps) {
    // Where a file still is if the rename that gave it a name was lost, and the first such rename.
    Map<Link, Entry> locations = new HashMap<>();
    Map<Link, NameChange> lostRenames = new HashMap<>();
    for (NameChange change : log) {
      boolean isKept = keeps.contains(change);
      for (int i = 0; i < change.entries.size(); i++) {
        Target leaving = change.before(i);
        if (leaving == null) {
          continue;
        }
        Entry from = change.entries.get(i);
        Entry location =
            Objects.requireNonNullElse(locations.remove(new Link(from, leaving)), from);
        boolean moves = change.kind == Kind.EXCHANGE || (change.kind == Kind.RENAME && i == 0);
        if (isKept) {
          outcome.replace(location, leaving, null);
        } else if (moves && !change.hasDurableTarget) {
          locations.put(new Link(change.entries.get(1 - i), leaving), location);
          lostRenames.put(new Link(location, leaving), change);
        }
      }
      for (int i = 0; (isKept || change.hasDurableTarget) && i < change.entries.size(); i++) {
        Entry entry = change.entries.get(i);
        Target displaced = change.after(i) == null ? null : outcome.put(entry, change.after(i));
        if (displaced != null && lostRenames.containsKey(new Link(entry, displaced))) {
          return lostRenames.get(new Link(entry, displaced));
        }
      }
    }
    return null;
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
        if (!keeps(change) && !Collections.disjoint(affected, change.subjects())) {
          visible.add(change);
          affected.addAll(change.subjects());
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
