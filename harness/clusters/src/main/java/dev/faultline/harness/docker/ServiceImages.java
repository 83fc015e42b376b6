package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Container;
import com.google.common.primitives.Longs;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.Service;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Inspects the images of Compose services without starting a container. If there is no engine or an
 * image is unavailable, every query returns false, and the run reports the error later.
 */
public final class ServiceImages implements ComposeFile.Images {

  /**
   * The label of temporary inspection containers. Its value is the id of the process that must
   * remove them.
   */
  private static final String OWNER_PID_LABEL = "dev.faultline.look";

  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

  private static final String CURRENT_PID = Long.toString(ProcessHandle.current().pid());

  private final Map<String, Boolean> hasTestCommandsByImage = new LinkedHashMap<>();
  private boolean hasTriedToConnect;
  private Optional<DockerClient> client = Optional.empty();

  /**
   * Connects on first use, so that no engine is needed here when the user lists the nodes
   * explicitly.
   */
  private Optional<DockerClient> client() {
    if (!hasTriedToConnect) {
      hasTriedToConnect = true;
      try {
        client = Optional.of(Engine.connect().client());
        removeAbandonedContainers(client.get());
      } catch (EnvironmentException _) {
        client = Optional.empty();
      }
    }
    return client;
  }

  /**
   * Removes containers that a killed Faultline process left here. The process id alone proves
   * nothing, because the owner may be in another PID namespace, so the container must be old too.
   */
  private static void removeAbandonedContainers(DockerClient engine) {
    long cutoffSeconds = Instant.now().minus(ABANDONED_AFTER).getEpochSecond();
    for (Container container :
        engine
            .listContainersCmd()
            .withShowAll(true)
            .withLabelFilter(List.of(OWNER_PID_LABEL))
            .exec()) {
      Long owner = Longs.tryParse(container.getLabels().getOrDefault(OWNER_PID_LABEL, ""));
      if (owner != null
          && "created".equals(container.getState())
          && container.getCreated() < cutoffSeconds
          && ProcessHandle.of(owner).isEmpty()) {
        DockerSweeper.remove(engine, container.getId());
      }
    }
  }

  /**
   * Makes the service's image available and returns the client; empty if there is no engine or no
   * image.
   */
  private Optional<DockerClient> clientWithImage(Service service) {
    if (client().isPresent()) {
      try {
        new Images(new EngineImages(client().get(), _ -> {}), _ -> {}).ensure(service);
        return client();
      } catch (EnvironmentException _) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  @Override
  public boolean hasTestCommands(Service service) {
    return hasTestCommandsByImage.computeIfAbsent(
        service.image().reference(),
        image ->
            clientWithImage(service)
                .filter(engine -> hasDirectory(engine, image, ComposeFile.TEST_COMMANDS_DIRECTORY))
                .isPresent());
  }

  private static boolean hasDirectory(DockerClient engine, String image, String folder) {
    String id = "";
    try {
      id =
          engine
              .createContainerCmd(image)
              .withLabels(Map.of(OWNER_PID_LABEL, CURRENT_PID))
              .withCmd("-") // The image may have no default command.
              .exec()
              .getId();
      engine.copyArchiveFromContainerCmd(id, folder).exec().close();
      return true;
    } catch (IOException | DockerException _) { // For example, the directory does not exist.
      return false;
    } finally {
      if (!id.isEmpty()) {
        DockerSweeper.remove(engine, id);
      }
    }
  }
}
