package dev.faultline.harness.compose;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ServiceMount.Kind;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the entries of a service's {@code volumes}, in short or long syntax.
 *
 * @param directory the base of relative paths
 * @param volumes the top-level {@code volumes} of the file
 */
record MountReader(Path directory, YamlNode.Mapping volumes) {

  /** The source of a mount; see {@link ServiceMount#source}. */
  private record Source(Kind kind, String name) {}

  ServiceMount read(YamlNode entry, Isolation isolation) {
    return entry instanceof YamlNode.Mapping mapping
        ? readLong(mapping, isolation)
        : readShort(ContainerSettings.plain(entry), isolation);
  }

  /** Parses {@code [SOURCE:]TARGET[:MODE]} from the right, since a host path may have colons. */
  private ServiceMount readShort(YamlNode.Text entry, Isolation isolation) {
    List<String> parts = new ArrayList<>(List.of(entry.value().split(":", -1)));
    String mode = parts.size() > 2 && !parts.getLast().startsWith("/") ? parts.removeLast() : "";
    String target = parts.removeLast();
    if (!target.startsWith("/")) {
      throw entry.wrong(
          "'%s' is not a valid mount; write it like data:/var/lib/data or ./conf:/etc/conf:ro"
              .formatted(entry.value()));
    }
    String name = String.join(":", parts);
    Source source =
        name.isEmpty()
            ? new Source(Kind.ANONYMOUS_VOLUME, "")
            : name.matches("(?s)[./~].*") ? hostPath(entry, name, target) : volume(entry, name);
    return mount(entry, source, target, List.of(mode.split(",")).contains("ro"), isolation);
  }

  private ServiceMount readLong(YamlNode.Mapping entry, Isolation isolation) {
    entry.mapping(
        "a mount",
        List.of("type", "source", "target", "read_only", "bind", "volume", "tmpfs", "consistency"));
    String target = entry.required("target", "set it to the path inside the container").value();
    YamlNode.Text type = entry.required("type", "set it to bind, volume or tmpfs");
    Source source =
        switch (type.value()) {
          case "tmpfs" -> new Source(Kind.TMPFS, "");
          case "bind" ->
              hostPath(entry, entry.required("source", "set it to a host path").value(), target);
          case "volume" ->
              entry
                  .text("source")
                  .map(name -> volume(entry, name.value()))
                  .orElse(new Source(Kind.ANONYMOUS_VOLUME, ""));
          default -> throw type.wrong(type.notIn(List.of("bind", "volume", "tmpfs")));
        };
    boolean readOnly = entry.value("read_only").filter(ContainerSettings::isOn).isPresent();
    return mount(entry, source, target, readOnly, isolation);
  }

  private static ServiceMount mount(
      YamlNode entry, Source source, String target, boolean readOnly, Isolation isolation) {
    long limit = isolation.maxCopyBytes();
    ServiceMount mount = new ServiceMount(source.kind(), source.name(), target, readOnly, limit);
    return mount.isHostData() && isolation.isHostResource(entry, Path.of(source.name()), readOnly)
        ? new ServiceMount(Kind.HOST_RESOURCE, source.name(), target, readOnly, limit)
        : mount;
  }

  private Source volume(YamlNode entry, String name) {
    Map<String, YamlNode.Entry> declared = volumes.entries();
    if (!declared.containsKey(name)) {
      throw entry.wrong(
          ("the volume '%s' is not declared under the top-level 'volumes'%s; a host path must"
                  + " start with ./ or /")
              .formatted(name, NearestName.hint(name, List.copyOf(declared.keySet()))));
    }
    if (!(declared.get(name).value() instanceof YamlNode.Mapping volume)) {
      return new Source(Kind.VOLUME, name);
    }
    Optional<YamlNode> external = volume.value("external");
    if (external.isPresent()
        && (external.get() instanceof YamlNode.Mapping || ContainerSettings.isOn(external.get()))) {
      // Older files write 'external: {name: NAME}'.
      YamlNode.Mapping named = external.get() instanceof YamlNode.Mapping old ? old : volume;
      return new Source(
          Kind.EXTERNAL_VOLUME, named.text("name").map(YamlNode.Text::value).orElse(name));
    }
    if (!(volume.value("driver_opts").orElse(null) instanceof YamlNode.Mapping options)
        || options.entries().isEmpty()) {
      return new Source(Kind.VOLUME, name);
    }
    if (options.text("o").filter(flags -> flags.value().matches("(.*,)?r?bind(,.*)?")).isEmpty()) {
      throw options.wrong(
          "'driver_opts' is supported only for bind mounts (o: bind), which Faultline can copy."
              + " Remove it to give each run a new, empty volume");
    }
    String device = options.required("device", "set it to a host directory").value();
    return new Source(Kind.BOUND_VOLUME, resolve(device).toString());
  }

  private Source hostPath(YamlNode entry, String source, String target) {
    Path path = resolve(source);
    String name = String.valueOf(path.getFileName());
    // Docker would create a directory here, which is never what a missing config file needs.
    if (Files.notExists(path) && name.matches(".+\\.\\w+") && Path.of(target).endsWith(name)) {
      throw entry.wrong("the file " + path + " does not exist; create it or correct the path");
    }
    return new Source(Kind.HOST_PATH, path.toString());
  }

  private Path resolve(String source) {
    String expanded =
        source.equals("~") || source.startsWith("~/")
            ? System.getProperty("user.home") + source.substring(1)
            : source;
    return withoutLinks(directory.resolve(expanded).normalize());
  }

  /** Resolves symbolic links as far as the path exists, so that one directory has one name. */
  private static Path withoutLinks(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException unused) {
      Path parent = path.getParent();
      return parent == null ? path : withoutLinks(parent).resolve(parent.relativize(path));
    }
  }
}
