package dev.faultline.harness.run.setup;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Finds the modules that a script may import: the source files in and below its directory. */
final class ScriptModules {

  private static final List<String> EXTENSIONS =
      List.of("py", "js", "mjs", "cjs", "ts", "rb", "php");

  /** These hold installed libraries or Faultline's output. */
  private static final List<String> SKIPPED = List.of("node_modules", "site-packages", "results");

  /** Bounds the search if the script lies in a large directory, such as the user's home. */
  private static final int MAX_ENTRIES = 10_000;

  private ScriptModules() {}

  /** Returns the modules of {@code program}, the nearest first; none unless it is a script. */
  static List<Path> of(Path program) {
    List<Path> modules = new ArrayList<>();
    if (!isSource(program)) {
      return modules;
    }
    Deque<Path> pending = new ArrayDeque<>(entriesOf(program.resolveSibling("")));
    for (int i = 0; i < MAX_ENTRIES && !pending.isEmpty(); i++) {
      Path entry = pending.remove();
      String name = String.valueOf(entry.getFileName());
      if (isSource(entry)) {
        modules.add(entry);
      } else if (!name.startsWith(".")
          && !SKIPPED.contains(name)
          && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
        pending.addAll(entriesOf(entry));
      }
    }
    return modules;
  }

  private static boolean isSource(Path file) {
    return EXTENSIONS.contains(MoreFiles.getFileExtension(file)) && Files.isRegularFile(file);
  }

  private static List<Path> entriesOf(Path directory) {
    try {
      return MoreFiles.listFiles(directory).stream().sorted().toList();
    } catch (IOException unused) {
      return List.of(); // The script cannot read it either.
    }
  }
}
