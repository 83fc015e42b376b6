package dev.faultline.harness.run.lifecycle;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.report.ExecutionCheck;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades generated stores under client workloads, in virtual time. Only the new version has the
 * bug. The reference for a run with a full rollback is the same run without one.
 */
@Tag("nightly")
class ClientRollbackTest {
  private enum Bug {
    NONE,
    /** Harmless: jobs take seconds, and some are still queued at the rollback. */
    SLOW_JOBS,
    RUNS_NO_JOBS,
    FAILS_QUERIES,
    DROPS_SOME_REQUESTS,
    /** Serves some requests, and then refuses all writes. */
    STOPS_WRITING,
    /** Serves some requests, and then answers none. */
    STOPS_ANSWERING,
    /** Loses sight of the keys that have not been used for a while. */
    HIDES_OLD_KEYS
  }

  @TempDir Path directory;

  @Test
  void aFullRollbackHidesNoBugAndFailsNoCorrectUpgrade() throws Exception {
    List<String> wrong = new ArrayList<>();
    int first = Integer.getInteger("rollback.seed", 0);
    for (int seed = first; seed < first + Integer.getInteger("rollback.cases", 24); seed++) {
      Verdict without = new Store(seed).run("none");
      Store store = new Store(seed);
      Verdict with = store.run("full");
      boolean isHarmless = store.bug == Bug.NONE || store.bug == Bug.SLOW_JOBS;
      boolean isRight =
          isHarmless
              ? List.of(without, with, new Store(seed).run("mixed")).stream()
                      .allMatch(Verdict.valid()::equals)
                  && store.rollbacks == 3
              : !without.equals(Verdict.valid()) && with.getClass() == without.getClass();
      if (!isRight) {
        wrong.add(
            "seed %d, %s: %s, but with a rollback %s%n".formatted(seed, store.bug, without, with));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private final class Store extends HealthyCluster {
    private final VirtualEnvironment environment =
        new VirtualEnvironment((_, _) -> {
          throw new AssertionError("its cluster is up");
        });
    private final int seed;
    private final SplittableRandom random;
    private final Bug bug;
    private final boolean hasJobs;
    private final Set<String> upgraded = new HashSet<>();
    private final Map<String, Json> values = new HashMap<>();
    private final Map<String, Long> usedNanos = new HashMap<>();
    private final Map<Json, Long> doneNanosByJob = new LinkedHashMap<>();
    private int rollbacks;
    private int requestsSinceUpgrade;

    Store(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.bug = List.of(Bug.values()).get(seed % Bug.values().length);
      this.hasJobs =
          bug == Bug.SLOW_JOBS
              || bug == Bug.RUNS_NO_JOBS
              || bug == Bug.FAILS_QUERIES
              || (bug != Bug.HIDES_OLD_KEYS && random.nextBoolean());
    }

    @Override
    public CompletionStage<Void> terminate(String node) {
      return kill(node);
    }

    @Override
    public CompletionStage<Void> install(String node, boolean isNew) {
      var _ = isNew ? upgraded.add(node) : upgraded.remove(node);
      rollbacks += isNew ? 0 : 1;
      if (!isNew) {
        doneNanosByJob.replaceAll((job, nanos) -> nanos == Long.MAX_VALUE ? 0 : nanos);
      }
      return completedFuture(null);
    }

    private boolean has(Bug active) {
      return bug == active && upgraded.size() == 3;
    }

    private Outcome execute(Operation operation) {
      long now = environment.scheduler.nowNanos();
      String key = String.valueOf(operation.key());
      Json result = operation.value();
      switch (operation) {
        case Operation.Write _ -> values.put(key, operation.value());
        case Operation.Read _ -> result = read(key, Json.NULL);
        case Operation.Transaction transaction ->
            result = new Json.Array(transaction.operations().stream().map(this::execute).toList());
        case NamedOperation.Change job ->
            doneNanosByJob.put(
                Json.of(Long.parseLong(job.arguments().getOrDefault("n", ""))),
                has(Bug.RUNS_NO_JOBS)
                    ? Long.MAX_VALUE
                    : now + Duration.ofSeconds(bug == Bug.SLOW_JOBS ? 15 : 0).toNanos());
        default ->
            result =
                new Json.Array(
                    doneNanosByJob.entrySet().stream()
                        .filter(job -> job.getValue() <= now)
                        .map(Map.Entry::getKey)
                        .toList());
      }
      usedNanos.put(key, now);
      return new Outcome.Ok(result, null);
    }

    private Json execute(MicroOperation step) {
      Json list = read(step.key(), new Json.Array(List.of()));
      usedNanos.put(step.key(), environment.scheduler.nowNanos());
      if (!(step instanceof MicroOperation.Append append)) {
        return MicroOperation.read(step.key(), list);
      }
      List<Json> elements = new ArrayList<>(Members.elements(list));
      elements.add(Json.of(append.element()));
      values.put(step.key(), new Json.Array(elements));
      return step.json();
    }

    private Json read(String key, Json absent) {
      long now = environment.scheduler.nowNanos();
      boolean isOld = now - usedNanos.getOrDefault(key, now) > Duration.ofSeconds(8).toNanos();
      boolean isHidden = has(Bug.HIDES_OLD_KEYS) && isOld && values.containsKey(key);
      return isHidden ? absent : values.getOrDefault(key, absent);
    }

    private final class Clients implements ClientFactory {
      private final Duration timeout;

      Clients(Duration timeout) {
        this.timeout = timeout;
      }

      @Override
      public Set<Class<? extends Operation>> supports() {
        return Set.of(
            Operation.Read.class,
            Operation.Write.class,
            Operation.Transaction.class,
            NamedOperation.Change.class,
            NamedOperation.RuleQuery.class);
      }

      @Override
      public CompletionStage<Client> open(String node) {
        return completedFuture(
            new Client() {
              @Override
              public CompletionStage<Outcome> invoke(Operation operation) {
                if (now(node) != NodeCondition.RUNNING) {
                  return after(
                      Duration.ofMillis(1),
                      new Outcome.Fail(new OperationError("connection-refused", "", true)));
                }
                boolean isExhausted = upgraded.size() == 3 && ++requestsSinceUpgrade > 100;
                if (operation.isReadOnly()
                    ? has(Bug.FAILS_QUERIES)
                    : isExhausted && bug == Bug.STOPS_WRITING) {
                  return after(
                      Duration.ofMillis(1),
                      new Outcome.Fail(new OperationError("http-503", "", true)));
                }
                if ((isExhausted && bug == Bug.STOPS_ANSWERING)
                    || (has(Bug.DROPS_SOME_REQUESTS) && random.nextInt(20) == 0)) {
                  OperationError error = new OperationError("timeout", "", false);
                  return after(
                      timeout,
                      operation.isReadOnly() ? new Outcome.Fail(error) : new Outcome.Info(error));
                }
                return after(Duration.ofMillis(2), execute(operation));
              }

              @Override
              public CompletionStage<Void> close() {
                return completedFuture(null);
              }
            });
      }

      @Override
      public void close() {}
    }

    private CompletionStage<Outcome> after(Duration delay, Outcome outcome) {
      CompletableFuture<Outcome> result = new CompletableFuture<>();
      environment.scheduler.after(delay.toNanos(), () -> result.complete(outcome));
      return result;
    }

    private RunRequest request(String rollback) throws Exception {
      String workload =
          hasJobs
              ? """
              operations: {submit: {arguments: {n: unique}, do: "POST /jobs/{n}"}}
              rules: {runs: {ask: GET /done, eventually: each submit.n exactly once%s}}
              http: {}
              run: {rate: 60}
              """
                  .formatted(List.of("", ", within: 20s", ", within: 1m").get(random.nextInt(3)))
              : """
              api: etcd-v3
              run: {rate: 60, %s}
              """
                  .formatted(
                      seed % 2 == 0
                          ? "workload: append"
                          : "cas: 0, values: unique, ops-per-key: 30");
      Path system =
          Files.writeString(
              directory.resolve("store.yaml"),
              "name: store\nprogram: /bin/true\npeers: direct\n" + workload);
      GivenOptions given =
          GivenOptions.NONE
              .with(Scenario.keyNamed("system"), system.toString())
              .with(Scenario.keyNamed("nodes"), "3")
              .with(Scenario.keyNamed("duration"), "60s")
              .with(Scenario.keyNamed("faults"), random.nextBoolean() ? "none" : "kill")
              .with(Scenario.keyNamed("clients"), random.nextBoolean() ? "pinned" : "roaming")
              .with(Scenario.keyNamed("upgrade-to"), "/bin/false")
              .with(Scenario.keyNamed("upgrade-rollback"), rollback)
              .with(Scenario.SEED, Integer.toString(seed));
      try (RunSetup setup = RunSetup.of(Scenario.resolve(given))) {
        return setup.request();
      }
    }

    Verdict run(String rollback) throws Exception {
      HistoryBuilder history = new HistoryBuilder();
      RunRequest request = request(rollback);
      Scenario scenario = request.scenario();
      CompletionStage<Void> end =
          new RunLifecycle(
                  new RunContext(
                      request,
                      environment,
                      this,
                      new RunLog(environment.scheduler, history::append),
                      new Clients(scenario.load().timeout()),
                      new Clients(ClientLoad.longTimeout(scenario))),
                  RunListener.SILENT,
                  List.of(),
                  () -> completedFuture(null))
              .run();
      environment.scheduler.runFor(Duration.ofMinutes(20));
      assertThat(end).isCompleted();
      return RunProperties.of(
              CheckerSuite.of(request.workload().checker(), scenario)
                  .check(new Recording(history.build(), null), ExecutionCheck.OF_HISTORY))
          .verdict();
    }
  }
}
