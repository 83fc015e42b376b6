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
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the models {@code =found} with a search over all initial values and all orders. */
class UnknownStartTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);
  private static final int NEVER = Integer.MAX_VALUE;

  /**
   * An operation. {@code a} is what it reads, writes, adds or expects, and {@code b} what a cas
   * sets.
   */
  private record Op(String f, int a, int b, boolean isRefused, int from, int to) {}

  @ParameterizedTest
  @CsvSource({"cas-register=found, read write cas cas", "counter=found, read add"})
  void aHistoryIsInvalidOnlyIfNoInitialValueExplainsIt(String model, String functions) {
    Checker checker = new LinearizabilityChecker(Models.named(model).orElseThrow());
    int invalid = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      List<Op> ops = generate(new Random(seed), functions.split(" ", -1));
      boolean fits = IntStream.rangeClosed(-30, 30).anyMatch(start -> fits(ops, start));
      CheckResult result = checker.check(history(ops), Budget.standard());

      assertThat(result.verdict() instanceof Verdict.Invalid)
          .as("%d: %s", seed, ops)
          .isEqualTo(!fits);
      assertThat(result.summary()).doesNotContain("bug in Faultline", "\"found\"");
      invalid += fits ? 0 : 1;
    }
    assertThat(invalid).isBetween(HISTORIES / 20, HISTORIES * 19 / 20);
  }

  private static List<Op> generate(Random random, String[] functions) {
    int count = 2 + random.nextInt(5);
    List<Integer> times = new ArrayList<>(IntStream.range(0, 2 * count).boxed().toList());
    for (int swaps = random.nextInt(4 * count); swaps > 0; swaps--) {
      int i = random.nextInt(times.size() - 1);
      Collections.swap(times, i, i + 1);
    }
    List<Op> ops = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String f = functions[random.nextInt(functions.length)];
      int from = Math.min(times.get(2 * i), times.get(2 * i + 1));
      int to = random.nextInt(6) == 0 ? NEVER : Math.max(times.get(2 * i), times.get(2 * i + 1));
      boolean isRefused = f.equals("cas") && to != NEVER && random.nextBoolean();
      int a = random.nextInt(4) - (f.equals("add") ? 1 : 0);
      ops.add(new Op(f, a, random.nextInt(4), isRefused, from, to));
    }
    return ops;
  }

  private static boolean fits(List<Op> left, int state) {
    for (Op op : left) {
      boolean isLegal =
          !List.of("read", "cas").contains(op.f()) || (state == op.a()) != op.isRefused();
      int next =
          switch (op.f()) {
            case "add" -> state + op.a();
            case "write" -> op.a();
            case "cas" -> op.isRefused() ? state : op.b();
            default -> state;
          };
      if (isLegal
          && left.stream().noneMatch(other -> other.to() < op.from())
          && fits(left.stream().filter(other -> !other.equals(op)).toList(), next)) {
        return true;
      }
    }
    return left.stream().allMatch(op -> op.to() == NEVER);
  }

  /** Writes the operations as events. A register's 0 is null, so that it is often empty. */
  private static History history(List<Op> ops) {
    Script script = new Script();
    for (int time = 0; time < 2 * ops.size(); time++) {
      for (Op op : ops) {
        String a = op.a() == 0 && !op.f().equals("add") ? "null" : "" + op.a();
        String value =
            op.f().equals("cas") ? "[%s,%s]".formatted(a, op.b() == 0 ? null : op.b()) : a;
        if (op.from() == time) {
          script.invoke(op.from(), op.f(), op.f().equals("read") ? "null" : value);
        } else if (op.to() == time) {
          script.ok(op.from(), op.isRefused() ? "false" : value);
        }
      }
    }
    return script.history();
  }
}
