package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MessageRarityTest {

  private final MessageRarity rarity = new MessageRarity();

  @Test
  void equallyCommonKindsAreNotRare() {
    for (int i = 0; i < 100; i++) {
      assertThat(rarity.recordAndGetRarity(String.class)).isEqualTo(1);
      assertThat(rarity.recordAndGetRarity(Integer.class)).isLessThanOrEqualTo(1.01);
    }
  }

  @Test
  void theFewerThereAreOfAKindTheRarerItIs() {
    for (int i = 0; i < 1_000; i++) {
      rarity.recordAndGetRarity(String.class);
    }
    double second = 0;
    assertThat(rarity.recordAndGetRarity(Integer.class)).isEqualTo(MessageRarity.MAX_RARITY);
    for (int i = 0; i < 99; i++) {
      second = rarity.recordAndGetRarity(Integer.class);
    }
    assertThat(second).as("1,100 messages of two kinds, 100 of them of this").isEqualTo(5.5);
    assertThat(rarity.recordAndGetRarity(String.class)).isEqualTo(1);
  }
}
