package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.results.web.RunServer;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "serve",
    description = {
      "Browse stored results in a web browser.",
      "Starts a web server for searching, comparing and downloading the results in a directory. It accepts connections only from this machine. Press Ctrl-C to stop it."
    },
    footer = {"Examples:", "  faultline serve", "  faultline serve ci-results --port 0"})
final class ServeCommand extends FaultlineCommand {

  private static final int MAX_PORT = 65_535;

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "Directory with results. Default: results.")
  Path directory = Path.of("results");

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port to listen on, or 0 for any free port. Default: 8321.")
  int port = 8321;

  @Override
  public Integer call() throws IOException, EnvironmentException, InterruptedException {
    if (port < 0 || port > MAX_PORT) {
      throw usageError("--port must be between 0 and 65535");
    }
    if (!Files.isDirectory(directory)) {
      throw usageError(
          "the directory " + directory + " does not exist; pass a directory that contains results");
    }
    try (RunServer server = new RunServer(directory, port)) {
      out().println("serving " + directory + " at " + server.address());
      new CountDownLatch(1).await(); // Blocks until the JVM is terminated.
      return 0;
    } catch (BindException e) {
      throw new EnvironmentException(
          "port " + port + " is already in use",
          "Choose another with --port, or use --port 0 for any free port.",
          e);
    }
  }
}
