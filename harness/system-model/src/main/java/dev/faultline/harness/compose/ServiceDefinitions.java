package dev.faultline.harness.compose;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.YamlNode.Entry;
import dev.faultline.harness.YamlNode.Items;
import dev.faultline.harness.YamlNode.Mapping;
import dev.faultline.harness.YamlNode.Style;
import dev.faultline.harness.YamlNode.Text;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Produces the complete definition of a service: it interpolates variables, resolves {@code
 * extends}, and applies the tags {@code !reset} and {@code !override}. See "Merge and override" in
 * the Compose Specification.
 *
 * <p>In the result, keys that accept either a list or a mapping always have a mapping, and keys
 * with a null value are absent.
 */
final class ServiceDefinitions {

  private static final int MAX_EXTENDS_DEPTH = 100;

  /** Keys whose list form has the elements {@code NAME} or {@code NAME=value}. */
  private static final List<String> MAPPING_KEYS =
      List.of("environment", "labels", "annotations", "sysctls", "depends_on", "networks");

  /** Keys that accept one value in place of a list. */
  private static final List<String> LIST_KEYS = List.of("env_file", "tmpfs");

  /** Lists that replace the inherited ones instead of extending them. */
  private static final List<String> REPLACED_KEYS = List.of("command", "entrypoint", "test");

  private final Path mainFile;
  private final Variables variables;

  /** The {@code services} of the main file, and of those that override it. */
  private final List<Mapping> sections;

  private final Map<Path, Mapping> servicesByFile = new LinkedHashMap<>();

  ServiceDefinitions(ComposeSources sources, Variables variables) {
    this.mainFile = sources.files().getFirst().toAbsolutePath().normalize();
    this.variables = variables;
    this.sections =
        sources.contents().stream().map(each -> each.childMapping("services", List.of())).toList();
    servicesByFile.put(mainFile, sections.getFirst());
  }

  /** Returns the definition of the project's service {@code name}. */
  Mapping resolve(Text name) throws IOException {
    Mapping service = null;
    for (Mapping section : sections) {
      if (section.value(name.value()).isPresent()) {
        service = resolve(mainFile, section, name, service, 0);
      }
    }
    return Objects.requireNonNull(service, name.value());
  }

  private Mapping resolve(Path file, Text name, int extendsDepth) throws IOException {
    if (extendsDepth > MAX_EXTENDS_DEPTH) {
      throw name.error(name.value() + " extends itself; remove the cycle from 'extends'");
    }
    return resolve(file, loadServicesOf(file, name), name, null, extendsDepth);
  }

  private Mapping resolve(
      Path file, Mapping services, Text name, @Nullable Mapping overridden, int extendsDepth)
      throws IOException {
    YamlNode rawDefinition =
        services
            .value(name.value())
            .orElseThrow(() ->
                name.error(
                    "'%s' is not a service in %s%s"
                        .formatted(
                            name.value(),
                            file.getFileName(),
                            NearestName.hint(
                                name.value(), List.copyOf(services.entries().keySet())))));
    Mapping service =
        variables.interpolate(rawDefinition).mapping("'" + name.value() + "'", List.of());
    Map<String, Entry> declared = new LinkedHashMap<>();
    service.entries().forEach((key, entry) -> declared.put(key, normalize(key, entry, file)));
    Entry parent = declared.remove("extends");
    Mapping base =
        parent == null || parent.style() == Style.NULL
            ? new Mapping(service.location(), Map.of())
            : resolveExtendedService(file, parent.value(), extendsDepth);
    if (overridden != null) {
      base = new Mapping(overridden.location(), merge("", overridden, base));
    }
    Map<String, Entry> merged = merge("", base, new Mapping(service.location(), declared));
    merged.values().removeIf(entry -> entry.style() == Style.NULL);
    return new Mapping(service.location(), merged);
  }

  private Mapping resolveExtendedService(Path file, YamlNode extendsValue, int extendsDepth)
      throws IOException {
    if (extendsValue instanceof Text name) {
      return resolve(file, name, extendsDepth + 1);
    }
    Mapping reference = extendsValue.mapping("'extends'", List.of("file", "service"));
    return resolve(
        reference
            .text("file")
            .map(name -> file.resolveSibling(name.value()))
            .orElse(file)
            .normalize(),
        reference.required("service", "set it to the name of the service to extend"),
        extendsDepth + 1);
  }

  private Mapping loadServicesOf(Path file, Text referenceForErrors) throws IOException {
    Mapping services = servicesByFile.get(file);
    if (services == null) {
      if (!Files.isRegularFile(file)) {
        throw referenceForErrors.error(TextFile.notFoundMessage(file));
      }
      services =
          YamlNode.read(file)
              .mapping("a Compose file", List.of())
              .childMapping("services", List.of());
      servicesByFile.put(file, services);
    }
    return services;
  }

