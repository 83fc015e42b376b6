package dev.faultline.harness.compose;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.UserError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the settings of a Compose file that the simulator cannot apply. Each is refused, unless a
 * run is possible without it and the file lists it under {@value #IGNORE_KEY}.
 */
public final class SimulationLimits {
  static final String IGNORE_KEY = "ignore-in-simulation";

  /**
   * The container settings that work in simulation. A key that is added later is refused until it
   * is listed here.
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

  private record Unsupported(String location, String description) {}

  private final ComposeProject project;

  /** The first use of each {@link #IGNORABLE} setting. */
  private final Map<String, Unsupported> found = new LinkedHashMap<>();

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
    String names = String.join(", ", limits.found.keySet());
    limits.found.forEach((name, setting) -> {
      if (!project.ignoredInSimulation().contains(name)) {
        throw new UserError(
            setting.location(),
            "the simulator does not support %s. Use --cluster docker, or add '%s: [%s]' to the top-level 'x-faultline'"
                .formatted(setting.description(), IGNORE_KEY, names));
      }
    });
    return names.isEmpty() ? Optional.empty() : Optional.of("the simulator ignores " + names);
  }

  private void checkService(Service service) {
    ContainerSettings settings = service.settings();
    if (!USABLE_NAME.matcher(service.name()).matches()) {
      throw refusal(
          service, "image", "the service name '" + service.name() + "'", "Rename the service");
    }
    for (ContainerSettings.Key<?> key : UNSUPPORTED) {
      if (settings.get(key).filter(value -> !value.equals(false)).isPresent()) {
        addKey(service, key.name());
      }
    }
    if (!settings.get(ContainerSettings.SECURITY_OPT).orElse(List.of()).stream()
        .allMatch(SUPPORTED_SECURITY_OPTION.asMatchPredicate())) {
      addKey(service, ContainerSettings.SECURITY_OPT.name());
    }
    if (!settings.get(ContainerSettings.TMPFS).orElse(Map.of()).values().stream()
        .allMatch(String::isEmpty)) {
      add(TMPFS_OPTIONS, service, "tmpfs", "the options of a tmpfs");
    }
    checkNetwork(service);
    service.mounts().forEach(mount -> checkMount(service, mount));
  }

  private void checkNetwork(Service service) {
    if (!service.network().domainName().isEmpty()) {
      addKey(service, DOMAIN_NAME);
    }
    for (String entry : service.network().extraHosts()) {
      String address = entry.substring(entry.indexOf(':') + 1);
      if (address.equals(HOST_GATEWAY)) {
        add(HOST_GATEWAY, service, "extra_hosts", "connections to 'host-gateway'");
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
          add(TMPFS_OPTIONS, service, "volumes", "the options of a tmpfs");
        }
      }
      case VOLUME -> checkNamedVolume(service, mount);
      case HOST_PATH, BOUND_VOLUME -> {
        // Each mount gets a separate copy, in which it would miss the other's writes.
        if (!mount.readOnly()
            && project.services().values().stream()
                    .flatMap(each -> each.mounts().stream())
                    .filter(mount::overlaps)
                    .count()
                > 1) {
          throw refusal(
              service,
              "volumes",
              "several mounts that share the writable path " + mount.source(),
              "Mount it with ':ro', replace it with a named volume");
        }
      }
      case EXTERNAL_VOLUME ->
          throw refusal(
              service,
              "volumes",
              "the external volume '" + mount.source() + "'",
              "Mount a directory instead");
      case HOST_RESOURCE ->
          throw refusal(
              service, "volumes", "access to the host's " + mount.source(), "Remove the mount");
    }
  }

  private void checkNamedVolume(Service service, ServiceMount mount) {
    if (!mount.options().subpath().isEmpty()) {
      throw refusal(service, "volumes", "'subpath'", "Mount a whole volume");
    }
    List<String> writers = new SharedVolumes(project.services()).lastWriters(mount.source());
    if (writers.size() > 1) {
      add(
          SHARED_VOLUME_FAULTS,
          service,
          "volumes",
          "disk faults on the volume '%s', which has several writers (%s)"
              .formatted(mount.source(), String.join(", ", writers)));
    }
  }

  private void addKey(Service service, String key) {
    add(key, service, key, "'" + key + "'");
  }

  private void add(String name, Service service, String key, String description) {
    found.putIfAbsent(name, new Unsupported(service.settings().locationOf(key), description));
  }

  private static UserError refusal(Service service, String key, String description, String remedy) {
    return new UserError(
        service.settings().locationOf(key),
        "the simulator does not support %s. %s, or use --cluster docker"
            .formatted(description, remedy));
  }
}
