package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.image.ImageConfiguration;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.system.Launch;
import java.util.List;

/**
 * The container in which the Linux simulator runs a node. Its writable layer survives restarts, and
 * is new when another container is {@linkplain NodeMachine#install(NodeContainer) installed}.
 *
 * @param launch the whole command line, including the entry point, and the variables that are added
 *     to those of the image
 * @param workingDirectory an absolute path, which is created if the image lacks it
 * @param user {@code USER[:GROUP]}, as names or numbers; empty for root
 * @param mounts in any order; each other {@code VOLUME} of the image gets a volume too
 * @param hasInit whether process 1 is an init process, as with {@code docker run --init}
 * @param stopSignal the name or number of the signal that requests a shutdown
 */
public record NodeContainer(
    UnpackedImage image,
    Launch launch,
    String workingDirectory,
    String user,
    ContainerPrivileges privileges,
    String hostName,
    List<ContainerMount> mounts,
    boolean hasReadOnlyRoot,
    boolean hasInit,
    String stopSignal) {
  public NodeContainer {

    mounts = List.copyOf(mounts);
  }

  /** Returns a container that takes its other settings from the image. */
  public static NodeContainer of(
      UnpackedImage image, Launch launch, String hostName, List<ContainerMount> mounts) {
    ImageConfiguration defaults = image.configuration();
    return new NodeContainer(
        image,
        launch,
        defaults.workingDirectory(),
        defaults.user(),
        ContainerPrivileges.DEFAULT,
        hostName,
        mounts,
        /* hasReadOnlyRoot= */ false,
        /* hasInit= */ false,
        defaults.stopSignal().orElse("SIGTERM"));
  }
}
