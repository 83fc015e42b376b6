package dev.faultline.harness.crash;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/** A growing set of logged changes that includes the earlier changes on which they depend. */
final class KeptChanges {

  private final Set<NameChange> kept = new HashSet<>();

  /** The changes that provide each thing and have not been required yet, the oldest first. */
  private final Map<Object, Queue<NameChange>> providers = new HashMap<>();

  /** Keeps the selected changes of {@code log}, and those that their directories need. */
  KeptChanges(List<NameChange> log, Predicate<NameChange> isSelected) {
    for (NameChange change : log) {
      if (isSelected.test(change)) {
        var _ = add(change);
        continue;
      }
      if (change.hasDurableTarget) {
        var _ = addProviders(change.entries.getLast().parent(), change.sequence);
      }
      for (Object provided : change.provides) {
        providers.computeIfAbsent(provided, _ -> new ArrayDeque<>()).add(change);
      }
    }
  }

  boolean contains(NameChange change) {
    return kept.contains(change);
  }

  /** Keeps {@code change}. Returns the lowest number among it and the newly required changes. */
  long add(NameChange change) {
    long oldest = change.sequence;
    if (kept.add(change)) {
      for (Object required : change.requires) {
        oldest = Math.min(oldest, addProviders(required, change.sequence));
      }
    }
    return oldest;
  }

  private long addProviders(Object required, long mark) {
    long oldest = mark;
    Queue<NameChange> waiting = providers.get(required);
    while (waiting != null && !waiting.isEmpty() && waiting.element().sequence < mark) {
      oldest = Math.min(oldest, add(waiting.remove()));
    }
    return oldest;
  }
}
