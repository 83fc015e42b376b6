package dev.faultline.harness.system.file;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.driver.SystemFileRules;
import java.util.List;

/** The keys that only a workload uses, and that would have no effect in a role without clients. */
final class WorkloadKeys {
  /** Omits {@code read} and {@code write}, which older system files had to have in every role. */
  private static final List<String> DRIVER_KEYS =
      List.of(
          "cas",
          "version",
          "acknowledged",
          "remove",
          "append",
          "read-list",
          "increment",
          "delete",
          "scan",
          "tables");

  private WorkloadKeys() {}

  /** Throws a {@link UserError} if {@code role}, which gets no clients, has one of these keys. */
  static void rejectIn(YamlNode.Mapping role) {
    reject(
        role,
        SystemFileRules.RULES_KEY,
        "move the rules next to 'roles', and name this role under 'role' in each");
    reject(role, SystemFileRules.OPERATIONS_KEY, "remove it, or name this role under 'clients'");
    reject(role, VariantsReader.VARIANT_PROBE_KEY, "remove it");
    if (ClientProgramReader.isDeclaredIn(role)) {
      reject(role, "client", "remove it, or name this role under 'clients'");
    }
    reject(
        role.childMapping("jdbc", List.of()),
        "prepare",
        "create the tables in a 'setup' step or when the database starts");
    for (String api : List.of("http", "jdbc")) {
      for (String key : DRIVER_KEYS) {
        reject(
            role.childMapping(api, List.of()), key, "remove it, or name this role under 'clients'");
      }
    }
  }

  private static void reject(YamlNode.Mapping keys, String key, String remedy) {
    YamlNode.Entry entry = keys.entries().get(key);
    if (entry != null) {
      throw new UserError(
          entry.location(),
          "'%s' has no effect in a role that gets no clients; %s".formatted(key, remedy));
    }
  }
}
