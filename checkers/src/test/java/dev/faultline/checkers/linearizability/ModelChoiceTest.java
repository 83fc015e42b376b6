package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** How a model is chosen: by its name, or by what the history looks like. */
class ModelChoiceTest {

  @Test
  void everyNameIsThatOfItsModel() {
    assertThat(Models.names())
        .hasSize(27)
        .allSatisfy(name -> {
          assertThat(OneKey.model(name).name()).isEqualTo(name);
          assertThat(Models.descriptions().get(name)).isNotBlank();
        });
    assertThat(Models.named("registre")).isEmpty();
  }

  @Test
  void anInitialValueIsForRegistersAndMustBeJson() {
    assertThat(Models.named("multi-register=0")).isPresent();
    assertThat(
            List.of(
                "queue=0",
                "stack=found",
                "multi-register=found",
                "counter=",
                "counter=after,",
                "counter=after=1",
                "map=spurious"))
        .allSatisfy(name -> assertThat(Models.named(name)).isEmpty());
    assertThat(Models.named("register=[")).isEmpty();
    assertThat(Models.named("semaphore=3")).isPresent();
    assertThat(Models.named("semaphore=0")).isEmpty();
    assertThat(Models.named("bank=100")).isPresent();
    assertThat(Models.named("bank=\"100\"")).isEmpty();
  }
}
