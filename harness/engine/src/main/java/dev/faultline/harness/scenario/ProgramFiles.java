package dev.faultline.harness.scenario;

import com.google.common.io.MoreFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds the files of a program that its command line does not name. */
public final class ProgramFiles {

  private static final List<String> EXTENSIONS =
      List.of("py", "js", "mjs", "cjs", "ts", "rb", "php");

  /** A mounted directory may also hold data and logs, which are no part of the build. */
  private static final List<String> OTHER_MOUNTED_EXTENSIONS =
      List.of(
          "sh",
          "sql",
          "lua",
          "jar",
          "class",
          "conf",
          "cnf",
          "cfg",
          "ini",
          "toml",
          "properties",
          "yaml",
          "yml");

  /** These hold installed libraries or Faultline's output. */
  private static final List<String> SKIPPED = List.of("node_modules", "site-packages", "results");

  /** Bounds the search in a large directory, such as the user's home. */
  private static final int MAX_ENTRIES = 10_000;

  private ProgramFiles() {}

  /** Returns the source files in and below the directory of {@code program}, if it is a script. */
  public static List<Path> modulesOf(Path program) {
    return isSource(program) ? find(program.resolveSibling(""), ProgramFiles::isSource) : List.of();
  }

  /** Returns the modules of all scripts among {@code files}, and the siblings of Java sources. */
  public static List<Path> modulesOfAll(Collection<Path> files) {
    Set<Path> modules = new TreeSet<>();
    for (Path file : files) {
      if (file.toString().endsWith(".java")) {
        entriesOf(file.resolveSibling("")).stream()
            .filter(sibling -> sibling.toString().endsWith(".java"))
            .forEach(modules::add);
      } else if (!modules.contains(file)) { // Otherwise, its directory has been searched.
        modules.addAll(modulesOf(file));
      }
    }
    return List.copyOf(modules);
  }

  /** Returns the source of a bind mount or, for a directory, its code and configuration. */
  public static List<Path> mountedFrom(Path source) {
    return Files.isDirectory(source)
        ? find(source, ProgramFiles::isCodeOrConfiguration)
        : List.of(source);
  }

  /** Returns the code and configuration in a directory on a Java class path. */
  public static List<Path> classesIn(Path directory) {
    return find(
        directory,
        file -> List.of("class", "jar", "properties").contains(MoreFiles.getFileExtension(file)));
  }

  /** Returns the wanted files in and below {@code directory}, except libraries and results. */
  static List<Path> find(Path directory, Predicate<Path> isWanted) {
    List<Path> found = new ArrayList<>();
    Deque<Path> pending = new ArrayDeque<>(entriesOf(directory));
    for (int i = 0; i < MAX_ENTRIES && !pending.isEmpty(); i++) {
      Path entry = pending.remove();
      if (isWanted.test(entry)) {
        found.add(entry);
      } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && !isSkipped(entry)) {
        pending.addAll(entriesOf(entry));
      }
    }
    return found;
  }

  private static boolean isSkipped(Path directory) {
    String name = String.valueOf(directory.getFileName());
    return name.startsWith(".")
        || SKIPPED.contains(name)
        || Files.exists(new RunDirectory(directory).scenarioYaml());
  }

  private static boolean isCodeOrConfiguration(Path file) {
    return Files.isRegularFile(file)
        && (isSource(file)
            || Files.isExecutable(file)
            || OTHER_MOUNTED_EXTENSIONS.contains(MoreFiles.getFileExtension(file)));
  }

  private static boolean isSource(Path file) {
    return EXTENSIONS.contains(MoreFiles.getFileExtension(file)) && Files.isRegularFile(file);
  }

  private static List<Path> entriesOf(Path directory) {
    try {
      return MoreFiles.listFiles(directory).stream().sorted().toList();
    } catch (IOException _) {
      return List.of(); // The program cannot read it either.
    }
  }
}
