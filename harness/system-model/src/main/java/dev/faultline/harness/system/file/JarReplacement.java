package dev.faultline.harness.system.file;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.SystemOptions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies {@code --program FILE.jar} to a Java command. It replaces the jar, and not {@code java}.
 */
final class JarReplacement {

  private static final String JAR_SUFFIX = ".jar";
  private static final List<String> CLASS_PATH_OPTIONS =
      List.of("-cp", "-classpath", "--class-path");

  private JarReplacement() {}

  /** Returns whether the user's program is a jar that {@code executable} is meant to run. */
  static boolean appliesTo(String executable, SystemOptions options) {
    // A jar with a launch script can stand in for any other executable.
    return options
        .program()
        .filter(name -> name.endsWith(JAR_SUFFIX))
        .filter(name ->
            Path.of(executable).endsWith("java")
                || !(options.elsewhere() || Files.isExecutable(Path.of(name))))
        .isPresent();
  }

  /**
   * Returns {@code command} with the user's jar in place of the value of {@code -jar}. On a class
   * path, it replaces the only entry, or the one with the same file name.
   *
   * @throws EnvironmentException if the jar does not exist, or it is unclear what it replaces
   */
  static List<String> apply(List<String> command, SystemOptions options)
      throws EnvironmentException {
    Path jar = Path.of(options.program().orElseThrow());
    if (Files.isRegularFile(jar)) {
      jar = jar.toAbsolutePath();
    } else if (!options.elsewhere()) {
      throw new EnvironmentException(
          "jar not found: " + jar.toAbsolutePath(), "Pass the path of a jar to --program.");
    }
    List<String> replaced = new ArrayList<>(command);
    int value = command.indexOf("-jar") + 1;
    if (value > 0 && value < command.size()) {
      replaced.set(value, jar.toString());
      return replaced;
    }
    for (int i = 1; i < command.size(); i++) {
      if (CLASS_PATH_OPTIONS.contains(command.get(i - 1))) {
        replaced.set(i, replaceOnClassPath(command.get(i), jar));
        return replaced;
      }
    }
    throw cannotReplace(jar, "the nodes' command has no argument -jar or -cp");
  }

  private static String replaceOnClassPath(String classPath, Path jar) throws EnvironmentException {
    List<String> entries = new ArrayList<>(List.of(classPath.split(File.pathSeparator, -1)));
    List<String> candidates =
        entries.size() == 1 && classPath.endsWith(JAR_SUFFIX)
            ? entries
            : entries.stream().filter(entry -> Path.of(entry).endsWith(jar.getFileName())).toList();
    if (candidates.size() != 1) {
      throw cannotReplace(jar, "the nodes' class path must list exactly one jar of that name");
    }
    entries.set(entries.indexOf(candidates.getFirst()), jar.toString());
    return String.join(File.pathSeparator, entries);
  }

  private static EnvironmentException cannotReplace(Path jar, String reason) {
    return new EnvironmentException(
        "cannot tell which jar " + jar.getFileName() + " replaces: " + reason,
        "Name it in a copy of the system file, and pass that to --system.");
  }
}
