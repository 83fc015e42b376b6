package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.ContainerImage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;

/**
 * The container engine, as Testcontainers discovers it from {@code DOCKER_HOST}, the current Docker
 * context or the default sockets. Thread-safe.
 */
public final class Engine {

  static final String RUN_LABEL = "dev.faultline.run";

  private static final String RYUK_DISABLED_VARIABLE = "TESTCONTAINERS_RYUK_DISABLED";
  private static final String UNIX_SCHEME = "unix://";
  private static final String DEFAULT_HOST = UNIX_SCHEME + "/var/run/docker.sock";
  private static final long CONNECT_TIMEOUT_SECONDS = 60;
  private static final long PING_TIMEOUT_SECONDS = 5;

  private static final String INSTALL_DOCKER_ADVICE =
      "Install Docker (Debian: apt-get install docker.io) and start it (systemctl start docker),"
          + " or use another --cluster.";

  /**
   * Runs each call on a new daemon thread, so that a hung call blocks neither other calls nor JVM
   * exit.
   */
  private static final Executor DAEMON_EXECUTOR =
      call -> Thread.ofPlatform().daemon().name("docker-connect").start(call);

  private final DockerClient client;

  private Engine(DockerClient client) {
    this.client = client;
  }

  /**
   * Discovers the engine and connects to it.
   *
   * @throws EnvironmentException if no engine responds
   */
  public static Engine connect() throws EnvironmentException {
    try {
      DockerClient client =
          CompletableFuture.supplyAsync(
                  () -> DockerClientFactory.instance().client(), DAEMON_EXECUTOR)
              .orTimeout(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .join();
      checkMatchesDockerHost();
      return new Engine(client);
    } catch (CompletionException e) {
      requireSocketAccess(System.getenv("DOCKER_HOST"), Files::isWritable);
      throw e.getCause() instanceof TimeoutException
          ? new EnvironmentException(
              "the container engine did not respond within " + CONNECT_TIMEOUT_SECONDS + " s",
              "Testcontainers may be trying to pull a helper image. To prevent that, set "
                  + RYUK_DISABLED_VARIABLE
                  + "=true and, inside a container, TESTCONTAINERS_HOST_OVERRIDE=localhost.",
              e)
          : new EnvironmentException(
              "cannot connect to a container engine",
              INSTALL_DOCKER_ADVICE + " Set FAULTLINE_LOG=error to see which sockets were tried.",
              e);
    }
  }

  /**
   * Reports a socket that exists but that this user may not open. Testcontainers does not tell that
   * from a missing engine.
   *
   * @param host the value of {@code DOCKER_HOST}; null if it is not set
   */
  static void requireSocketAccess(@Nullable String host, Predicate<Path> isWritable)
      throws EnvironmentException {
    String address = host == null || host.isBlank() ? DEFAULT_HOST : host;
    if (!address.startsWith(UNIX_SCHEME)) {
      return;
    }
    Path socket = Path.of(address.substring(UNIX_SCHEME.length()));
    if (Files.exists(socket) && !isWritable.test(socket)) {
      throw new EnvironmentException(
          "permission denied on the container engine's socket " + socket,
          "Run 'sudo usermod -aG docker $USER' and log in again, or use rootless Docker. In a container, pass --group-add with the socket's group.");
    }
  }

  /**
   * Verifies that the engine is the one in {@code DOCKER_HOST}, if that is set. Testcontainers
   * falls back to the default sockets when that engine does not respond.
   */
  private static void checkMatchesDockerHost() throws EnvironmentException {
    String configuredHost = System.getenv("DOCKER_HOST");
    String found =
        String.valueOf(DockerClientFactory.instance().getTransportConfig().getDockerHost());
    if (configuredHost != null && !configuredHost.isBlank() && !configuredHost.equals(found)) {
      requireSocketAccess(configuredHost, Files::isWritable);
      throw new EnvironmentException(
          "cannot connect to a container engine at DOCKER_HOST=" + configuredHost,
          "Start it, or unset DOCKER_HOST to use the engine at " + found + ".");
    }
  }

  /** Returns the engine's address, in the format of {@code DOCKER_HOST}. */
  public String host() {
    return String.valueOf(DockerClientFactory.instance().getTransportConfig().getDockerHost());
  }

  public String version() {
    return String.valueOf(client.versionCmd().exec().getVersion());
  }

  /** Returns the digest that identifies a local image; empty if the engine lacks the image. */
  public Optional<String> imageId(String reference) {
    try {
      return Optional.ofNullable(client.inspectImageCmd(reference).exec().getId());
    } catch (DockerException _) {
      return Optional.empty();
    }
  }

  /** Returns the id that {@code ids} gives an image if the engine has it, and else its name. */
  public String pinned(String reference, Map<String, String> ids) {
    return Optional.ofNullable(ids.get(reference)).flatMap(this::imageId).orElse(reference);
  }

  /** Returns whether the engine has {@code image}, or this installation can build it. */
  public boolean hasOrCanBuild(ContainerImage image) {
    return imageId(image.reference()).isPresent()
        || (image.recipe().isPresent() && new EngineImages(client, _ -> {}).canBuild());
  }

  /** Returns whether the engine still responds. Blocks for at most a few seconds. */
  boolean isResponsive() {
    return acceptsConnections()
        && CompletableFuture.runAsync(() -> client.pingCmd().exec(), DAEMON_EXECUTOR)
            .handle((_, failure) -> failure == null)
            .completeOnTimeout(false, PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
  }

  /**
   * Returns whether the engine accepts new connections. An engine that is shutting down does not,
   * although it still responds on existing ones.
   */
  private static boolean acceptsConnections() {
    URI host = DockerClientFactory.instance().getTransportConfig().getDockerHost();
    try {
      switch (String.valueOf(host.getScheme())) {
        case "unix" ->
            SocketChannel.open(UnixDomainSocketAddress.of(Path.of(host.getPath()))).close();
        case "tcp" -> {
          try (var connection = new Socket()) {
            connection.connect(
                new InetSocketAddress(host.getHost(), host.getPort()),
                (int) TimeUnit.SECONDS.toMillis(PING_TIMEOUT_SECONDS));
          }
        }
        default -> {} // Such as a Windows named pipe; rely on the ping.
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  DockerClient client() {
    return client;
  }

  static Map<String, String> runResourceLabels(String runId) {
    Map<String, String> labels = new LinkedHashMap<>();
    if (!Boolean.parseBoolean(
        Optional.ofNullable(System.getenv(RYUK_DISABLED_VARIABLE)).orElse(""))) {
      // Ryuk removes resources with these labels after this JVM exits. Without Ryuk, Testcontainers
      // would remove them in a shutdown hook, while we may still be healing faults and reading
      // logs.
      labels.putAll(DockerClientFactory.DEFAULT_LABELS);
    }
    labels.put(RUN_LABEL, runId);
    return labels;
  }
}
