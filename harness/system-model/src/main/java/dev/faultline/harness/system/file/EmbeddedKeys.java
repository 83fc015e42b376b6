package dev.faultline.harness.system.file;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the keys of a system file that another kind of file embeds, such as a Compose file. That
 * file defines how nodes start, so the caller must replace the launcher of each resulting role.
 *
 * @param name the system's name
 * @param roles the roles and nodes that a rule may name
 */
public record EmbeddedKeys(Path file, String name, List<String> roles, ClassLoader loader) {

  /** The keys that do not concern how nodes are started. */
  private static final List<String> CLIENT_KEYS =
      List.of(
          "description",
          "version",
          "run",
          "options",
          "ports",
          "health",
          SetupStepDefinition.KEY,
          "faults",
          MaintenanceReader.KEY,
          "api",
          "http",
          "jdbc",
          SystemFile.REPLICATION,
          SystemFile.SKIP_CHECKS,
          SystemFile.WITNESSES,
          SystemFile.NON_VOTERS,
          SystemFile.SHARDED_BY,
          LogChecksReader.KEY,
          SystemFileRules.OPERATIONS_KEY,
          SystemFileRules.RULES_KEY,
          "libraries",
          "client");

  /** The keys of a role that only answers health checks and the queries of rules. */
  private static final List<String> SUPPORTING_KEYS =
      List.of(
          "ports",
          "health",
          "http",
          "jdbc",
          SystemFile.REPLICATION,
          SystemFile.SKIP_CHECKS,
          SystemFile.WITNESSES,
          SystemFile.NON_VOTERS,
          LogChecksReader.KEY,
          "libraries");

  /** Returns whether {@code keys} give Faultline a client. Rules alone imply HTTP. */
  public static boolean declaresClient(YamlNode.Mapping keys) {
    return SystemFile.declaresApi(keys) || keys.value(SystemFileRules.RULES_KEY).isPresent();
  }

  /** Returns the nodes that the workload talks to, as a system of one role. */
  public SystemDescription readClientRole(YamlNode.Mapping keys) throws IOException {
    return read(keys.mapping("'x-faultline'", CLIENT_KEYS), true);
  }

  /** Returns a role that gets no clients. */
  public RoleDescription readSupportingRole(YamlNode.Mapping keys) throws IOException {
    WorkloadKeys.rejectIn(keys);
    return read(keys.mapping("a role", SUPPORTING_KEYS), false).clientRole();
  }

  private SystemDescription read(YamlNode.Mapping keys, boolean receivesWorkload)
      throws IOException {
    Map<String, YamlNode.Entry> all = new LinkedHashMap<>(keys.entries());
    all.put("name", SystemFile.entry(keys, name));
    all.put("image", SystemFile.entry(keys, name));
    all.put("peers", SystemFile.entry(keys, PeerRouting.DIRECT.word()));
    if (!declaresClient(keys)) {
      all.put("api", SystemFile.entry(keys, DriverFactory.NONE));
    }
    return new SystemReader(
            file,
            new YamlNode.Mapping(keys.location(), all),
            Optional.empty(),
            List.of(),
            loader,
            new RoleNames(roles, Map.of()))
        .read(receivesWorkload)
        .describe();
  }
}
