package dev.faultline.harness.system.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A parsed YAML system file. Immutable. A system with a supported API needs no Java code, only an
 * executable or an image. {@code docs/reference/system-files.md} lists the keys.
 */
public final class SystemFile {

  static final String SIMULATED_AS = "simulated-as";
  static final String SIMULATED_INIT = "simulated-init";
  static final String SIMULATED_HOSTS = "simulated-hosts";
  static final String REPLICATION = "replication";
  static final String SKIP_CHECKS = "skip-checks";
  static final String WITNESSES = "witnesses";
  static final String NON_VOTERS = "non-voters";
  static final String SHARDED_BY = "sharded-by";

  static final List<String> TOP_LEVEL_KEYS =
      List.of(
          "name",
          "description",
          "version",
          "run",
          "options",
          "image",
          "entry-point",
          "data",
          "program",
          "arguments",
          "environment",
          "files",
          "peers",
          "ports",
          "health",
          "peer-health",
          "tls",
          "clock",
          "members",
          REPLICATION,
          SKIP_CHECKS,
          WITNESSES,
          NON_VOTERS,
          SHARDED_BY,
          LogChecksReader.KEY,
          SIMULATED_AS,
          VariantsReader.VARIANTS,
          VariantsReader.VARIANT_PROBE_KEY,
          VariantsReader.SNAPSHOT_AFTER,
          HuntProfileReader.KEY,
          SIMULATED_HOSTS,
          SIMULATED_INIT,
          RoleLayout.ROLES,
          RoleLayout.CLIENTS,
          SetupStepDefinition.KEY,
          "faults",
          MaintenanceReader.KEY,
          "api",
          "http",
          "jdbc",
          SystemFileRules.OPERATIONS_KEY,
          SystemFileRules.RULES_KEY,
          "libraries",
          "client");

  private final Path path;
  private final YamlNode content;
  private final Optional<RoleLayout> roles;

  /**
   * Creates the file at {@code path} from its {@code content}, and reads the files that its roles
   * include. This loads no classes and downloads nothing, so that options can be resolved with it.
   *
   * @throws UserError if the roles are invalid; other keys are checked by {@link #load}
   */
  public SystemFile(Path path, YamlNode content) {
    this.path = path;
    this.content = EnvironmentReferences.resolve(content);
    this.roles =
        this.content instanceof YamlNode.Mapping keys
            ? RoleLayout.of(path, keys)
            : Optional.empty();
  }

  /** Reads and parses {@code file}. */
  public static SystemFile parse(Path file) throws IOException {
    return new SystemFile(file, YamlNode.read(file));
  }

  public Path path() {
    return path;
  }

  /** Returns the content of this file, and of those that its roles include. */
  public Stream<YamlNode> contents() {
    return Stream.concat(
        Stream.of(content),
        roles.stream().flatMap(layout -> layout.roles().stream()).map(RoleLayout.Entry::included));
  }

  /** Returns the roles that the file declares; empty if it describes one program. */
  public Optional<RoleLayout> roles() {
    return roles;
  }

  /**
   * Returns the names of the options of the file, of its roles, and of the files that they include.
   */
  public List<String> optionNames() {
    if (!(content instanceof YamlNode.Mapping system)) {
      return List.of();
    }
    Stream<YamlNode.Mapping> ofRoles =
        roles.stream()
            .flatMap(layout -> layout.roles().stream())
            .flatMap(role -> Stream.of(role.keys(), role.included()));
    return Stream.concat(Stream.of(system), ofRoles)
        .flatMap(keys -> keys.childMapping("options", List.of()).entries().keySet().stream())
        .distinct()
        .toList();
  }

  /** Returns whether the user-supplied {@code system} is a file path rather than a system name. */
  public static boolean isFilePath(String system) {
    return system.matches("(?is).*\\.ya?ml");
  }

  /**
   * Reads {@code file}.
   *
   * @param loader the class loader in which to look for a driver class
   * @throws IOException if the file cannot be read
   * @throws UserError if it is not a valid system file
   */
  public static SystemDescription read(Path file, ClassLoader loader) throws IOException {
    return parse(file).load(Optional.empty(), List.of(), loader);
  }

