package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.requests.ProtocolConfig;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The Raft implementation of {@link Protocol}. Any policy but {@code NodePolicy.SOUND} injects a
 * bug.
 */
public record RaftProtocol(ProtocolConfig config, NodePolicy policy) implements Protocol {

  @Override
  public Consensus begin(
      NodeId self, Configuration configuration, BootState boot, long nowNanos, long entropy) {
    return new RaftCore(self, configuration, config, policy, boot, nowNanos, entropy);
  }

  @Override
  public DurableState initialState() {
    return HardState.INITIAL;
  }

  @Override
  public DurableState readState(ByteBuffer in) {
    return HardState.read(in);
  }

  @Override
  public Message readMessage(ByteBuffer in) {
    return RaftMessage.read(in);
  }

  /**
   * The current term and vote, which must be durable before a node sends a message that depends on
   * them (paper, figure 2).
   */
  public record HardState(long term, @Nullable NodeId votedFor) implements DurableState {

    public static final HardState INITIAL = new HardState(0, null);

    @Override
    public int sizeBytes() {
      return Long.BYTES + EntryCodec.sizeBytes(votedFor);
    }

    @Override
    public void write(ByteBuffer out) {
      out.putLong(term);
      EntryCodec.writeNode(out, votedFor);
    }

    static HardState read(ByteBuffer in) {
      return new HardState(in.getLong(), EntryCodec.readNodeOrNull(in));
    }
  }
}
