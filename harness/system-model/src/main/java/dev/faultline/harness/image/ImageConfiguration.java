package dev.faultline.harness.image;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The defaults that an image sets for its containers: the {@code config} object of the OCI image
 * specification.
 *
 * @param environment in the image's order
 * @param workingDirectory an absolute path
 * @param user {@code USER[:GROUP]}, as names or numbers; empty for root
 * @param volumes absolute paths, sorted
 * @param exposedPorts such as {@code 5432/tcp}, sorted
 * @param stopSignal a name or a number, as the image spells it
 */
public record ImageConfiguration(
    List<String> entrypoint,
    List<String> cmd,
    Map<String, String> environment,
    String workingDirectory,
    String user,
    List<String> volumes,
    List<String> exposedPorts,
    Optional<HealthCommand> healthCheck,
    Optional<String> stopSignal) {

  /** The configuration of an image that sets nothing. */
  public static final ImageConfiguration EMPTY =
      new ImageConfiguration(
          List.of(),
          List.of(),
          Map.of(),
          "/",
          "",
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty());

  /**
   * An image's {@code HEALTHCHECK}. As in Docker, zero selects the default of a setting.
   *
   * @param test {@code CMD} and arguments, {@code CMD-SHELL} and a script, or {@code NONE}
   */
  public record HealthCommand(
      List<String> test,
      Duration interval,
      Duration timeout,
      Duration startPeriod,
      Duration startInterval,
      int retries) {
    public HealthCommand {
      test = List.copyOf(test);
    }
  }

  public ImageConfiguration {
    entrypoint = List.copyOf(entrypoint);
    cmd = List.copyOf(cmd);
    environment = Collections.unmodifiableMap(new LinkedHashMap<>(environment));
    volumes = List.copyOf(volumes);
    exposedPorts = List.copyOf(exposedPorts);
  }

  /**
   * Returns the command line of a container, by the rules of {@code docker run}.
   *
   * @param newEntrypoint unless empty, replaces both the image's entry point and its {@code CMD}; a
   *     single empty string removes them
   * @param arguments unless empty, replace the image's {@code CMD}
   */
  public List<String> commandLine(List<String> newEntrypoint, List<String> arguments) {
    List<String> first = newEntrypoint.isEmpty() ? entrypoint : newEntrypoint;
    List<String> rest = newEntrypoint.isEmpty() && arguments.isEmpty() ? cmd : arguments;
    return first.equals(List.of("")) ? rest : Stream.concat(first.stream(), rest.stream()).toList();
  }
}
