package dev.faultline.checkers.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import org.junit.jupiter.api.Test;

class ConditionTest {

  @Test
  void theExpectedValueMaySpanLines() {
    Condition condition = new Condition("= a\nb");

    assertThat(condition.holdsFor(Json.of("a\nb"))).isTrue();
    assertThat(condition.holdsFor(Json.of("a"))).isFalse();
  }
}
