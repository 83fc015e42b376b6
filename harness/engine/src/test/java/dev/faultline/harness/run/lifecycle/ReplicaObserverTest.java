package dev.faultline.harness.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.replicas.ReplicaChecker;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs of a system file against nodes in memory, of which n3 hangs until it is restarted. */
@Tag("nightly")
class ReplicaObserverTest {

  private static final String STATUS = "  status: {request: GET /s, applied: /a}\n";

  @TempDir Path directory;

  private final VirtualEnvironment environment =
      new VirtualEnvironment((_, _) -> {
        throw new AssertionError("its cluster is up");
      });
  private final Registers registers = new Registers();
  private boolean reportsPosition;
  private long writes;
  private long hangsAt = 5;
  private int kills;
  private boolean failsReplicaReads;
  private boolean servesReadsItself;
  private List<String> hanging = List.of("n3");

  @ParameterizedTest
  @ValueSource(strings = {"", STATUS, STATUS + "replication: asynchronous"})
  void aFinalRestartDoesNotHideAStuckFollower(String keys) throws IOException {
    assertThat(run(keys, true).summary()).startsWith("Stuck replica: n3 stayed at position 5");
    assertThat(kills).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", STATUS})
  void nodesThatHaveCaughtUpAreRestarted(String keys) throws IOException {
    hangsAt = Long.MAX_VALUE;

    assertThat(run(keys, true).verdict().word()).isEqualTo("VALID");
    assertThat(kills).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "skip-checks: catch-up",
        STATUS + "skip-checks: [catch-up]",
        STATUS + "run: {wipe-on-restart: true}"
      })
  void aSystemMayBeExempt(String keys) throws IOException {
    assertThat(run(keys, false).verdict().word()).isEqualTo("VALID");
  }

  @ParameterizedTest
  @CsvSource({
    "'', VALID",
    "replication: consensus, INVALID",
    "witnesses: n3, VALID",
    "witnesses: n2, INVALID"
  })
  void aReplicaWithoutDataMayBeAWitness(String keys, String verdict) throws IOException {
    hangsAt = 0;

    assertThat(run(keys, false).verdict().word()).isEqualTo(verdict);
    assertThat(run(STATUS + keys, false).verdict().word()).isEqualTo(verdict);
  }

  @Test
  void aNodeThatServesReadsIsNoWitness() throws IOException {
    hangsAt = 0;
    servesReadsItself = true;

    assertThat(Property.allIn(run(STATUS, false)))
        .filteredOn(each -> each.status() == Property.Status.VIOLATED)
        .extracting(Property::name)
        .containsExactly("replicas catch up");
  }

  @Test
  void witnessesAreAMinority() throws IOException {
    hangsAt = 0;
    hanging = List.of("n2", "n3");

    assertThat(run(STATUS, false).violations()).hasSize(2);
  }

  @Test
  void unreadableReplicasAreNotShownToAgree() throws IOException {
    hangsAt = Long.MAX_VALUE;
    failsReplicaReads = true;

    assertThat(Property.allIn(run("", false)))
        .extracting(Property::cause)
        .containsExactly(Cause.UNAVAILABLE);
  }

  private CheckResult run(String keys, boolean restarts) throws IOException {
    reportsPosition = keys.contains(STATUS);
    Path file =
        Files.writeString(
            directory.resolve("kv.yaml"),
            """
            name: kv
            program: sh
            peers: direct
            http:
              read: GET /{key}
              write: PUT /{key} {value}
              leads: GET /leads
              replica: {request: GET /replica, position: /applied, data: /hash}
            """
                + keys);
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.NONE
                .with(ClusterSettings.SYSTEM, file.toString())
                .with(ClusterSettings.NODES, "3")
                .with(LoadSettings.RATE, "30")
                .with(LoadSettings.DURATION, "4s")
                .with(Scenario.RECOVERY, "10s")
                .with(FaultSettings.FAULTS, "none")
                .withValue(FaultSettings.FINAL_RESTART, restarts)
                .withValue(FaultSettings.AWAIT_CATCH_UP, !reportsPosition)
                .with(Scenario.SEED, "1"));
    HistoryBuilder history = new HistoryBuilder();
    try (RunSetup setup = RunSetup.of(scenario)) {
      CompletionStage<?> result =
          new RunLifecycle(
                  new RunContext(
                      setup.request(),
                      environment,
                      new Nodes(),
                      new RunLog(environment.scheduler, history::append),
                      new Clients(),
                      new Clients()),
                  RunListener.SILENT,
                  List.of(),
                  () -> CompletableFuture.completedFuture(null))
              .run();
      environment.scheduler.runFor(Duration.ofMinutes(5));
      assertThat(result).isCompleted();
    }
    return new ReplicaChecker().check(history.build(), Budget.standard());
  }

  private long position(String node) {
    return hanging.contains(node) && kills == 0 ? Math.min(writes, hangsAt) : writes;
  }

  private final class Nodes extends HealthyCluster {
    @Override
    public CompletionStage<Void> kill(String node) {
      kills++;
      return super.kill(node);
    }

    @Override
    public CompletionStage<NodeStatus> status(String node) {
      NodeState state = NodeState.UNKNOWN.withLeadership(node.equals(leader));
      return super.status(node)
          .thenApply(_ ->
              NodeStatus.of(node, reportsPosition ? state.withApplied(position(node)) : state));
    }
  }

  private final class Clients implements ClientFactory {
    @Override
    public boolean dependsOnNode() {
      return servesReadsItself;
    }

    @Override
    public Set<Class<? extends Operation>> supports() {
      return Sets.union(Registers.OPERATIONS, Set.of(ReadReplica.class));
    }

    @Override
    public CompletionStage<Client> open(String node) {
      return CompletableFuture.completedFuture(
          new Client() {
            @Override
            public CompletionStage<Outcome> invoke(Operation operation) {
              if (failsReplicaReads && operation instanceof ReadReplica) {
                return CompletableFuture.failedFuture(new IOException("404"));
              }
              writes += operation.isReadOnly() ? 0 : 1;
              return CompletableFuture.completedFuture(
                  operation instanceof ReadReplica
                      ? ReadReplica.atPosition(Long.toString(position(node)), Map.of())
                      : registers.perform(operation));
            }

            @Override
            public CompletionStage<Void> close() {
              return CompletableFuture.completedFuture(null);
            }
          });
    }

    @Override
    public void close() {}
  }
}
