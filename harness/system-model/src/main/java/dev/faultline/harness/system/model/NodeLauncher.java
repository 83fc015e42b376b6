package dev.faultline.harness.system.model;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SystemOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the commands and files with which the nodes of one role start. The methods have the
 * contracts of their namesakes in {@link dev.faultline.harness.system.SystemUnderTest}.
 */
public interface NodeLauncher {

  /**
   * Returns the command that starts a node as a process.
   *
   * @throws EnvironmentException if the role has no executable, or it is not on this machine
   */
  Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException;

  /** Returns the image of a node's container; empty if there is none. */
  Optional<ContainerImage> image(String node, SystemOptions options);

  /** Returns the arguments of that image's entry point, and the environment. */
  Launch container(NodeAddresses node, SystemOptions options);

  /** Returns the files to create in a node's data directory, by name. */
  default Map<String, String> files(NodeAddresses node, SystemOptions options) {
    return Map.of();
  }

  /** Returns the command that fills a simulated node's data directory; empty if there is none. */
  default List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
    return List.of();
  }

  /** Returns the simulator to use for the program; empty for automatic detection. */
  default Optional<ProgramKind> simulatedAs() {
    return Optional.empty();
  }

  /** Returns whether the role defines a program, besides any image. */
  default boolean hasProgram() {
    return true;
  }

  /**
   * Returns whether simulated nodes run in the role's image, provided that it has one. A role that
   * has a program too uses its image only on request.
   */
  default boolean simulatesImage(SystemOptions options) {
    boolean isRequested =
        options.simulatedAs().or(this::simulatedAs).equals(Optional.of(ProgramKind.IMAGE));
    return options.program().isPresent()
        ? isRequested && options.image().isPresent()
        : isRequested || options.image().isPresent() || !hasProgram();
  }

  /** Returns false if the image of {@code node} is built locally, and must never be pulled. */
  default boolean mayPullImage(String node) {
    return true;
  }

  /** Returns why nodes could not start with {@code options}; empty if no problem is known. */
  default Optional<String> refusal(SystemOptions options) {
    return Optional.empty();
  }

  /** Returns whether {@code exitCode} indicates a failure of the machine, and not a bug. */
  default boolean isEnvironmentFailure(int exitCode) {
    return false;
  }
}
