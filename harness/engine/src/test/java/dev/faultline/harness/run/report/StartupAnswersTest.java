package dev.faultline.harness.run.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartupAnswersTest {

  /**
   * A step is {@code NODE FUNCTION RESULT}, where a result that starts with {@code !} is an error.
   * A question mark follows those that must not count.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1 write 1; n1 read !down; n1 read null ?; n1 write !http-404; n1 write 2; n1 read null",
        "n1 write 1; n1 read !down; n1 read null; n1 write !http-503",
        "n1 write 1; n2 read null ?; n2 write !http-404; n1 read null",
        "n1 write !http-404; n1 cas !compare-failed ?; n1 read 3; n1 cas !compare-failed",
        "n1 add !http-404; n1 read [] ?; n1 read 0 ?; n1 txn [[1,2,[]]] ?; n1 txn [[1,2,[3]]]",
        "n1 order !http-404; n1 expect null ?; n1 expect 0; n1 expect null",
        "n1 order !http-404; n1 order null",
        "n1 write 1; n1 read null; n1 write 2; n1 read null ?; n1 write !http-404",
        "n2 write !http-404; n1 write 1; nemesis stop {\"targets\":[\"n1\"]}; n1 read null ?",
        "n1 write !http-404; n1 read null ?; nemesis phase {\"phase\":\"final\"}; n1 read null"
      })
  void anEmptyAnswerCountsOnceItsNodeServes(String script) {
    HistoryBuilder history = new HistoryBuilder();
    List<String> steps = List.of(script.split("; "));
    int[] completions = new int[steps.size()];
    for (int i = 0; i < steps.size(); i++) {
      String[] words = steps.get(i).split(" ", -1);
      boolean isError = words[2].startsWith("!");
      Json value = isError ? Json.NULL : JsonReader.parse(words[2]);
      if (words[0].equals("nemesis")) {
        history.append(new Event(0, -1, EventType.INFO, words[1], null, value, null, null, null));
        continue;
      }
      Event call =
          new Event(0, i, EventType.INVOKE, words[1], "k", Json.NULL, words[0], null, null);
      history.append(call);
      completions[i] =
          history.append(
              isError
                  ? call.fail(new OperationError(words[2].substring(1), "", true))
                  : call.ok(value));
    }

    StartupAnswers answers = StartupAnswers.in(history.build());

    for (int i = 0; i < steps.size(); i++) {
      assertThat(answers.events().get(completions[i]))
          .as("step %d", i)
          .isEqualTo(steps.get(i).endsWith("?"));
    }
  }
}
