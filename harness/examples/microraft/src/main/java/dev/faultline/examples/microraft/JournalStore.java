package dev.faultline.examples.microraft;

import dev.faultline.harness.system.SimulatedMachine;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.util.List;
import java.util.Optional;

/**
 * Stores a node's persistent Raft state as a journal of {@linkplain Change changes}, which is
 * replayed when the node restarts.
 */
record JournalStore(SimulatedMachine machine) implements RaftStore {

  /** A journal entry: one update to the persistent state. */
  private interface Change {
    void applyTo(StoredState state);
  }

  /**
   * Replays the journal and returns the recovered state, or empty if the node's initial state was
   * never persisted.
   */
  Optional<RestoredRaftState> restored() {
    StoredState state = new StoredState();
    machine.journal().entries().forEach(entry -> ((Change) entry).applyTo(state));
    return state.restored();
  }

  private void store(Change change) {
    machine.journal().append(change);
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {
    store(state -> state.endpoint = endpoint);
    flush();
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {
    store(state -> state.members = members);
    flush();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState term) {
    store(state -> state.term = term);
    flush();
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      store(state -> state.log.put(entry.getIndex(), entry));
    }
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    store(state -> state.log.tailMap(index, true).clear());
  }

  @Override
  public void truncateLogEntriesUntil(long index) {
    store(state -> state.log.headMap(index, true).clear());
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    store(state -> state.add(chunk));
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    store(state -> state.deleteChunks(index));
  }

  @Override
  public void flush() {
    machine.awaitDurable();
  }
}
