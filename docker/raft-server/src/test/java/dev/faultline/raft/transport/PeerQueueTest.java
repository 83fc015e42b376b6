package dev.faultline.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerQueueTest {

  private static final long LIMIT_BYTES = 100_000;
  private static final long MAX_AGE_NANOS = 1_000_000_000L;

  private final AtomicInteger dropped = new AtomicInteger();
  private final PeerQueue queue =
      new PeerQueue(LIMIT_BYTES, MAX_AGE_NANOS, dropped::incrementAndGet);

  @Test
  void keepsTheOrder() {
    long now = System.nanoTime();
    for (int i = 1; i <= 3; i++) {
      queue.put(heartbeat(i), now);
    }

    assertThat(take()).containsExactly(heartbeat(1), heartbeat(2), heartbeat(3));
    assertThat(queue.sizeBytes()).isZero();
  }

  @Test
  void takesAtLeastOneMessageHoweverLarge() {
    long now = System.nanoTime();
    queue.put(append(50_000), now);
    queue.put(heartbeat(1), now);

    var taken = new ArrayList<Message>();
    int sizeBytes = queue.drainTo(taken, 10, now);

    assertThat(taken).hasSize(1);
    assertThat(sizeBytes).isEqualTo(FrameCodec.sizeBytes(new PeerFrame.Data(taken.getFirst())));
  }

  @Test
  void dropsWhatDoesNotFitButKeepsRoomForSmallMessages() {
    long now = System.nanoTime();
    Message first = append(90_000);
    queue.put(first, now);
    queue.put(append(20_000), now);
    for (int i = 0; i < 100; i++) {
      queue.put(heartbeat(i), now);
    }

    assertThat(dropped).hasValue(1);
    assertThat(take()).startsWith(first).hasSize(101);
  }

  @Test
  void staysBoundedByBytes() {
    long now = System.nanoTime();
    for (int i = 0; i < 100_000; i++) {
      queue.put(heartbeat(i), now);
    }

    assertThat(queue.sizeBytes()).isLessThanOrEqualTo(LIMIT_BYTES + LIMIT_BYTES / 4);
    assertThat(dropped.get()).isPositive();
  }

  @Test
  void dropsWhatWaitedTooLong() {
    long now = System.nanoTime();
    queue.put(heartbeat(1), now - MAX_AGE_NANOS - 1);
    queue.put(heartbeat(2), now);

    assertThat(take()).containsExactly(heartbeat(2));
    assertThat(dropped).hasValue(1);
  }

  private List<Message> take() {
    var taken = new ArrayList<Message>();
    queue.drainTo(taken, Long.MAX_VALUE, System.nanoTime());
    return taken;
  }

  private static Message heartbeat(long round) {
    return new RaftMessage.AppendRequest(1, 0, 0, List.of(), 0, round);
  }

  private static Message append(int commandBytes) {
    var id = new ProposalId(new NodeId("n1"), 1, 1, 1);
    var command = new Payload.Command(id, new byte[commandBytes]);
    return new RaftMessage.AppendRequest(1, 0, 0, List.of(new Entry(1, 1, command)), 0, 1);
  }
}
