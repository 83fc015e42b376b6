package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.requests.ProtocolConfig;
import java.nio.ByteBuffer;

/**
 * The Multi-Paxos implementation of {@link Protocol}. Any policy but {@code PaxosPolicy.SOUND}
 * injects a bug.
 */
public record PaxosProtocol(ProtocolConfig config, PaxosPolicy policy) implements Protocol {

  @Override
  public Consensus begin(
      NodeId self, Configuration configuration, BootState boot, long nowNanos, long entropy) {
    return new PaxosNode(self, configuration, config, policy, boot, nowNanos, entropy);
  }

  @Override
  public DurableState initialState() {
    return PaxosState.INITIAL;
  }

  @Override
  public DurableState readState(ByteBuffer in) {
    return PaxosState.read(in);
  }

  @Override
  public Message readMessage(ByteBuffer in) {
    return MultiPaxosMessage.read(in);
  }
}
