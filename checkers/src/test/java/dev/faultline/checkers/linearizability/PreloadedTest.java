package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares preloaded sets and queues with a search over all initial contents and all orders. */
class PreloadedTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);
  private static final int NEVER = Integer.MAX_VALUE;

  /** Operations add values below 7, and the others may be there from the start. */
  private static final List<List<Integer>> STARTS =
      Stream.of(
              "", "7", "8", "78", "87", "9", "79", "97", "89", "98", "789", "798", "879", "897",
              "978", "987")
          .map(digits -> digits.chars().mapToObj(digit -> digit - '0').toList())
          .toList();

  private record Op(String f, int value, String result, int from, int to) {}

  @ParameterizedTest
  @CsvSource({"set=found, add remove contains read", "queue=found, enqueue dequeue dequeue read"})
  void aHistoryIsInvalidOnlyIfNoInitialContentsExplainIt(String model, String functions) {
    Checker checker = new LinearizabilityChecker(Models.named(model).orElseThrow()).withOrder();
    int invalid = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Op> ops = generate(new Random(seed), functions.split(" ", -1));
      boolean isSet = model.startsWith("set");
      boolean fits =
          STARTS.stream()
              .anyMatch(start -> fits(ops, isSet ? start.stream().sorted().toList() : start));
      History history = history(ops);
      CheckResult result = checker.check(history, Budget.standard());

      assertThat(result.verdict() instanceof Verdict.Invalid)
          .as("%d: %s", seed, ops)
          .isEqualTo(!fits);
      assertThat(result.summary()).doesNotContain("bug in Faultline", "#-");
      assertThat(result.violations())
          .allSatisfy(finding ->
              assertThat(finding.events())
                  .isNotEmpty()
                  .allMatch(event -> event >= 0 && event < history.size()));
      invalid += fits ? 0 : 1;
    }
    assertThat(invalid).isBetween(HISTORIES / 20, HISTORIES * 19 / 20);
  }

  /** Runs operations on a collection that sometimes loses a value, and overlaps their times. */
  private static List<Op> generate(Random random, String[] functions) {
    List<Integer> state = new ArrayList<>(STARTS.get(random.nextInt(STARTS.size())));
    if (functions[0].equals("add")) {
      Collections.sort(state);
    }
    List<Op> ops = new ArrayList<>();
    int count = 2 + random.nextInt(5);
    for (int i = 0; i < count; i++) {
      String f = functions[random.nextInt(functions.length)];
      int value = f.equals(functions[0]) ? i : 7 + random.nextInt(3);
      if (!state.isEmpty() && random.nextInt(4) == 0) {
        state.remove(/* index */ random.nextInt(state.size()));
      }
      int from = 20 * (i + 2 - random.nextInt(3)) + i;
      int to = random.nextInt(8) == 0 ? NEVER : 20 * (i + 2 + random.nextInt(2)) + 10 + i;
      ops.add(new Op(f, value, apply(f, value, state), from, to));
    }
    return ops;
  }

  /** Applies an operation and returns its result. A set is a sorted list. */
  private static String apply(String f, int value, List<Integer> state) {
    return String.valueOf(
        switch (f) {
          case "add", "enqueue" -> {
            state.add(value);
            if (f.equals("add")) {
              Collections.sort(state);
            }
            yield value;
          }
          case "remove" -> state.remove(/* element */ (Integer) value);
          case "contains" -> state.contains(value);
          case "dequeue" -> state.isEmpty() ? "null" : state.removeFirst();
          default -> state;
        });
  }

  private static boolean fits(List<Op> left, List<Integer> state) {
    for (Op op : left) {
      List<Integer> next = new ArrayList<>(state);
      if ((apply(op.f(), op.value(), next).equals(op.result()) || op.to() == NEVER)
          && left.stream().noneMatch(other -> other.to() < op.from())
          && fits(left.stream().filter(other -> !other.equals(op)).toList(), next)) {
        return true;
      }
    }
    return left.stream().allMatch(op -> op.to() == NEVER);
  }

  private static History history(List<Op> ops) {
    Script script = new Script();
    for (int time = 0; time < 20 * (ops.size() + 4); time++) {
      for (Op op : ops) {
        if (op.from() == time) {
          boolean hasArgument = !List.of("read", "dequeue").contains(op.f());
          script.invoke(op.from(), op.f(), hasArgument ? "" + op.value() : "null");
        } else if (op.to() == time) {
          script.ok(op.from(), op.result());
        }
      }
    }
    return script.history();
  }
}
