package dev.faultline.harness.simulation.programs;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Creates the containers of a system's roles, with the addresses that they would have in Docker.
 */
public record RoleContainers(
    SystemDescription system, SystemOptions options, ImageResolver images) {
  /** The subdirectory of a node's output directory that has its certificate. */
  static final String TLS_DIRECTORY = "tls";

  static final String OUTPUT_MOUNT_POINT = "/faultline";

  NodeContainer create(NodeAddresses node) throws EnvironmentException {
    String data = system.imageOf(node.node(), options).orElseThrow().dataDirectory();
    Launch launch = system.container(seenFromInside(node, data), options);
    return create(node.node(), launch.with(ProgramOutput.nodeEnvironment(OUTPUT_MOUNT_POINT)));
  }

  private NodeContainer create(String node, Launch arguments) throws EnvironmentException {
    ContainerImage settings = system.imageOf(node, options).orElseThrow();
    UnpackedImage image = images.resolve(system.simulatedImageOf(node, options).orElseThrow());
    List<String> command =
        image.configuration().commandLine(settings.entryPoint(), arguments.words());
    if (command.isEmpty()) {
      throw new EnvironmentException(
          "the image " + image.reference() + " has neither an ENTRYPOINT nor a CMD",
          "Add 'entry-point' to the system file.");
    }
    List<ContainerMount> mounts = new ArrayList<>();
    mounts.add(new ContainerMount.Output(OUTPUT_MOUNT_POINT));
    if (!settings.dataDirectory().isEmpty()) {
      mounts.add(new ContainerMount.Data(settings.dataDirectory()));
    }
    return NodeContainer.of(image, new Launch(command, arguments.environment()), node, mounts);
  }

  /**
   * Runs the entry point of a node's image with other {@code arguments}, in a simulation of its
   * own. Returns whether it exits with code 0 within a virtual {@code timeout}.
   */
  public boolean succeedsWith(String node, List<String> arguments, Duration timeout)
      throws EnvironmentException, IOException {
    NodeContainer container = create(node, Launch.of(arguments));
    // The temporary directory may be an overlay, which cannot hold a writable layer.
    try (ScratchFolder scratch =
        ScratchFolder.openForManyRuns(NodePrograms.require().containerScratchParent())) {
      Path directory = scratch.path().toRealPath();
      Path data = Files.createDirectory(directory.resolve(node));
      return new SingleProgram(
              node,
              container.launch(),
              List.of(),
              scratch.forLinux(),
              data,
              directory.resolve("probe.log"))
          .runIn(container, timeout)
          .equals(OptionalInt.of(0));
    }
  }

  private static NodeAddresses seenFromInside(NodeAddresses node, String dataDirectory) {
    return new NodeAddresses(
        node.node(),
        onAllInterfaces(node.client()),
        onAllInterfaces(node.peer()),
        onAllInterfaces(node.metrics()),
        node.advertisedClient(),
        node.peers(),
        node.socks(),
        dataDirectory,
        node.clients(),
        node.tls().map(_ -> TlsFiles.in(OUTPUT_MOUNT_POINT + "/" + TLS_DIRECTORY)),
        node.morePorts(),
        node.joins());
  }

  private static InetSocketAddress onAllInterfaces(InetSocketAddress address) {
    return new InetSocketAddress(InetAddresses.forString("0.0.0.0"), address.getPort());
  }
}
