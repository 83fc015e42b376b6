package dev.faultline.harness.linux;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.Launch;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The command line and environment of a program. They do not depend on the user's environment,
 * except that PATH is used to find the executable.
 *
 * @param command the executable's absolute path, followed by its arguments
 * @param environment the variables, each as {@code NAME=value}
 */
record ProgramInvocation(List<String> command, List<String> environment) {

  private static final int MAX_SCRIPT_BYTES = 1 << 20;

  private static final String DEFAULT_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /**
   * Resolves the executable of {@code launch} and builds its environment.
   *
   * @throws EnvironmentException if the executable is not found
   */
  static ProgramInvocation of(Launch launch) throws EnvironmentException {
    Path file = findExecutable(launch.words().getFirst());
    List<String> command = new ArrayList<>(launch.words());
    command.set(0, file.toString());
    Map<String, String> environment = new LinkedHashMap<>();
    String directory = String.valueOf(file.getParent());
    boolean isOnDefaultPath = List.of(DEFAULT_PATH.split(":", -1)).contains(directory);
    environment.put("PATH", isOnDefaultPath ? DEFAULT_PATH : directory + ":" + DEFAULT_PATH);
    environment.put("LANG", "C.UTF-8");
    environment.put("TZ", "UTC");
    environment.putAll(launch.environment());
    return new ProgramInvocation(
        command,
        environment.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .toList());
  }

  /**
   * Returns the environment, with {@code HOME} added if the start script or an argument refers to
   * it. Other programs find their home directory in {@code /etc/passwd}.
   *
   * <p>Adding it for all programs would change the history of every recorded seed: one more
   * variable moves the stack, whose address seeds mkstemp(3), and changes the heap of a Go program.
   */
  List<String> environment(Path home) throws IOException {
    if (environment.stream().anyMatch(variable -> variable.startsWith("HOME="))) {
      return environment;
    }
    Path file = Path.of(command.getFirst());
    boolean isSmall = Files.isReadable(file) && Files.size(file) <= MAX_SCRIPT_BYTES;
    String text = command + (isSmall ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
    return text.contains("HOME") || text.contains("~/")
        ? Stream.concat(environment.stream(), Stream.of("HOME=" + home)).toList()
        : environment;
  }

  /**
   * Returns the code that the command and the environment refer to: executables, libraries, and the
   * entries of search paths. Other files that they name may be left over from an earlier run.
   */
  List<Path> codePaths() {
    List<Path> codePaths = new ArrayList<>(List.of(Path.of(command.getFirst())));
    String previous = "";
    for (String argument : Stream.concat(command.stream(), environment.stream()).toList()) {
      boolean isSearchPath =
          argument.matches("\\w*PATH=.*") || previous.matches("-cp|-classpath|--class-path");
      previous = argument;
      for (String part : argument.split("[=:,]", -1)) {
        File file = new File(part.replaceFirst("/\\*$", ""));
        boolean isCode =
            isSearchPath
                || part.matches(".*(\\.jar|\\.so|/\\*)")
                || (file.isFile() && file.canExecute());
        if (isCode && file.isAbsolute() && file.exists()) {
          codePaths.add(file.toPath());
        }
      }
    }
    return codePaths;
  }

  /** Returns the existing files that arguments of the command name by an absolute path. */
  List<Path> namedFiles() {
    return command.stream()
        .flatMap(argument -> Stream.of(argument.split("[=:,]", -1)))
        .map(File::new)
        .filter(file -> file.isAbsolute() && file.exists())
        .map(File::toPath)
        .toList();
  }

  private static Path findExecutable(String name) throws EnvironmentException {
    if (name.contains("/")) {
      Path file = Path.of(name).toAbsolutePath().normalize();
      if (Files.isExecutable(file) && !Files.isDirectory(file)) {
        return file;
      }
    } else {
      String searchPath = System.getenv().getOrDefault("PATH", DEFAULT_PATH) + ":" + DEFAULT_PATH;
      for (String entry : searchPath.split(":", -1)) {
        Path file = Path.of(entry.isEmpty() ? "." : entry, name).toAbsolutePath().normalize();
        if (Files.isExecutable(file) && !Files.isDirectory(file)) {
          return file;
        }
      }
    }
    throw new EnvironmentException(
        "there is no program " + name + " on this machine",
        "Install it, or give its absolute path.");
  }
}
