package dev.faultline.harness.linux.abi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SystemCallTest {

  @Test
  void callsHaveTheNumbersOfX86() {
    assertThat(SystemCall.of(0)).isEqualTo(SystemCall.READ);
    assertThat(SystemCall.of(202)).isEqualTo(SystemCall.FUTEX);
    assertThat(SystemCall.of(334)).isEqualTo(SystemCall.RSEQ);
    assertThat(SystemCall.of(435)).isEqualTo(SystemCall.CLONE3);
    assertThat(SystemCall.FUTEX.number()).isEqualTo(202);
    assertThat(SystemCall.CLONE3.number()).isEqualTo(435);
    assertThat(SystemCall.CLONE3).hasToString("clone3");
  }

  @Test
  void someNumbersHaveNoCall() {
    assertThat(SystemCall.of(-1)).isNull();
    assertThat(SystemCall.of(400)).isNull();
    assertThat(SystemCall.of(5000)).isNull();
  }
}
