package dev.faultline.lab;

import dev.faultline.harness.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts the commands of a Faultline checkout as separate processes.
 *
 * @param environment variables in addition to those of this process
 */
record Launcher(Path checkout, Path workingDirectory, Map<String, String> environment) {

  /** Starts a command. Its runs and a file with its output go to {@code directory}. */
  Process start(Path directory, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(script()));
    command.addAll(arguments);
    command.add("--out=" + Files.createDirectories(directory).toAbsolutePath());
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(workingDirectory.toAbsolutePath().toFile());
    builder.environment().putAll(environment);
    return builder
        .redirectErrorStream(true)
        .redirectOutput(output(directory, arguments).toFile())
        .start();
  }

  /** Builds the checkout and its startup cache, so that no measurement includes that. */
  void prepare() throws IOException {
    ExternalCommand.Result result =
        new ExternalCommand(List.of(script(), "--version"), Duration.ofHours(1))
            .cancellable()
            .run();
    if (result.exitCode() != 0) {
      throw new IOException(checkout + " cannot be built: " + result.output());
    }
  }

  private String script() {
    return checkout.resolve("faultline").toAbsolutePath().toString();
  }

  /** Returns the file to which {@link #start} redirects the output. */
  static Path output(Path directory, List<String> arguments) {
    return directory.resolve(arguments.getFirst() + ".txt");
  }
}
