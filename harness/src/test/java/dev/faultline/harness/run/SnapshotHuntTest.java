package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.hunt.HuntedRun;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers that forget their log at once, so that whoever lags behind needs a snapshot. */
class SnapshotHuntTest {

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({
    "raft,  a follower took a snapshot in place of its log",
    "paxos, a node took a snapshot in place of slots that it had missed"
  })
  void aLaggingNodeCatchesUpFromASnapshot(String system, String moment) throws Exception {
    List<HuntedRun> runs =
        ShortHunt.of(
            8,
            Map.of(
                "system", system,
                "arguments", "--snapshot-count 10 --snapshot-catchup-entries 0",
                "faults", "partition,kill",
                "duration", "10s"));

    assertThat(runs)
        .allSatisfy(run -> assertThat(run.run().foundNothing()).as(run.summary()).isTrue())
        .anySatisfy(run -> assertThat(run.run().coveragePoints()).containsKey(moment));
  }
}
