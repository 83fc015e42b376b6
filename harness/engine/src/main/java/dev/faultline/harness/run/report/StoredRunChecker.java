package dev.faultline.harness.run.report;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The checker for the workload of a stored run. If the workload came from a plugin that is no
 * longer available, the checker returns the run's original result.
 *
 * @param plugins the class loader of the checker
 */
public record StoredRunChecker(Checker checker, URLClassLoader plugins) implements AutoCloseable {

  /**
   * Returns the checker of the run in {@code path}. Its scenario records the model and the
   * guarantees, which the history alone does not determine.
   *
   * @param plugins jars that contain the workload and replace the run's original plugins
   * @return the checker; empty if {@code path} contains no run
   * @throws UserError if the workload is not available
   */
  public static Optional<StoredRunChecker> ofRun(Path path, List<Path> plugins) throws IOException {
    Path file = path.resolve("scenario.yaml");
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    return Optional.of(of(Reanalysis.scenario(file, plugins)));
  }

  /**
   * Loads the workload's checker. Plugins are not loaded for a built-in workload, even if the
   * system came from one.
   */
  private static StoredRunChecker of(Scenario scenario) {
    boolean isBuiltIn = WorkloadCatalog.isBuiltIn(scenario.workload());
    URLClassLoader plugins = Plugins.loader(isBuiltIn ? List.of() : scenario.cluster().plugins());
    return new StoredRunChecker(
        WorkloadCatalog.load(plugins).choose(scenario).workload().checker(), plugins);
  }

  /**
   * Returns the checker for {@code scenario}, falling back to the stored result if a plugin's
   * workload is not available.
   *
   * @param warnings receives a message if the workload is not available
   */
  static StoredRunChecker of(Scenario scenario, RunDirectory directory, Consumer<String> warnings)
      throws IOException {
    try {
      return of(scenario);
    } catch (UserError e) {
      if (WorkloadCatalog.isBuiltIn(scenario.workload())) {
        throw e;
      }
      Optional<CheckResult> storedResult = readStoredWorkloadResult(directory);
      warnings.accept(
          "the workload '%s' is not available (%s); %s. Add its JAR file with --plugin"
              .formatted(
                  scenario.workload(),
                  e.getMessage(),
                  storedResult.isPresent()
                      ? "its checker's original result is kept"
                      : "its guarantees cannot be checked"));
      return new StoredRunChecker(
          new FixedResultChecker(
              storedResult.orElseGet(() -> missingPluginResult(scenario.workload()))),
          Plugins.loader(List.of()));
    }
  }

  private static Optional<CheckResult> readStoredWorkloadResult(RunDirectory directory)
      throws IOException {
    if (!Files.exists(directory.resultsJson())) {
      return Optional.empty();
    }
    List<String> generalCheckers =
        Checkers.generalCheckers(List.of()).stream().map(Checker::name).toList();
    return RunResults.read(directory.resultsJson()).checks().stream()
        .filter(check -> !generalCheckers.contains(check.checker()))
        .map(RunResults.Check::result)
        .findFirst();
  }

  private static CheckResult missingPluginResult(String workload) {
    String reason = "the checker of the workload '" + workload + "' is in a plugin that is missing";
    return new CheckResult(
        workload, Verdict.unknown(reason), reason, List.of(), new Json.Obj(Map.of()), 0, 0);
  }

  private record FixedResultChecker(CheckResult result) implements Checker {

    @Override
    public String name() {
      return result.checker();
    }

    @Override
    public CheckResult check(Recording recording, Budget budget) {
      return result;
    }
  }

  @Override
  public void close() throws IOException {
    plugins.close();
  }
}
