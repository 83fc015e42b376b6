package dev.faultline.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.MemberChange.Refusal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class MemberChangeTest {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final Configuration ONE = new Configuration(List.of(N1));
  private static final MemberChange ADD =
      new MemberChange(
          Action.ADD, new Member(N2, 0, MemberType.LEARNER, List.of("http://n2:1", "http://ü:2")));

  private static Entry entry(long index, MemberChange change) {
    return new Entry(index, 1, new Payload.Command(new ProposalId(N1, 1, 1, 1), change.toBytes()));
  }

  private static Configuration brought(long index, MemberChange change) {
    return Objects.requireNonNull(MemberChange.configurationOf(entry(index, change)));
  }

  @Test
  void isReadAsItWasWritten() {
    for (MemberChange change : List.of(ADD, ADD.refused(Refusal.UNHEALTHY), ADD.accepted(ONE, 7))) {
      assertThat(MemberChange.isMemberChange(change.toBytes())).isTrue();
      assertThat(MemberChange.read(change.toBytes())).isEqualTo(change);
    }
  }

  @Test
  void isNoOtherCommand() {
    assertThat(MemberChange.isMemberChange(new byte[0])).isFalse();
    assertThat(MemberChange.isMemberChange(new byte[] {1, 2})).isFalse();
    assertThat(
            MemberChange.isMemberChange("text".getBytes(java.nio.charset.StandardCharsets.UTF_8)))
        .isFalse();
  }

  @Test
  void bringsMembersOnceItIsAccepted() {
    assertThat(MemberChange.configurationOf(entry(7, ADD))).isNull();
    assertThat(MemberChange.configurationOf(entry(7, ADD.refused(Refusal.EXISTS)))).isNull();
    Configuration two = brought(7, ADD.accepted(ONE, 7));
    assertThat(two.index()).isEqualTo(7);
    assertThat(two.voters()).containsExactly(N1);
    assertThat(two.member(N2))
        .isEqualTo(new Member(N2, 7, MemberType.LEARNER, ADD.member().peerUrls()));
    MemberChange promotion = new MemberChange(Action.PROMOTE, N2, 7).accepted(two, 8);
    assertThat(brought(8, promotion).voters()).containsExactly(N1, N2);
    MemberChange removal = new MemberChange(Action.REMOVE, N1, 0).accepted(two, 8);
    assertThat(removal.newMembers()).extracting(Member::node).containsExactly(N2);
  }

  @Test
  void bytesThatAreCutOffAreRefused() {
    byte[] whole = ADD.accepted(ONE, 7).toBytes();
    for (int length = 1; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> MemberChange.read(part))
          .isInstanceOfAny(IllegalArgumentException.class, java.nio.BufferUnderflowException.class);
    }
  }
}
