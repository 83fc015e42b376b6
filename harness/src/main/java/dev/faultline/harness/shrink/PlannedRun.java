package dev.faultline.harness.shrink;

import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A candidate whose fault plan is in a temporary file, so that it can run like any other scenario.
 * Closing it deletes the file.
 */
public record PlannedRun(Candidate candidate, Path plan) implements AutoCloseable {

  private static final List<ScenarioKey<?>> OMITTED_KEYS =
      List.of(Scenario.NAME, FaultSettings.PLAN);

  /** Writes the plan of {@code candidate} to a temporary file. */
  public static PlannedRun of(Candidate candidate) throws IOException {
    Path plan = Files.createTempFile("faultline-plan-", ".json");
    Files.writeString(plan, new PlanJson().write(candidate.plan()));
    return new PlannedRun(candidate, plan);
  }

  /**
   * Prepares the run.
   *
   * @param runs the parent directory of run directories
   */
  public RunSetup prepare(Path runs) {
    Scenario scenario = candidate.with(FaultSettings.PLAN, plan).scenario();
    return RunSetup.of(scenario, runs, reproductionCommand(scenario));
  }

  /**
   * Returns the command that reproduces this run. The plan is inlined, because whoever receives the
   * finding does not have the local files. Returns none if the run needs a system file or plugins.
   */
  private List<String> reproductionCommand(Scenario scenario) {
    if (scenario.system() instanceof SystemChoice.UserFile
        || !scenario.cluster().plugins().isEmpty()) {
      return List.of();
    }
    GivenOptions ofSystem = GivenOptions.NONE.withDefaultsOf(scenario.system());
    List<String> words = new ArrayList<>(List.of("run"));
    for (ScenarioKey<?> key : Scenario.keys()) {
      Optional<String> text = candidate.options().text(key);
      boolean isStandard =
          text.isEmpty() || (text.get().equals(key.defaultText()) && ofSystem.text(key).isEmpty());
      if (!isStandard && !OMITTED_KEYS.contains(key) && scenario.unused(List.of(key)).isEmpty()) {
        words.addAll(key.arguments(text.get()));
      }
    }
    words.addAll(
        List.of("--" + FaultSettings.PLAN.word(), new PlanJson().writeInLine(candidate.plan())));
    return List.of(ShellCommand.of(words));
  }

  /** Rewrites the run's stored scenario to refer to the plan in its own directory. */
  void storePlanPath(RunDirectory directory) throws IOException {
    Path kept = directory.planJson().toAbsolutePath().normalize();
    Files.writeString(
        directory.scenarioYaml(), candidate.with(FaultSettings.PLAN, kept).scenario().toYaml());
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(plan);
  }
}
