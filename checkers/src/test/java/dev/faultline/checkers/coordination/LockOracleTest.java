package dev.faultline.checkers.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Small random histories of one lock, judged by trying every moment at which it can have changed.
 */
@Tag("nightly")
class LockOracleTest {

  private static final int HISTORIES = 20_000;

  /** A clock that is a tenth too fast makes nine seconds of ten. */
  private static final int SECONDS_LEASED = 10;

  private static final int SECONDS_SURE = 9;

  /** Times in seconds; a lease of 0 is none, a release at 0 never was. */
  private record Drawn(
      int process,
      int granted,
      boolean leased,
      int asked,
      int told,
      List<Integer> writes,
      int released) {

    static Drawn of(int process, RandomGenerator random) {
      int granted = random.nextInt(12);
      int asked = granted + 1 + random.nextInt(6);
      int told = asked + random.nextInt(6);
      List<Integer> writes = new ArrayList<>();
      int time = told;
      for (int i = random.nextInt(3); i > 0; i--) {
        time += 1 + random.nextInt(6);
        writes.add(time);
      }
      int released = random.nextBoolean() ? time + 1 + random.nextInt(3) : 0;
      return new Drawn(process, granted, random.nextInt(4) > 0, asked, told, writes, released);
    }

    int keptUntil() {
      int sure = leased ? granted + SECONDS_SURE : -1;
      int entitled = released == 0 ? sure : Math.min(sure, released);
      return writes.isEmpty() ? entitled : Math.max(entitled, writes.getLast());
    }
  }

  private record Moment(int time, Runnable event) {}

  @Test
  void findsTwoHoldersWhereNoOrderKeepsThemApart() {
    RandomGenerator random = new SplittableRandom(11);
    int invalid = 0;
    for (int i = 0; i < HISTORIES; i++) {
      List<Drawn> holds =
          IntStream.range(0, 2 + random.nextInt(3)).mapToObj(p -> Drawn.of(p, random)).toList();
      boolean possible = canBeApart(holds, new int[holds.size()], 0);
      CheckResult result = new LockChecker().check(history(holds).history(), Budget.standard());
      assertThat(result.findings().toString()).doesNotContain("bug in Faultline");
      Verdict verdict = result.verdict();
      if (holds.stream().allMatch(hold -> !hold.leased() && hold.writes().isEmpty())) {
        assertThat(verdict).as("%s", holds).isInstanceOf(Verdict.Unknown.class);
      } else {
        assertThat(verdict)
            .as("%s", holds)
            .isEqualTo(possible ? Verdict.valid() : Verdict.invalid());
      }
      invalid += possible ? 0 : 1;
    }
    assertThat(invalid).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
  }

  /** Tries every second at which each of {@code holds} can have begun. */
  private static boolean canBeApart(List<Drawn> holds, int[] begun, int next) {
    if (next == holds.size()) {
      return true;
    }
    Drawn hold = holds.get(next);
    for (int begin = hold.asked(); begin <= hold.told(); begin++) {
      begun[next] = begin;
      int end = Math.max(begin, hold.keptUntil());
      boolean apart = true;
      for (int other = 0; other < next; other++) {
        int otherEnd = Math.max(begun[other], holds.get(other).keptUntil());
        apart &= end <= begun[other] || otherEnd <= begin;
      }
      if (apart && canBeApart(holds, begun, next + 1)) {
        return true;
      }
    }
    return false;
  }

  private static Script history(List<Drawn> holds) {
    Script script = new Script();
    List<Moment> moments = new ArrayList<>();
    for (Drawn hold : holds) {
      int process = hold.process();
      if (hold.leased()) {
        String ttl = Integer.toString(SECONDS_LEASED);
        moments.add(new Moment(hold.granted(), () -> script.invoke(process, "grant", ttl)));
        moments.add(new Moment(hold.granted(), () -> script.ok(process)));
      }
      moments.add(new Moment(hold.asked(), () -> script.invoke(process, "acquire", "null")));
      moments.add(new Moment(hold.told(), () -> script.ok(process)));
      for (int write : hold.writes()) {
        moments.add(new Moment(write, () -> script.invoke(process, "write", "1")));
        moments.add(new Moment(write, () -> script.ok(process)));
      }
      if (hold.released() > 0) {
        moments.add(new Moment(hold.released(), () -> script.invoke(process, "release", "null")));
        moments.add(new Moment(hold.released(), () -> script.ok(process)));
      }
    }
    moments.sort(Comparator.comparingInt(Moment::time));
    for (Moment moment : moments) {
      script.at(1000L * moment.time());
      moment.event().run();
    }
    return script;
  }
}
