package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.SafetyInvariant;
import org.junit.jupiter.api.Test;

class InvariantsTest {

  private static final SafetyInvariant ONE_LEADER = SafetyInvariant.of("a term has one leader");

  private final Invariants promises = new Invariants();

  @Test
  void theSameFactMayBeReportedAgain() {
    assertThat(promises.assertAgreement(ONE_LEADER, 3, "n1")).isEqualTo(1);
    assertThat(promises.assertAgreement(ONE_LEADER, 3, "n1")).isZero();
    assertThat(promises.assertAgreement(ONE_LEADER, 4, "n2")).isEqualTo(2);
  }

  @Test
  void aConflictingFactViolatesTheInvariant() {
    promises.assertAgreement(ONE_LEADER, 3, "n1");
    promises.assertAgreement(SafetyInvariant.of("a node votes once"), 3, "n2");
    assertThatThrownBy(() -> promises.assertAgreement(ONE_LEADER, 3, "n2"))
        .isInstanceOf(InvariantViolationException.class)
        .hasMessage("a term has one leader, but for 3 there are n1 and n2");
  }
}
