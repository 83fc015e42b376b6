package dev.faultline.raft.consensus;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a node recovers from its disk at startup.
 *
 * @param snapshot the latest snapshot, or null if the log starts at index 1
 * @param log consecutive entries, the first of which may already be covered by the snapshot
 * @param incarnation the number of times this node has started, including this start; already
 *     durable
 */
public record BootState(
    DurableState state, @Nullable Snapshot snapshot, List<Entry> log, long incarnation) {

  /** The base of the incarnation numbers of nodes that join an existing cluster. */
  private static final long JOINER_INCARNATION_BASE = 1L << 40;

  public BootState {
    log = List.copyOf(log);
  }

  /**
   * Returns the first incarnation number for a node that joins an existing cluster with an empty
   * disk. It exceeds the incarnations of any earlier node of the same name, so that the proposals
   * of the two are not confused.
   */
  public static long joinerIncarnation(long nowMillis) {
    return JOINER_INCARNATION_BASE + nowMillis;
  }

  /**
   * Returns whether this node joined an existing cluster. If so, it must learn the membership from
   * the log.
   */
  public boolean joinedExistingCluster() {
    return incarnation >= JOINER_INCARNATION_BASE;
  }

  /**
   * The protocol state, other than the log, that must survive a restart: in Raft, the current term
   * and vote. It is opaque to everything but its protocol.
   */
  public interface DurableState {

    /** Returns the highest term that the node has taken part in. It never decreases. */
    long term();

    int sizeBytes();

    void write(ByteBuffer out);
  }

  /**
   * The state produced by applying a prefix of the log, which replaces that prefix (Raft paper,
   * section 7). A snapshot covers only committed entries, so it is valid whichever node it comes
   * from.
   *
   * @param protocolState metadata that only the protocol reads, such as which proposals were
   *     applied
   * @param contents the replicated data in blocks; may be iterated more than once, by any thread
   */
  @SuppressWarnings("ArrayRecordComponent") // Opaque bytes, never compared.
  public record Snapshot(long index, long term, byte[] protocolState, Iterable<byte[]> contents) {

    @Override
    public String toString() {
      return "snapshot up to entry " + index + " of term " + term;
    }
  }
}
