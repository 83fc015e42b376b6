package dev.faultline.harness.scenario;

import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the files that a stored run refers to, after the run or its project has moved.
 *
 * <p>The order of the search is described in docs/reference/run-directory.md. Parents to which
 * everyone may write, such as {@code /tmp}, are left out, because the files that are found will be
 * executed.
 */
public final class MovedFiles {
  private final Optional<Path> originalProject;

  /** The directory in which the run has the position that it had in the original project. */
  private final Optional<Path> presentProject;

  private final Path workingDirectory;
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
    this.workingDirectory = workingDirectory;
    recordedChecksumsByPath = Checksums.read(run.checksums());
    presentProject =
        origin
            .flatMap(known -> known.projectOf(location))
            .filter(project -> !isWorldWritable(project));
    presentProject.ifPresent(candidateProjectDirectories::add);
    candidateProjectDirectories.add(workingDirectory);
    Stream.of(location, workingDirectory)
        .flatMap(start -> ancestors(start).skip(1))
        .filter(each -> !isWorldWritable(each))
        .forEach(candidateProjectDirectories::add);
  }

  /** Returns {@code path} and its parents, innermost first. */
  public static Stream<Path> ancestors(Path path) {
    return Stream.iterate(path, Objects::nonNull, Path::getParent);
  }

  static boolean isWorldWritable(Path directory) {
    try {
      return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
    } catch (IOException | UnsupportedOperationException _) {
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
    return presentProject
        .flatMap(project -> findInProject(project, original))
        .or(() -> Optional.of(original).filter(Files::exists))
        .or(() -> findByChecksums(original));
  }

  /** Like {@link #find}, but prefers the file's copy in a {@code restored} build. */
  public Optional<Path> find(Path recorded, Optional<RestoredFiles> restored) {
    return restored.flatMap(files -> files.find(expectedPath(recorded))).or(() -> find(recorded));
  }

  /** Returns where a recorded file belongs now, whether or not it exists. */
  Path expectedPath(Path recorded) {
    Path old = originalProject.orElse(workingDirectory);
    Path project = presentProject.orElse(Files.isDirectory(old) ? old : workingDirectory);
    Path original = old.resolve(recorded).normalize();
    return wasInProject(original) ? project.resolve(old.relativize(original)) : original;
  }

  private Optional<Path> findInProject(Path project, Path original) {
    return originalProject
        .filter(old -> wasInProject(original) && !original.equals(old))
        .map(old -> project.resolve(old.relativize(original)))
        .filter(Files::exists);
  }

  /** Returns whether {@code recorded} was in the run's original working directory. */
  boolean wasInProject(Path recorded) {
    return originalProject
        .filter(project -> project.getNameCount() > 0 && recorded.startsWith(project))
        .isPresent();
  }

  /**
   * Finds a file or directory for which checksums were recorded. At its relative path in the
   * working directory it may differ, which a replay reports. Elsewhere, ever shorter ends of its
   * path are tried, and the checksums must match.
   */
  private Optional<Path> findByChecksums(Path original) {
    Map<Path, String> checksums = new LinkedHashMap<>();
    recordedChecksumsByPath.forEach((name, checksum) -> {
      Path file = Path.of(name).normalize();
      if (file.startsWith(original)) {
        checksums.put(original.relativize(file), checksum);
      }
    });
    if (checksums.isEmpty()) {
      return Optional.empty();
    }
    int names = original.getNameCount();
    return findInProject(workingDirectory, original)
        .or(() ->
            IntStream.range(0, names)
                .mapToObj(first -> original.subpath(first, names))
                .flatMap(this::existingInCandidateProjects)
                .filter(candidate -> matches(candidate, checksums))
                .findFirst());
  }

  private static boolean matches(Path candidate, Map<Path, String> checksumsByRelativePath) {
    Credentials.OUTPUT.addFile(candidate); // Its checksum omits them.
    return checksumsByRelativePath.entrySet().stream()
        .allMatch(file -> Checksums.matches(candidate.resolve(file.getKey()), file.getValue()));
  }

  private Stream<Path> existingInCandidateProjects(Path relative) {
    return candidateProjectDirectories.stream()
        .filter(project -> project.getNameCount() > 0)
        .map(project -> project.resolve(relative))
        .filter(Files::exists);
  }
}
