package dev.faultline.examples.microraft;

import io.microraft.model.impl.log.DefaultSnapshotEntryOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftTermPersistentStateOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RestoredRaftState;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A node's persistent state, as rebuilt by replaying its journal. */
final class StoredState {

  @Nullable RaftEndpointPersistentState endpoint;
  @Nullable RaftGroupMembersView members;
  RaftTermPersistentState term = new DefaultRaftTermPersistentStateOrBuilder().setTerm(0).build();
  final NavigableMap<Long, LogEntry> log = new TreeMap<>();

  /**
   * Snapshot chunks by snapshot index and chunk index. There can be several snapshots, since one
   * may be received while another is being taken.
   */
  private final NavigableMap<Long, NavigableMap<Integer, SnapshotChunk>> chunks = new TreeMap<>();

  void add(SnapshotChunk chunk) {
    chunks
        .computeIfAbsent(chunk.getIndex(), _ -> new TreeMap<>())
        .put(chunk.getSnapshotChunkIndex(), chunk);
  }

  void deleteChunks(long snapshotIndex) {
    chunks.remove(snapshotIndex);
  }

  private @Nullable SnapshotEntry latestSnapshot() {
    for (var snapshot : chunks.descendingMap().values()) {
      SnapshotChunk any = snapshot.firstEntry().getValue();
      if (snapshot.size() == any.getSnapshotChunkCount()) {
        return new DefaultSnapshotEntryOrBuilder()
            .setTerm(any.getTerm())
            .setIndex(any.getIndex())
            .setSnapshotChunks(List.copyOf(snapshot.values()))
            .setGroupMembersView(any.getGroupMembersView())
            .build();
      }
    }
    return null;
  }

  /**
   * Returns the state from which to restore the node, or empty if its endpoint or initial members
   * were never persisted.
   */
  Optional<RestoredRaftState> restored() {
    return endpoint == null || members == null
        ? Optional.empty()
        : Optional.of(
            new RestoredRaftState(
                endpoint, members, term, latestSnapshot(), new ArrayList<>(log.values())));
  }
}
