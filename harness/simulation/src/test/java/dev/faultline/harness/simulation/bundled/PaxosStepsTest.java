package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.harness.system.NodeEvent;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PaxosStepsTest {

  private static final LogEntry ONE = new LogEntry(7, 3, "n1/1/1", "k", "1");
  private static final LogEntry TWO = new LogEntry(7, 9, "n2/1/1", "k", "2");

  private static final About SLOT_7 = About.NOTHING.withEntries(7);

  private static List<String> steps(About about, NodeEvent... events) {
    Finding finding =
        new Finding(Finding.Severity.VIOLATION, "it is so", null, List.of(0), List.of());
    return new PaxosSteps(new LogSubject(finding.with(about), List.of(0), Set.of()))
        .buildSteps(List.of(events)).stream()
            .map(step -> step.importance() + " " + step.text())
            .toList();
  }

  @Test
  void showsHowTwoValuesWereProposedForASlot() {
    assertThat(
            steps(
                SLOT_7,
                new PaxosEvent.Proposed(1, "n1", 3, ONE),
                new PaxosEvent.Accepted(2, "n3", 3, 7),
                new IncarnationEvent.Applied(3, "n1", ONE, false),
                new PaxosEvent.SentPrepare(4, "n2", 9, 7),
                new PaxosEvent.Promised(5, "n3", 9, "n2", List.of(new PaxosEvent.Proposal(3, ONE))),
                new PaxosEvent.Proposed(6, "n2", 9, TWO)))
        .containsExactly(
            "ESSENTIAL n1 started proposing at ballot 3, without a promise from any other node",
            "BACKGROUND n1 proposed k = 1 for slot 7",
            "BACKGROUND n1 applied k = 1 for slot 7, which n3 had accepted",
            "BACKGROUND n2 sent Prepare with ballot 9 for slots 7 and up",
            "BACKGROUND n3 sent n2 a Promise for ballot 9, reporting that it had accepted k = 1 for slot 7 at ballot 3",
            "TURNING_POINT n2 started proposing at ballot 9, with promises from n3",
            "ESSENTIAL n2 proposed k = 2 for slot 7 at ballot 9, although n1 had proposed k = 1 at ballot 3");
  }

  @Test
  void howTheNumbersOfABrokenWordWerePromisedIsProof() {
    NodeEvent first = new PaxosEvent.SentPrepare(1, "n1", 3, 7);
    NodeEvent second = new PaxosEvent.SentPrepare(2, "n2", 9, 7);
    NodeEvent promised = new PaxosEvent.Promised(2, "n3", 9, "n2", List.of());
    assertThat(
            steps(
                About.NOTHING,
                first,
                new PaxosEvent.Proposed(1, "n1", 3, ONE),
                second,
                promised,
                new NodeEvent.Started(4, "n3", 2, false),
                RaftStepsTest.found(ServerInvariant.PROMISE_KEPT, first, second, promised)))
        .containsExactly(
            "ESSENTIAL n1 sent Prepare with ballot 3 for slots 7 and up",
            "ESSENTIAL n1 started proposing at ballot 3, without a promise from any other node",
            "ESSENTIAL n2 sent Prepare with ballot 9 for slots 7 and up",
            "ESSENTIAL n3 sent n2 a Promise for ballot 9",
            "TURNING_POINT n3 restarted after a power loss");
  }

  @Test
  void showsTheAcceptedValuesThatAPromiseOmits() {
    assertThat(
            steps(
                SLOT_7,
                new PaxosEvent.Promised(1, "n3", 3, "n1", List.of()),
                new PaxosEvent.Proposed(2, "n1", 3, ONE),
                new PaxosEvent.Accepted(3, "n3", 3, 7),
                new PaxosEvent.SentPrepare(4, "n2", 9, 7),
                new PaxosEvent.Promised(5, "n3", 9, "n2", List.of())))
        .last()
        .isEqualTo(
            "ESSENTIAL n3 sent n2 a Promise for ballot 9 without reporting that it had accepted k = 1 for slot 7");
  }

  @Test
  void showsTheReadThatMissesAChosenValue() {
    assertThat(
            steps(
                SLOT_7,
                new IncarnationEvent.Applied(1, "n1", ONE, false),
                new PaxosEvent.AllowedRead(2, "n2", "n3", 7),
                new PaxosEvent.AllowedRead(3, "n2", "n3", 6)))
        .containsExactly(
            "BACKGROUND n1 applied k = 1 for slot 7",
            "ESSENTIAL n2 let n3 serve a read at slot 6, although k = 1 for slot 7 had been chosen");
  }
}
