package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.recovery.StatusPoll;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MembershipAgreementTest {
  private final MembershipAgreement agreement =
      new MembershipAgreement(List.of("n1", "n2"), _ -> false);

  private boolean isReachedAt(long first, long second) {
    agreement.observe(
        new StatusPoll(
            List.of("n1", "n2"),
            List.of(at("n1", first), at("n2", second)),
            Map.of(),
            Optional.empty()));
    return agreement.isReached();
  }

  private static StatusPoll.Status at(String node, long position) {
    Optional<Long> applied = position == Long.MAX_VALUE ? Optional.empty() : Optional.of(position);
    return new StatusPoll.Status(node, "n1", "", 1, 0, applied, false);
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
