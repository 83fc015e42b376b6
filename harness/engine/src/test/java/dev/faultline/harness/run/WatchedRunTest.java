package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.bundled.IncarnationEvent;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes that are watched do what they would have done. */
@Tag("scheduled")
class WatchedRunTest {

  @ParameterizedTest
  @EnumSource(SimulatorFault.class)
  void observingDoesNotChangeARunWith(SimulatorFault fault) throws Exception {
    for (String system : List.of("raft", "paxos")) {
      List<NodeEvent> events = new ArrayList<>();
      assertThat(history(system, fault, events::add))
          .isEqualTo(history(system, fault, NodeWatch.NONE));
      assertThat(events.stream().filter(IncarnationEvent.Applied.class::isInstance)).isNotEmpty();
      assertThat(
              events.stream()
                  .filter(event ->
                      event instanceof IncarnationEvent.ServedRead read && !read.confirmed()))
          .isEmpty();
    }
  }

  private static List<Event> history(String system, SimulatorFault only, NodeWatch watch)
      throws Exception {
    String others =
        Arrays.stream(SimulatorFault.values())
            .filter(fault -> fault != only)
            .map(SimulatorFault::label)
            .collect(Collectors.joining(","));
    Map<ScenarioKey<?>, String> options = new HashMap<>();
    Map.of("cluster", "simulated", "system", system, "duration", "5s", "without", others)
        .forEach((key, value) -> options.put(Scenario.key(key).orElseThrow(), value));
    options.put(Scenario.SEED, "1");
    Scenario scenario = Scenario.resolve(GivenOptions.ofOptions(options));
    try (RunSetup preparation = RunSetup.of(scenario)) {
      SimulatedRun run = SimulatedRun.of(preparation.request().with(watch));
      return IntStream.range(0, run.history().size()).mapToObj(run.history()::event).toList();
    }
  }
}
