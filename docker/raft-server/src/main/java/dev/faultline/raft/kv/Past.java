package dev.faultline.raft.kv;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The retained history of a store. Immutable.
 *
 * <p>At a fixed interval of revisions, a checkpoint (milestone) stores the tree and the changes
 * since the previous checkpoint. A revision in between is reconstructed by undoing changes from the
 * next checkpoint. Keeping every tree would take several times the memory, and undoing from the
 * latest revision would take unbounded time.
 */
record Past(long compacted, List<KvSnapshot> milestones) {

  static final Past NONE = new Past(-1, List.of());

  private static final int MILESTONE_REVISIONS = 256;

  boolean isDue(long revision) {
    long last = milestones.isEmpty() ? 1 : milestones.getLast().revision();
    return revision - last >= MILESTONE_REVISIONS;
  }

  Past with(KvSnapshot milestone) {
    var more = new ArrayList<KvSnapshot>(milestones.size() + 1);
    more.addAll(milestones);
    more.add(milestone);
    return new Past(compacted, more);
  }

  /** Returns the checkpoints at or after {@code revision}. */
  List<KvSnapshot> from(long revision) {
    var sought = new KvSnapshot(revision, KeyTree.EMPTY, 0, null, NONE);
    int found =
        Collections.binarySearch(
            milestones, sought, Comparator.comparingLong(KvSnapshot::revision));
    return milestones.subList(found < 0 ? ~found : found, milestones.size());
  }
}
