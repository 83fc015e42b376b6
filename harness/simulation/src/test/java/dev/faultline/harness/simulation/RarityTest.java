package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RarityTest {

  private final Rarity rarity = new Rarity();

  @Test
  void equallyCommonKindsAreNotRare() {
    for (int i = 0; i < 100; i++) {
      assertThat(rarity.of(String.class)).isEqualTo(1);
      assertThat(rarity.of(Integer.class)).isLessThanOrEqualTo(1.01);
    }
  }

  @Test
  void theFewerThereAreOfAKindTheRarerItIs() {
    for (int i = 0; i < 1_000; i++) {
      rarity.of(String.class);
    }
    double second = 0;
    assertThat(rarity.of(Integer.class)).isEqualTo(Rarity.MOST);
    for (int i = 0; i < 99; i++) {
      second = rarity.of(Integer.class);
    }
    assertThat(second).as("1,100 messages of two kinds, 100 of them of this").isEqualTo(5.5);
    assertThat(rarity.of(String.class)).isEqualTo(1);
  }
}
