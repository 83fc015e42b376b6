package dev.faultline.raft.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.paxos.Participant.Acceptor;
import dev.faultline.raft.paxos.Participant.Letter;
import dev.faultline.raft.paxos.PaxosMessage.Accept;
import dev.faultline.raft.paxos.PaxosMessage.Accepted;
import dev.faultline.raft.paxos.PaxosMessage.Prepare;
import dev.faultline.raft.paxos.PaxosMessage.Promise;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OneValueTest {

  private static final int SEEDS = 2_000;
  private static final PaxosRules RULES = new PaxosRules() {};
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Configuration THREE = new Configuration(List.of(N1, N2, N3));

  @Tag("nightly")
  @Test
  void everyScheduleChoosesExactlyOneValue() {
    Set<String> chosen = new HashSet<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      try {
        chosen.add(new RandomSchedule(seed, RULES).run());
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    // Schedules in which always the same node wins would show little.
    assertThat(chosen).hasSize(5);
  }

  /** Rules of which one is broken. */
  record Broken(String name, PaxosRules rules) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** Every rule is needed: what shows that the schedules above could have failed. */
  static List<Broken> brokenRules() {
    return List.of(
        new Broken(
            "numbers that others use too",
            new PaxosRules() {
              @Override
              public long nextNumber(long highest, int proposer, int proposers) {
                return highest + 1;
              }
            }),
        new Broken(
            "a promise that a restart forgets",
            new PaxosRules() {
              @Override
              public long recoveredPromise(long durable) {
                return 0;
              }
            }),
        new Broken(
            "a promise below an earlier one",
            new PaxosRules() {
              @Override
              public boolean promises(long number, long promised) {
                return true;
              }
            }),
        new Broken(
            "an acceptance below the promise",
            new PaxosRules() {
              @Override
              public boolean accepts(long number, long promised) {
                return true;
              }
            }),
        new Broken(
            "a proposer that has its own way",
            new PaxosRules() {
              @Override
              public <V> V valueToPropose(List<Proposal<V>> accepted, V own) {
                return own;
              }
            }));
  }

  @ParameterizedTest
  @MethodSource("brokenRules")
  void withoutARuleTwoValuesAreChosen(Broken broken) {
    assertThatThrownBy(() -> runAll(broken.rules()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("chosen");
  }

  private static void runAll(PaxosRules rules) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      new RandomSchedule(seed, rules).run();
    }
  }

  /** The example of the package's page. */
  @Test
  void aProposerFinishesWhatACrashedOneBegan() {
    var n1 = new Participant<>(N1, THREE, new Acceptor<>(0, null), "tea", RULES);
    var n2 = new Participant<>(N2, THREE, new Acceptor<>(0, null), "water", RULES);
    var n3 = new Participant<>(N3, THREE, new Acceptor<>(0, null), "coffee", RULES);

    assertThat(n1.propose()).extracting(Letter::message).containsOnly(new Prepare<>(3));
    n1.receive(N1, only(n1.receive(N1, new Prepare<>(3))));
    List<Letter<String>> tea = n1.receive(N2, only(n2.receive(N1, new Prepare<>(3))));
    assertThat(tea)
        .extracting(Letter::message)
        .containsOnly(new Accept<>(new Proposal<>(3, "tea")));
    assertThat(n2.receive(N1, tea.getFirst().message()))
        .extracting(Letter::message)
        .containsOnly(new Accepted<>(new Proposal<>(3, "tea")));

    assertThat(n3.propose()).extracting(Letter::message).containsOnly(new Prepare<>(5));
    PaxosMessage<String> told = only(n2.receive(N3, new Prepare<>(5)));
    assertThat(told).isEqualTo(new Promise<>(new Acceptor<>(5, new Proposal<>(3, "tea"))));
    n3.receive(N2, told);
    List<Letter<String>> again = n3.receive(N3, only(n3.receive(N3, new Prepare<>(5))));
    assertThat(again)
        .extracting(Letter::message)
        .containsOnly(new Accept<>(new Proposal<>(5, "tea")));

    var late = new Participant<>(N1, THREE, n1.acceptor(), "tea", RULES);
    assertThat(late.acceptor().promised()).isEqualTo(3);
    for (NodeId acceptor : List.of(N2, N3)) {
      late.receive(acceptor, new Accepted<>(new Proposal<>(5, "tea")));
    }
    assertThat(late.chosen()).contains("tea");
  }

  private static PaxosMessage<String> only(List<Letter<String>> letters) {
    assertThat(letters).hasSize(1);
    return letters.getFirst().message();
  }
}
