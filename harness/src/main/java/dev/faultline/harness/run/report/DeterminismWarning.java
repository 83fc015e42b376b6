package dev.faultline.harness.run.report;

import dev.faultline.results.RunResults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The warning in a report that the seed may not reproduce a simulated run. */
public final class DeterminismWarning {

  /** The name under which results.json lists the warning, next to the checkers. */
  private static final String NAME = "determinism";

  private DeterminismWarning() {}

  /** Returns {@code report} with a warning, unless there are no {@code reasons} for one. */
  public static RunReport add(RunReport report, List<String> reasons) {
    if (reasons.isEmpty()) {
      return report;
    }
    String others =
        reasons.size() == 1 ? "" : " (and " + (reasons.size() - 1) + " more in the nodes' logs)";
    return report.withWarning(
        NAME, "this run may not be reproducible from its seed: " + reasons.getFirst() + others);
  }

  /**
   * Returns {@code report} with the warning that is stored in its directory, which no history
   * shows.
   */
  static RunReport restore(RunReport report) throws IOException {
    Path stored = report.directory().resultsJson();
    if (!Files.exists(stored)) {
      return report;
    }
    return RunResults.read(stored).checks().stream()
        .filter(check -> check.checker().equals(NAME))
        .findFirst()
        .map(check -> report.withWarning(NAME, check.summary()))
        .orElse(report);
  }
}
