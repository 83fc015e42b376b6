package dev.faultline.harness.system.file;

import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.model.SystemDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * One role of a {@link RolesDefinition}.
 *
 * @param system the role's program as a standalone system
 * @param definition the keys that define {@code system}; empty if it is written in Java
 * @param additions the arguments, environment and setup steps that the role adds to an included
 *     {@code system}; empty if the role is defined in place
 */
record RoleDefinition(
    RoleLayout.Entry entry,
    SystemDescription system,
    Optional<ProgramDefinition> definition,
    Optional<ProgramDefinition> additions) {

  RoleDefinition(
      RoleLayout.Entry entry, ProgramDefinition definition, Optional<ProgramDefinition> additions) {
    this(entry, definition.describe(), Optional.of(definition), additions);
  }

  String name() {
    return entry.name();
  }

  List<String> nodes() {
    return entry.nodes();
  }

  SystemDriver driver() {
    return system.driver();
  }

  /** Returns the parts of the role that come from system files. */
  Stream<ProgramDefinition> fileDefinedParts() {
    return Stream.concat(definition.stream(), additions.stream());
  }

  /** Returns the nodes whose client addresses the role's nodes are given. */
  List<String> addressedNodes() {
    return fileDefinedParts()
        .flatMap(part -> part.launcher().templates())
        .flatMap(Template::addressedNodes)
        .toList();
  }

  /** Returns whether the role's nodes are configured to connect to each other. */
  boolean hasPeers() {
    if (definition.isEmpty() || definition.get().network().peerRouting() != PeerRouting.DIRECT) {
      return true;
    }
    TemplateLauncher launcher = definition.get().launcher();
    return Stream.of("cluster", "others", "clients", "other-clients")
        .anyMatch(list -> launcher.templates().anyMatch(template -> template.uses(list)));
  }

  List<SetupStep> setupSteps() {
    return fileDefinedParts()
        .flatMap(part -> part.setup().stream())
        .map(step -> step.bind(nodes(), driver(), Map.of()))
        .toList();
  }

  Optional<RoleDefinition> withTls(SSLContext context) {
    return definition.isPresent()
        ? definition
            .get()
            .withTls(context)
            .map(secured -> new RoleDefinition(entry, secured, additions))
        : system
            .withTls(context)
            .map(secured -> new RoleDefinition(entry, secured, definition, additions));
  }
}
