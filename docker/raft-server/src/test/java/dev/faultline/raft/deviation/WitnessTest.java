package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.consensus.NodePolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For each deviation a scenario that is safe with the plain policy and shows the violation with the
 * deviation.
 */
class WitnessTest {

  static List<Witness> witnesses() {
    return Stream.of(
            ElectionWitnesses.ALL,
            MemberWitnesses.ALL,
            ReplicationWitnesses.ALL,
            StorageWitnesses.ALL,
            SnapshotWitnesses.ALL,
            ReadWitnesses.ALL,
            ClientWitnesses.ALL,
            ServiceWitnesses.ALL)
        .flatMap(List::stream)
        .toList();
  }

  @Test
  void everyDeviationHasOne() {
    assertThat(witnesses())
        .extracting(Witness::deviation)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(RaftDeviation.values())
                .filter(deviation -> !deviation.needsThreads())
                .map(Deviation::flag)
                .toList());
  }

  @ParameterizedTest
  @MethodSource("witnesses")
  void theCorrectServerPasses(Witness witness) {
    witness.scenario().accept(() -> NodePolicy.SOUND);
  }

  @ParameterizedTest
  @MethodSource("witnesses")
  void theDeviationBreaksIt(Witness witness) {
    NodePolicy deviation =
        Deviation.fromFlag(witness.deviation(), List.of(RaftDeviation.values())).orElseThrow();
    assertThatThrownBy(() -> witness.scenario().accept(() -> deviation))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(witness.broken());
  }
}
