package dev.faultline.harness.scenario;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a run was made. The paths in its stored scenario are interpreted relative to this.
 *
 * @param run the absolute path that the run's directory had
 * @param workingDirectory the absolute path of the directory in which Faultline was started
 * @param planFile the plan file that the scenario named when it was stored; null if it named none
 */
record RunOrigin(
    int version,
    String run,
    String workingDirectory,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String planFile) {
  private static final int VERSION = 1;

  /** Records the present location of {@code run} in it. */
  static void write(RunDirectory run, Optional<PlanSource> plan) throws IOException {
    JsonFiles.write(
        run.originJson(),
        new RunOrigin(
            VERSION,
            run.path().toRealPath().toString(),
            Path.of("").toAbsolutePath().toString(),
            plan.filter(PlanSource.InFile.class::isInstance).map(PlanSource::text).orElse(null)));
  }

  /** Returns the origin of {@code run}; empty for a run of an earlier release. */
  static Optional<RunOrigin> read(RunDirectory run) throws IOException {
    return Files.exists(run.originJson())
        ? Optional.of(JsonFiles.read(run.originJson(), RunOrigin.class, VERSION))
        : Optional.empty();
  }

  /**
   * Returns the working directory's new location, if it has moved together with the run to {@code
   * location}.
   */
  Optional<Path> projectOf(Path location) {
    Path project = Path.of(workingDirectory);
    return location.endsWith(project.relativize(Path.of(run)))
        ? Optional.of(location.resolve(Path.of(run).relativize(project)).normalize())
        : Optional.empty();
  }
}
