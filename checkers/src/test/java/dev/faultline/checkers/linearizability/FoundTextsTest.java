package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.AppendKv.SpecializedModel;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts that no get found are one state, and what many clients append at once is decided. */
class FoundTextsTest {

  private static final int CLIENTS = 50;

  private final AppendKv model = new AppendKv();

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(doubles = {0, 0.1})
  void decidesWhatManyClientsAppendAtOnce(double lost) {
    for (int seed = 0; seed < 10; seed++) {
      List<TimedOperation> operations =
          LongHistories.of(model, 400, CLIENTS, lost, new Random(seed));
      assertThat(decided(operations))
          .as("seed " + seed)
          .isInstanceOf(SearchResult.Linearizable.class);
      lie(operations);
      assertThat(decided(operations))
          .as("seed " + seed)
          .isInstanceOf(SearchResult.NotLinearizable.class);
    }
  }

  /** Lets the last get that was answered find a text that nobody can have made. */
  private static void lie(List<TimedOperation> operations) {
    for (int i = operations.size() - 1; i >= 0; i--) {
      TimedOperation honest = operations.get(i);
      if (honest.call().f().equals("get") && honest.completion() != Operations.NEVER) {
        operations.set(i, new TimedOperation(honest.invocation(), honest.completion(), got("<1")));
        return;
      }
    }
  }

  @Test
  void textsThatNoGetFoundAreOneState() {
    SpecializedModel texts = new SpecializedModel(model, List.of(got("ab"), got("abc"), got("b")));
    String a = after(texts, "a");
    assertThat(after(texts, "ac")).isEqualTo(after(texts, "c")).isNotEqualTo(a);
    assertThat(texts.step(a, appended("b"))).isEqualTo(after(texts, "ab"));
    assertThat(texts.step(a, appended("bcd"))).isEqualTo(after(texts, "c"));
    assertThat(texts.step(after(texts, "c"), appended("b"))).isEqualTo(after(texts, "c"));
  }

  @Test
  void aGetFindsWhatIsThere() {
    SpecializedModel texts = new SpecializedModel(model, List.of(got(""), got("ab"), got("abc")));
    assertThat(texts.step(texts.initial(), got(""))).isEqualTo(texts.initial());
    assertThat(texts.step(texts.initial(), got("ab"))).isNull();
    assertThat(texts.step(after(texts, "ab"), got("ab"))).isEqualTo(after(texts, "ab"));
    assertThat(texts.step(after(texts, "ab"), got("abc"))).isNull();
    assertThat(texts.step(after(texts, "x"), got(""))).isNull();
    assertThat(
            texts.step(
                after(texts, "x"), new Call("put", Json.of("ab"), Json.NULL, Call.Answer.OK)))
        .isEqualTo(after(texts, "ab"));
  }

  private static String after(SpecializedModel texts, String appended) {
    String text = texts.initial();
    for (String letter : appended.chars().mapToObj(Character::toString).toList()) {
      text = Objects.requireNonNull(texts.step(text, appended(letter)));
    }
    return text;
  }

  private static Call appended(String text) {
    return new Call("append", Json.of(text), Json.NULL, Call.Answer.OK);
  }

  private static Call got(String text) {
    return new Call("get", Json.NULL, Json.of(text), Call.Answer.OK);
  }

  private SearchResult decided(List<TimedOperation> operations) {
    Limits limits = new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 256 << 20);
    return Linearization.decide(OperationEncoder.encode(model, operations), limits);
  }
}
