package dev.faultline.harness.system;

import dev.faultline.checkers.assertions.AssertionReader;
import dev.faultline.checkers.commands.CommandsChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The files through which a node or a test command reports assertions and histories to Faultline.
 * They are in the program's log directory, and environment variables tell the program their paths.
 *
 * @param directory the directory on this machine
 */
public record ProgramOutput(Path directory) {

  /**
   * The environment variable that names the file to which the open-source Antithesis SDKs write
   * assertions, one JSON line each. Those for Go, Rust, Python and C++ truncate it when they start,
   * so no two incarnations of a node or executions of a command may share a file.
   */
  public static final String ASSERTIONS_VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT";

  /** The environment variable that names the directory of {@link AssertionReader#FALLBACK_FILE}. */
  private static final String DIRECTORY_VARIABLE = "ANTITHESIS_OUTPUT_DIR";

  /**
   * The environment variable that names the directory for histories, in any format that {@code
   * faultline check} reads.
   */
  public static final String HISTORIES_VARIABLE = "FAULTLINE_HISTORIES";

  /**
   * Returns the output files under {@code logs} for {@code program}, which is a node or a location
   * where test commands run.
   */
  public static ProgramOutput of(Path logs, String program) {
    return new ProgramOutput(logs.resolve(program));
  }

  /** Returns the file to which a node writes its assertions. */
  public Path assertions() {
    return directory.resolve(AssertionReader.FILE);
  }

  /** Returns the assertion file of programs that use {@code ANTITHESIS_OUTPUT_DIR}. */
  public Path fallbackAssertions() {
    return directory.resolve(AssertionReader.FALLBACK_FILE);
  }

  /**
   * Renames the assertion files of a node's previous incarnation, so that the next one cannot
   * truncate them. Call this before each start of the node.
   */
  public void rotate() throws IOException {
    rotate(assertions());
    rotate(fallbackAssertions());
  }

  /** Renames {@code NAME.jsonl} to the first free {@code NAME-N.jsonl}, if it exists. */
  public static void rotate(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      String name = String.valueOf(file.getFileName());
      Path numbered = file;
      for (int n = 1; Files.exists(numbered, LinkOption.NOFOLLOW_LINKS); n++) {
        numbered = file.resolveSibling(name.replace(".", "-" + n + "."));
      }
      Files.move(file, numbered);
    }
  }

  /** Deletes all assertion files. */
  public void deleteAssertions() throws IOException {
    for (Path file : AssertionReader.filesIn(directory)) {
      Files.deleteIfExists(file);
    }
  }

  /**
   * Terminates the last line of a command that has exited normally. Otherwise a malformed last line
   * would be mistaken for one that a kill cut off.
   */
  public void commandSucceeded(int executionNumber) {
    try {
      Files.write(
          directory.resolve(commandAssertionFileName(executionNumber)),
          new byte[] {'\n'},
          StandardOpenOption.APPEND);
    } catch (IOException _) {
      // The command made no assertions, or the file belongs to a container's user.
    }
  }

  private static String commandAssertionFileName(int executionNumber) {
    return AssertionReader.COMMAND_FILE_PREFIX + executionNumber + ".jsonl";
  }

  /** Returns the directory in which test commands write histories. */
  public Path histories() {
    return directory.resolve(CommandsChecker.HISTORIES);
  }

  /**
   * Creates the directory and makes it world-writable, for programs that run as another user, as in
   * containers.
   *
   * @param withHistories whether to also create the directory for the histories of test commands
   */
  public void create(boolean withHistories) throws IOException {
    createWorldWritable(directory);
    if (withHistories) {
      createWorldWritable(histories());
    }
  }

  private static void createWorldWritable(Path path) throws IOException {
    Files.createDirectories(path);
    if (Files.getFileStore(path).supportsFileAttributeView("posix")) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
  }

  /**
   * Returns the environment variables for a node.
   *
   * @param guestDirectory the directory's path as the node sees it, such as {@code /faultline} in a
   *     container
   */
  public static Map<String, String> nodeEnvironment(String guestDirectory) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(ASSERTIONS_VARIABLE, guestDirectory + "/" + AssertionReader.FILE);
    variables.put(DIRECTORY_VARIABLE, guestDirectory);
    return variables;
  }

  /**
   * Adds {@code variables} to the launch of a simulated node, except for {@value
   * #DIRECTORY_VARIABLE} if the launch sets it to the empty string. Every variable affects the
   * memory layout of a Linux program, and so the run that a seed produces; systems with published
   * seeds opt out in this way.
   */
  public static Launch addToSimulated(Launch launch, Map<String, String> variables) {
    Map<String, String> all = new LinkedHashMap<>(launch.with(variables).environment());
    if ("".equals(launch.environment().get(DIRECTORY_VARIABLE))) {
      all.remove(DIRECTORY_VARIABLE);
    }
    return new Launch(launch.words(), all);
  }

  /**
   * Returns the environment variables for a test command.
   *
   * @param guestDirectory the directory's path as the command sees it
   * @param executionNumber distinguishes this execution from all others that use the directory
   */
  public static Map<String, String> commandEnvironment(String guestDirectory, int executionNumber) {
    Map<String, String> variables = nodeEnvironment(guestDirectory);
    variables.put(
        ASSERTIONS_VARIABLE, guestDirectory + "/" + commandAssertionFileName(executionNumber));
    variables.put(HISTORIES_VARIABLE, guestDirectory + "/" + CommandsChecker.HISTORIES);
    return variables;
  }
}
