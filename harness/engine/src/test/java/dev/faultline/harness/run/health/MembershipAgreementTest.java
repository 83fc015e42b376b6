package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.events.RunEvent.Polled;
import dev.faultline.nemeses.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipAgreementTest {
  private final MembershipAgreement agreement =
      new MembershipAgreement(List.of("n1", "n2"), unused -> false);

  private boolean isReachedAt(long first, long second) {
    agreement.observe(
        new Polled(
            List.of(
                new NodeStatus("n1", "n1", 1, 0, first), new NodeStatus("n2", "n1", 1, 0, second)),
            false));
    return agreement.isReached();
  }

  @Test
  void aNewMemberMustKeepUpForSeveralRounds() {
    agreement.membersChanging();
    for (int position = 10; position < 20; position++) {
      assertThat(isReachedAt(position, position - 10)).isFalse();
    }
    assertThat(isReachedAt(20, 20)).isFalse();
    assertThat(isReachedAt(21, 21)).isFalse();
    assertThat(isReachedAt(22, 22)).isTrue();
  }

  @Test
  void withoutPositionsOnlyTheInitialMembersAreKnown() {
    assertThat(isReachedAt(Long.MAX_VALUE, Long.MAX_VALUE)).isTrue();
    agreement.membersChanging();
    for (int poll = 0; poll < 10; poll++) {
      assertThat(isReachedAt(Long.MAX_VALUE, Long.MAX_VALUE)).isFalse();
    }
  }
}
