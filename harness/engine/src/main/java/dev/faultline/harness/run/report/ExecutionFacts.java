package dev.faultline.harness.run.report;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.ServiceGroup;
import dev.faultline.harness.compose.SimulationLimits;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary.HarnessHealth;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a run records beside its history, in {@code execution.json}. Both the run and {@code
 * analyze} derive their properties and warnings from it.
 *
 * @param abort null unless the machine or a client program failed, which the history lacks if it
 *     could not be written or had already ended
 * @param health the harness's own scheduling delays and GC pauses while the clients ran
 * @param unbuiltServices the Compose services whose images may be older than their sources
 * @param ignoredSettings describes the Compose settings that the simulator ignored; null if none
 * @param ignoredFeatures what the nodes asked for, and had no effect in the simulator
 * @param nondeterminism the reasons why the seed may not reproduce a simulated run
 */
public record ExecutionFacts(
    int version,
    @Nullable Abort abort,
    HarnessHealth health,
    List<String> unbuiltServices,
    boolean simulatesImages,
    @Nullable String ignoredSettings,
    List<String> ignoredFeatures,
    List<String> nondeterminism) {

  // The names under which results.json lists the warnings, next to the checkers.
  static final String DETERMINISM = "determinism";
  static final String EMULATION = "emulation";

  private static final int VERSION = 1;

  /** Why a run was aborted, with the label of a {@link Cause}. */
  public record Abort(String cause, String reason) {}

  /** Adds what {@code request} declares to what was observed while it ran. */
  public static ExecutionFacts of(
      RunRequest request,
      Optional<Abort> abort,
      HarnessHealth health,
      List<String> ignoredFeatures,
      List<String> nondeterminism) {
    Optional<ComposeProject> project = request.system().ability(ComposeProject.class);
    List<String> unbuilt =
        project.stream()
            .flatMap(each -> each.groups().stream())
            .filter(ServiceGroup::hasBuild)
            .map(ServiceGroup::name)
            .toList();
    boolean hasImages = !request.simulatedImages().isEmpty();
    String settings = hasImages ? project.flatMap(SimulationLimits::check).orElse(null) : null;
    return new ExecutionFacts(
        VERSION,
        abort.orElse(null),
        health,
        unbuilt,
        hasImages,
        settings,
        ignoredFeatures,
        nondeterminism);
  }

  /** Reads the facts of {@code run}; empty if it was killed, or an earlier release stored it. */
  static Optional<ExecutionFacts> read(RunDirectory run) throws IOException {
    return Files.exists(run.executionJson())
        ? Optional.of(JsonFiles.read(run.executionJson(), ExecutionFacts.class, VERSION))
        : Optional.empty();
  }

  public ExecutionCheck check() {
    List<Property> limits = new ArrayList<>();
    if (!unbuiltServices.isEmpty()) {
      String detail =
          "Faultline did not build %s; run 'docker compose build' after each change"
              .formatted(String.join(", ", unbuiltServices));
      limits.add(unchecked("images match their sources", detail));
    }
    if (simulatesImages) {
      limits.add(
          unchecked("file permissions", "simulated containers ignore them; use --cluster docker"));
    }
    if (ignoredSettings != null) {
      limits.add(unchecked("Compose settings", ignoredSettings));
    }
    if (!ignoredFeatures.isEmpty()) {
      limits.add(unchecked("ignored options", describeIgnoredFeatures()));
    }
    Optional<Property> failure =
        Optional.ofNullable(abort)
            .map(each ->
                Property.notShown(
                    RunProperties.COMPLETION, Cause.ofLabel(each.cause), each.reason));
    return new ExecutionCheck(failure, health.overloaded(), limits);
  }

  private static Property unchecked(String name, String detail) {
    return Property.notShown(name, Cause.UNCHECKED, detail);
  }

  private String describeIgnoredFeatures() {
    return "the simulator ignored " + String.join(", ", ignoredFeatures);
  }

  /** Returns {@code report} with the warnings about the limits of a simulator. */
  public RunReport addWarnings(RunReport report) {
    if (!nondeterminism.isEmpty()) {
      int more = nondeterminism.size() - 1;
      String reasons =
          nondeterminism.getFirst()
              + (more == 0 ? "" : " (and " + more + " more in the nodes' logs)");
      report =
          report.withWarning(
              DETERMINISM, "this run may not be reproducible from its seed: " + reasons);
    }
    return report.verdict() instanceof Verdict.Invalid && !ignoredFeatures.isEmpty()
        ? report.withWarning(EMULATION, describeIgnoredFeatures())
        : report;
  }
}
