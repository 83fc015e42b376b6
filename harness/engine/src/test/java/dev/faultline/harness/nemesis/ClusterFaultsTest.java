package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Faults of a user's own in virtual time, from the plan to the provider. */
class ClusterFaultsTest {

  private final VirtualScheduler loop = new VirtualScheduler();
  private final FakeCluster cluster = new FakeCluster(loop, 3);
  private final List<String> ledger = new ArrayList<>();
  private final List<String> troubles = new ArrayList<>();

  /** A fault that notes what is asked of it, and does as it is told. */
  private class Noted implements FaultProvider {

    final String name;
    final Reach reach;
    final List<String> acts = new ArrayList<>();
    final Set<String> inForce = new TreeSet<>();
    final Set<String> failing = new HashSet<>();
    boolean hasProbe = true;
    boolean mayCrashNodes;

    Noted(String name, Reach reach) {
      this.name = name;
      this.reach = reach;
    }

    private void act(String what, FaultedNode node) {
      acts.add(what + " " + node.name());
      if (failing.contains(what)) {
        throw new IllegalStateException("no permission to " + what);
      }
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public String description() {
      return "notes what is asked of it";
    }

    @Override
    public Reach reach() {
      return reach;
    }

    @Override
    public void begin(FaultedNode node) {
      act("begin", node);
      inForce.add(node.name());
      if (mayCrashNodes) {
        cluster.conditions.put(node.name(), NodeCondition.DOWN);
      }
    }

    @Override
    public void end(FaultedNode node) {
      act("end", node);
      inForce.remove(node.name());
    }

    @Override
    public void forceEnd(FaultedNode node) {
      act("mend", node);
      inForce.remove(node.name());
    }

    @Override
    public Optional<Boolean> hasEffect(FaultedNode node) {
      return hasProbe ? Optional.of(inForce.contains(node.name())) : Optional.empty();
    }

    @Override
    public boolean mayCrashNodes() {
      return mayCrashNodes;
    }

    @Override
    public List<String> endAfterCrash(FaultedNode node) {
      return List.of("mend", node.name() + " or so");
    }
  }

