package dev.faultline.harness.system.file;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.SystemUnderTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The built-in systems that ship as system files. Each has its own directory with all its files,
 * which users can copy and modify.
 */
public final class BuiltInSystems {

  private static final String FOLDER = "harness/systems";

  private BuiltInSystems() {}

  private static Path folder() {
    return Path.of(System.getProperty("faultline.home", "."), FOLDER);
  }

  /**
   * Returns the system file of a built-in system, if it exists.
   *
   * @param name the system's name, such as {@code zookeeper} or {@code zookeeper:3.9.3}
   */
  public static Optional<Path> file(String name) {
    String system = withoutVersion(name);
    if (!system.matches("[a-z0-9-]+")) {
      return Optional.empty();
    }
    return Optional.of(folder().resolve(system).resolve(system + ".yaml"))
        .filter(Files::isRegularFile)
        .map(file -> file.toAbsolutePath().normalize());
  }

  /** Returns {@code zookeeper} for {@code zookeeper:3.9.3}. */
  public static String withoutVersion(String name) {
    return name.replaceFirst(":.*", "");
  }

  /**
   * Returns the built-in system called {@code name}, or empty if there is none.
   *
   * @param arguments additional node arguments, or values for the file's options
   * @param loader the class loader in which to look for a driver class
   * @throws IOException if its file cannot be read
   * @throws UserError if its file is invalid, or a prerequisite is missing
   */
  public static Optional<SystemUnderTest> system(
      String name, List<String> arguments, ClassLoader loader) throws IOException {
    Optional<Path> file = file(name);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    int colon = name.indexOf(':');
    Optional<String> version =
        colon < 0 ? Optional.empty() : Optional.of(name.substring(colon + 1));
    return Optional.of(SystemFile.read(file.get(), version, arguments, loader));
  }

  /** Returns the one-line description of every built-in system, by name. */
  public static Map<String, String> descriptions() {
    Map<String, String> found = new TreeMap<>();
    if (!Files.isDirectory(folder())) {
      return found;
    }
    try (Stream<Path> folders = Files.list(folder())) {
      for (Path each : folders.toList()) {
        Optional<Path> file = file(each.getFileName().toString());
        if (file.isPresent()) {
          found.put(each.getFileName().toString(), SystemFile.description(file.get()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }
}
