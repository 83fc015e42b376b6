package dev.faultline.harness.system.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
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
 * Reads systems under test from YAML system files. A system with a supported API needs no Java
 * code, only an executable or an image. {@code docs/reference/system-files.md} lists the keys.
 */
public final class SystemFile {

  static final String SIMULATED_AS = "simulated-as";
  static final String SIMULATED_INIT = "simulated-init";
  static final String SIMULATED_HOSTS = "simulated-hosts";

  static final List<String> KEYS =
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
          SIMULATED_AS,
          VariantsReader.VARIANTS,
          VariantsReader.PROBE,
          VariantsReader.SNAPSHOT_AFTER,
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

  private SystemFile() {}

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
    return read(file, Optional.empty(), List.of(), loader);
  }

  /**
   * Reads {@code file}, with a version and arguments chosen by the user.
   *
   * @param version the version of the system, overriding the file's default
   * @param arguments additional node arguments; those that name one of the file's options set that
   *     option instead
   * @param loader the class loader in which to look for a driver class
   */
  public static SystemDescription read(
      Path file, Optional<String> version, List<String> arguments, ClassLoader loader)
      throws IOException {
    YamlNode.Mapping keys = YamlNode.read(file).mapping("a system", KEYS);
    Optional<RoleLayout> layout = RoleLayout.of(file, keys);
    return layout.isPresent()
        ? new RoleReader(file, keys, layout.get(), version, arguments, loader).system()
        : new SystemReader(file, keys, version, arguments, loader, RoleNames.NONE)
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
      YamlNode.Mapping keys = YamlNode.parse(file, text).mapping("a system", KEYS);
      ClassLoader loader = SystemFile.class.getClassLoader();
      return new SystemReader(file, keys, Optional.empty(), List.of(), loader, RoleNames.NONE)
          .read(true)
          .describe();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the system file keys {@code declaration} specify an API. */
  public static boolean declaresApi(YamlNode.Mapping declaration) {
    return DriverFactory.isDeclaredIn(declaration);
  }

  /**
   * Returns the default scenario options for the system in {@code file}: those implied by the rest
   * of the file, overridden by its {@code run} section.
   */
  public static Optional<YamlNode> runDefaults(Path file) throws IOException {
    if (!(YamlNode.read(file) instanceof YamlNode.Mapping system)) {
      return Optional.empty();
    }
    Optional<RoleLayout> layout = RoleLayout.of(file, system);
    return runDefaults(layout.isPresent() ? layout.get().withDefaultsOfClientRole(system) : system);
  }

  /** Returns the default scenario options for an already parsed system file. */
  public static Optional<YamlNode> runDefaults(YamlNode.Mapping system) {
    Optional<YamlNode> declaration = system.value("run");
    Map<String, YamlNode.Entry> entries = new LinkedHashMap<>();
    if (system.value(SystemFileRules.RULES_KEY).isPresent()) {
      entries.put("workload", entry(system, RulesWorkload.NAME));
    } else if (Stream.of("http", "jdbc").anyMatch(api -> lacksCas(system, api))) {
      entries.put("cas", entry(system, "0"));
    }
    if (entries.isEmpty() || !(declaration.orElse(system) instanceof YamlNode.Mapping run)) {
      return declaration;
    }
    if (declaration.isPresent()) {
      entries.putAll(run.entries());
    }
    return Optional.of(new YamlNode.Mapping(run.location(), entries));
  }

  private static boolean lacksCas(YamlNode.Mapping system, String api) {
    return system.value(api).orElse(system) instanceof YamlNode.Mapping operations
        && !operations.equals(system)
        && operations.value("cas").isEmpty();
  }

  static YamlNode.Entry entry(YamlNode.Mapping system, String value) {
    return new YamlNode.Entry(system.location(), new YamlNode.Text(system.location(), value));
  }

  /**
   * Returns whether the file declares {@code peers: direct}, so that proxies cannot be placed
   * between local processes.
   */
  public static boolean hasDirectPeers(Path file) throws IOException {
    if (!(YamlNode.read(file) instanceof YamlNode.Mapping system)) {
      return false;
    }
    Optional<RoleLayout> layout = RoleLayout.of(file, system);
    return layout.isPresent()
        ? layout.get().lacksProxies()
        : system.value("peers").orElse(system) instanceof YamlNode.Text peers
            && peers.value().equals("direct");
  }

  /** Returns the one-line description of the system in {@code file}. */
  static String description(Path file) throws IOException {
    return YamlNode.read(file)
        .mapping("a system", KEYS)
        .text("description")
        .map(YamlNode.Text::value)
        .orElse("described in " + file);
  }
}
