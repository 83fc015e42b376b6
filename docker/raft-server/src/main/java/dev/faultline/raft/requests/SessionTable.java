package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records which proposals have been applied, in order to detect duplicates (Raft thesis, section
 * 6.3).
 *
 * <p>The table depends only on the applied log, so it is identical on every node. For each
 * proposing node it stores the newest incarnation, the lowest sequence number that this incarnation
 * may still be waiting for, and which sequence numbers from there on have been applied. An older
 * proposal must no longer take effect, because it was answered, abandoned, or lost with its
 * incarnation.
 */
public final class SessionTable {

  private final Map<NodeId, Session> sessions = new HashMap<>();

  static SessionTable read(ByteBuffer in) {
    var table = new SessionTable();
    int count = in.getInt();
    for (int i = 0; i < count; i++) {
      NodeId origin = EntryCodec.readNode(in);
      var session = new Session(in.getLong(), in.getLong());
      int words = in.getInt();
      if (words < 0 || words > in.remaining() / Long.BYTES) {
        throw new IllegalArgumentException(words + " words do not fit what is left");
      }
      var applied = new long[words];
      for (int j = 0; j < words; j++) {
        applied[j] = in.getLong();
      }
      session.applied = BitSet.valueOf(applied);
      table.sessions.put(origin, session);
    }
    return table;
  }

  int sizeBytes() {
    int sizeBytes = Integer.BYTES;
    for (Map.Entry<NodeId, Session> entry : sessions.entrySet()) {
      sizeBytes +=
          EntryCodec.sizeBytes(entry.getKey())
              + 2 * Long.BYTES
              + Integer.BYTES
              + Long.BYTES * entry.getValue().bitsFromFirstPending().length;
    }
    return sizeBytes;
  }

  /** Serializes the table canonically: equivalent tables produce identical bytes. */
  void write(ByteBuffer out) {
    out.putInt(sessions.size());
    new TreeMap<>(sessions)
        .forEach((origin, session) -> {
          EntryCodec.writeNode(out, origin);
          out.putLong(session.incarnation).putLong(session.firstPending);
          long[] applied = session.bitsFromFirstPending();
          out.putInt(applied.length);
          for (long word : applied) {
            out.putLong(word);
          }
        });
  }

  /** Returns whether the proposal has been applied or never will be. */
  public boolean isFinished(ProposalId id) {
    Session session = sessions.get(id.origin());
    return session != null
        && (id.incarnation() < session.incarnation
            || (id.incarnation() == session.incarnation && session.isFinished(id.sequence())));
  }

  /**
   * Records {@code id} as applied, and returns whether it must be skipped as a duplicate or
   * obsolete.
   */
  public boolean recordAndCheckDuplicate(ProposalId id) {
    Session session = sessions.get(id.origin());
    if (session == null || session.incarnation < id.incarnation()) {
      session = new Session(id.incarnation(), id.firstPending());
      sessions.put(id.origin(), session);
    }
    return id.incarnation() < session.incarnation || !session.add(id);
  }

  private static final class Session {

    /**
     * The number of obsolete bits tolerated before the bit set is shifted, to amortize the cost.
     */
    private static final int MAX_OBSOLETE_BITS = 1024;

    final long incarnation;
    private long firstPending;

    /** The sequence number that bit 0 represents. */
    private long base;

    BitSet applied = new BitSet();

    Session(long incarnation, long firstPending) {
      this.incarnation = incarnation;
      this.firstPending = firstPending;
      base = firstPending;
    }

    long[] bitsFromFirstPending() {
      int from = Math.toIntExact(firstPending - base);
      return applied.get(from, Math.max(from, applied.length())).toLongArray();
    }

    boolean isFinished(long sequence) {
      return sequence < firstPending || applied.get(Math.toIntExact(sequence - base));
    }

    /** Records a proposal as applied. Returns false if it is a duplicate or obsolete. */
    boolean add(ProposalId id) {
      firstPending = Math.max(firstPending, id.firstPending());
      if (firstPending - base > MAX_OBSOLETE_BITS) {
        int shift = Math.toIntExact(firstPending - base);
        applied = applied.get(shift, Math.max(shift, applied.length()));
        base = firstPending;
      }
      if (id.sequence() < firstPending) {
        return false;
      }
      int bit = Math.toIntExact(id.sequence() - base);
      boolean isNew = !applied.get(bit);
      applied.set(bit);
      return isNew;
    }
  }
}
