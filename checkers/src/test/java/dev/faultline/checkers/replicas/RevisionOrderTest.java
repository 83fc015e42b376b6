package dev.faultline.checkers.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RevisionOrderTest {

  private record Call(int process, String f, int invoked, int completed, long revision) {}

  private static String revision(long revision) {
    return "{\"revision\":" + revision + "}";
  }

  /** The definition, applied to every pair of calls. */
  private static boolean contradict(Call first, Call second) {
    boolean isWrite = second.f().equals("write");
    boolean isAfter = first.completed() < second.invoked() && !second.f().equals("local-read");
    return first.process() != second.process()
        && ((isAfter && second.revision() < first.revision())
            || (isWrite
                && second.revision() == first.revision()
                && (isAfter || first.f().equals("write"))));
  }

  @Test
  void inversionsAreThoseThatComparingAllPairsFinds() {
    int invalid = 0;
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Script script = new Script();
      List<Call> pending = new ArrayList<>();
      List<Call> calls = new ArrayList<>();
      for (int event = 0; calls.size() < 4; event++) {
        if (pending.isEmpty() || random.nextBoolean()) {
          String f = List.of("write", "read", "local-read").get(random.nextInt(3));
          script.invoke(event, f, "null");
          pending.add(new Call(event, f, event, 0, 0));
        } else {
          Call call = pending.remove(random.nextInt(pending.size()));
          long revision = calls.size() + random.nextLong(1, 4);
          script.ok(call.process(), "null", revision(revision));
          calls.add(new Call(call.process(), call.f(), call.invoked(), event, revision));
        }
      }
      boolean expected =
          calls.stream().anyMatch(a -> calls.stream().anyMatch(b -> contradict(a, b)));
      assertThat(RevisionOrder.firstInversion(script.history()).isPresent())
          .as("seed %d", seed)
          .isEqualTo(expected);
      invalid += expected ? 1 : 0;
    }
    assertThat(invalid).isBetween(200, 1_800);
  }

  private static CheckResult check(String lastMeta, boolean hasRevisions) {
    Script script = new Script();
    script.key("a").invoke(1, "read", "null").ok(1, "5", revision(285));
    script.key("b").invoke(2, "read", "null").ok(2, "6", lastMeta);
    script.nemesis(ReplicaReport.FUNCTION, "{\"hasRevisions\":" + hasRevisions + "}");
    return new ReplicaChecker().check(script.history(), Budget.standard());
  }

  @Test
  void aLowerRevisionIsAViolationEvenOnAnotherKey() {
    assertThat(check(revision(283), true).summary())
        .startsWith("Revision went backwards: client 2's read through n1 returned revision 283")
        .contains("after client 1's read through n1 returned revision 285");
  }

  @Test
  void localReadsAndOtherStoresAreExempt() {
    assertThat(check("{\"revision\":283,\"local\":true}", true).verdict().word())
        .isEqualTo("VALID");
    assertThat(check(revision(283), false).verdict().word()).isEqualTo("VALID");
  }
}
