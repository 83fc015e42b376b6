package dev.faultline.harness.cluster;

import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.util.List;

/**
 * The version to which a run upgrades its nodes.
 *
 * @param system starts nodes of the new version. Clients and probes remain those of the original
 * @param options the options for {@code system}, which name the new program or image
 * @param from names the original version for users: a program, an image or a version number
 * @param to names the new version in the same way
 * @param nodes the nodes that are upgraded
 */
public record Upgrade(
    SystemDescription system, SystemOptions options, String from, String to, List<String> nodes) {
  public Upgrade {
    nodes = List.copyOf(nodes);
  }
}
