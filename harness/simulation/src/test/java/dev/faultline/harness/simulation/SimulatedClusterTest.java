package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bundled server on machines that are made up. */
class SimulatedClusterTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<NodeExit> exits = new ArrayList<>();
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          new RaftSystem(),
          new SystemOptions(
              Optional.empty(),
              Duration.ofMillis(100),
              Duration.ofSeconds(1),
              Optional.empty(),
              Optional.empty(),
              List.of()),
          NODES,
          scheduler,
          new SplittableRandom(1),
          SimulatorFaultRates.CALM,
          new ClusterEvents() {
            @Override
            public void exited(NodeExit exit) {
              exits.add(exit);
            }

            @Override
            public void lost(String why) {}
          },
          NodeWatch.NONE);

  @BeforeEach
  void startAndElect() {
    cluster.startAll();
    scheduler.runFor(Duration.ofSeconds(5));
  }

  @Test
  void aWriteThroughOneNodeIsReadThroughAnother() {
    assertThat(invoke("n1", new Operation.Write("k", 7))).isInstanceOf(Outcome.Ok.class);
    assertThat(invoke("n3", new Operation.Read("k")))
        .isInstanceOfSatisfying(
            Outcome.Ok.class, ok -> assertThat(ok.value()).isEqualTo(Json.of(7)));
  }

  @Test
  void aPowerCutOfAllNodesLosesNoAcknowledgedWrite() {
    invoke("n1", new Operation.Write("k", 7));
    NODES.forEach(cluster::kill);
    NODES.forEach(cluster::start);
    scheduler.runFor(Duration.ofSeconds(5));
    assertThat(invoke("n2", new Operation.Read("k")))
        .isInstanceOfSatisfying(
            Outcome.Ok.class, ok -> assertThat(ok.value()).isEqualTo(Json.of(7)));
    assertThat(exits).isEmpty();
  }

  @Tag("nightly")
  @Test
  void newMembersInPlaceOfAllHaveEveryWrite() {
    invoke("n1", new Operation.Write("k", 7));
    for (String node : NODES) {
      CompletionStage<Void> left = cluster.leave(node);
      scheduler.runFor(Duration.ofSeconds(10));
      assertThat(left).isCompleted();
      CompletionStage<NodeCondition> condition = cluster.condition(node);
      scheduler.runFor(PATIENCE);
      assertThat(condition).isCompletedWithValue(NodeCondition.ABSENT);
      CompletionStage<Void> joined = cluster.join(node);
      scheduler.runFor(Duration.ofSeconds(10));
      assertThat(joined).isCompleted();
      assertThat(join(cluster.condition(node))).isEqualTo(NodeCondition.RUNNING);
    }
    assertThat(invoke("n2", new Operation.Read("k")))
        .isInstanceOfSatisfying(
            Outcome.Ok.class, ok -> assertThat(ok.value()).isEqualTo(Json.of(7)));
    assertThat(exits).isEmpty();
  }

  @Test
  void aNodeThatIsDownRefusesAndAPausedOneIsSilent() {
    cluster.kill("n1");
    assertThat(invoke("n1", new Operation.Write("k", 1)))
        .isInstanceOfSatisfying(
            Outcome.Fail.class, fail -> assertThat(fail.error().code()).isEqualTo("not-connected"));
    cluster.pause("n2");
    assertThat(invoke("n2", new Operation.Write("k", 2)))
        .isInstanceOfSatisfying(
            Outcome.Info.class, info -> assertThat(info.error().code()).isEqualTo("timeout"));
    assertThat(join(cluster.condition("n2"))).isEqualTo(NodeCondition.PAUSED);
  }

  @Test
  void theOthersElectWhenALeaderIsCutOff() {
    String leader = leaderSeenBy("n1");
    Map<Link, LinkState> cut = new HashMap<>();
    for (String node : NODES) {
      if (!node.equals(leader)) {
        cut.put(new Link(leader, node), LinkState.CUT);
        cut.put(new Link(node, leader), LinkState.CUT);
      }
    }
    cluster.shapeLinks(cut);
    scheduler.runFor(Duration.ofSeconds(5));
    String other = NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    assertThat(leaderSeenBy(other)).isNotEqualTo(leader);
    CompletionStage<Long> probe = cluster.probe(new Link(leader, other), 0);
    scheduler.runFor(PATIENCE);
    assertThat(probe.toCompletableFuture()).isNotDone();
  }

  @Test
  void aSlowLinkShowsInItsProbe() {
    cluster.shapeLinks(
        Map.of(new Link("n1", "n2"), LinkState.slow(Duration.ofMillis(80), Duration.ZERO)));
    assertThat(join(cluster.probe(new Link("n1", "n2"), 0))).isGreaterThan(80_000_000L);
    assertThat(join(cluster.probe(new Link("n2", "n1"), 0))).isLessThan(80_000_000L);
  }

  @Test
  void aNodeOfAnotherMachineIsNoNode() {
    assertThatThrownBy(() -> cluster.kill("n9")).hasMessage("n9");
  }

  private String leaderSeenBy(String node) {
    NodeStatus status = join(cluster.status(node));
    return Optional.ofNullable(status.leader()).orElseThrow();
  }

  private Outcome invoke(String node, Operation operation) {
    try (var clients = new RaftSystem().clientsOf(cluster.clientEndpoints(), PATIENCE)) {
      Client client = join(clients.open(node));
      return join(client.invoke(operation));
    }
  }

  private <T> T join(CompletionStage<T> stage) {
    while (!stage.toCompletableFuture().isDone()) {
      assertThat(scheduler.runNext()).isTrue();
    }
    return stage.toCompletableFuture().join();
  }
}
