package dev.faultline.examples.microraft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.story.MachineNarrator;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.Narrator;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.harness.system.StorySubject;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.workloads.client.ClientFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A plugin adds its own events to stories, through the interface that the bundled server uses. */
class PluginStoryTest {

  record Announced(long nanos, String node) implements NodeEvent {}

  /** MicroRaft, whose node n2 reports an event and then crashes. */
  public static final class NarratedSystem implements SimulatedSystem {
    private final MicroRaftSystem delegate = new MicroRaftSystem();

    @Override
    public String name() {
      return "narrated";
    }

    @Override
    public String description() {
      return "MicroRaft with a narrator";
    }

    @Override
    public SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) {
      if (machine.node().equals("n2")) {
        machine.at(
            machine.nowNanos() + Duration.ofSeconds(8).toNanos(),
            () -> {
              machine.report(() -> new Announced(machine.trueTimeNanos(), machine.node()));
              throw new IllegalStateException("as announced");
            });
      }
      return delegate.simulate(machine, options);
    }

    @Override
    public ClientFactory simulatedClients(
        Map<String, SimulatedConnection> connections, Duration timeout) {
      return delegate.simulatedClients(connections, timeout);
    }

    @Override
    public Optional<Narrator> newNarrator() {
      return Optional.of(
          new MachineNarrator() {
            @Override
            protected Optional<StoryStep> describe(NodeEvent event, StorySubject subject) {
              return event instanceof Announced
                  ? Optional.of(StoryStep.of(event, Importance.ESSENTIAL, "announces its crash"))
                  : Optional.empty();
            }
          });
    }
  }

  @Tag("nightly")
  @Test
  void aStoryHasTheStepsOfThePluginAndOfTheMachines() throws Exception {
    GivenOptions options =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, NarratedSystem.class.getName())
            .with(ClusterSettings.CLUSTER, "simulated")
            .with(FaultSettings.FAULTS, "none")
            .with(LoadSettings.RATE, "5")
            .with(LoadSettings.DURATION, "10s")
            .with(Scenario.SEED, "1");
    try (RunSetup setup = RunSetup.of(Scenario.resolve(options))) {
      NodeEventCollector nodes = NodeEventCollector.of(setup.request());
      SimulatedRun run = SimulatedRun.of(setup.request().with(nodes));

      List<StoryStep> story = Story.of(run.history(), run.results(), nodes);

      assertThat(story)
          .extracting(StoryStep::text)
          .satisfiesExactly(
              text -> assertThat(text).isEqualTo("n2 announces its crash"),
              text -> assertThat(text).startsWith("n2 threw IllegalStateException in "),
              text -> assertThat(text).startsWith("=> n2 crashed"));
      assertThat(story).extracting(StoryStep::nanos).containsOnly(story.getLast().nanos());
    }
  }
}
