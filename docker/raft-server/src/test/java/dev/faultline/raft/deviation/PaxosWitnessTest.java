package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.multipaxos.MultiPaxosMessage.Accept;
import dev.faultline.raft.multipaxos.PaxosGroup;
import dev.faultline.raft.multipaxos.PaxosPolicy;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For each deviation of Paxos a scenario that is safe with the plain policy and shows the violation
 * with the deviation.
 */
class PaxosWitnessTest {

  /**
   * A scenario among three nodes.
   *
   * @param broken part of what it fails with
   */
  record PaxosWitness(String deviation, String broken, Consumer<PaxosGroup> scenario) {
    @Override
    public String toString() {
      return deviation;
    }

    void play(PaxosPolicy policy) {
      scenario.accept(new PaxosGroup(3, policy));
    }
  }

  static List<PaxosWitness> witnesses() {
    return List.of(
        new PaxosWitness(
            "forget-promise", "two values in slot 2", group -> lateRequest(group, true)),
        new PaxosWitness(
            "colliding-numbers", "two values in slot 2", PaxosWitnessTest::twoProposers),
        new PaxosWitness("propose-own-value", "two values in slot 2", PaxosWitnessTest::successor),
        new PaxosWitness("read-unfinished", "stale read", PaxosWitnessTest::readAtSuccessor),
        new PaxosWitness(
            "accept-below-promise", "two values in slot 2", group -> lateRequest(group, false)));
  }

  /** A request of n1 reaches a node after that has promised another one a higher number. */
  private static void lateRequest(PaxosGroup group, boolean restart) {
    group.pass(1_500);
    group.lose(letter -> letter.message() instanceof Accept);
    group.node(1).propose("x");
    group.deliver();
    group.node(1).pause();
    group.isolate(group.node(1));
    group.pass(3_000);
    PaxosGroup.Server successor = group.leader();
    PaxosGroup.Server third = group.node(successor == group.node(2) ? 3 : 2);
    if (restart) {
      third.restart();
    }
    group.lose(letter -> letter.from().equals(group.node(1).name()));
    group.arriveLate(letter ->
        letter.to().equals(third.name())
            && letter.message() instanceof Accept accept
            && accept.entries().size() == 1);
    successor.propose("y");
    group.deliver();
    assertThat(group.applied()).contains("y");
  }

  /** n2 and n3 do not hear of each other, and n1 listens to both. */
  private static void twoProposers(PaxosGroup group) {
    group.lose(letter -> !letter.from().name().equals("n1") && !letter.to().name().equals("n1"));
    group.node(2).campaign();
    group.node(3).campaign();
    group.deliver();
    group.node(2).propose("x");
    group.deliver();
    group.node(3).propose("y");
    group.deliver();
    group.heal();
    group.pass(3_000);
    assertThat(group.applied()).contains("x", "y");
  }

  /** n1 has had x chosen with the help of n2, and nobody else knows that it is chosen. */
  private static void chosenAndUnknown(PaxosGroup group) {
    group.pass(1_500);
    group.lose(letter ->
        letter.message() instanceof Accept accept
            && (accept.learnt() > 1 || letter.to().name().equals("n3")));
    group.node(1).propose("x");
    group.deliver();
    assertThat(group.applied()).containsExactly("-", "x");
  }

  private static void successor(PaxosGroup group) {
    chosenAndUnknown(group);
    group.isolate(group.node(1));
    group.pass(3_000);
    assertThat(group.leader().appliedSlots()).isEqualTo(2);
  }

  private static void readAtSuccessor(PaxosGroup group) {
    chosenAndUnknown(group);
    group.lose(letter ->
        letter.from().name().equals("n1")
            || letter.to().name().equals("n1")
            || (letter.message() instanceof Accept accept && !accept.entries().isEmpty()));
    group.pass(2_500);
    PaxosGroup.Server successor = group.leader();
    successor.read(1);
    group.pass(200);
    assertThat(successor.answered(1).orElse(2L)).as("stale read").isEqualTo(2);
    group.heal();
    group.pass(500);
    assertThat(successor.answered(1)).as("stale read").contains(2L);
  }

  @Test
  void everyDeviationHasOne() {
    assertThat(witnesses())
        .extracting(PaxosWitness::deviation)
        .containsExactlyElementsOf(
            Stream.of(PaxosDeviation.values()).map(Deviation::flag).toList());
  }

  @ParameterizedTest
  @MethodSource("witnesses")
  void theCorrectServerPasses(PaxosWitness witness) {
    witness.play(PaxosPolicy.SOUND);
  }

  @ParameterizedTest
  @MethodSource("witnesses")
  void theDeviationBreaksIt(PaxosWitness witness) {
    PaxosPolicy deviation =
        Deviation.fromFlag(witness.deviation(), List.of(PaxosDeviation.values())).orElseThrow();
    assertThatThrownBy(() -> witness.play(deviation))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(witness.broken());
  }
}
