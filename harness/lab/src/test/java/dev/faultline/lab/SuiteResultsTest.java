package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SuiteResultsTest {

  @Test
  void everyNativePassThatIsNotRepeatedCounts() {
    SuiteResults real = new SuiteResults();
    SuiteResults simulated = new SuiteResults();
    real.add("RESULT a PASS \nRESULT b PASS \nRESULT c PASS \nRESULT d FAIL x\nRESULT e PASS \n");

    assertThat(simulated.add("RESULT a ABORTED \nnoise\nRESULT a PASS \nRESULT b ABORTED \n"))
        .isTrue();
    assertThat(simulated.add("RESULT c SKIP no pty\nRESULT d FAIL x\n")).isFalse();
    assertThat(simulated.regressionsFrom(real))
        .containsExactly("ABORTED b", "SKIP c no pty", "NOT_RUN e");
  }
}
