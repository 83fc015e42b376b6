package dev.faultline.harness.system;

import dev.faultline.checkers.assertions.AssertionReader;
import dev.faultline.checkers.commands.CommandsChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
   * The environment variable that names the file to which the open-source Antithesis SDKs append
   * assertions, one JSON line each.
   */
  public static final String ASSERTIONS_VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT";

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

  public Path assertions() {
    return directory.resolve(AssertionReader.FILE);
  }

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
    makeOpen(directory);
    if (withHistories) {
      makeOpen(histories());
    }
  }

  private static void makeOpen(Path made) throws IOException {
    Files.createDirectories(made);
    if (Files.getFileStore(made).supportsFileAttributeView("posix")) {
      Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
  }

  /**
   * Returns the environment variables for a node.
   *
   * @param seenAt the directory's path as the node sees it, such as {@code /faultline} in a
   *     container
   */
  public static Map<String, String> ofNode(String seenAt) {
    return Map.of(ASSERTIONS_VARIABLE, seenAt + "/" + AssertionReader.FILE);
  }

  /**
   * Returns the environment variables for a test command.
   *
   * @param seenAt the directory's path as the command sees it
   */
  public static Map<String, String> ofCommand(String seenAt) {
    Map<String, String> variables = new LinkedHashMap<>(ofNode(seenAt));
    variables.put(HISTORIES_VARIABLE, seenAt + "/" + CommandsChecker.HISTORIES);
    return variables;
  }
}
