package dev.faultline.harness.system.file;

import java.util.List;
import java.util.Map;

/**
 * The names by which the keys of one role can refer to other roles.
 *
 * @param names the roles and nodes that a rule can query
 * @param variables the template variables for addresses, each with the nodes that it stands for
 */
record RoleNames(List<String> names, Map<String, String> variables) {

  static final RoleNames NONE = new RoleNames(List.of(), Map.of());
}
