package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.PullResponseItem;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.process.ParentDeathSignal;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Inspects and pulls images through the container engine, and builds Faultline's own with {@code
 * docker/build-images}.
 */
record EngineImages(DockerClient client, Consumer<String> progress) implements Images.Sources {

  private static final Duration PULL_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);
  private static final int LOG_TAIL_LINES = 15;

  /** The label in which {@code docker/build-images} records the checksum of an image's sources. */
  private static final String SOURCES_LABEL = "dev.faultline.sources";

  /** Also masks the credentials among the image's variables. Every image is checked before use. */
  @Override
  public boolean isLocal(String reference) throws EnvironmentException {
    try {
      Optional.ofNullable(client.inspectImageCmd(reference).exec().getConfig())
          .flatMap(config -> Optional.ofNullable(config.getEnv()))
          .stream()
          .flatMap(Arrays::stream)
          .map(variable -> variable.split("=", 2))
          .forEach(parts -> Credentials.OUTPUT.addVariable(parts[0], parts[parts.length - 1]));
      return true;
    } catch (NotFoundException _) {
      return false;
    } catch (RuntimeException e) { // From the Docker client or its transport.
      throw new EnvironmentException(
          "cannot inspect the image " + reference + ": " + e.getMessage(),
          "Run '" + ShellCommand.of(List.of("doctor")) + "' to check this machine.",
          e);
    }
  }

  @Override
  public void pull(String reference) throws EnvironmentException {
    progress.accept("pulling " + reference);
    String reason;
    try (ResultCallback.Adapter<PullResponseItem> pulling =
        client.pullImageCmd(withLatestTagIfUntagged(reference)).start()) {
      if (pulling.awaitCompletion(PULL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          && isLocal(reference)) {
        return;
      }
      reason = "timed out after " + PULL_TIMEOUT.toSeconds() + " s";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = "interrupted";
    } catch (IOException | RuntimeException e) {
      reason = String.valueOf(e.getMessage()).strip();
    }
    throw new EnvironmentException(
        "cannot pull the image " + reference + ": " + reason,
        "Pull or build it yourself, or choose another image with --image.");
  }

  /** Given a name without a tag, the engine would pull every tag and replace the local ones. */
  private static String withLatestTagIfUntagged(String reference) {
    return reference.lastIndexOf(':') > reference.lastIndexOf('/')
        ? reference
        : reference + ":latest";
  }

  /** Returns the image build script, which checkouts and release archives have. */
  private static Optional<Path> buildScript() {
    return Optional.ofNullable(System.getProperty("faultline.home"))
        .map(home -> Path.of(home, "docker", "build-images"))
        .filter(Files::isExecutable);
  }

  @Override
  public boolean canBuild() {
    return buildScript().isPresent();
  }

  @Override
  public boolean isCurrent(String recipe, String reference) throws EnvironmentException {
    try {
      List<String> command = List.of(buildScript().orElseThrow().toString(), "--checksum", recipe);
      String checksum =
          new ExternalCommand(command, BUILD_TIMEOUT).separateErrors().run().output().strip();
      return checksum.isEmpty() // The image contains none of our sources, like that of etcd.
          || Optional.ofNullable(client.inspectImageCmd(reference).exec().getConfig())
              .map(ContainerConfig::getLabels)
              .filter(labels -> checksum.equals(labels.get(SOURCES_LABEL)))
              .isPresent();
    } catch (IOException | RuntimeException e) {
      throw new EnvironmentException(
          "cannot compare the image " + reference + " with its sources: " + e.getMessage(),
          "Run docker/build-images " + recipe + " to rebuild it.",
          e);
    }
  }

  @Override
  public void build(String recipe, String reference) throws EnvironmentException {
    Path buildScript = buildScript().orElseThrow();
    progress.accept(
        "%s: running %s %s"
            .formatted(
                "the image " + reference + (isLocal(reference) ? " is out of date" : " is missing"),
                buildScript,
                recipe));
    try {
      Path log = Files.createTempFile("faultline-image", ".log");
      List<String> command = ParentDeathSignal.withSigterm(List.of(buildScript.toString(), recipe));
      try {
        int exitCode =
            new ExternalCommand(command, BUILD_TIMEOUT).logTo(log).cancellable().run().exitCode();
        if (exitCode != 0) {
          throw buildError(
              reference,
              "'%s %s' exited with code %d".formatted(buildScript, recipe, exitCode),
              log);
        }
      } catch (ExternalCommand.TimedOutException _) {
        throw buildError(reference, "timed out after " + BUILD_TIMEOUT.toMinutes() + " min", log);
      }
      Files.delete(log);
    } catch (IOException e) {
      throw new EnvironmentException(
          "cannot build the image " + reference + ": " + e.getMessage(),
          "Run " + buildScript + " " + recipe + " to see why.",
          e);
    }
  }

  private static EnvironmentException buildError(String reference, String reason, Path log)
      throws IOException {
    List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
    return new EnvironmentException(
        "cannot build the image " + reference + ": " + reason,
        "Last lines of %s:\n    %s"
            .formatted(
                log,
                String.join(
                    "\n    ",
                    lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()))));
  }
}
