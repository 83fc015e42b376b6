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

  @Test
  void groupsDigitsInThrees() {
    assertThat(Plurals.of(100_000, "key")).isEqualTo("100,000 keys");
    assertThat(Plurals.of(1_234_567, "key")).isEqualTo("1,234,567 keys");
    assertThat(Plurals.of(-123, "key")).isEqualTo("-123 keys");
  }
}
