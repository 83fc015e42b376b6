package dev.faultline.harness.scenario;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.StoredResultsException;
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
 * @param build null if the run's build was not stored
 */
record RunOrigin(
    int version,
    String run,
    String workingDirectory,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String planFile,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Build build) {
  private static final int VERSION = 1;

  /** The identifier of a build, and the directory of the {@link BuildStore} that received it. */
  record Build(String id, String out) {}

  /** Records the present location of {@code run} in it. */
  static void write(RunDirectory run, Optional<PlanSource> plan) throws IOException {
    JsonFiles.write(
        run.originJson(),
        new RunOrigin(
            VERSION,
            run.path().toRealPath().toString(),
            Path.of("").toAbsolutePath().toString(),
            plan.filter(PlanSource.InFile.class::isInstance).map(PlanSource::text).orElse(null),
            null));
  }

  static void setBuild(RunDirectory run, String id, Path out) throws IOException {
    RunOrigin old = JsonFiles.read(run.originJson(), RunOrigin.class, VERSION);
    Build build = new Build(id, out.toRealPath().toString());
    JsonFiles.write(
        run.originJson(),
        new RunOrigin(VERSION, old.run, old.workingDirectory, old.planFile, build));
  }

  /** Returns the identifier of the run's stored build; empty if it has none, or is damaged. */
  static Optional<String> buildOf(RunDirectory run) {
    try {
      return read(run).map(RunOrigin::build).map(Build::id);
    } catch (IOException | StoredResultsException _) {
      return Optional.empty();
    }
  }

  /** Returns the origin of {@code run}; empty for a run of an earlier release. */
  static Optional<RunOrigin> read(RunDirectory run) throws IOException {
    return Files.exists(run.originJson())
        ? Optional.of(JsonFiles.read(run.originJson(), RunOrigin.class, VERSION))
        : Optional.empty();
  }

  /**
   * Returns the working directory's new location, if it has moved together with the run to {@code
   * location}. A run with a stored build may be anywhere in its {@code --out} directory.
   */
  Optional<Path> projectOf(Path location) {
    Optional<Path> project = projectOf(run, location);
    return project.isPresent() || build == null
        ? project
        : MovedFiles.ancestors(location)
            .flatMap(out -> projectOf(build.out, out).stream())
            .findFirst();
  }

  private Optional<Path> projectOf(String original, Path location) {
    Path project = Path.of(workingDirectory);
    return location.endsWith(project.relativize(Path.of(original)))
        ? Optional.of(location.resolve(Path.of(original).relativize(project)).normalize())
        : Optional.empty();
  }
}
