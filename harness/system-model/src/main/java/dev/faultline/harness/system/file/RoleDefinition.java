package dev.faultline.harness.system.file;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.DriverBackedSystem;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One role of a {@link MultiRoleSystem}.
 *
 * @param system defines the role's nodes
 * @param additions the arguments, environment and setup steps that the role adds to an included
 *     {@code system}; empty if the role is defined in place
 */
record RoleDefinition(
    RoleLayout.Entry entry, SystemUnderTest system, Optional<FileDefinedSystem> additions) {

  String name() {
    return entry.name();
  }

  List<String> nodes() {
    return entry.nodes();
  }

  SystemDriver driver() {
    return system instanceof DriverBackedSystem driven ? driven.driver() : system;
  }

  /** Returns the parts of the role that come from system files. */
  Stream<FileDefinedSystem> fileDefinedParts() {
    return Stream.concat(Stream.of(system), additions.stream())
        .filter(FileDefinedSystem.class::isInstance)
        .map(FileDefinedSystem.class::cast);
  }

  /** Returns the nodes whose client addresses the role's nodes are given. */
  List<String> addressedNodes() {
    return fileDefinedParts()
        .flatMap(FileDefinedSystem::templates)
        .flatMap(Template::addressedNodes)
        .toList();
  }

  /** Returns whether the role's nodes are configured to connect to each other. */
  boolean hasPeers() {
    if (!(system instanceof FileDefinedSystem file) || file.peerRouting() != PeerRouting.DIRECT) {
      return true;
    }
    return Stream.of("cluster", "others", "clients", "other-clients")
        .anyMatch(list -> file.templates().anyMatch(template -> template.uses(list)));
  }

  List<SetupStep> setup() {
    return fileDefinedParts()
        .flatMap(part -> part.setup().stream())
        .map(step -> step.bind(nodes(), driver()))
        .toList();
  }

  /** Returns {@code options} with the program and image that the role sets for its system. */
  SystemOptions options(SystemOptions options) {
    return additions.isEmpty() ? options : with(options, options.arguments());
  }

  private SystemOptions with(SystemOptions options, List<String> arguments) {
    return new SystemOptions(
        options.deviation(),
        options.heartbeat(),
        options.electionTimeout(),
        options.program(),
        options.image().or(() -> entry.keys().text("image").map(YamlNode.Text::value)),
        arguments,
        options.simulatedAs(),
        options.elsewhere());
  }

  /** Produces a launch from a node's addresses and the options. */
  interface Launcher<E extends Exception> {
    Launch launch(NodeAddresses node, SystemOptions options) throws E;
  }

  /** Returns the launch of {@code node} from {@code launcher}, with the role's additions. */
  <E extends Exception> Launch launch(
      NodeAddresses node, SystemOptions options, Launcher<E> launcher) throws E {
    NodeAddresses roleAddresses = node.among(nodes());
    if (additions.isEmpty()) {
      return launcher.launch(roleAddresses, options);
    }
    Launch added = additions.get().container(roleAddresses, options);
    return launcher.launch(roleAddresses, with(options, added.words())).with(added.environment());
  }
}
