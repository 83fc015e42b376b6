package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadIndexTrackerTest {

  private static final NodeId ASKER = new NodeId("n2");

  private final ReadIndexTracker reads = new ReadIndexTracker(new NodeId("n1"));

  @Test
  void aRoundThatBeganBeforeAQuestionDoesNotConfirmIt() {
    begins(1);
    takes(ASKER, new RaftMessage.ReadIndexRequest(2, 7));
    isFollowedIn(1);
    assertThat(reads.isConfirmed(ASKER, 7, members(5))).isFalse();
    begins(2);
    isFollowedIn(2);
    assertThat(reads.isConfirmed(ASKER, 7, members(5))).isTrue();
  }

  @Test
  void ofThreeTheLeaderAndWhoAsksAreAMajority() {
    begins(1);
    takes(ASKER, new RaftMessage.ReadIndexRequest(2, 7));
    assertThat(reads.isConfirmed(ASKER, 7, members(3))).isTrue();
  }

  private void begins(long round) {
    reads.onAppendSent(new RaftMessage.AppendRequest(2, 0, 0, List.of(), 0, round), 1);
  }

  private void isFollowedIn(long round) {
    for (String follower : List.of("n3", "n4")) {
      takes(new NodeId(follower), new RaftMessage.AppendResponse(2, true, 1, 0, 0, round));
    }
  }

  private void takes(NodeId from, RaftMessage message) {
    reads.onInput(new Input.Receive(from, message), true, 0);
  }

  private static Configuration members(int count) {
    return new Configuration(
        IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId("n" + i)).toList());
  }
}
