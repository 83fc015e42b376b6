package dev.faultline.harness.compose;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ServiceMount.Kind;
import dev.faultline.harness.compose.ServiceMount.Options;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads the entries of a service's {@code volumes}, in short or long syntax.
 *
 * @param directory the base of relative paths
 * @param volumes the top-level {@code volumes} of the file
 */
record MountReader(Path directory, YamlNode.Mapping volumes, Warnings warnings) {

  /** The source of a mount; see {@link ServiceMount#source}. */
  private record Source(Kind kind, String name) {}

  /** The parts of {@code [SOURCE:]TARGET[:MODE]}. */
  private record ShortSyntax(String source, String target, String mode) {

    /** Parses from the right, since a host path may have colons. */
    static ShortSyntax parse(String text) {
      List<String> parts = new ArrayList<>(List.of(text.split(":", -1)));
      String mode = parts.size() > 2 && !parts.getLast().startsWith("/") ? parts.removeLast() : "";
      String target = parts.removeLast();
      return new ShortSyntax(String.join(":", parts), target, mode);
    }
  }

  /** Returns the path in the container at which {@code entry} is mounted. */
  static String target(YamlNode entry) {
    String target =
        entry instanceof YamlNode.Mapping mapping
            ? mapping.required("target", "set it to the path inside the container").value()
            : ShortSyntax.parse(ComposeValues.requireScalar(entry).value()).target();
    return target.replaceFirst("(?<=.)/+$", "");
  }

  /** Returns whether a top-level volume, network, secret or config is declared as external. */
  static boolean isExternal(YamlNode.Mapping declared) {
    return declared
        .value("external")
        .filter(value -> value instanceof YamlNode.Mapping || ComposeValues.isTrue(value))
        .isPresent();
  }

  ServiceMount read(YamlNode entry, Isolation isolation) {
    return entry instanceof YamlNode.Mapping mapping
        ? readLongSyntax(mapping, isolation)
        : readShortSyntax(ComposeValues.requireScalar(entry), isolation);
  }

  ServiceMount readOnlyBind(YamlNode entry, Path path, String target, Isolation isolation) {
    Source source = new Source(Kind.HOST_PATH, path.toString());
    return mount(entry, source, target, true, Options.NONE, isolation);
  }

  private ServiceMount readShortSyntax(YamlNode.Text entry, Isolation isolation) {
    ShortSyntax parts = ShortSyntax.parse(entry.value());
    String target = target(entry);
    if (!target.startsWith("/")) {
      throw entry.error(
          "'%s' is not a valid mount; write it like data:/var/lib/data or ./conf:/etc/conf:ro"
              .formatted(entry.value()));
    }
    String name = parts.source();
    Source source =
        name.isEmpty()
            ? new Source(Kind.ANONYMOUS_VOLUME, "")
            : name.matches("(?s)[./~].*")
                ? resolveHostPathSource(entry, name, target)
                : resolveNamedVolume(entry, name);
    List<String> modes = List.of(parts.mode().split(","));
    for (String mode : modes) {
      if (!List.of("", "ro", "rw", "nocopy").contains(mode)) {
        warnings.ignore(entry.location(), "volumes mode '" + mode + "'");
      }
    }
    Options options = new Options("", modes.contains("nocopy"), 0, 0);
    return mount(entry, source, target, modes.contains("ro"), options, isolation);
  }

  private ServiceMount readLongSyntax(YamlNode.Mapping entry, Isolation isolation) {
    warnings.check(
        entry,
        "volumes",
        List.of("type", "source", "target", "read_only", "bind", "volume", "tmpfs"),
        List.of("consistency"));
    YamlNode.Mapping bind =
        warnings.checkChild(
            entry,
            "volumes.bind",
            List.of("create_host_path"),
            List.of("propagation", "recursive", "selinux"));
    YamlNode.Mapping volume =
        warnings.checkChild(
            entry, "volumes.volume", List.of("nocopy", "subpath"), List.of("labels"));
    YamlNode.Mapping tmpfs =
        warnings.checkChild(entry, "volumes.tmpfs", List.of("size", "mode"), List.of());
    String target = target(entry);
    YamlNode.Text type = entry.required("type", "set it to bind, volume or tmpfs");
    Source source =
        switch (type.value()) {
          case "tmpfs" -> new Source(Kind.TMPFS, "");
          case "bind" ->
              resolveHostPathSource(
                  entry, entry.required("source", "set it to a host path").value(), target);
          case "volume" ->
              entry
                  .text("source")
                  .map(name -> resolveNamedVolume(entry, name.value()))
                  .orElse(new Source(Kind.ANONYMOUS_VOLUME, ""));
          default ->
              throw type.error(type.invalidChoiceMessage(List.of("bind", "volume", "tmpfs")));
        };
    boolean readOnly = entry.value("read_only").filter(ComposeValues::isTrue).isPresent();
    if (source.kind() == Kind.HOST_PATH
        && !bind.value("create_host_path").map(ComposeValues::isTrue).orElse(true)
        && Files.notExists(Path.of(source.name()))) {
      throw entry.error(source.name() + " does not exist, and 'create_host_path' is false");
    }
    Options options =
        new Options(
            volume
                .text("subpath")
                .map(text -> validateAndNormalizeSubpath(text, source))
                .orElse(""),
            volume.value("nocopy").filter(ComposeValues::isTrue).isPresent(),
            tmpfs.value("size").map(ComposeValues::sizeBytes).orElse(0L),
            tmpfs.value("mode").map(ComposeValues::fileMode).orElse(0));
    return mount(entry, source, target, readOnly, options, isolation);
  }

