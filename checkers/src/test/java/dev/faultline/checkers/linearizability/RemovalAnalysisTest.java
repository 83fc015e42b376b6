package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What may be left out of evidence: only what nobody who is kept could have seen. */
class RemovalAnalysisTest {

  private final Script script = new Script();

  @Test
  void anUnobservedWriteMayBeRemoved() {
    script.did(0, "write", "1").did(0, "write", "2").did(1, "read", "2");
    assertThat(leftOut(0)).containsExactly(0);
    assertThat(leftOut(0, 2)).as("what only observes always").containsExactly(0, 2);
  }

  @Test
  void anObservedWriteStays() {
    script.did(0, "write", "1").did(1, "read", "1");
    assertThat(leftOut(0)).isEmpty();
    assertThat(leftOut(0, 1)).as("unless who saw it goes too").containsExactly(0, 1);
  }

  @Test
  void observationIsTransitive() {
    script.did(0, "write", "1").did(1, "cas", "[1,2]").did(1, "read", "2");
    assertThat(leftOut(0, 1)).isEmpty();
  }

  @Test
  void aKeptWriteBetweenHidesWhatWasBefore() {
    script.did(0, "write", "1").did(0, "write", "2").did(1, "read", "1");
    assertThat(leftOut(0)).containsExactly(0);
    assertThat(leftOut(0, 1)).as("without it nothing does").containsExactly(1);
  }

  @Test
  void aWriteThatOverlapsHidesNothing() {
    script.invoke(0, "write", "1").invoke(2, "write", "2").ok(0).ok(2).did(1, "read", "1");
    assertThat(leftOut(0)).isEmpty();
    Script late = new Script();
    late.did(0, "write", "1").invoke(2, "write", "2").did(1, "read", "1").ok(2);
    assertThat(leftOut(late, 0)).isEmpty();
    Script lost = new Script();
    lost.did(0, "write", "1").invoke(2, "write", "2").info(2).did(1, "read", "1");
    assertThat(leftOut(lost, 0)).isEmpty();
  }

  @Test
  void aReadThatEndedBeforeAWriteCannotHaveObservedIt() {
    script.did(1, "read", "1").did(0, "write", "1");
    assertThat(leftOut(1)).containsExactly(1);
    Script overlapping = new Script().invoke(1, "read", "null").did(0, "write", "1").ok(1, "1");
    assertThat(leftOut(overlapping, 1)).isEmpty();
  }

  @Test
  void aRefusalCouldHaveSeenAnyValue() {
    script.did(0, "write", "1").invoke(1, "cas", "[7,8]").fail(1, "compare-failed");
    assertThat(leftOut(0)).isEmpty();
    assertThat(leftOut(0, 1)).containsExactly(0, 1);
    Script hidden = new Script().did(0, "write", "1").did(0, "write", "2");
    hidden.invoke(1, "cas", "[7,8]").fail(1, "compare-failed");
    assertThat(leftOut(hidden, 0)).containsExactly(0);
  }

  @Test
  void aCompareAndSetThatChangedNothingMayGo() {
    script.did(0, "write", "1").did(1, "cas", "[1,1]").did(1, "read", "1");
    assertThat(leftOut(1)).containsExactly(1);
  }

  @Test
  void ofOtherObjectsOnlyWhatObserves() {
    script.did(0, "add", "1").did(0, "read", "1");
    RemovalAnalysis removal = new RemovalAnalysis(OneKey.encoded("counter", script));
    BitSet both = bits(0, 1);
    assertThat(removal.restrictToRemovable(both)).isTrue();
    assertThat(both.stream()).containsExactly(1);
  }

  @Test
  void aChainIsFollowedInOneRound() {
    script.did(0, "write", "0");
    for (int i = 0; i < 100; i++) {
      script.did(1, "cas", "[" + i + "," + (i + 1) + "]");
    }
    script.did(2, "read", "100");
    AtomicInteger rounds = new AtomicInteger();
    Limits limits = new Limits(3, 0, rounds::incrementAndGet);
    RemovalAnalysis removal = new RemovalAnalysis(OneKey.encoded(script).withLimits(limits));
    BitSet removed = new BitSet();
    removed.set(0, 101);
    assertThat(removal.restrictToRemovable(removed)).isTrue();
    assertThat(removed.isEmpty()).as("all led to what is read").isTrue();
    assertThat(rounds).as("and one to see that nothing changed").hasValue(2);
    removed.set(101);
    assertThat(removal.restrictToRemovable(removed)).as("out of time").isFalse();
  }

  @Test
  void removalPreservesLinearizability() {
    Model<?> model = OneKey.model("cas-register");
    Random random = new Random(1);
    int writes = 0;
    for (int i = 0; i < 10_000; i++) {
      List<TimedOperation> operations =
          Vocabulary.of(model.name()).history(model, random, 3 + random.nextInt(6), 4, 0, 0.15);
      Operations all = OperationEncoder.encode(model, operations);
      BitSet removed = new BitSet();
      IntStream.range(0, all.size()).filter(_ -> random.nextBoolean()).forEach(removed::set);
      assertThat(new RemovalAnalysis(all).restrictToRemovable(removed)).isTrue();
      writes += removed.stream().allMatch(all::isReadOnly) ? 0 : 1;
      List<TimedOperation> kept =
          IntStream.range(0, all.size())
              .filter(one -> !removed.get(one))
              .mapToObj(operations::get)
              .toList();
      assertThat(Permutations.anyFits(model, kept) || !Permutations.anyFits(model, operations))
          .as("%s without %s", operations, removed)
          .isTrue();
    }
    assertThat(writes).isGreaterThan(1_000);
  }

  private int[] leftOut(int... wanted) {
    return leftOut(script, wanted);
  }

  private static int[] leftOut(Script script, int... wanted) {
    BitSet removed = bits(wanted);
    RemovalAnalysis removal = new RemovalAnalysis(OneKey.encoded(script));
    assertThat(removal.restrictToRemovable(removed)).isTrue();
    return removed.stream().toArray();
  }

  private static BitSet bits(int... set) {
    BitSet bits = new BitSet();
    IntStream.of(set).forEach(bits::set);
    return bits;
  }
}
