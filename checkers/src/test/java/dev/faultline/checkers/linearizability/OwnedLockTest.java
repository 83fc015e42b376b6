package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.check;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks that know who has them, where each process does one thing after the other. */
class OwnedLockTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);

  /** As histories are: whoever got no answer is replaced by another process. */
  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "owned-mutex",
        "reentrant-mutex",
        "owned-semaphore",
        "owned-semaphore=2",
        "semaphore",
        "semaphore=2",
        "semaphore=3"
      })
  void agreesWithAllPermutations(String name) {
    Model<?> model = OneKey.model(name);
    Random random = new Random(name.hashCode());
    int invalid = 0;
    for (int i = 0; i < HISTORIES; i++) {
      List<TimedOperation> operations = history(model, random, 2 + random.nextInt(7));
      boolean expected = Permutations.anyFits(model, operations);
      invalid += expected ? 0 : 1;
      assertThat(OneKey.conclusion(model, operations))
          .as(operations::toString)
          .matches(expected ? "ordered" : "\\[.*]");
    }
    assertThat(invalid).isBetween(HISTORIES / 20, HISTORIES * 19 / 20);
  }

  private static List<TimedOperation> history(Model<?> model, Random random, int events) {
    Script script = new Script();
    List<Integer> busy = new ArrayList<>();
    List<Integer> idle = new ArrayList<>(List.of(0, 1, 2));
    int next = 3;
    for (int i = 0; i < 2 * events; i++) {
      if (!idle.isEmpty() && (busy.isEmpty() || random.nextBoolean())) {
        int process = idle.remove(/* index */ random.nextInt(idle.size()));
        script.invoke(process, random.nextInt(5) < 3 ? "acquire" : "release", "null");
        busy.add(process);
      } else if (!busy.isEmpty()) {
        int process = busy.remove(/* index */ random.nextInt(busy.size()));
        boolean lost = random.nextInt(6) == 0;
        var _ = lost ? script.info(process) : script.ok(process);
        idle.add(lost ? next++ : process);
      }
    }
    return OneKey.operations(model.name(), script).stream().limit(8).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "owned-mutex|Invalid lock release: client 1 released the lock at 0.003 s while client 0 had held it since 0.002 s (key k)",
        "reentrant-mutex|Invalid lock release: client 1 released the lock at 0.003 s while client 0 had held it since 0.002 s (key k)",
        "owned-semaphore|Invalid lock release: client 1 released a permit at 0.003 s without holding one (key k)"
      })
  void onlyTheHolderMayRelease(String model, String claim) {
    CheckResult result =
        check(model, new Script().did(0, "acquire", "null").did(1, "release", "null"));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(ObjectAnomaly.LOCK_NOT_HELD, result.findings().getFirst());
  }

  @Test
  void anOwnerMayAcquireAgainIfTheLockIsReentrant() {
    Script twice =
        new Script().did(0, "acquire", "null").did(0, "acquire", "null").did(0, "release", "null");
    assertThat(check("reentrant-mutex", twice).verdict()).isEqualTo(Verdict.valid());
    assertThat(check("owned-mutex", twice).verdict()).isEqualTo(Verdict.invalid());
    CheckResult other = check("reentrant-mutex", twice.did(1, "acquire", "null"));
    Sentences.check(ObjectAnomaly.LOCK_NOT_FREE, other);
  }

  @Test
  void anOwnerMayNotAcquireAMutexAgain() {
    Script twice = new Script().did(0, "acquire", "null").did(0, "acquire", "null");
    Sentences.check(ObjectAnomaly.LOCK_NOT_FREE, check("owned-mutex", twice));
  }

  @Test
  void aSemaphoreHasNoMorePermitsThanItHas() {
    Script three =
        new Script().did(0, "acquire", "null").did(1, "acquire", "null").did(2, "acquire", "null");
    for (String semaphore : List.of("semaphore", "owned-semaphore")) {
      assertThat(check(semaphore, three).verdict()).isEqualTo(Verdict.valid());
      assertThat(check(semaphore + "=3", three).verdict()).isEqualTo(Verdict.valid());
      Sentences.check(ObjectAnomaly.LOCK_NOT_FREE, check(semaphore + "=2", three));
    }
  }

  @Test
  void theWitnessOfARefutedHistoryIncludesUnansweredOperations() {
    Script script = new Script().did(0, "acquire", "null").invoke(5, "release", "null");
    script.did(1, "acquire", "null").did(1, "release", "null").invoke(6, "acquire", "null");
    script.did(2, "release", "null").did(0, "acquire", "null").did(1, "acquire", "null");
    assertThat(OneKey.conclusion(OneKey.model("mutex"), script))
        .as("only the acquisition without an answer explains the second release")
        .isEqualTo("[0, 2, 3, 5, 7, 8, 10, 12]");
  }

  @Test
  void aPermitIsGivenBackOnceByWhomever() {
    Script script = new Script().did(0, "acquire", "null").did(1, "release", "null");
    assertThat(check("semaphore", script).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(
        ObjectAnomaly.LOCK_NOT_HELD, check("semaphore", script.did(0, "release", "null")));
    Sentences.check(
        ObjectAnomaly.LOCK_NOT_HELD, check("mutex", new Script().did(0, "release", "null")));
  }
}
