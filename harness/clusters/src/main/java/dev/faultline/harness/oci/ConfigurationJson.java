package dev.faultline.harness.oci;

import dev.faultline.harness.image.ImageConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * An image's configuration file. See config.md in the OCI image specification.
 *
 * @param checksum the file's SHA-256 checksum, which identifies the image
 */
record ConfigurationJson(String checksum, JsonNode json) {
  /** The only platform that the Linux simulator runs. */
  static final String PLATFORM = "linux/amd64";

  /** Returns the platform that a configuration, or an entry of an index, declares. */
  static String platformOf(JsonNode json) {
    return json.path("os").asString("") + "/" + json.path("architecture").asString("");
  }

  /** Returns the digests of the uncompressed layers, starting with the lowest. */
  List<String> layerDigests() {
    return strings(json.path("rootfs").path("diff_ids"));
  }

  ImageConfiguration configuration() {
    JsonNode config = json.path("config");
    Map<String, String> environment = new LinkedHashMap<>();
    for (String variable : strings(config.path("Env"))) {
      int equals = variable.indexOf('=');
      if (equals > 0) {
        environment.put(variable.substring(0, equals), variable.substring(equals + 1));
      }
    }
    return new ImageConfiguration(
        strings(config.path("Entrypoint")),
        strings(config.path("Cmd")),
        environment,
        absolute(text(config.path("WorkingDir"))),
        text(config.path("User")),
        config.path("Volumes").propertyNames().stream()
            .map(ConfigurationJson::absolute)
            .distinct()
            .sorted()
            .toList(),
        config.path("ExposedPorts").propertyNames().stream().sorted().toList(),
        Optional.of(healthCommand(config.path("Healthcheck")))
            .filter(check -> !check.test().isEmpty()),
        Optional.of(text(config.path("StopSignal"))).filter(signal -> !signal.isEmpty()));
  }

  private static ImageConfiguration.HealthCommand healthCommand(JsonNode check) {
    return new ImageConfiguration.HealthCommand(
        strings(check.path("Test")),
        Duration.ofNanos(check.path("Interval").asLong(0)),
        Duration.ofNanos(check.path("Timeout").asLong(0)),
        Duration.ofNanos(check.path("StartPeriod").asLong(0)),
        Duration.ofNanos(check.path("StartInterval").asLong(0)),
        check.path("Retries").asInt(0));
  }

  private static String absolute(String path) {
    return Path.of("/", path).normalize().toString();
  }

  /** Returns the string, or an empty one for a value that is missing or null. */
  static String text(JsonNode value) {
    return value.isString() ? value.stringValue() : "";
  }

  static List<String> strings(JsonNode array) {
    return array.valueStream().map(ConfigurationJson::text).toList();
  }
}
