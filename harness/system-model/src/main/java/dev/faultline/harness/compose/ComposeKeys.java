package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.nemeses.NearestName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Classifies the keys of a Compose service as supported, ignored or rejected. */
final class ComposeKeys {

  /** Keys that {@link ServiceReader} reads. */
  private static final List<String> SUPPORTED =
      List.of(
          "image",
          "pull_policy",
          "command",
          "entrypoint",
          "environment",
          "env_file",
          "depends_on",
          "networks",
          "network_mode",
          "hostname",
          "domainname",
          "container_name",
          "ports",
          "expose",
          "volumes",
          "extra_hosts",
          "links",
          "restart",
          "profiles",
          "deploy",
          "scale",
          "extends",
          "secrets",
          "configs");

  /**
   * Keys that are ignored with a warning, because they affect how a container is managed and not
   * how it behaves.
   */
  private static final List<String> IGNORED =
      List.of(
          "annotations",
          "attach",
          "build",
          "cpu_count",
          "cpu_percent",
          "cpuset",
          "develop",
          "logging",
          "oom_score_adj",
          "platform",
          "pull_refresh_after");

  /**
   * Unsupported keys that cannot be ignored without changing the system, each with advice for the
   * user.
   */
  private static final Map<String, String> REJECTED = new LinkedHashMap<>();

  static {
    REJECTED.put(
        "dns", "services resolve only each other's names; add other names with 'extra_hosts'");
    REJECTED.put("ipc", "services cannot share an IPC namespace; remove the key");
    REJECTED.put("mac_address", "each run assigns its own addresses; remove the key");

    REJECTED.put("pid", "services cannot share a PID namespace; remove the key");
    REJECTED.put("post_start", "run the command from the entry point, or as a first_ test command");
    REJECTED.put("volumes_from", "mount a named volume in both services instead");
  }

  private ComposeKeys() {}

  /** Returns all keys that are supported or ignored. */
  static List<String> known() {
    List<String> known = new ArrayList<>(SUPPORTED);
    known.addAll(IGNORED);
    ContainerSettings.KEYS.forEach(key -> known.add(key.name()));
    return known;
  }

  /**
   * Validates the keys of a service.
   *
   * @throws UserError for the first unsupported key
   */
  static void check(YamlNode.Mapping service, Warnings warnings) {
    List<String> known = known();
    for (Map.Entry<String, YamlNode.Entry> entry : service.entries().entrySet()) {
      String key = entry.getKey();
      if (IGNORED.contains(key)) {
        warnings.ignore(entry.getValue().location(), key);
      }
      if (known.contains(key) || key.startsWith("x-")) {
        continue;
      }
      String remedy = REJECTED.get(key);
      throw new UserError(
          entry.getValue().location(),
          remedy == null
              ? "unsupported service key '" + key + "'" + NearestName.hint(key, known)
              : "'" + key + "' is not supported: " + remedy);
    }
  }
}