  /**
   * Returns the system, with a version and arguments chosen by the user. This downloads its
   * libraries and instantiates its drivers.
   *
   * @param version the version of the system, overriding the file's default
   * @param arguments additional node arguments; those that name one of the file's options set that
   *     option instead
   * @param loader the class loader in which to look for a driver class
   */
  public SystemDescription load(
      Optional<String> version, List<String> arguments, ClassLoader loader) throws IOException {
    YamlNode.Mapping keys = content.mapping("a system", TOP_LEVEL_KEYS);
    return roles.isPresent()
        ? new RoleReader(path, keys, roles.get(), version, arguments, loader).readSystem()
        : new SystemReader(path, keys, version, arguments, loader, RoleNames.NONE)
            .read(true)
            .describe();
  }

  /**
   * Reads a system file that is a resource next to this class. It must not refer to other files.
   */
  static SystemDescription fromResource(String name) {
    Path file = Path.of(name);
    try {
      String text = Resources.toString(Resources.getResource(SystemFile.class, name), UTF_8);
      return new SystemFile(file, YamlNode.parse(file, text))
          .load(Optional.empty(), List.of(), SystemFile.class.getClassLoader());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the system file keys {@code declaration} specify an API. */
  public static boolean declaresApi(YamlNode.Mapping declaration) {
    return DriverFactory.isDeclaredIn(declaration);
  }

  /**
   * Returns the default scenario options for the system: those implied by the rest of the file,
   * overridden by its {@code run} section.
   */
  public Optional<YamlNode> runDefaults() {
    if (!(content instanceof YamlNode.Mapping system)) {
      return Optional.empty();
    }

    return runDefaults(roles.isPresent() ? roles.get().withDefaultsOfClientRole(system) : system);
  }

  /** Returns the default scenario options for the keys of a system without roles. */
  public static Optional<YamlNode> runDefaults(YamlNode.Mapping system) {
    Optional<YamlNode> declaration = system.value("run");
    Map<String, YamlNode.Entry> entries = new LinkedHashMap<>();
    if (system.value(SystemFileRules.RULES_KEY).isPresent()) {
      entries.put("workload", entry(system, RulesWorkload.NAME));
    } else if (Stream.of("http", "jdbc").anyMatch(api -> hasApiSectionWithoutCas(system, api))) {
      entries.put("cas", entry(system, "0"));
    } else {
      ClientProgramReader.firstWorkload(system)
          .ifPresent(name -> entries.put("workload", new YamlNode.Entry(name.location(), name)));
    }
    if (entries.isEmpty() || !(declaration.orElse(system) instanceof YamlNode.Mapping run)) {
      return declaration;
    }
    if (declaration.isPresent()) {
      entries.putAll(run.entries());
    }
    return Optional.of(new YamlNode.Mapping(run.location(), entries));
  }

  private static boolean hasApiSectionWithoutCas(YamlNode.Mapping system, String sectionKey) {
    return system.value(sectionKey).orElse(system) instanceof YamlNode.Mapping operations
        && !operations.equals(system)
        && operations.value("cas").isEmpty();
  }

  /** Creates an entry with the scalar {@code value}, at the source position of {@code system}. */
  static YamlNode.Entry entry(YamlNode.Mapping system, String value) {
    return new YamlNode.Entry(system.location(), new YamlNode.Text(system.location(), value));
  }

  /**
   * Returns whether the file declares {@code peers: direct}, so that proxies cannot be placed
   * between local processes.
   */
  public boolean hasDirectPeers() {
    if (!(content instanceof YamlNode.Mapping system)) {
      return false;
    }

    return roles.isPresent()
        ? roles.get().lacksProxies()
        : system.value("peers").orElse(system) instanceof YamlNode.Text peers
            && peers.value().equals("direct");
  }

  /** Returns the one-line description of the system in {@code file}. */
  static String description(Path file) throws IOException {
    return YamlNode.read(file)
        .mapping("a system", TOP_LEVEL_KEYS)
        .text("description")
        .map(YamlNode.Text::value)
        .orElse("described in " + file);
  }
}
