package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The durable state of a Paxos node other than its log: the highest proposal number seen, the
 * promised number, and the last accepted proposal for each slot beyond the log.
 */
public record PaxosState(long highestNumberSeen, long promised, List<Proposal<Entry>> accepted)
    implements DurableState {

  public static final PaxosState INITIAL = new PaxosState(0, 0, List.of());

  /** The first byte of the serialized state, which distinguishes it from a Raft node's state. */
  private static final byte TYPE_TAG = 'P';

  public PaxosState {
    accepted = List.copyOf(accepted);
  }

  @Override
  public long term() {
    return highestNumberSeen;
  }

  @Override
  public int sizeBytes() {
    return Byte.BYTES + 2 * Long.BYTES + ProposalCodec.sizeBytes(accepted);
  }

  @Override
  public void write(ByteBuffer out) {
    out.put(TYPE_TAG).putLong(highestNumberSeen).putLong(promised);
    ProposalCodec.write(out, accepted);
  }

  static PaxosState read(ByteBuffer in) {
    if (in.get() != TYPE_TAG) {
      throw new IllegalArgumentException(
          "this is no state of a Paxos node; did the node run another protocol before?");
    }
    return new PaxosState(in.getLong(), in.getLong(), ProposalCodec.read(in));
  }
}