  /**
   * Converts a key that has several syntaxes to one of them, and makes the relative paths of an
   * extended file absolute.
   */
  private Entry normalize(String key, Entry entry, Path file) {
    if (entry.style() == Style.NULL || entry.style() == Style.RESET) {
      return entry;
    }
    YamlNode value = entry.value();
    if (MAPPING_KEYS.contains(key) && !(value instanceof Mapping)) {
      Map<String, Entry> pairs = new LinkedHashMap<>();
      for (YamlNode item : ServiceReader.items(Optional.of(value))) {
        String[] parts = ComposeValues.requireScalar(item).value().split("=", 2);
        Text text = new Text(item.location(), parts.length == 2 ? parts[1] : "");
        pairs.put(
            parts[0],
            new Entry(item.location(), text, parts.length == 2 ? Style.OTHER : Style.NULL));
      }
      value = new Mapping(value.location(), pairs);
    } else if (key.equals("extra_hosts") && value instanceof Mapping hosts) {
      List<YamlNode> lines = new ArrayList<>();
      for (String host : hosts.entries().keySet()) {
        hosts.list(host).forEach(ip -> lines.add(new Text(ip.location(), host + "=" + ip.value())));
      }
      value = new Items(value.location(), lines);
    } else if (LIST_KEYS.contains(key) || key.equals("volumes")) {
      value =
          new Items(
              value.location(),
              ServiceReader.items(Optional.of(value)).stream()
                  .map(item -> file.equals(mainFile) ? item : resolveRelativePath(key, item, file))
                  .toList());
    }
    return new Entry(entry.location(), value, entry.style());
  }

  /** Resolves a relative path in an element of {@code key} against the file that contains it. */
  private static YamlNode resolveRelativePath(String key, YamlNode item, Path file) {
    UnaryOperator<Text> absolute =
        path ->
            path.value().startsWith("~") || path.value().startsWith("/")
                ? path
                : new Text(path.location(), file.getParent() + "/" + path.value());
    boolean isEnvFile = key.equals("env_file");
    if (item instanceof Text text) {
      return isEnvFile || text.value().startsWith(".") ? absolute.apply(text) : text;
    }
    Mapping mapping = item.mapping("an element of '" + key + "'", List.of());
    Map<String, Entry> entries = new LinkedHashMap<>(mapping.entries());
    if (isEnvFile || mapping.text("type").filter(type -> type.value().equals("bind")).isPresent()) {
      entries.computeIfPresent(
          isEnvFile ? "path" : "source",
          (_, path) ->
              new Entry(
                  path.location(), absolute.apply(ComposeValues.requireScalar(path.value()))));
    }
    return new Mapping(mapping.location(), entries);
  }

  /** Merges two values of {@code parentKey}. Also removes every key that is tagged to be reset. */
  static Map<String, Entry> merge(String parentKey, Mapping base, Mapping override) {
    Map<String, Entry> merged = new LinkedHashMap<>(base.entries());
    override
        .entries()
        .forEach((key, entry) -> {
          Entry inherited = entry.style() == Style.OVERRIDE ? null : merged.get(key);
          YamlNode inheritedValue = inherited == null ? null : inherited.value();
          if (entry.style() == Style.RESET) {
            merged.remove(key);
          } else if (entry.value() instanceof Mapping mapping) {
            Mapping inheritedMapping =
                inheritedValue instanceof Mapping old
                    ? old
                    : new Mapping(mapping.location(), Map.of());
            merged.put(
                key,
                new Entry(
                    entry.location(),
                    new Mapping(mapping.location(), merge(key, inheritedMapping, mapping))));
          } else if (entry.value() instanceof Items items && !REPLACED_KEYS.contains(key)) {
            List<YamlNode> all =
                new ArrayList<>(inheritedValue instanceof Items old ? old.items() : List.of());
            all.addAll(items.items());
            merged.put(
                key, new Entry(entry.location(), new Items(items.location(), unique(key, all))));
          } else if (inherited == null
              || entry.style() != Style.NULL
              || REPLACED_KEYS.contains(key)
              || parentKey.equals("environment")) {
            merged.put(key, entry);
          }
        });
    return merged;
  }

  /** Keeps the last of the elements that are equal or, for mounts, have the same target. */
  private static List<YamlNode> unique(String key, List<YamlNode> items) {
    Map<Object, YamlNode> unique = new LinkedHashMap<>();
    for (YamlNode item : items) {
      unique.put(
          switch (key) {
            case "volumes" -> MountReader.target(item);
            case "secrets", "configs" -> SecretReader.target(key, item);
            default -> item instanceof Text text ? text.value() : item;
          },
          item);
    }
    return List.copyOf(unique.values());
  }
}
