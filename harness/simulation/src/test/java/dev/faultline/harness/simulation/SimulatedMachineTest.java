package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.SimulationLoop;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedMachine;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.ClientFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a machine does for the node that a user brings. */
class SimulatedMachineTest {

  private static final Duration A_WHILE = Duration.ofSeconds(1);

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<String> deaths = new ArrayList<>();
  private final Map<String, SimulatedMachine> machines = new HashMap<>();
  private final List<Heard> heard = new ArrayList<>();

  private record Heard(Object message, long atNanos) {}

  @Test
  void aNodeWaitsForItsDiskBeforeItSendsAndBeforeItHears() {
    SimulatedCluster cluster =
        start((machine, message) -> {
          heard.add(new Heard(message, machine.nowNanos()));
          if (message.equals("store")) {
            long before = machine.nowNanos();
            machine.journal().append("stored");
            machine.awaitDurable();
            assertThat(machine.nowNanos()).isGreaterThan(before);
            machine.send("n1", machine.nowNanos(), 1);
          }
        });
    machine("n1").send("n2", "store", 1);
    scheduler.runFor(A_WHILE);
    assertThat(heard).hasSize(2);
    assertThat(heard.getLast().atNanos()).isGreaterThan((Long) heard.getLast().message());
    cluster.kill("n2");
    assertThat(machine("n2").journal().entries()).containsExactly("stored");
  }