  /** The fake cluster, whose nodes a fault can reach. */
  private ManagedCluster managed() {
    return (ManagedCluster)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ManagedCluster.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "faultTarget" ->
                      CompletableFuture.completedFuture(faulted("" + arguments[0]));
                  case "setExitAllowed" -> CompletableFuture.completedFuture(null);
                  case "runBlocking" -> carriedOut((Callable<?>) arguments[0]);
                  case "maintain" ->
                      carriedOut(() -> {
                        ((Maintenance) arguments[0]).begin((FaultedNode) arguments[1]);
                        return true;
                      });
                  default -> method.invoke(cluster, arguments);
                });
  }

  private FaultedNode faulted(String node) {
    NodeAddresses addresses =
        new NodeAddresses(
            node,
            Loopback.at(1),
            Loopback.at(2),
            Loopback.at(3),
            Loopback.at(1),
            Map.of(),
            Optional.empty(),
            "/data");
    boolean runs = cluster.conditionNow(node) == NodeCondition.RUNNING;
    return new FaultedNode(addresses, Map.of(), runs, Optional.empty());
  }

  private static CompletableFuture<?> carriedOut(Callable<?> task) {
    try {
      return CompletableFuture.completedFuture(task.call());
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private PlanRunner runner(FaultProvider fault, FaultStep... steps) {
    return new PlanRunner(
        loop,
        cluster,
        new ClusterFaults(
            loop,
            managed(),
            Platform.PROCESS,
            SystemAdapter.describe(new RaftSystem()),
            List.of(fault),
            ledger::add),
        new FaultPlan(List.of(steps)),
        new FaultLog() {
          @Override
          public void started(FaultRecord unused) {}

          @Override
          public void stopped(FaultRecord unused) {}

          @Override
          public void nodeExited(String node) {
            troubles.add(node + " exited");
          }

          @Override
          public void reportProblem(String what) {
            troubles.add(what);
          }
        });
  }

  private List<FaultRecord> run(FaultProvider fault, FaultStep... steps) {
    CompletableFuture<List<FaultRecord>> result =
        runner(fault, steps).begin().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(5));
    assertThat(result).isCompleted();
    return result.join();
  }

  private static FaultStep step(String id, int at, int stay, Noted fault, String... nodes) {
    return step(
        id,
        at,
        stay,
        new Fault(
            new CustomFault(fault.name),
            nodes.length == 0 ? Target.ALL : Target.ONE,
            List.of(nodes)));
  }

  private static FaultStep step(String id, int at, int stay, Fault fault) {
    return new FaultStep(
        id, new Trigger.At(Duration.ofSeconds(at)), Duration.ofSeconds(stay), fault);
  }

  @Test
  void aMaintenanceOperationThatFailsIsNoTrouble() {
    Maintenance vacuum =
        new Maintenance() {
          @Override
          public String name() {
            return "vacuum";
          }

          @Override
          public String description() {
            return "has a different outcome on each node";
          }

          @Override
          public void begin(FaultedNode node) throws IOException {
            switch (node.name()) {
              case "n2" -> throw new RejectedException("not the leader");
              case "n3" -> throw new IOException("connection reset");
              default -> {}
            }
          }
        };
    FaultStep[] steps =
        cluster.nodes().stream()
            .map(node ->
                step(node, 1, 5, new Fault(new CustomFault("vacuum"), Target.ONE, List.of(node))))
            .toArray(FaultStep[]::new);
    assertThat(run(vacuum, steps))
        .extracting(record -> record.effect().label() + ": " + record.detail())
        .containsExactly(
            "effective: it finished",
            "skipped: not the leader",
            "effective: it did not finish: connection reset");
    assertThat(troubles).isEmpty();
  }

  @Test
  void aFaultIsSeenAndEndsAndTheLedgerKnowsHowUntilThen() {
    Noted fault = new Noted("frost", Reach.NODE);
    assertThat(run(fault, step("f1", 1, 3, fault, "n2")))
        .extracting(FaultRecord::effect)
        .containsExactly(Effect.EFFECTIVE);
    assertThat(fault.acts).containsExactly("begin n2", "end n2");
    String note = "own-fault frost n2 mend n2+or+so !";
    assertThat(ledger).containsExactly(note, "over " + note);
    assertThat(troubles).isEmpty();
  }

  @Test
  void stepsThatOverlapKeepItInForceUntilTheLastIsOver() {
    Noted fault = new Noted("frost", Reach.NODE);
    run(
        fault,
        step("f1", 1, 3, fault, "n2"),
        step("f2", 2, 5, fault, "n2"),
        step("f3", 3, 1, fault, "n1"));
    assertThat(fault.acts).containsExactly("begin n2", "begin n1", "end n1", "end n2");
  }

  @Test
  void aFaultOfTheClusterBeginsOnceThroughANodeThatRuns() {
    Noted fault = new Noted("frost", Reach.CLUSTER);
    cluster.conditions.put("n1", NodeCondition.DOWN);
    assertThat(run(fault, step("f1", 1, 3, fault)).getFirst().effect()).isEqualTo(Effect.EFFECTIVE);
    assertThat(fault.acts).containsExactly("begin n2", "end n2");
  }

  @Test
  void aFaultThatDoesNotBeginHadNoEffectAndSaysWhy() {
    Noted fault = new Noted("frost", Reach.NODE);
    fault.failing.add("begin");
    FaultRecord record = run(fault, step("f1", 1, 3, fault, "n2")).getFirst();
    assertThat(record.effect()).isEqualTo(Effect.INEFFECTIVE);
    assertThat(record.detail()).contains("the fault could not be started: no permission to begin");
    assertThat(fault.acts).containsExactly("begin n2", "end n2");
  }

  @Test
  void aProbeThatShowsNothingTellsOfAFaultWithoutEffect() {
    Noted fault =
        new Noted("frost", Reach.NODE) {
          @Override
          public Optional<Boolean> hasEffect(FaultedNode node) {
            return Optional.of(false);
          }
        };
    FaultRecord record = run(fault, step("f1", 1, 3, fault, "n2")).getFirst();
    assertThat(record.effect()).isEqualTo(Effect.INEFFECTIVE);
    assertThat(record.detail()).contains("its probe did not detect the fault");
  }

  @Test
  void withoutAProbeThatItBeganIsAllThatIsSaid() {
    Noted fault = new Noted("frost", Reach.NODE);
    fault.hasProbe = false;
    FaultRecord record = run(fault, step("f1", 1, 3, fault, "n2")).getFirst();
    assertThat(record.effect()).isEqualTo(Effect.EFFECTIVE);
    assertThat(record.detail()).contains("the fault started, but has no probe to verify it");
  }

  @Test
  void whatDoesNotEndIsMendedAndWhatCannotBeMendedStopsTheRun() {
    Noted fault = new Noted("frost", Reach.NODE);
    fault.failing.add("end");
    run(fault, step("f1", 1, 3, fault, "n2"));
    assertThat(fault.acts).containsExactly("begin n2", "end n2", "mend n2");
    assertThat(troubles).isEmpty();

    fault.failing.add("mend");
    PlanRunner runner = runner(fault, step("f1", 1, 3, fault, "n2"));
    var _ = runner.begin();
    loop.runFor(Duration.ofMinutes(1));
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(1));
    assertThat(healed).isCompleted();
    assertThat(runner.failedActions()).containsExactly("frost: no permission to mend");
  }

  @Test
  void aNodeThatIsDownWhenItsFaultIsOverIsRidOfItWhenItIsBack() {
    Noted fault = new Noted("frost", Reach.NODE);
    fault.hasProbe = false;
    fault.failing.add("end");
    PlanRunner runner =
        runner(
            fault,
            step("f1", 1, 3, fault, "n2"),
            step("f2", 2, 60, new Fault(StandardFault.KILL, Target.ONE, List.of("n2"))));
    var _ = runner.begin();
    loop.runFor(Duration.ofSeconds(20));
    assertThat(troubles).isEmpty();
    fault.failing.clear();
    CompletableFuture<List<String>> healed = runner.healAll().toCompletableFuture();
    loop.runFor(Duration.ofMinutes(1));
    assertThat(healed).isCompletedWithValue(List.of());
    assertThat(fault.inForce).isEmpty();
    assertThat(cluster.conditionNow("n2")).isEqualTo(NodeCondition.RUNNING);
  }

  @Test
  void aNodeThatEndsByItStaysDownUntilItIsOver() {
    Noted fault = new Noted("stop", Reach.NODE);
    fault.mayCrashNodes = true;
    PlanRunner runner =
        runner(
            fault,
            step("f1", 1, 10, fault, "n2"),
            step("f2", 3, 2, new Fault(StandardFault.KILL, Target.ALL, List.of())));
    var _ = runner.begin();
    loop.runFor(Duration.ofSeconds(8));
    assertThat(cluster.conditionNow("n1")).isEqualTo(NodeCondition.RUNNING);
    assertThat(cluster.conditionNow("n2")).isEqualTo(NodeCondition.DOWN);
    loop.runFor(Duration.ofSeconds(8));
    assertThat(cluster.conditionNow("n2")).isEqualTo(NodeCondition.RUNNING);
    assertThat(troubles).isEmpty();
  }
}
