package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PluralsTest {

  @Test
  void theNounSuitsTheCount() {
    assertThat(Plurals.of(0, "key")).isEqualTo("0 keys");
    assertThat(Plurals.of(1, "key")).isEqualTo("1 key");
    assertThat(Plurals.of(3_644, "dependency", "dependencies")).isEqualTo("3,644 dependencies");
  }
}
