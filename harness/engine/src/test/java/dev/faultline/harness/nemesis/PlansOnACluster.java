package dev.faultline.harness.nemesis;

import static dev.faultline.nemeses.fault.StandardFault.DISCONNECT;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.MEMBER;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.Delay;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;

/** Runs plans on a cluster that only pretends, and writes down when what is told. */
abstract class PlansOnACluster {

  VirtualScheduler loop;
  FakeCluster cluster;
  List<String> story;
  final Map<String, List<String>> actsBefore = new HashMap<>();

  @BeforeEach
  void createACluster() {
    loop = new VirtualScheduler();
    cluster = new FakeCluster(loop, 5);
    story = new ArrayList<>();
  }

  private final class Story implements FaultLog {
    private void tell(String what) {
      story.add(loop.nowNanos() / 1_000_000 + " " + what);
    }

    @Override
    public void started(FaultRecord fault) {
      actsBefore.put(fault.id(), List.copyOf(cluster.acts));
      tell("start " + fault.id() + " " + fault.targets() + " " + fault.effect().label());
    }

    @Override
    public void stopped(FaultRecord fault) {
      tell("stop " + fault.id() + " " + fault.targets() + " " + fault.effect().label());
    }

    @Override
    public void nodeExited(String node) {
      tell("exited " + node);
    }

    @Override
    public void reportProblem(String what) {
      tell("trouble " + what);
    }

    @Override
    public void healed(String id) {
      tell("healed " + id);
    }
  }

  PlanRunner runner(FaultStep... steps) {
    return runner(RestartSettings.DEFAULT, steps);
  }

  PlanRunner runner(RestartSettings settings, FaultStep... steps) {
    return new PlanRunner(
        loop, cluster, CustomFaults.NONE, new FaultPlan(List.of(steps)), new Story(), settings);
  }

  List<FaultRecord> run(FaultStep... steps) {
    return result(runner(steps));
  }

  List<FaultRecord> result(PlanRunner runner) {
    CompletableFuture<List<FaultRecord>> result = runner.begin().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(5));
    assertThat(result).isCompleted();
    return result.join();
  }

  static FaultStep at(String id, int seconds, int duration, Fault fault) {
    return new FaultStep(
        id, new Trigger.At(Duration.ofSeconds(seconds)), Duration.ofSeconds(duration), fault);
  }

  static FaultStep after(String id, Trigger.Event event, int duration, Fault fault) {
    return new FaultStep(
        id, new Trigger.After(event, Duration.ofMillis(2)), Duration.ofSeconds(duration), fault);
  }

  static Fault kill(String... nodes) {
    return new Fault(KILL, nodes.length == 1 ? Target.ONE : Target.MINORITY, List.of(nodes));
  }

  static Fault pause(String node) {
    return new Fault(PAUSE, Target.ONE, List.of(node));
  }

  static Fault replace(String... nodes) {
    return new Fault(MEMBER, nodes.length == 1 ? Target.ONE : Target.MINORITY, List.of(nodes));
  }

  static Fault disconnect(String node) {
    return new Fault(DISCONNECT, Target.ONE, List.of(node));
  }

  static Fault isolate(String node) {
    return new Fault(StandardFault.PARTITION, PartitionShape.ISOLATE_ONE, List.of(node));
  }

  static Fault slow() {
    return new Fault(
        new Delay(Duration.ofMillis(100), Duration.ofMillis(20)), Target.ALL, List.of(), "");
  }

  void assertAllIsWell() {
    assertThat(cluster.links).isEmpty();
    assertThat(cluster.conditions.values()).containsOnly(NodeCondition.RUNNING);
    assertThat(cluster.unplugged).isEmpty();
  }
}
