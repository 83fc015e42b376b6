package dev.faultline.harness.compose;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.RestartPolicy.Condition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A service's {@code deploy} section, combined with the older keys {@code scale} and {@code
 * restart} over which it takes precedence.
 *
 * @param limits the resource limits, under the names of the equivalent service keys
 */
record Deployment(int replicas, RestartPolicy restart, Map<String, YamlNode.Entry> limits) {

  /** A cluster's subnet has room for about twice as many containers. */
  private static final int MAX_REPLICAS = 100;

  static Deployment read(YamlNode.Mapping service, Warnings warnings) {
    YamlNode.Mapping deploy =
        warnings.checkChild(
            service,
            "deploy",
            List.of("replicas", "restart_policy", "resources"),
            List.of(
                "mode",
                "endpoint_mode",
                "labels",
                "placement",
                "update_config",
                "rollback_config"));
    return new Deployment(
        replicas(service, deploy),
        deploy.value("restart_policy").isPresent()
            ? readDeployRestartPolicy(deploy, warnings)
            : service.text("restart").map(Deployment::restart).orElse(RestartPolicy.NEVER),
        limits(deploy, warnings));
  }

  private static int replicas(YamlNode.Mapping service, YamlNode.Mapping deploy) {
    Optional<YamlNode> configured = deploy.value("replicas").or(() -> service.value("scale"));
    if (configured.isEmpty()) {
      return 1;
    }
    int replicas = ComposeValues.parseInteger(configured.get());
    if (replicas < 0 || replicas > MAX_REPLICAS) {
      throw configured.get().error("the number of replicas must be from 0 to " + MAX_REPLICAS);
    }
    if (service.value("scale").map(ComposeValues::parseInteger).orElse(replicas) != replicas) {
      throw configured.get().error("'replicas' differs from 'scale'; remove one of them");
    }
    if (replicas > 1 && service.value("container_name").isPresent()) {
      throw configured.get().error("replicas cannot share a 'container_name'; remove that key");
    }
    return replicas;
  }

  private static RestartPolicy readDeployRestartPolicy(YamlNode.Mapping deploy, Warnings warnings) {
    YamlNode.Mapping policy =
        warnings.checkChild(
            deploy,
            "deploy.restart_policy",
            List.of("condition", "delay", "max_attempts"),
            List.of("window"));
    return new RestartPolicy(
        policy.text("condition").map(text -> condition(text, text.value())).orElse(Condition.ANY),
        policy.value("max_attempts").map(ComposeValues::parseInteger).orElse(0),
        policy.value("delay").map(ComposeValues::duration));
  }

  /** Parses a service's {@code restart} value, such as {@code on-failure:3}. */
  private static RestartPolicy restart(YamlNode.Text text) {
    String[] parts = text.value().split(":", 2);
    return new RestartPolicy(
        condition(text, parts[0]),
        parts.length == 2
            ? ComposeValues.parseInteger(new YamlNode.Text(text.location(), parts[1]))
            : 0,
        Optional.empty());
  }

  /**
   * Parses a value of {@code restart} or {@code restart_policy.condition}. Docker Compose accepts
   * the values of either key in both.
   */
  private static Condition condition(YamlNode.Text text, String label) {
    return switch (label) {
      case "no", "none", "false" -> Condition.NONE;
      case "on-failure" -> Condition.ON_FAILURE;
      case "always", "any", "unless-stopped" -> Condition.ANY;
      default ->
          throw text.error(
              text.invalidChoiceMessage(
                  List.of("no", "none", "on-failure", "always", "any", "unless-stopped")));
    };
  }

  /**
   * Reads {@code deploy.resources}, keyed by the equivalent service keys, such as {@code
   * mem_limit}.
   */
  private static Map<String, YamlNode.Entry> limits(YamlNode.Mapping deploy, Warnings warnings) {
    YamlNode.Mapping resources =
        warnings.checkChild(
            deploy, "deploy.resources", List.of("limits", "reservations"), List.of());
    YamlNode.Mapping reservations =
        warnings.checkChild(
            resources,
            "deploy.resources.reservations",
            List.of("memory"),
            List.of("cpus", "devices", "generic_resources"));
    Map<String, YamlNode.Entry> limits = new LinkedHashMap<>();
    warnings
        .checkChild(
            resources, "deploy.resources.limits", List.of("cpus", "memory", "pids"), List.of())
        .entries()
        .forEach((key, entry) ->
            limits.put(
                switch (key) {
                  case "memory" -> "mem_limit";
                  case "pids" -> "pids_limit";
                  default -> key;
                },
                entry));
    Optional.ofNullable(reservations.entries().get("memory"))
        .ifPresent(entry -> limits.put("mem_reservation", entry));
    return limits;
  }
}
