package dev.faultline.harness.run.report;

import dev.faultline.checkers.Verdict;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunResults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The warnings in a report about the limits of a simulator. */
public final class SimulationWarnings {

  // The names under which results.json lists the warnings, next to the checkers.
  private static final String DETERMINISM = "determinism";
  private static final String EMULATION = "emulation";

  /** Only earlier releases stored this one. */
  private static final String CRASH_MODEL = "crash-model";

  private SimulationWarnings() {}

  /**
   * Returns {@code report} with the warnings that apply.
   *
   * @param nondeterminism the reasons why the seed may not reproduce the run
   * @param ignoredFeatures what had no effect in the simulator, which matters only for a violation
   */
  public static RunReport add(
      RunReport report, List<String> nondeterminism, List<String> ignoredFeatures) {
    RunReport warned = addNondeterminism(report, nondeterminism);
    return report.verdict() instanceof Verdict.Invalid && !ignoredFeatures.isEmpty()
        ? warned.withWarning(
            EMULATION, "the simulator ignored " + String.join(", ", ignoredFeatures))
        : warned;
  }

  private static RunReport addNondeterminism(RunReport report, List<String> reasons) {
    if (reasons.isEmpty()) {
      return report;
    }
    String others =
        reasons.size() == 1 ? "" : " (and " + (reasons.size() - 1) + " more in the nodes' logs)";
    return report.withWarning(
        DETERMINISM,
        "this run may not be reproducible from its seed: " + reasons.getFirst() + others);
  }

  /**
   * Returns {@code report} with the warnings that are stored in its directory, which no history
   * shows.
   */
  static RunReport restore(RunReport report) throws IOException {
    Path stored = report.directory().resultsJson();
    if (!Files.exists(stored)) {
      return report;
    }
    RunReport restored = report;
    for (var check : RunResults.read(stored).checks().reversed()) {
      if (List.of(DETERMINISM, EMULATION, CRASH_MODEL, MaskedEvidence.WARNING_SOURCE)
          .contains(check.checker())) {
        restored = restored.withWarning(check.checker(), check.summary());
      }
    }
    return restored;
  }
}
