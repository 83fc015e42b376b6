package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultCoverageTest {

  private static final String SERVICES =
      """
      {"time":0,"process":"nemesis","type":"info","f":"supporting-services","value":["keys","client"]}
      """;

  @TempDir Path scratch;

  @Test
  void nodesWithoutAnEffectiveFaultAndSupportingServicesAreNamed() {
    assertThat(
            FaultCoverage.describeGaps(
                List.of("n1", "n3", "n4"), Runs.history(scratch, SERVICES + Runs.STALE_READ)))
        .contains("n1, n3; services that are not nodes (see --services): keys, client");
  }

  @Test
  void nothingIsNamedIfEveryNodeWasHitOrTheRunHadNoFaults() {
    assertThat(FaultCoverage.describeGaps(List.of("n4"), Runs.history(scratch, Runs.STALE_READ)))
        .isEmpty();
    assertThat(FaultCoverage.describeGaps(List.of("n1"), Runs.history(scratch, SERVICES)))
        .isEmpty();
  }

  @Test
  void aStepWhoseEventNeverOccurredIsNamed() {
    String skipped =
        """
        {"time":0,"process":"nemesis","type":"info","f":"stop","value":{"id":"s2","fault":"kill","targets":[],"effect":"skipped","seen":"the event 'elected' did not occur"}}
        """;

    assertThat(
            FaultCoverage.describeGaps(
                List.of("n4"), Runs.history(scratch, skipped + Runs.STALE_READ)))
        .contains("1 fault did not start (s2: the event 'elected' did not occur)");
  }

  @Test
  void aBackgroundPowerLossHitsItsNode() {
    String powerLoss =
        """
        {"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"power-failed","nodes":["n1"]}}
        """;

    assertThat(
            FaultCoverage.describeGaps(
                List.of("n1", "n3"), Runs.history(scratch, powerLoss + Runs.STALE_READ)))
        .contains("n3");
  }
}
