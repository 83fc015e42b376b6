package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes that the first release wrote. Nodes of it and of today are members of one cluster. */
class FirstReleaseFramesTest {

  private static final Payload.Command COMMAND =
      new Payload.Command(new ProposalId(new NodeId("n2"), 3, 40, 38), new byte[] {7, 8, 9});

  private static final String COMMAND_BYTES =
      "026e32" + "0000000000000003" + "0000000000000028" + "0000000000000026" + "00000003070809";

  static Stream<Arguments> frames() {
    return Stream.of(
        arguments("0000000b063f775d" + "0100000000000000050000", new PeerFrame.Ping(5, 2)),
        arguments("000000096385a6de" + "020000000000000005", new PeerFrame.Pong(5)),
        carried(
            "0000001abc6dfa0b" + "1000000000000000040000000000000011000000000000000301",
            new RaftMessage.VoteRequest(4, 17, 3, true)),
        carried(
            "0000000bed4cc03d" + "1100000000000000040100",
            new RaftMessage.VoteResponse(4, true, false)),
        carried(
            "0000007143162229"
                + "120000000000000004000000000000001100000000000000030000000000000010000000000000000600000002"
                + "00000000000000120000000000000004000000000000000013000000000000000401"
                + COMMAND_BYTES,
            new RaftMessage.AppendRequest(
                4,
                17,
                3,
                List.of(new Entry(18, 4, new Payload.NoOp()), new Entry(19, 4, COMMAND)),
                16,
                6)),
        carried(
            "0000002a0ed70c49"
                + "13000000000000000400000000000000000f0000000000000002000000000000000b0000000000000006",
            new RaftMessage.AppendResponse(4, false, 15, 2, 11, 6)),
        carried(
            "0000002b2ed4b999" + "140000000000000004" + COMMAND_BYTES,
            new RaftMessage.ForwardProposal(4, COMMAND)),
        carried(
            "00000011bf3fb25b" + "1500000000000000040000000000000063",
            new RaftMessage.ReadIndexRequest(4, 99)),
        carried(
            "000000194a9473f0" + "16000000000000000400000000000000630000000000000013",
            new RaftMessage.ReadIndexResponse(4, 99, 19)));
  }

  private static Arguments carried(String bytes, Message message) {
    return arguments(bytes, new PeerFrame.Data(message));
  }

  @ParameterizedTest
  @MethodSource("frames")
  void isWrittenAndReadAsThen(String bytes, PeerFrame frame) throws IOException {
    var raft = new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND);
    var written = ByteBuffer.allocate(FrameCodec.sizeBytes(frame));
    FrameCodec.write(written, frame);

    assertThat(HexFormat.of().formatHex(written.array())).isEqualTo(bytes);
    assertThat(
            FrameCodec.read(
                Unpooled.wrappedBuffer(HexFormat.of().parseHex(bytes)), raft::readMessage))
        .usingRecursiveComparison()
        .isEqualTo(frame);
  }

  @Test
  void aDiallerIntroducesItselfAsThen() {
    ByteBuf written = Unpooled.buffer();
    new Handshake.Hello(Handshake.VERSION, Handshake.PEER, 0xfa, new NodeId("n1"), new NodeId("n2"))
        .write(written);

    assertThat(ByteBufUtil.hexDump(written))
        .isEqualTo("464c5050" + "0201" + "00000000000000fa" + "026e31" + "026e32");
  }
}
