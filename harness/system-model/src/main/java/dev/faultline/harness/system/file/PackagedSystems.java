package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UnpackedFiles;
import dev.faultline.harness.UserError;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The copy of the built-in systems in this library, for programs that use it without an
 * installation of Faultline.
 */
final class PackagedSystems {

  private static final String RESOURCE_DIRECTORY = "dev/faultline/harness/system/file/systems";

  private PackagedSystems() {}

  /**
   * Unpacks the systems, and returns the directory that has a subdirectory for each.
   *
   * @param library the jar or class directory that contains them
   */
  static Path unpack(Path library, UnpackedFiles store) {
    try {
      if (Files.isDirectory(library)) {
        return store.store(readAll(library.resolve(RESOURCE_DIRECTORY)));
      }
      try (FileSystem jar = FileSystems.newFileSystem(library)) {
        return store.store(readAll(jar.getPath(RESOURCE_DIRECTORY)));
      }
    } catch (IOException e) {
      throw new UserError(
          new EnvironmentException(
              "cannot unpack the built-in systems to " + store.cache() + ": " + e,
              "Make the directory writable, or set XDG_CACHE_HOME to another one.",
              e));
    }
  }

  /** Returns whether the library has a system of this name, without unpacking anything. */
  static boolean contains(String system) {
    return PackagedSystems.class.getResource(
            "/%s/%s/%s.yaml".formatted(RESOURCE_DIRECTORY, system, system))
        != null;
  }

  private static Map<String, byte[]> readAll(Path root) throws IOException {
    Map<String, byte[]> contents = new TreeMap<>();
    for (Path file : FileTree.walk(root).stream().filter(Files::isRegularFile).toList()) {
      contents.put(root.relativize(file).toString(), Files.readAllBytes(file));
    }
    return contents;
  }
}