  @Test
  void aCrashTakesBackSomeEndOfWhatWasNotDurable() {
    SimulatedCluster cluster = start((_, _) -> {});
    List<Integer> survivors = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      int before = machine("n1").journal().entries().size();
      machine("n1").journal().append("first " + i);
      machine("n1").journal().append("second " + i);
      cluster.kill("n1");
      List<Object> after = machine("n1").journal().entries();
      survivors.add(after.size() - before);
      assertThat(after.subList(before, after.size()))
          .isEqualTo(List.of("first " + i, "second " + i).subList(0, after.size() - before));
    }
    assertThat(survivors).contains(0, 1, 2);
  }

  @Test
  void aNodeThatBreaksAPromiseEndsEvenIfItCatchesTheException() {
    start((machine, message) -> {
      try {
        machine.hold("a term has one leader", 1, message);
      } catch (InvariantViolationException _) {
        // As a library does that survives whatever its parts throw.
      }
    });
    machine("n1").send("n2", "n1", 1);
    scheduler.runFor(A_WHILE);
    assertThat(deaths).isEmpty();
    machine("n1").send("n2", "n3", 1);
    scheduler.runFor(A_WHILE);
    assertThat(deaths).hasSize(1).first().asString().startsWith("n2 a term has one leader");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeThatHangsIsReported(boolean sleeps) throws Exception {
    CountDownLatch tested = new CountDownLatch(1);
    AtomicReference<Thread> looping = new AtomicReference<>();
    SimulatedCluster cluster =
        start((machine, message) -> {
          if (message.equals("loop")) {
            looping.set(Thread.currentThread());
            while (tested.getCount() > 0) {
              if (sleeps) {
                await(tested);
              }
            }
            machine.send("n1", "late", 1);
          }
          heard.add(new Heard(message, machine.nowNanos()));
        });
    machine("n1").send("n2", "loop", 1);
    machine("n1").at(A_WHILE.toNanos(), () -> machine("n2").send("n1", "of the dead", 1));
    machine("n1").at(A_WHILE.toNanos(), () -> machine("n1").send("n1", "go on", 1));
    new SimulationLoop(scheduler, Duration.ofMillis(100), cluster::failHungNode)
        .runUntil(() -> !heard.isEmpty(), () -> false);
    tested.countDown();
    looping.get().join();
    scheduler.runFor(A_WHILE);
    assertThat(heard).extracting(Heard::message).containsExactly("go on");
    assertThat(deaths)
        .singleElement()
        .asString()
        .startsWith("n2 a node is done at some time with whatever it begins, but n2 never returns")
        .contains("the message loop of n1", "aNodeThatHangsIsReported");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aMonotonicClockGoesOnWhereItWasHoweverItsRateChanges() {
    SimulatedCluster cluster = start((_, _) -> {});
    List<Long> shown = new ArrayList<>();
    for (double rate : new double[] {2, 0.5, 1}) {
      cluster.setClock("n1", ClockState.runningAt(rate));
      shown.add(machine("n1").nowNanos());
      scheduler.runFor(A_WHILE);
    }
    shown.add(machine("n1").nowNanos());
    long second = A_WHILE.toNanos();
    assertThat(shown)
        .extracting(nanos -> nanos - shown.getFirst())
        .containsExactly(0L, 2 * second, second * 5 / 2, second * 7 / 2);
  }

  @Test
  void aTimerIsNeverEarlyByTheClockOfItsMachine() {
    SimulatedCluster cluster = start((_, _) -> {});
    long dueNanos = machine("n1").nowNanos() + A_WHILE.toNanos();
    List<Long> rung = new ArrayList<>();
    machine("n1").at(dueNanos, () -> rung.add(machine("n1").nowNanos()));
    cluster.setClock("n1", ClockState.runningAt(0.5));
    scheduler.runFor(A_WHILE);
    assertThat(rung).isEmpty();
    scheduler.runFor(A_WHILE);
    assertThat(rung).containsExactly(dueNanos);
  }

  @Test
  void onlyTheWallClockJumps() {
    SimulatedCluster cluster = start((_, _) -> {});
    long before = machine("n1").nowNanos();
    cluster.setClock("n1", ClockState.offsetBy(Duration.ofDays(-1)));
    assertThat(machine("n1").nowNanos()).isEqualTo(before);
    assertThat(machine("n1").wallNanos() - machine("n2").wallNanos())
        .isEqualTo(-Duration.ofDays(1).toNanos());
    cluster.setClock("n1", ClockState.NORMAL);
    assertThat(machine("n1").wallNanos()).isEqualTo(machine("n2").wallNanos());
  }

  private SimulatedMachine machine(String node) {
    return Objects.requireNonNull(machines.get(node));
  }

  private SimulatedCluster start(BiConsumer<SimulatedMachine, Object> onMessage) {
    SimulatedCluster cluster =
        new SimulatedCluster(
            new Hearing(onMessage),
            SystemOptions.STANDARD,
            List.of("n1", "n2"),
            scheduler,
            new SplittableRandom(1),
            SimulatorFaultRates.CALM,
            new ClusterEvents() {
              @Override
              public void exited(NodeExit exit) {
                deaths.add(exit.node() + " " + exit.reason());
              }

              @Override
              public void lost(String why) {}
            },
            NodeWatch.NONE);
    cluster.startAll();
    return cluster;
  }

  /** A system that does nothing but hear. */
  private final class Hearing implements SimulatedSystem {

    private final BiConsumer<SimulatedMachine, Object> onMessage;

    Hearing(BiConsumer<SimulatedMachine, Object> onMessage) {
      this.onMessage = onMessage;
    }

    @Override
    public String name() {
      return "hearing";
    }

    @Override
    public String description() {
      return "hears";
    }

    @Override
    public SimulatedNode simulate(SimulatedMachine machine, SystemOptions options) {
      machines.put(machine.node(), machine);
      return new SimulatedNode() {
        @Override
        public void receive(String peer, Object message) {
          onMessage.accept(machine, message);
        }

        @Override
        public NodeStatus status() {
          return new NodeStatus(machine.node(), null, 0, 0, 0);
        }
      };
    }

    @Override
    public ClientFactory simulatedClients(
        Map<String, SimulatedConnection> connections, Duration timeout) {
      throw new UnsupportedOperationException();
    }
  }
}
