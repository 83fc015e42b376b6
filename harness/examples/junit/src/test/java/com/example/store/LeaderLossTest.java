package com.example.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.faultline.junit.ChaosTest;
import dev.faultline.junit.Report;
import java.time.Duration;

class LeaderLossTest {

  /** Simulates the bundled Raft server. A minute of virtual time takes a few seconds. */
  @ChaosTest(
      system = "raft",
      cluster = "simulated",
      faults = {"partition:isolate-leader", "kill:leader"},
      runs = 3)
  void raftRecoversFromTheLossOfItsLeader(Report report) {
    Duration recovery = report.recovery().orElseThrow();
    assertTrue(recovery.toSeconds() < 10, () -> "it took " + recovery);
  }
}
