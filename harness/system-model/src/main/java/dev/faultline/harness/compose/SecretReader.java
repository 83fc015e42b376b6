package dev.faultline.harness.compose;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.YamlNode;
import dev.faultline.nemeses.NearestName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the {@code secrets} and {@code configs} of services. As in Docker Compose, a file of the
 * host becomes a read-only bind mount, and other content is written into the container.
 *
 * @param file the whole Compose file, before interpolation
 */
record SecretReader(
    YamlNode.Mapping file, Variables variables, MountReader volumes, Warnings warnings) {

  private static final int DEFAULT_MODE = 0444;
  private static final List<String> OWNERSHIP_KEYS = List.of("uid", "gid", "mode");

  /**
   * Returns the path in the container of a secret or config.
   *
   * @param sectionKey {@code secrets} or {@code configs}
   */
  static String target(String sectionKey, YamlNode reference) {
    YamlNode.Mapping settings = toLongSyntax(reference);
    String name = settings.text("target").orElseGet(() -> requireSourceName(settings)).value();
    return name.startsWith("/")
        ? name
        : (sectionKey.equals("secrets") ? "/run/secrets/" : "/") + name;
  }

  /** Adds the secrets and configs of {@code service} to {@code mounts} and {@code files}. */
  void read(
      YamlNode.Mapping service,
      Isolation isolation,
      List<ServiceMount> mounts,
      List<ServiceFile> files) {
    for (String sectionKey : List.of("configs", "secrets")) {
      for (YamlNode reference : ServiceReader.items(service.value(sectionKey))) {
        YamlNode.Mapping settings = toLongSyntax(reference);
        YamlNode.Mapping definition =
            readTopLevelDefinition(sectionKey, requireSourceName(settings));
        Optional<YamlNode.Text> hostFile = definition.text("file");
        warnings.check(
            settings,
            sectionKey,
            List.of("source", "target", "uid", "gid", "mode"),
            hostFile.isPresent() ? OWNERSHIP_KEYS : List.of());
        String target = target(sectionKey, reference);
        if (hostFile.isPresent()) {
          Path path = volumes.resolve(hostFile.get().value());
          if (Files.notExists(path)) {
            throw hostFile.get().error(TextFile.notFoundMessage(path));
          }
          mounts.add(volumes.readOnlyBind(reference, path, target, isolation));
        } else if (service.value("read_only").filter(ComposeValues::isTrue).isPresent()) {
          throw reference.error(
              "a 'read_only' service can use only " + sectionKey + " that have a 'file'");
        } else {
          files.add(
              new ServiceFile(
                  target,
                  inlineOrEnvironmentContent(definition),
                  settings.value("uid").map(ComposeValues::parseInteger).orElse(0),
                  settings.value("gid").map(ComposeValues::parseInteger).orElse(0),
                  settings.value("mode").map(ComposeValues::fileMode).orElse(DEFAULT_MODE)));
        }
      }
    }
  }

  private static YamlNode.Mapping toLongSyntax(YamlNode reference) {
    return reference instanceof YamlNode.Mapping mapping
        ? mapping
        : new YamlNode.Mapping(
            reference.location(),
            Map.of("source", new YamlNode.Entry(reference.location(), reference)));
  }

  private static YamlNode.Text requireSourceName(YamlNode.Mapping reference) {
    return reference.required("source", "set it to the name of a top-level secret or config");
  }

  private YamlNode.Mapping readTopLevelDefinition(String sectionKey, YamlNode.Text name) {
    YamlNode.Mapping declared = ComposeFile.section(file, sectionKey);
    YamlNode rawDefinition =
        declared
            .value(name.value())
            .orElseThrow(() ->
                name.error(
                    "'%s' is not declared under the top-level '%s'%s"
                        .formatted(
                            name.value(),
                            sectionKey,
                            NearestName.hint(
                                name.value(), List.copyOf(declared.entries().keySet())))));
    YamlNode.Mapping definition =
        warnings.check(
            variables.interpolate(rawDefinition),
            sectionKey,
            List.of("file", "environment", "content", "external"),
            List.of("name", "labels"));
    if (MountReader.isExternal(definition)) {
      throw definition.error(
          "external " + sectionKey + " exist only in a swarm; use 'file' instead");
    }
    return definition;
  }

  private String inlineOrEnvironmentContent(YamlNode.Mapping definition) {
    Optional<YamlNode> content = definition.value("content");
    if (content.isPresent()) {
      return ComposeValues.requireScalar(content.get()).value();
    }
    YamlNode.Text name = definition.required("environment", "set it, or 'file' or 'content'");
    return Optional.ofNullable(variables.values().get(name.value()))
        .orElseThrow(() -> name.error("the variable " + name.value() + " is required but not set"));
  }
}
