package dev.faultline.harness.system.file;

import com.google.common.base.Suppliers;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UnpackedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The built-in systems that ship as system files. Each has its own directory with all its files,
 * which users can copy and modify.
 */
public final class BuiltInSystems {

  private static final String FOLDER = "harness/systems";

  private static final Supplier<Path> PACKAGED_FOLDER =
      Suppliers.memoize(() ->
          PackagedSystems.unpack(
              Plugins.codeSourceOf(BuiltInSystems.class), UnpackedFiles.ofUser()));

  private BuiltInSystems() {}

  /** Returns the folder in the checkout or release; empty if Faultline is used as a library. */
  private static Optional<Path> installedFolder() {
    return Optional.ofNullable(System.getProperty("faultline.home"))
        .map(home -> Path.of(home, FOLDER));
  }

  private static Path folder() {
    return installedFolder().orElseGet(PACKAGED_FOLDER);
  }

  /**
   * Returns the system file of a built-in system, if it exists.
   *
   * @param name the system's name, such as {@code zookeeper} or {@code zookeeper:3.9.3}
   */
  public static Optional<Path> file(String name) {
    String system = withoutVersion(name);
    if (!system.matches("[a-z0-9-]+")
        || (installedFolder().isEmpty() && !PackagedSystems.contains(system))) {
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

  /** Returns {@code 3.9.3} for {@code zookeeper:3.9.3}, and empty for {@code zookeeper}. */
  public static Optional<String> version(String name) {
    int colon = name.indexOf(':');
    return colon < 0 ? Optional.empty() : Optional.of(name.substring(colon + 1));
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