  /**
   * Other volumes hold copies of the user's files, in which a symbolic link could lead anywhere.
   */
  private static String validateAndNormalizeSubpath(YamlNode.Text text, Source source) {
    Path path = Path.of(text.value()).normalize();
    if (source.kind() != Kind.VOLUME) {
      throw text.error("'subpath' is supported only for named volumes that the run creates");
    }
    if (path.isAbsolute() || path.startsWith("..")) {
      throw text.error("'subpath' must be a relative path within the volume");
    }
    return path.toString();
  }

  /**
   * Creates the mount. A host path that cannot be copied becomes a {@code HOST_RESOURCE}, or is
   * rejected if {@code isolation} forbids that.
   */
  private static ServiceMount mount(
      YamlNode entry,
      Source source,
      String target,
      boolean readOnly,
      Options options,
      Isolation isolation) {
    long limit = isolation.maxCopyBytes();
    ServiceMount mount =
        new ServiceMount(source.kind(), source.name(), target, readOnly, limit, options);
    return mount.isHostData() && isolation.isHostResource(entry, Path.of(source.name()), readOnly)
        ? new ServiceMount(Kind.HOST_RESOURCE, source.name(), target, readOnly, limit, options)
        : mount;
  }

  private Source resolveNamedVolume(YamlNode entry, String name) {
    Map<String, YamlNode.Entry> declared = volumes.entries();
    if (!declared.containsKey(name)) {
      throw entry.error(
          ("the volume '%s' is not declared under the top-level 'volumes'%s; a host path must"
                  + " start with ./ or /")
              .formatted(name, NearestName.hint(name, List.copyOf(declared.keySet()))));
    }
    YamlNode.Mapping volume =
        warnings.check(
            declared.get(name).value(),
            "volumes",
            List.of("name", "external", "driver", "driver_opts"),
            List.of("labels"));
    volume
        .text("driver")
        .filter(driver -> !driver.value().equals("local"))
        .ifPresent(driver -> warnings.ignore(driver.location(), "volumes.driver"));
    if (isExternal(volume)) {
      // Older files write 'external: {name: NAME}'.
      YamlNode.Mapping named =
          volume.value("external").orElse(null) instanceof YamlNode.Mapping old ? old : volume;
      return new Source(
          Kind.EXTERNAL_VOLUME, named.text("name").map(YamlNode.Text::value).orElse(name));
    }
    if (!(volume.value("driver_opts").orElse(null) instanceof YamlNode.Mapping options)
        || options.entries().isEmpty()) {
      return new Source(Kind.VOLUME, name);
    }
    if (options.text("o").filter(flags -> flags.value().matches("(.*,)?r?bind(,.*)?")).isEmpty()) {
      throw options.error(
          "'driver_opts' is supported only for bind mounts (o: bind), which Faultline can copy."
              + " Remove it to give each run a new, empty volume");
    }
    String device = options.required("device", "set it to a host directory").value();
    return new Source(Kind.BOUND_VOLUME, resolve(device).toString());
  }

  private Source resolveHostPathSource(YamlNode entry, String source, String target) {
    Path path = resolve(source);
    String name = String.valueOf(path.getFileName());
    if (Files.notExists(path) && name.matches(".+\\.\\w+") && Path.of(target).endsWith(name)) {
      warnings.add(entry.location(), path + " does not exist, so an empty directory is mounted");
    }
    return new Source(Kind.HOST_PATH, path.toString());
  }

  /** Returns the real path of a host path in the file. */
  Path resolve(String source) {
    String expanded =
        source.equals("~") || source.startsWith("~/")
            ? System.getProperty("user.home") + source.substring(1)
            : source;
    return resolveSymlinks(directory.resolve(expanded).normalize());
  }

  /** Resolves symbolic links as far as the path exists, so that one directory has one name. */
  private static Path resolveSymlinks(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException _) {
      Path parent = path.getParent();
      return parent == null ? path : resolveSymlinks(parent).resolve(parent.relativize(path));
    }
  }
}
