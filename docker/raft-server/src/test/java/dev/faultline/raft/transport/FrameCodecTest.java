package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import dev.faultline.raft.transport.Handshake.ProtocolException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FrameCodecTest {

  private static final int ROUNDS = 500;
  private static final int KINDS_OF_MESSAGES = 9;

  private static final Protocol RAFT =
      new RaftProtocol(ProtocolConfig.defaults(), NodePolicy.SOUND);

  private final Random random = new Random(42);

  @Test
  void readsWhatItWrote() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      PeerFrame frame = randomFrame();
      byte[] bytes = encode(frame);

      PeerFrame read = decode(bytes);

      assertThat(bytes).hasSize(FrameCodec.sizeBytes(frame));
      assertThat(read).usingRecursiveComparison().isEqualTo(frame);
    }
  }

  @Test
  void drawsEveryKindOfMessage() {
    Stream<Class<?>> kinds = IntStream.range(0, ROUNDS).mapToObj(_ -> randomMessage().getClass());

    assertThat(kinds.distinct())
        .hasSameElementsAs(
            Stream.of(RaftMessage.class.getPermittedSubclasses())
                .flatMap(kind ->
                    kind.isRecord() ? Stream.of(kind) : Stream.of(kind.getPermittedSubclasses()))
                .toList());
  }

  @Test
  void readsFrameAfterFrameFromOneStream() throws IOException {
    PeerFrame first = randomFrame();
    PeerFrame second = new PeerFrame.Ping(7, 0);
    byte[] bytes = concat(encode(first), encode(second));
    var in = Unpooled.wrappedBuffer(bytes);

    assertThat(FrameCodec.read(in, RAFT::readMessage)).usingRecursiveComparison().isEqualTo(first);
    assertThat(FrameCodec.read(in, RAFT::readMessage)).isEqualTo(second);
    assertThat(FrameCodec.read(in, RAFT::readMessage)).isNull();
  }

  @Test
  void waitsForAllOfAFrame() throws IOException {
    byte[] bytes = encode(new PeerFrame.Data(new RaftMessage.ForwardProposal(3, command())));

    for (int length = 1; length < bytes.length; length++) {
      ByteBuf begun = Unpooled.wrappedBuffer(bytes, 0, length);
      assertThat(FrameCodec.read(begun, RAFT::readMessage)).isNull();
      assertThat(begun.readableBytes()).isEqualTo(length);
    }
  }

  @Test
  void noticesEveryFlippedBit() {
    byte[] bytes = encode(randomFrame());
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] damaged = bytes.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      // A longer length: the rest never comes, or is none.
      assertThat(readOrNull(damaged)).as("bit %d", bit).isNull();
    }
  }

  @Test
  void refusesAHugeLengthWithoutAllocatingIt() {
    for (int length : new int[] {Integer.MAX_VALUE, FrameCodec.MAX_BODY_BYTES + 1, 0, -1}) {
      byte[] header = ByteBuffer.allocate(8).putInt(length).putInt(0).array();
      assertThatThrownBy(() -> decode(header))
          .isInstanceOf(ProtocolException.class)
          .hasMessageContaining(length + " bytes");
    }
  }

  @Test
  void refusesGarbageInsideAFrameWhoseChecksumIsRight() {
    for (int round = 0; round < ROUNDS; round++) {
      var body = new byte[1 + random.nextInt(60)];
      random.nextBytes(body);
      body[0] = (byte) random.nextInt(30);
      try {
        PeerFrame frame = decode(framed(body));
        assertThat(encode(frame)).as("whatever is read means its bytes").isEqualTo(framed(body));
      } catch (ProtocolException e) {
        assertThat(e).hasMessageContaining("frame");
      } catch (IOException e) {
        throw new AssertionError("neither a frame nor a protocol error", e);
      }
    }
  }

  @Test
  void refusesALengthOfEntriesOrCommandsThatTheFrameDoesNotHold() {
    ByteBuffer append = ByteBuffer.allocate(45);
    append.put((byte) 18).position(41).putInt(Integer.MAX_VALUE);
    assertThatThrownBy(() -> decode(framed(append.array())))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("parts do not fit");

    ByteBuffer forward = ByteBuffer.allocate(9 + 2 + 24 + 4);
    forward.put((byte) 20).position(9);
    forward.put((byte) 1).put((byte) 'a').position(35).putInt(Integer.MAX_VALUE);
    assertThatThrownBy(() -> decode(framed(forward.array())))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("parts do not fit");
  }

  private static byte[] encode(PeerFrame frame) {
    ByteBuffer buffer = ByteBuffer.allocate(FrameCodec.sizeBytes(frame));
    FrameCodec.write(buffer, frame);
    return buffer.array();
  }

  private static PeerFrame decode(byte[] bytes) throws IOException {
    PeerFrame frame = FrameCodec.read(Unpooled.wrappedBuffer(bytes), RAFT::readMessage);
    assertThat(frame).isNotNull();
    return Objects.requireNonNull(frame);
  }

  private static @Nullable PeerFrame readOrNull(byte[] bytes) {
    try {
      return FrameCodec.read(Unpooled.wrappedBuffer(bytes), RAFT::readMessage);
    } catch (IOException e) {
      return null;
    }
  }

  private static byte[] framed(byte[] body) {
    var crc = new CRC32C();
    crc.update(body);
    ByteBuffer frame = ByteBuffer.allocate(8 + body.length);
    return frame.putInt(body.length).putInt((int) crc.getValue()).put(body).array();
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private PeerFrame randomFrame() {
    return switch (random.nextInt(10)) {
      case 0 -> new PeerFrame.Ping(random.nextLong(), random.nextInt(2000));
      case 1 -> new PeerFrame.Pong(random.nextLong());
      default -> new PeerFrame.Data(randomMessage());
    };
  }

  private RaftMessage randomMessage() {
    long term = random.nextLong();
    return switch (random.nextInt(KINDS_OF_MESSAGES)) {
      case 0 ->
          new RaftMessage.VoteRequest(
              term, random.nextLong(), random.nextLong(), random.nextBoolean());
      case 1 -> new RaftMessage.VoteResponse(term, random.nextBoolean(), random.nextBoolean());
      case 2 ->
          new RaftMessage.AppendRequest(
              term,
              random.nextLong(),
              random.nextLong(),
              entries(),
              random.nextLong(),
              random.nextLong());
      case 3 ->
          new RaftMessage.AppendResponse(
              term,
              random.nextBoolean(),
              random.nextLong(),
              random.nextLong(),
              random.nextLong(),
              random.nextLong());
      case 4 -> new RaftMessage.ForwardProposal(term, command());
      case 5 -> new RaftMessage.ReadIndexRequest(term, random.nextLong());
      case 6 -> new RaftMessage.ReadIndexResponse(term, random.nextLong(), random.nextLong());
      case 7 -> new RaftMessage.Stored(term, random.nextLong());
      default -> new RaftMessage.MadeWay(term, new NodeId("n" + random.nextInt(9)));
    };
  }

  private List<Entry> entries() {
    return IntStream.range(0, random.nextInt(5))
        .mapToObj(_ ->
            new Entry(
                random.nextLong(),
                random.nextLong(),
                random.nextBoolean() ? new Payload.NoOp() : command()))
        .toList();
  }

  private Payload.Command command() {
    var bytes = new byte[random.nextInt(200)];
    random.nextBytes(bytes);
    var origin = new NodeId(random.nextBoolean() ? "n" + random.nextInt(9) : "knöterich-日本");
    return new Payload.Command(
        new ProposalId(origin, random.nextLong(), random.nextLong(), random.nextLong()), bytes);
  }
}
