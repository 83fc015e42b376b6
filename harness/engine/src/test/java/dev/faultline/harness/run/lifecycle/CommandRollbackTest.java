package dev.faultline.harness.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.run.HealthyCluster;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.load.HealthClients;
import dev.faultline.harness.run.report.CheckerSuite;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.harness.run.report.ExecutionCheck;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
 * Upgrades generated systems under generated test commands, in virtual time. The reference for a
 * run with a full rollback is the same run without one.
 */
class CommandRollbackTest {
  private enum Bug {
    NONE,
    /** The drivers ignore the new version's errors, as the manual recommends. */
    FAILS_FINAL_COMMANDS,
    FAILS_ONE_DRIVER,
    STOPS_REPLICATING,
    ROLLBACK_LOSES_DATA
  }

  @TempDir Path directory;

  @Test
  @Tag("nightly")
  void aFullRollbackHidesNoBugAndFailsNoCorrectUpgrade() throws Exception {
    Files.writeString(
        directory.resolve("store.yaml"),
        "{name: store, program: /bin/true, peers: direct, api: etcd-v3}");
    assertThat(Files.createFile(directory.resolve("anytime_x")).toFile().setExecutable(true))
        .isTrue();
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < Integer.getInteger("rollback.cases", 25); seed++) {
      boolean passesWithout = new Store(seed).run("none").equals(Verdict.valid());
      Store store = new Store(seed);
      Verdict verdict = store.run("full");
      boolean passes = verdict.equals(Verdict.valid());
      boolean isExcused =
          store.hasDestructiveCommand && verdict.toString().contains("_repeatable_drain");
      boolean isRight =
          switch (store.bug) {
            case NONE -> passesWithout && (passes || isExcused) && store.rollbacks == 3;
            case FAILS_ONE_DRIVER -> passesWithout || !passes;
            case FAILS_FINAL_COMMANDS ->
                !passesWithout && (isExcused || verdict.equals(Verdict.invalid()));
            case STOPS_REPLICATING -> !passesWithout && verdict.equals(Verdict.invalid());
            case ROLLBACK_LOSES_DATA -> passesWithout && verdict.equals(Verdict.invalid());
          };
      if (!isRight) {
        wrong.add(
            "seed %d, %s, passes without a rollback: %s, with: %s%n"
                .formatted(seed, store.bug, passesWithout, verdict));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private record Execution(CompletableFuture<TestCommandResult> onExit) implements RunningCommand {
    @Override
    public void cancel() {
      onExit.completeExceptionally(new IOException("killed"));
    }
  }

  private final class Store extends HealthyCluster implements CommandRunner {
    private final VirtualEnvironment environment =
        new VirtualEnvironment((_, _) -> {
          throw new AssertionError("its cluster is up");
        });
    private final int seed;
    private final Bug bug;
    private final String faults;
    private final Map<String, Integer> millisByCommand = new LinkedHashMap<>();
    private final Set<String> upgraded = new HashSet<>();
    private boolean hasDestructiveCommand;
    private boolean isDataDestroyed;
    private int rollbacks;
    private int runningCommands;

    Store(int seed) {
      SplittableRandom random = new SplittableRandom(seed);
      this.seed = seed;
      this.bug = List.of(Bug.values()).get(seed % Bug.values().length);
      this.faults = List.of("none", "kill", "kill,pause").get(random.nextInt(3));
      List<String> kinds =
          List.of("parallel_driver_", "serial_driver_", "anytime_", "singleton_driver_");
      for (int i = random.nextInt(6); i >= 0; i--) {
        millisByCommand.put(kinds.get(random.nextInt(kinds.size())) + i, 50 << random.nextInt(9));
      }
      for (int i = random.nextInt(bug == Bug.NONE ? 0 : 1, 3); i > 0; i--) {
        boolean isDestructive = random.nextInt(4) == 0;
        hasDestructiveCommand |= isDestructive;
        millisByCommand.put(
            (random.nextBoolean() ? "eventually_" : "finally_")
                + (isDestructive ? "drain" : "repeatable_")
                + i,
            50 << random.nextInt(10));
      }
    }

    @Override
    public CompletionStage<Void> terminate(String node) {
      return kill(node);
    }

    @Override
    public CompletionStage<Void> install(String node, boolean isNew) {
      var _ = isNew ? upgraded.add(node) : upgraded.remove(node);
      rollbacks += isNew ? 0 : 1;
      appliedByThird = bug == Bug.STOPS_REPLICATING && upgraded.size() == 3 ? 3 : Long.MAX_VALUE;
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public String name() {
      return "local";
    }

    @Override
    public CompletionStage<List<TestCommand>> list() {
      return CompletableFuture.completedFuture(
          millisByCommand.keySet().stream()
              .map(file -> TestCommand.of("", file).orElseThrow())
              .toList());
    }

    @Override
    public RunningCommand start(TestCommand command, Map<String, String> variables) {
      CompletableFuture<TestCommandResult> exit = new CompletableFuture<>();
      runningCommands++;
      var _ = exit.whenComplete((result, failure) -> runningCommands--);
      boolean isDriver = command.kind().isDriver();
      boolean failsAtStart = fails(command.file()) || (isDataDestroyed && isDriver);
      isDataDestroyed |= command.file().contains("drain");
      environment.scheduler.after(
          Duration.ofMillis(millisByCommand.getOrDefault(command.file(), 0)).toNanos(),
          () ->
              exit.complete(
                  new TestCommandResult(failsAtStart || fails(command.file()) ? 1 : 0, "")));
      return new Execution(exit);
    }

    /** A final command also fails if it meets a fault or another command. */
    private boolean fails(String file) {
      if (!file.startsWith("eventually_") && !file.startsWith("finally_")) {
        return bug == Bug.FAILS_ONE_DRIVER && upgraded.size() == 3 && file.endsWith("0");
      }
      return runningCommands > 1
          || nodes().stream().anyMatch(node -> now(node) != NodeCondition.RUNNING)
          || (bug == Bug.FAILS_FINAL_COMMANDS && upgraded.size() == 3)
          || (bug == Bug.ROLLBACK_LOSES_DATA && rollbacks > 0);
    }

    private RunRequest request(String rollback) {
      GivenOptions given =
          GivenOptions.NONE
              .with(Scenario.keyNamed("system"), directory.resolve("store.yaml").toString())
              .with(Scenario.keyNamed("commands"), directory.toString())
              .with(Scenario.keyNamed("nodes"), "3")
              .with(Scenario.keyNamed("duration"), "40s")
              .with(Scenario.keyNamed("faults"), faults)
              .with(Scenario.keyNamed("upgrade-to"), "/bin/false")
              .with(Scenario.keyNamed("upgrade-rollback"), rollback)
              .with(Scenario.SEED, Integer.toString(seed));
      try (RunSetup setup = RunSetup.of(Scenario.resolve(given))) {
        return setup.request();
      }
    }

    Verdict run(String rollback) throws Exception {
      HistoryBuilder history = new HistoryBuilder();
      HealthClients clients = new HealthClients(this);
      CompletionStage<Void> end =
          new RunLifecycle(
                  new RunContext(
                      request(rollback),
                      environment,
                      this,
                      new RunLog(environment.scheduler, history::append),
                      clients,
                      clients),
                  RunListener.SILENT,
                  List.of(this),
                  () -> CompletableFuture.completedFuture(null))
              .run();
      environment.scheduler.runFor(Duration.ofMinutes(20));
      assertThat(end).isCompleted();
      return RunProperties.of(
              new CheckerSuite(
                      new CommandsChecker(),
                      Checkers.generalCheckers(List.of()),
                      Duration.ofSeconds(20))
                  .check(new Recording(history.build(), null), ExecutionCheck.OF_HISTORY))
          .verdict();
    }
  }
}
