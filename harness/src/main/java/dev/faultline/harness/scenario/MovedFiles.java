package dev.faultline.harness.scenario;

import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the files that a stored run refers to, after the run or its project has moved.
 *
 * <p>The project is looked for at its original position relative to the run, then in the working
 * directory, and then above either. Parents to which everyone may write, such as {@code /tmp}, are
 * left out, because the files that are found will be executed.
 */
public final class MovedFiles {
  private final Optional<Path> originalProject;
  private final boolean hasRunMoved;
  private final Set<Path> candidateProjectDirectories = new LinkedHashSet<>();
  private final Map<String, String> recordedChecksumsByPath;

  /** Prepares to look for the files of {@code run}. */
  public MovedFiles(RunDirectory run) throws IOException {
    this(run, Path.of("").toAbsolutePath());
  }

  MovedFiles(RunDirectory run, Path workingDirectory) throws IOException {
    Path location = run.path().toRealPath();
    Optional<RunOrigin> origin = RunOrigin.read(run);
    originalProject = origin.map(known -> Path.of(known.workingDirectory()));
    hasRunMoved = origin.isPresent() && !location.equals(Path.of(origin.get().run()));
    recordedChecksumsByPath = Checksums.read(run.checksums());
    origin
        .flatMap(known -> known.projectOf(location))
        .filter(project -> !isWorldWritable(project))
        .ifPresent(candidateProjectDirectories::add);
    candidateProjectDirectories.add(workingDirectory);
    for (Path start : List.of(location, workingDirectory)) {
      for (Path each = start.getParent(); each != null; each = each.getParent()) {
        if (!isWorldWritable(each)) {
          candidateProjectDirectories.add(each);
        }
      }
    }
  }

  private static boolean isWorldWritable(Path directory) {
    try {
      return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
    } catch (IOException | UnsupportedOperationException unused) {
      return true;
    }
  }

  /**
   * Returns the present location of a recorded file; empty if it is not found. A run that has moved
   * prefers the project in which it is now, even if the original one still exists.
   *
   * @param recorded an absolute path, or one relative to the run's original working directory
   */
  public Optional<Path> find(Path recorded) {
    Path original =
        originalProject.orElse(Path.of("")).resolve(recorded).toAbsolutePath().normalize();
    Optional<Path> inPlace = Optional.of(original).filter(Files::exists);
    if (inPlace.isPresent() && !hasRunMoved) {
      return inPlace;
    }
    return originalProject
        .filter(project ->
            project.getNameCount() > 0 && original.startsWith(project) && !original.equals(project))
        .flatMap(project -> existingInCandidateProjects(project.relativize(original)).findFirst())
        .or(() -> inPlace)
        .or(() -> findByTrailingNames(original));
  }

  /** Returns whether {@code recorded} was in the run's original working directory. */
  boolean wasInProject(Path recorded) {
    return originalProject
        .filter(project -> project.getNameCount() > 0 && recorded.startsWith(project))
        .isPresent();
  }

  /**
   * Tries ever shorter ends of a path. A name is weak evidence, so the checksum must match too.
   * Only a run of an earlier release may lack one.
   */
  private Optional<Path> findByTrailingNames(Path original) {
    String checksum = recordedChecksumsByPath.get(original.toString());
    int names = original.getNameCount();
    return IntStream.range(0, names)
        .mapToObj(first -> original.subpath(first, names))
        .flatMap(this::existingInCandidateProjects)
        .filter(file ->
            checksum == null ? originalProject.isEmpty() : checksum.equals(Checksums.of(file)))
        .findFirst();
  }

  private Stream<Path> existingInCandidateProjects(Path relative) {
    return candidateProjectDirectories.stream()
        .filter(project -> project.getNameCount() > 0)
        .map(project -> project.resolve(relative))
        .filter(Files::exists);
  }
}
