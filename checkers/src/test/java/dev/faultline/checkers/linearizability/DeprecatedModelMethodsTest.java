package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Models that were written against the former method names must keep working. */
@SuppressWarnings("deprecation")
class DeprecatedModelMethodsTest {

  @Test
  void builtInModelsGiveTheSameAnswersByBothNames() {
    int normalized = 0;
    for (String name : Models.names()) {
      Model<?> model = Models.named(name).orElseThrow();
      assertThat(model.asksWhoCalled()).as(name).isEqualTo(model.dependsOnProcess());
      assertThat(model.knowing(List.of())).as(name).hasSameClassAs(model.specializeTo(List.of()));
      for (String f : List.of("get", "put", "acquire", "lock", "incr", "add", "pop", "txn")) {
        Call call = call(f);
        assertThat(model.understood(call, 7)).as(name).isEqualTo(model.normalize(call, 7));
        normalized += model.normalize(call, 7).equals(call) ? 0 : 1;
      }
    }
    assertThat(normalized).isPositive();
  }

  @Test
  void theNewMethodsCallOverridesOfTheOldOnes() {
    Model<?> model = new OldModel().asModel();
    assertThat(model.normalize(call("get"), 7)).isEqualTo(call("get by 7"));
    assertThat(model.understood(call("get"), 7)).isEqualTo(call("get by 7"));
    assertThat(model.dependsOnProcess()).isTrue();
    assertThat(model.asksWhoCalled()).isTrue();
  }

  private static Call call(String f) {
    return new Call(f, Json.NULL, Json.NULL, Call.Answer.OK);
  }

  private record OldModel() implements NondeterministicModel<Integer> {

    @Override
    public String name() {
      return "old";
    }

    @Override
    public Set<Integer> initial() {
      return Set.of(0);
    }

    @Override
    public Set<Integer> step(Integer state, Call call) {
      return Set.of(state);
    }

    @Override
    public boolean isReadOnly(Call call) {
      return true;
    }

    @Override
    public @Nullable String problem(Call call) {
      return null;
    }

    @Override
    public Call understood(Call call, int process) {
      return call(call.f() + " by " + process);
    }

    @Override
    public boolean asksWhoCalled() {
      return true;
    }
  }
}
