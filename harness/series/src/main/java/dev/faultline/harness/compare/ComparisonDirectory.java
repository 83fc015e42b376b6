package dev.faultline.harness.compare;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.OutputDirectoryException;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.compare.ComparisonReport;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.page.ComparePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** The directory in which a comparison stores its runs and reports. */
public record ComparisonDirectory(Path path) {

  /** Creates a new directory in {@code base}, and makes it the latest one there. */
  public static ComparisonDirectory create(Path base, String name) throws EnvironmentException {
    try {
      return new ComparisonDirectory(RunDirectory.createUniqueAsLatest(base, name, Instant.now()));
    } catch (IOException e) {
      throw new OutputDirectoryException("comparison", base, e);
    }
  }

  public Path json() {
    return path.resolve("compare.json");
  }

  public Path html() {
    return path.resolve("compare.html");
  }

  void writeReports(SystemComparison comparison, ComparePage page) throws IOException {
    comparison.write(json());
    Files.writeString(path.resolve("compare.md"), new ComparisonReport(comparison).markdown());
    page.write(html(), comparison);
  }
}
