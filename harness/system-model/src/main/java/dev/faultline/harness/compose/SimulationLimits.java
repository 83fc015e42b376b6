package dev.faultline.harness.compose;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.UserError;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the settings of a Compose file that the simulator cannot apply. One without which a run is
 * impossible is refused. The others get a warning, unless the file lists them under {@value
 * #IGNORE_KEY}.
 */
public final class SimulationLimits {
  static final String IGNORE_KEY = "ignore-in-simulation";

  /**
   * The container settings that work in simulation. A key that is added later gets a warning until
   * it is listed here.
   */
  private static final List<ContainerSettings.Key<?>> SUPPORTED =
      List.of(
          ContainerSettings.USER,
          ContainerSettings.GROUP_ADD,
          ContainerSettings.CAP_ADD,
          ContainerSettings.CAP_DROP,
          ContainerSettings.SECURITY_OPT,
          ContainerSettings.WORKING_DIR,
          ContainerSettings.STOP_SIGNAL,
          ContainerSettings.STOP_GRACE_PERIOD,
          ContainerSettings.READ_ONLY,
          ContainerSettings.INIT,
          ContainerSettings.HEALTHCHECK,
          ContainerSettings.TMPFS,
          ContainerSettings.LABELS,
          ContainerSettings.RUNTIME);

  private static final List<ContainerSettings.Key<?>> UNSUPPORTED =
      ContainerSettings.KEYS.stream().filter(key -> !SUPPORTED.contains(key)).toList();

  private static final String DOMAIN_NAME = "domainname";
  private static final String HOST_GATEWAY = "host-gateway";
  private static final String TMPFS_OPTIONS = "tmpfs-options";
  private static final String SHARED_VOLUME_FAULTS = "shared-volume-faults";

  /** The values that {@value #IGNORE_KEY} accepts. */
  static final List<String> IGNORABLE =
      Stream.concat(
              UNSUPPORTED.stream().map(ContainerSettings.Key::name),
              Stream.of(
                  ContainerSettings.SECURITY_OPT.name(),
                  DOMAIN_NAME,
                  HOST_GATEWAY,
                  TMPFS_OPTIONS,
                  SHARED_VOLUME_FAULTS))
          .toList();

  /** The simulator has no security profiles, so options that turn one off are supported. */
  private static final Pattern SUPPORTED_SECURITY_OPTION =
      Pattern.compile("no-new-privileges([:=](true|false))?|\\w+[:=](unconfined|disable)");

  /**
   * A container's name becomes that of a directory, next to those that the simulator uses itself.
   */
  private static final Pattern USABLE_NAME =
      Pattern.compile("(?!(harness|commands|volumes\\.d|.*\\.(output|program))$)\\w[\\w.-]*");

  private final ComposeProject project;

  /** Describes the {@link #IGNORABLE} settings that the file uses without listing them. */
  private final Set<String> found = new LinkedHashSet<>();

  private final Set<String> volumesWithSeveralWriters = new LinkedHashSet<>();

  private SimulationLimits(ComposeProject project) {
    this.project = project;
  }

  /**
   * Checks that {@code project} can be simulated, and returns a warning if it has settings that are
   * ignored.
   *
   * @throws UserError if it cannot; the message names the setting and its line
   */
  public static Optional<String> check(ComposeProject project) {
    SimulationLimits limits = new SimulationLimits(project);
    project.services().values().forEach(limits::checkService);
    if (!limits.volumesWithSeveralWriters.isEmpty()) {
      limits.add(
          SHARED_VOLUME_FAULTS,
          "disk faults on mounts with several writers (%s)"
              .formatted(String.join(", ", limits.volumesWithSeveralWriters)));
    }
    return limits.found.isEmpty()
        ? Optional.empty()
        : Optional.of("the simulator does not apply " + String.join(", ", limits.found));
  }

  private void checkService(Service service) {
    ContainerSettings settings = service.settings();
    if (!USABLE_NAME.matcher(service.name()).matches()) {
      throw refusal(
          service, "image", "the service name '" + service.name() + "'", "Rename the service");
    }
    for (ContainerSettings.Key<?> key : UNSUPPORTED) {
      if (settings.get(key).filter(value -> !value.equals(false)).isPresent()) {
        addKey(key.name());
      }
    }
    if (!settings.get(ContainerSettings.SECURITY_OPT).orElse(List.of()).stream()
        .allMatch(SUPPORTED_SECURITY_OPTION.asMatchPredicate())) {
      addKey(ContainerSettings.SECURITY_OPT.name());
    }
    if (!settings.get(ContainerSettings.TMPFS).orElse(Map.of()).values().stream()
        .allMatch(String::isEmpty)) {
      add(TMPFS_OPTIONS, "the options of a tmpfs");
    }
    checkNetwork(service);
    service.mounts().forEach(mount -> checkMount(service, mount));
  }

  private void checkNetwork(Service service) {
    if (!service.network().domainName().isEmpty()) {
      addKey(DOMAIN_NAME);
    }
    for (String entry : service.network().extraHosts()) {
      String address = entry.substring(entry.indexOf(':') + 1);
      if (address.equals(HOST_GATEWAY)) {
        add(HOST_GATEWAY, "'host-gateway'");
      } else if (!InetAddresses.isInetAddress(address)) {
        throw new UserError(
            service.settings().locationOf("extra_hosts"), "'" + address + "' is not an IP address");
      }
    }
  }

  private void checkMount(Service service, ServiceMount mount) {
    switch (mount.kind()) {
      case ANONYMOUS_VOLUME -> {}
      case TMPFS -> {
        if (mount.readOnly() || !mount.options().equals(ServiceMount.Options.NONE)) {
          add(TMPFS_OPTIONS, "the options of a tmpfs");
        }
      }
      case VOLUME, HOST_PATH, BOUND_VOLUME -> checkVolume(service, mount);
      case EXTERNAL_VOLUME ->
          throw refusal(
              service,
              "volumes",
              "the external volume '" + mount.source() + "'",
              "Mount a directory instead");
      case HOST_RESOURCE ->
          throw refusal(
              service,
              "volumes",
              "access to the host's " + mount.source(),
              "Remove the mount, put the service in an inactive profile");
    }
  }

  private void checkVolume(Service service, ServiceMount mount) {
    if (!mount.options().subpath().isEmpty()) {
      throw refusal(service, "volumes", "'subpath'", "Mount a whole volume");
    }
    List<String> writers = new SharedVolumes(project.services()).concurrentWriters(mount);
    if (!mount.readOnly() && writers.size() > 1) {
      volumesWithSeveralWriters.add(
          mount.isHostData()
              ? String.valueOf(Path.of(mount.source()).getFileName())
              : mount.source());
    }
  }

  private void addKey(String key) {
    add(key, "'" + key + "'");
  }

  private void add(String name, String description) {
    if (!project.ignoredInSimulation().contains(name)) {
      found.add(description);
    }
  }

  private static UserError refusal(Service service, String key, String description, String remedy) {
    return new UserError(
        service.settings().locationOf(key),
        "the simulator does not support %s. %s, or use --cluster docker"
            .formatted(description, remedy));
  }
}
