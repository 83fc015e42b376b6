package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.linearizability.OneKey;
import dev.faultline.checkers.linearizability.TimedOperation;
import dev.faultline.checkers.linearizability.Vocabulary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What is VALID as what it is, is not INVALID as what it looks like. */
@Tag("nightly")
class WrongGuessTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.passes", 200);

  static List<String> models() {
    return Models.names();
  }

  @ParameterizedTest
  @MethodSource("models")
  void noHistoryIsRefutedByAGuess(String name) {
    Model<?> model = OneKey.model(name);
    Random random = new Random(name.hashCode());
    int valid = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history =
          history(
              Vocabulary.of(name)
                  .history(model, random, 1 + random.nextInt(7), 3, i % 3 * 0.1, i % 2 * 0.1),
              name.startsWith("owned") || name.startsWith("reentrant"));
      if (new LinearizabilityChecker(model)
          .check(history, Budget.standard())
          .verdict()
          .equals(Verdict.valid())) {
        valid++;
        CheckResult guessed = new AutomaticChecker().check(history, Budget.standard());
        assertThat(guessed.verdict())
            .as(() -> guessed.summary() + " " + guessed.details() + "\n" + text(history))
            .isNotEqualTo(Verdict.invalid());
      }
    }
    assertThat(valid).isGreaterThan(HISTORIES / 50);
  }

  /**
   * Returns the history that clients record.
   *
   * @param owned whether the argument of a call stands for who calls
   */
  private static History history(List<TimedOperation> operations, boolean owned) {
    SortedMap<Integer, TimedOperation> events = new TreeMap<>();
    for (TimedOperation operation : operations) {
      events.put(operation.invocation(), operation);
      if (!operation.isIndeterminate()) {
        events.put(operation.completion(), operation);
      }
    }
    Script script = new Script();
    Map<TimedOperation, Integer> processes = new HashMap<>();
    Set<Integer> busy = new HashSet<>();
    events.forEach((moment, operation) -> {
      Call call = operation.call();
      if (moment == operation.invocation()) {
        int process = owned ? (int) ((Json.Int) call.argument()).value() : 0;
        while (!owned && busy.contains(process)) {
          process++;
        }
        if (busy.add(process)) {
          processes.put(operation, process);
          script.invoke(process, call.f(), owned ? "null" : JsonWriter.toString(call.argument()));
        }
      } else if (processes.containsKey(operation)) {
        int process = processes.get(operation);
        busy.remove(process);
        var _ =
            call.answer() == Call.Answer.REFUSED
                ? script.fail(process, "compare-failed")
                : call.result() instanceof Json.Null && !call.f().equals("read")
                    ? script.ok(process)
                    : script.ok(process, JsonWriter.toString(call.result()));
      }
    });
    return script.history();
  }

  private static String text(History history) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < history.size(); i++) {
      text.append(history.process(i))
          .append(' ')
          .append(history.type(i))
          .append(' ')
          .append(history.f(i))
          .append(' ')
          .append(JsonWriter.toString(history.value(i)))
          .append('\n');
    }
    return text.toString();
  }
}
