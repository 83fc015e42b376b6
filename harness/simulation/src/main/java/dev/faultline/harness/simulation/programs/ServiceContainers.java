package dev.faultline.harness.simulation.programs;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.ContainerSettings;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.compose.ServiceFile;
import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.harness.compose.SharedVolumes;
import dev.faultline.harness.compose.UnpackedServiceImages;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Creates the simulated containers of Compose services that have passed {@link
 * dev.faultline.harness.compose.SimulationLimits}.
 */
record ServiceContainers(Map<String, Service> services, ImageResolver images) {
  /**
   * Returns the container called {@code name}.
   *
   * @param isErased whether its data was wiped, so that new volumes replace the shared ones that it
   *     writes to
   */
  NodeContainer create(String name, boolean isErased) throws EnvironmentException, IOException {
    Service service = Objects.requireNonNull(services.get(name), name);
    UnpackedImage image = new UnpackedServiceImages(images).imageOf(service);
    List<String> command =
        image.configuration().commandLine(service.image().entryPoint(), service.launch().words());
    if (command.isEmpty()) {
      throw new EnvironmentException(
          "the service " + name + " has no command", "Add 'command' to it, or a CMD to its image.");
    }
    Launch launch =
        new Launch(command, service.launch().environment())
            .with(ProgramOutput.nodeEnvironment(RoleContainers.OUTPUT_MOUNT_POINT));
    NodeContainer defaults =
        NodeContainer.of(image, launch, service.network().hostName(), mounts(service, isErased));
    ContainerSettings settings = service.settings();
    return new NodeContainer(
        image,
        launch,
        nonEmpty(settings, ContainerSettings.WORKING_DIR).orElse(defaults.workingDirectory()),
        nonEmpty(settings, ContainerSettings.USER).orElse(defaults.user()),
        privileges(settings),
        defaults.hostName(),
        defaults.mounts(),
        settings.get(ContainerSettings.READ_ONLY).orElse(false),
        settings.get(ContainerSettings.INIT).orElse(false),
        nonEmpty(settings, ContainerSettings.STOP_SIGNAL).orElse(defaults.stopSignal()));
  }

  private static Optional<String> nonEmpty(
      ContainerSettings settings, ContainerSettings.Key<String> key) {
    return settings.get(key).filter(text -> !text.isEmpty());
  }

  private static ContainerPrivileges privileges(ContainerSettings settings) {
    return ContainerPrivileges.of(
        settings.get(ContainerSettings.GROUP_ADD).orElse(List.of()),
        settings.get(ContainerSettings.CAP_ADD).orElse(List.of()),
        settings.get(ContainerSettings.CAP_DROP).orElse(List.of()),
        settings.get(ContainerSettings.SECURITY_OPT).orElse(List.of()).stream()
            .anyMatch(option -> option.matches("no-new-privileges([:=]true)?")));
  }

  private List<ContainerMount> mounts(Service service, boolean isErased) throws IOException {
    List<ContainerMount> mounts = new ArrayList<>();
    mounts.add(new ContainerMount.Output(RoleContainers.OUTPUT_MOUNT_POINT));
    for (ServiceMount mount : service.mounts()) {
      mounts.add(convert(mount, service, isErased));
    }
    service
        .settings()
        .get(ContainerSettings.TMPFS)
        .orElse(Map.of())
        .forEach(
            (target, options) -> mounts.add(new ContainerMount.Tmpfs(target, !options.isEmpty())));
    for (ServiceFile file : service.files()) {
      String bytes =
          new String(file.content().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
      mounts.add(
          new ContainerMount.Content(file.target(), bytes, file.uid(), file.gid(), file.mode()));
    }
    return mounts;
  }

  private ContainerMount convert(ServiceMount mount, Service service, boolean isErased)
      throws IOException {
    SharedVolumes volumes = new SharedVolumes(services);
    if (volumes.isShared(mount) && (!isErased || mount.readOnly())) {
      return shared(mount, service, volumes);
    }
    return switch (mount.kind()) {
      case TMPFS ->
          new ContainerMount.Tmpfs(
              mount.target(), !mount.options().equals(ServiceMount.Options.NONE));
      case ANONYMOUS_VOLUME, VOLUME -> privateVolume(mount);
      case HOST_PATH -> bind(mount);
      case BOUND_VOLUME -> hasFiles(Path.of(mount.source())) ? bind(mount) : privateVolume(mount);
      case EXTERNAL_VOLUME, HOST_RESOURCE ->
          throw new IllegalArgumentException("cannot simulate the mount of " + mount.source());
    };
  }

  private static ContainerMount shared(ServiceMount mount, Service service, SharedVolumes volumes)
      throws IOException {
    boolean hasDiskFaults = volumes.hasDiskFaults(mount, service);
    if (!mount.isHostData()) {
      return new ContainerMount.SharedVolume(
          mount.target(),
          mount.source(),
          mount.readOnly(),
          !mount.options().noCopy(),
          hasDiskFaults);
    }
    Path source = Path.of(mount.source());
    Path root = volumes.rootOf(mount);
    boolean copiesImage =
        mount.kind() == ServiceMount.Kind.BOUND_VOLUME
            && !mount.options().noCopy()
            && !hasFiles(source);
    return new ContainerMount.SharedVolume(
        mount.target(),
        volumes.copyName(mount),
        mount.readOnly(),
        copiesImage,
        hasDiskFaults,
        new ContainerMount.HostFiles(root, root.relativize(source)));
  }

  private static ContainerMount privateVolume(ServiceMount mount) {
    return new ContainerMount.Volume(mount.target(), mount.readOnly(), !mount.options().noCopy());
  }

  private static ContainerMount bind(ServiceMount mount) {
    return new ContainerMount.Bind(mount.target(), Path.of(mount.source()), mount.readOnly());
  }

  private static boolean hasFiles(Path directory) throws IOException {
    return Files.isDirectory(directory) && !MoreFiles.listFiles(directory).isEmpty();
  }
}
