package dev.faultline.harness.run;

import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.nemeses.plan.PlanJson;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A run, in the form in which it is sent to a worker. The worker loads the system and plugins
 * again.
 *
 * @param options the value of every key, so that the worker applies no defaults of its own
 * @param plan the fault plan as JSON
 * @param imageDigests the coordinator's images by name, which it keeps in the cache
 * @param logs see {@link SimulationTask#logs}
 */
record WorkerJob(
    int version,
    Storage storage,
    Map<ScenarioKey<?>, String> options,
    String plan,
    Map<String, String> imageDigests,
    String runsDirectory,
    List<String> reproduceCommands,
    boolean keepData,
    boolean recordsCoverage,
    @Nullable FaultSuppressor suppressor,
    @Nullable String logs) {
  /** When the run's results are stored. */
  enum Storage {
    NEVER,
    ON_REQUEST,
    ALWAYS
  }

  static WorkerJob of(RunRequest request, Storage storage, Optional<Path> logs) {
    return new WorkerJob(
        WorkerFiles.VERSION,
        storage,
        request.scenario().texts(),
        new PlanJson().write(request.plan()),
        request.resolveImages(),
        request.runsDirectory().toString(),
        request.reproduceCommands(),
        request.keepData(),
        request.watch() instanceof FunctionCoverage,
        request.watch() instanceof FaultSuppressor watch ? watch : null,
        logs.map(Path::toString).orElse(null));
  }

  RunSetup prepare() {
    Scenario scenario = Scenario.resolve(GivenOptions.ofOptions(options));
    scenario.systemCache().images().prefer(imageDigests);
    return RunSetup.of(scenario, Path.of(runsDirectory), reproduceCommands);
  }

  /** Returns the coordinator's request, given the result of {@link #prepare}. */
  RunRequest request(RunSetup setup) {
    return setup
        .request()
        .with(new PlanJson().read(plan, "plan"))
        .keepingData(keepData)
        .with(suppressor == null ? NodeWatch.NONE : suppressor);
  }
}
