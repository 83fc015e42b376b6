package dev.faultline.harness.system.file;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.driver.HttpDriver;
import dev.faultline.harness.system.driver.NoDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.driver.SystemFileRules;
import dev.faultline.harness.system.etcd.EtcdDriver;
import dev.faultline.harness.system.model.LoadedCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates the client driver that a system file specifies: a built-in API, HTTP requests or SQL
 * statements in the file, or a custom class.
 *
 * @param loader loads the classes that the file names, from Faultline, plugins and the file's
 *     libraries
 * @param compiledClassName the driver's class name, if the file names its source file
 * @param variables the template variables for the locations of the libraries and the compiled
 *     driver
 */
record DriverFactory(
    ClassLoader loader, Optional<String> compiledClassName, Map<String, String> variables) {

  /** The default API. */
  private static final String ETCD_V3 = "etcd-v3";

  /** The APIs whose operations the file itself defines. */
  private static final String HTTP = "http";

  private static final String JDBC = "jdbc";

  /** The API of a system that only a test's own clients access. */
  static final String NONE = "none";

  static final String CLIENT_CONFLICT =
      "'client' cannot be combined with 'api', 'http' or 'jdbc'; keep only one";

  /** Returns whether {@code mapping} has any key that specifies the API. */
  static boolean isDeclaredIn(YamlNode.Mapping mapping) {
    return Stream.of("api", HTTP, JDBC, "client").anyMatch(mapping.entries()::containsKey);
  }

  /**
   * Downloads the file's libraries and compiles its driver, if it has them.
   *
   * @param version the system's version, which library coordinates may refer to
   * @param parent the class loader of the plugins
   */
  static DriverFactory prepare(
      YamlNode.Mapping keys, Path directory, String version, ClassLoader parent)
      throws IOException {
    Map<String, String> variables = new LinkedHashMap<>();
    ClassLoader libraryLoader = parent;
    List<YamlNode.Text> libraries = new ArrayList<>();
    for (YamlNode.Text library : keys.list("libraries")) {
      libraries.add(
          new YamlNode.Text(library.location(), library.value().replace("{version}", version)));
    }
    if (!libraries.isEmpty()) {
      Path fetched = DriverClasses.fetch(libraries);
      variables.put(Template.LIBRARIES, fetched.toString());
      libraryLoader = DriverClasses.loader(fetched, parent);
    }
    Optional<YamlNode.Text> source =
        ClientProgramReader.isDeclaredIn(keys)
            ? Optional.empty()
            : keys.text("client").filter(client -> client.value().endsWith(".java"));
    if (source.isEmpty()) {
      return new DriverFactory(libraryLoader, Optional.empty(), variables);
    }
    Path driver = directory.resolve(source.get().value());
    DriverClasses.Compiled classes =
        DriverClasses.compile(driver, source.get().location(), libraryLoader);
    variables.put(Template.DRIVER, classes.directory().toString());
    return new DriverFactory(classes.loader(), Optional.of(classes.name()), variables);
  }

  LoadedCode loadedCode() {
    return new LoadedCode(variables.values().stream().map(Path::of).toList());
  }

  /**
   * Returns the driver for the system that {@code file} describes.
   *
   * @param options the values of the file's options
   */
  SystemDriver read(
      Path file, YamlNode.Mapping keys, SystemFileRules rules, Map<String, String> options) {
    Optional<YamlNode.Text> api = keys.text("api");
    Optional<YamlNode.Text> client = keys.text("client");
    Optional<YamlNode> http = keys.value("http");
    Optional<YamlNode> jdbc = keys.value("jdbc");
    if (client.isPresent()) {
      if (api.isPresent() || http.isPresent() || jdbc.isPresent()) {
        throw client.get().error(CLIENT_CONFLICT);
      }
      return DriverClasses.driver(
          compiledClassName.orElse(client.get().value()), client.get().location(), loader, options);
    }
    List<String> apis = List.of(ETCD_V3, HTTP, JDBC, NONE);
    if (api.isPresent() && !apis.contains(api.get().value())) {
      throw api.get()
          .error(
              api.get().invalidChoiceMessage(apis)
                  + "; for any other API, write a driver and name it under 'client'");
    }
    // Custom operations and rules contain their requests, so they need no 'http' section.
    Optional<YamlNode> requests =
        http.isPresent() || jdbc.isPresent() || rules.optionalWorkload().isEmpty()
            ? http
            : Optional.of(new YamlNode.Mapping(keys.location(), new LinkedHashMap<>()));
    return switch (api.map(YamlNode.Text::value)
        .orElse(requests.isPresent() ? HTTP : jdbc.isPresent() ? JDBC : ETCD_V3)) {
      case HTTP ->
          HttpDriver.read(
              requests.orElseThrow(() ->
                  keys.error("'api: http' requires the key 'http', which defines the requests")),
              rules);
      case JDBC ->
          SqlDriver.read(
              jdbc.orElseThrow(() ->
                  keys.error("'api: jdbc' requires the key 'jdbc', which defines the statements")),
              rules,
              loader);
      case NONE -> new NoDriver(file);
      default -> api.isPresent() ? new EtcdDriver(null) : new DefaultEtcdDriver(file);
    };
  }

  /** The etcd driver used by default when the file does not specify an API. */
  private static final class DefaultEtcdDriver extends EtcdDriver {

    private final Path file;

    DefaultEtcdDriver(Path file) {
      super(null);
      this.file = file;
    }

    @Override
    public String adviceOnStart() {
      return file
          + " does not specify an API, so Faultline used the etcd v3 API. Set 'api: http', 'api: jdbc' or 'client', or set 'api: none' if your tests bring their own clients.";
    }
  }
}
