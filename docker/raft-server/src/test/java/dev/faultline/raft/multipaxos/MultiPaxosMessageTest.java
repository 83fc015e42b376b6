package dev.faultline.raft.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Accept;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Accepted;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.ForwardProposal;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.LearnRequest;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Learnt;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Prepare;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Promise;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.ReadRequest;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.ReadResponse;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Refused;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MultiPaxosMessageTest {

  private static final Payload.Command COMMAND =
      new Payload.Command(new ProposalId(new NodeId("n1"), 2, 3, 1), new byte[] {7});
  private static final List<Entry> ENTRIES =
      List.of(new Entry(4, 6, COMMAND), new Entry(5, 9, new Payload.NoOp()));
  private static final List<Proposal<Entry>> PROPOSALS =
      ENTRIES.stream().map(entry -> new Proposal<>(12, entry)).toList();

  static List<MultiPaxosMessage> messages() {
    return List.of(
        new Prepare(1, 2),
        new Promise(1, PROPOSALS),
        new Accept(1, ENTRIES, 2, 3),
        new Accepted(1, List.of(4L, 6L), 3),
        new Refused(1, 8),
        new LearnRequest(1, 2),
        new Learnt(1, ENTRIES),
        new ForwardProposal(1, COMMAND),
        new ReadRequest(1, 2),
        new ReadResponse(1, 2, 3));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void messagesRoundTrip(MultiPaxosMessage message) {
    ByteBuffer bytes = ByteBuffer.allocate(message.sizeBytes());
    message.write(bytes);
    assertThat(bytes.hasRemaining()).isFalse();
    assertThat(MultiPaxosMessage.read(bytes.flip())).usingRecursiveComparison().isEqualTo(message);
    assertThat(bytes.hasRemaining()).isFalse();
  }

  @Test
  void persistentStateRoundTrips() {
    PaxosState state = new PaxosState(9, 8, PROPOSALS);
    ByteBuffer bytes = ByteBuffer.allocate(state.sizeBytes());
    state.write(bytes);
    assertThat(bytes.hasRemaining()).isFalse();
    assertThat(PaxosState.read(bytes.flip())).usingRecursiveComparison().isEqualTo(state);
  }

  @Test
  void noLengthIsBelieved() {
    ByteBuffer bytes = ByteBuffer.allocate(13).put((byte) 33).putLong(1).putInt(1 << 30).flip();
    assertThatThrownBy(() -> MultiPaxosMessage.read(bytes))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("do not fit");
  }
}
