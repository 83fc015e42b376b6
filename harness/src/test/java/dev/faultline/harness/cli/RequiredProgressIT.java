package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that never reconnect lose their quorum, until a later fault restarts the whole cluster. */
@Tag("nightly")
@Tag("deterministic")
class RequiredProgressIT {
  private static final String PLAN =
      """
      {"version": 1, "steps": [
        {"id": "first", "at": "2s", "for": "200ms", "fault": "kill:one", "nodes": ["n1"]},
        {"id": "second", "at": "3s", "for": "200ms", "fault": "kill:one", "nodes": ["n2"]},
        {"id": "repair", "at": "7s", "for": "500ms", "fault": "kill:all"}]}\
      """;

  @TempDir Path directory;

  @Test
  void stalledMajorityIsReportedBeforeTheNextFault() throws Exception {
    String screen =
        HarnessProcess.toItsEnd(
                List.of(
                    "run",
                    "--system=raft-server",
                    "--deviation=dial-once",
                    "--cluster=simulated",
                    "--nodes=3",
                    "--seed=1",
                    "--rate=20",
                    "--duration=9s",
                    "--recovery=5s",
                    "--without=power-loss,loss,delay,stall",
                    "--require-progress",
                    "--plan=" + PLAN,
                    "--out=" + directory))
            .screen();

    assertThat(screen).containsPattern("(?m)^INVALID");
    assertThat(directory.resolve("latest/results.json")).content().contains("stalled-majority");
  }
}
