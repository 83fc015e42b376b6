package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.results.FindingKinds;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What is made small shows the same bug, whatever goes wrong in its world and whoever watches. */
@Tag("scheduled")
class ShrunkWorldsTest {

  @ParameterizedTest
  @EnumSource(SimulatorFault.class)
  void aSmallRunShowsItsFindingInAWorldWith(SimulatorFault fault) throws Exception {
    String others =
        Arrays.stream(SimulatorFault.values())
            .filter(other -> other != fault)
            .map(SimulatorFault::label)
            .collect(Collectors.joining(","));
    boolean isAskedFor = SimulatorFault.OPT_IN.contains(fault);
    ShrunkRuns.Small small =
        ShrunkRuns.hunt(
            Map.of(
                "deviation",
                "half-quorum",
                "without",
                others,
                "with",
                isAskedFor ? fault.label() : ""),
            Duration.ofMillis(500),
            world -> isAskedFor || world.faults().containsKey(fault));
    SimulatedRun watched =
        ShrunkRuns.again(
            small.shown().candidate(),
            new NodeEventCollector(new RaftSystem().newNarrator().orElseThrow()));
    assertThat(FindingKinds.allIn(watched.results())).startsWith(small.found());
    assertThat(FindingKinds.allIn(watched.results()))
        .isEqualTo(FindingKinds.allIn(small.shown().results()));
    assertThat(watched.history().size()).isEqualTo(small.shown().history().size());
  }
}
