package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.checkers.revisions.RevisionChecker;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ExplanationsTest {
  /** Each case names a method of the history that only the explanation calls. */
  static Stream<Arguments> violations() {
    return Stream.of(
        arguments(
            KafkaChecker.withDefaults(),
            "clientName",
            new Script().did(0, "send", "7", "[0,7]").did(1, "poll", "null", "[[0,7],[0,7]]")),
        arguments(
            new EventualChecker("g-set", Duration.ZERO),
            "clientName",
            new Script().did(0, "add", "7").did(1, "read", "[]")),
        arguments(
            new LockChecker(),
            "clientName",
            new Script()
                .did(0, "acquire", "null", "1")
                .did(1, "acquire", "null", "2")
                .did(0, "write", "1")),
        arguments(
            new FencingChecker(),
            "clientName",
            new Script().did(0, "acquire", "null", "2").did(1, "acquire", "null", "1")),
        arguments(
            new RevisionChecker(),
            "hasTimes",
            new Script()
                .invoke(0, "register", "{\"k1\":7}")
                .ok(0, "{\"k1\":7}", "{\"revision\":2,\"ttlSeconds\":5}")
                .invoke(0, "renew", "\"k1\"")
                .fail(0, "not-found")));
  }

  @ParameterizedTest
  @MethodSource("violations")
  void aFailedExplanationKeepsTheVerdictAndTheEvidence(
      Checker checker, String failingMethod, Script script) {
    History history = script.history();
    Finding explained =
        checker.check(new Recording(history, null), Budget.standard()).violations().getFirst();

    CheckResult result =
        checker.check(new Recording(failingIn(failingMethod, history), null), Budget.standard());

    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Finding finding = result.violations().getFirst();
    assertThat(finding.claim()).contains("injected failure", "bug in Faultline");
    assertThat(finding.kind()).isEqualTo(explained.kind());
    assertThat(finding.events()).isEqualTo(explained.events());
  }

  private static History failingIn(String methodName, History history) {
    return (History)
        Proxy.newProxyInstance(
            History.class.getClassLoader(),
            new Class<?>[] {History.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals(methodName)) {
                throw new IllegalStateException("injected failure");
              }
              return method.invoke(history, arguments);
            });
  }
}
