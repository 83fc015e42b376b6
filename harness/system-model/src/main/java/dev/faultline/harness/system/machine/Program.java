package dev.faultline.harness.system.machine;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.SystemOptions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An executable that a system needs.
 *
 * @param name its name on the PATH
 * @param remedy how to install it
 */
public record Program(String name, String remedy) {

  /** The directory in which Debian installs servers. It is not on the PATH of non-root users. */
  private static final String SERVERS = File.pathSeparator + "/usr/sbin";

  /**
   * Searches for the executable on the PATH and in {@code /usr/sbin}. A name with a slash is used
   * as a path.
   */
  public Optional<Path> onPath() {
    if (name.contains("/")) {
      return Optional.of(Path.of(name)).filter(Files::isExecutable);
    }
    return Stream.of((System.getenv().getOrDefault("PATH", "") + SERVERS).split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(entry -> Path.of(entry, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * Returns the executable that {@code options} specify, or else the one on the PATH. For a remote
   * host, returns the name without checking it.
   *
   * @throws EnvironmentException if the executable is not found
   */
  public String find(SystemOptions options) throws EnvironmentException {
    if (options.elsewhere()) {
      return options.program().orElse(name);
    }
    if (options.program().isPresent()) {
      Path explicit = Path.of(options.program().get()).toAbsolutePath();
      if (!Files.isExecutable(explicit)) {
        throw new EnvironmentException(
            "program not found or not executable: " + explicit,
            "Pass the path of an executable file to --program.");
      }
      return explicit.toString();
    }
    return findDeclared(options);
  }

  /** Like {@link #find}, but ignores the program that {@code options} specify. */
  public String findDeclared(SystemOptions options) throws EnvironmentException {
    if (options.elsewhere()) {
      return name;
    }
    return onPath()
        .orElseThrow(() ->
            new NotInstalledException(
                name,
                name.contains("/")
                    ? "program not found or not executable: " + name
                    : name + " is not on the PATH",
                "Install it ("
                    + remedy
                    + "), pass its path to --program, or use --cluster docker."))
        .toString();
  }

  /** Thrown when a system's own program is not installed on this machine. */
  public static final class NotInstalledException extends EnvironmentException {

    private final String program;

    NotInstalledException(String program, String problem, String remedy) {
      super(problem, remedy);
      this.program = program;
    }

    /** Returns whether the program was named by a path that begins with {@code directory}. */
    public boolean isExpectedIn(Path directory) {
      return program.contains("/")
          && Path.of(program).toAbsolutePath().startsWith(directory.toAbsolutePath().normalize());
    }
  }
}
