package dev.faultline.harness.shrink;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.Seed;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.results.FindingKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Finds known bugs in simulations and makes the runs small that show them, without any file. */
final class ShrunkRuns {

  private static final int MAX_RUNS = 60;
  private static final int FIRST_TRIES = 20;

  private ShrunkRuns() {}

  /**
   * What became of a finding.
   *
   * @param found the promise that the hunted run broke
   * @param shown the small run that still shows it
   */
  record Small(FindingKind found, Reproduction shown) {}

  /** Hunts with options as a scenario has them until something is found, and makes it small. */
  static Small hunt(Map<String, String> options, Duration time) throws Exception {
    return hunt(options, time, _ -> true);
  }

  /** Does that with the first finding in a world that is {@code wanted}. */
  static Small hunt(
      Map<String, String> options, Duration time, Predicate<SimulatorFaultRates> wanted)
      throws Exception {
    Map<ScenarioKey<?>, String> given = new LinkedHashMap<>();
    options.forEach((key, value) -> given.put(Scenario.key(key).orElseThrow(), value));
    AtomicReference<HuntedRun> found = new AtomicReference<>();
    Hunt.Limits limits = new Hunt.Limits(Hunt.Limits.UNLIMITED, MAX_RUNS, false);
    GivenOptions common = GivenOptions.ofOptions(given);
    AtomicReference<Hunt> hunt = new AtomicReference<>();
    hunt.set(
        new Hunt(
            common,
            new Seed(3),
            limits,
            run -> {
              if (found.get() == null
                  && run.run().verdict() instanceof Verdict.Invalid
                  && wanted.test(world(run))) {
                found.set(run);
                hunt.get().stop();
              }
            }));
    hunt.get().run(1);
    HuntedRun run = found.get();
    if (run == null) {
      throw new AssertionError("nothing found with " + options);
    }
    GivenOptions all = common.overlaidWith(GivenOptions.ofOptions(run.generatedOptions()));
    Candidate candidate;
    try (RunSetup drawn = RunSetup.of(Scenario.resolve(all))) {
      candidate =
          new Candidate(read(drawn.request().scenario().toYaml()), drawn.request().plan())
              .with(FaultSettings.PLAN, Optional.empty());
    }
    FindingMatcher matcher = new FindingMatcher(run.run().history(), run.run().results());
    var reproducer =
        new Reproducer(
            matcher,
            candidate,
            new ExperimentRunner(Optional.empty(), Workers.single(), new CompletableFuture<>()));
    Reproduction first = reproducer.reproduce(candidate, FIRST_TRIES, Long.MAX_VALUE).orElseThrow();
    TimeLimit limit = new TimeLimit(time);
    var attempts = new ShrinkSearch.Attempts(1, 16);
    return new Small(
        matcher.original().kind(),
        new ShrinkSearch(first, reproducer, attempts, limit, _ -> {}).search());
  }

  private static SimulatorFaultRates world(HuntedRun run) {
    Seed seed = Seed.parse(Objects.requireNonNull(run.generatedOptions().get(Scenario.SEED)));
    return SimulatorFaultRates.generate(seed.fork("world").random());
  }

  /** Reads options as a run keeps them: nothing in them depends on anything else any more. */
  private static GivenOptions read(String yaml) throws Exception {
    Path file = Files.createTempFile("scenario-", ".yaml");
    try {
      return GivenOptions.read(Files.writeString(file, yaml));
    } finally {
      Files.delete(file);
    }
  }

  /** Makes the run again, with somebody who watches its nodes. */
  static SimulatedRun again(Candidate candidate, NodeWatch watch) throws Exception {
    Scenario scenario = candidate.with(FaultSettings.FAULTS, List.of()).scenario();
    try (RunSetup preparation = RunSetup.of(scenario)) {
      return SimulatedRun.of(preparation.request().with(candidate.plan()).with(watch));
    }
  }
}
