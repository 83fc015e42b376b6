package dev.faultline.harness.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A local directory of test commands, and their output files in the run's log directory. The
 * directory contains either the commands of one template or one subdirectory per template. A
 * command's output is kept only if it fails. Not thread-safe.
 */
public final class CommandFiles {

  /** The name of this command location, and of its subdirectory in the log directory. */
  public static final String NAME = "commands";

  private final Path folder;
  private final Map<String, String> environment;
  private final ProgramOutput output;
  private int executionCount;

  /**
   * Creates an instance for the commands in {@code folder}.
   *
   * @param environment the environment variables for all commands
   * @param logs the log directory, which has one subdirectory per program
   */
  public CommandFiles(Path folder, Map<String, String> environment, Path logs) {
    this.folder = folder.toAbsolutePath();
    this.environment = environment;
    this.output = ProgramOutput.of(logs.toAbsolutePath(), NAME);
  }

  /** Returns the environment variables that give commands the nodes' names and client addresses. */
  public static Map<String, String> addressVariables(Map<String, ClientEndpoint> clientEndpoints) {
    Map<String, String> nodes = new LinkedHashMap<>();
    clientEndpoints.forEach((node, endpoint) -> {
      if (endpoint instanceof ClientEndpoint.Address(InetSocketAddress address)) {
        nodes.put(node, NodeAddresses.text(address));
      }
    });
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("FAULTLINE_NODES", String.join(",", nodes.keySet()));
    variables.put("FAULTLINE_CLIENTS", String.join(",", nodes.values()));
    return variables;
  }

  /**
   * Returns the commands, in order of their names.
   *
   * @throws UncheckedIOException if they cannot be read
   */
  public List<TestCommand> list() {
    return listIn(folder);
  }

  /** Returns the commands in {@code folder}, as {@link #list} does. */
  public static List<TestCommand> listIn(Path folder) {
    try {
      List<TestCommand> commands = new ArrayList<>(listTemplateCommands("", folder));
      for (Path each : listSorted(folder)) {
        if (Files.isDirectory(each)) {
          commands.addAll(listTemplateCommands(String.valueOf(each.getFileName()), each));
        }
      }
      return commands;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<TestCommand> listTemplateCommands(String template, Path folder)
      throws IOException {
    Map<TestCommand, Boolean> found = new LinkedHashMap<>();
    for (Path file : listSorted(folder)) {
      if (!Files.isDirectory(file)) {
        TestCommand.of(template, String.valueOf(file.getFileName()))
            .ifPresent(command -> found.put(command, Files.isExecutable(file)));
      }
    }
    return TestCommand.requireExecutable(found);
  }

  private static List<Path> listSorted(Path folder) throws IOException {
    return MoreFiles.listFiles(folder).stream().sorted().toList();
  }

  /** Returns the directory that contains a command, which is also its working directory. */
  public Path folder(TestCommand command) {
    return folder.resolve(command.template());
  }

  /** Returns the files through which commands report assertions and histories. */
  public ProgramOutput output() {
    return output;
  }

  /** Prepares one execution of {@code command}, and creates the output directory. */
  public Execution newExecution(TestCommand command) throws IOException {
    output.create(/* withHistories= */ true);
    executionCount++;
    return new Execution(
        executionCount, output.directory().resolve(command.file() + "-" + executionCount + ".log"));
  }

  /** The files of one execution of a command. */
  public final class Execution {

    private final int executionNumber;
    private final Path log;

    private Execution(int executionNumber, Path log) {
      this.executionNumber = executionNumber;
      this.log = log;
    }

    /** Returns the file for the command's standard output and standard error. */
    public Path log() {
      return log;
    }

    /**
     * Returns the command's environment variables.
     *
     * @param outputDirectory the directory of {@link #output} as the command sees it
     * @param extraVariables variables specific to this command
     */
    public Map<String, String> variables(
        String outputDirectory, Map<String, String> extraVariables) {
      Map<String, String> all = new LinkedHashMap<>(environment);
      all.putAll(ProgramOutput.commandEnvironment(outputDirectory, executionNumber));
      all.putAll(extraVariables);
      return all;
    }

    /** Returns the command's result. Deletes its log if it succeeded. */
    public TestCommandResult finish(int exitCode) {
      try {
        String tail = tail(log);
        if (exitCode == 0) {
          output.commandSucceeded(executionNumber);
          Files.delete(log);
        }
        return new TestCommandResult(exitCode, tail);
      } catch (IOException e) {
        return new TestCommandResult(exitCode, "its output cannot be read: " + e.getMessage());
      }
    }
  }

  private static String tail(Path log) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      byte[] last = new byte[(int) Math.min(file.length(), TestCommandResult.MAX_OUTPUT)];
      file.seek(file.length() - last.length);
      file.readFully(last);
      return new String(last, UTF_8);
    }
  }
}
