package dev.faultline.harness.system;

import java.util.List;
import java.util.Optional;

/**
 * The container image of a node, with the ports and data directory inside the container.
 *
 * @param reference the image name, including its tag
 * @param recipe the image's name in {@code docker/build-images}, if that script can build it
 * @param entryPoint overrides the image's entry point; empty to keep it
 * @param clientPort the port for clients
 * @param peerPort the port for peers
 * @param metricsPort the port that serves {@code /metrics}; the client port if there are no metrics
 * @param dataDirectory the node's data directory
 */
public record ContainerImage(
    String reference,
    Optional<String> recipe,
    List<String> entryPoint,
    int clientPort,
    int peerPort,
    int metricsPort,
    String dataDirectory) {

  public ContainerImage {
    entryPoint = List.copyOf(entryPoint);
  }
}
