package dev.faultline.harness.system.machine;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.SystemOptions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A program that a system is started by.
 *
 * @param name what it is called on the path
 * @param remedy how it can be had
 */
public record Program(String name, String remedy) {

  /** Where Debian keeps servers; the path of a user who is not root lacks it. */
  private static final String SERVERS = File.pathSeparator + "/usr/sbin";

  /** Returns where the program is on the path, if it is; a name with a slash is a path itself. */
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
   * Returns the program that {@code options} name, or else the one on the path. One that is to run
   * on another machine is only named.
   *
   * @throws EnvironmentException if there is none
   */
  public String find(SystemOptions options) throws EnvironmentException {
    if (options.elsewhere()) {
      return options.program().orElse(name);
    }
    if (options.program().isPresent()) {
      Path named = Path.of(options.program().get()).toAbsolutePath();
      if (!Files.isExecutable(named)) {
        throw new EnvironmentException(
            "program not found or not executable: " + named,
            "Pass the path of an executable file to --program.");
      }
      return named.toString();
    }
    return onPath()
        .orElseThrow(() ->
            new EnvironmentException(
                name.contains("/")
                    ? "program not found or not executable: " + name
                    : name + " is not on the PATH",
                "Install it ("
                    + remedy
                    + "), pass its path to --program, or use --cluster docker."))
        .toString();
  }
}
