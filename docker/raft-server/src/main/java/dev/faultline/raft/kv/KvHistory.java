package dev.faultline.raft.kv;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The retained history of a store. Immutable.
 *
 * <p>At a fixed interval of revisions, a checkpoint stores the tree and the changes since the
 * previous checkpoint. A revision in between is reconstructed by undoing changes from the next
 * checkpoint. Keeping every tree would take several times the memory, and undoing from the latest
 * revision would take unbounded time.
 */
record KvHistory(long compactedRevision, List<KvSnapshot> checkpoints) {

  static final KvHistory NONE = new KvHistory(-1, List.of());

  private static final int CHECKPOINT_INTERVAL = 256;

  boolean isCheckpointDue(long revision) {
    long last = checkpoints.isEmpty() ? 1 : checkpoints.getLast().revision();
    return revision - last >= CHECKPOINT_INTERVAL;
  }

  KvHistory with(KvSnapshot checkpoint) {
    var more = new ArrayList<KvSnapshot>(checkpoints.size() + 1);
    more.addAll(checkpoints);
    more.add(checkpoint);
    return new KvHistory(compactedRevision, more);
  }

  /** Returns the checkpoints at or after {@code revision}. */
  List<KvSnapshot> from(long revision) {
    var searchKey = new KvSnapshot(revision, KeyTree.EMPTY, 0, null, NONE);
    int found =
        Collections.binarySearch(
            checkpoints, searchKey, Comparator.comparingLong(KvSnapshot::revision));
    return checkpoints.subList(found < 0 ? ~found : found, checkpoints.size());
  }
}
