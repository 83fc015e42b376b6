package dev.faultline.harness.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.driver.HttpDriver;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The SQL database that a service runs, according to the variables of the official and Bitnami
 * images.
 *
 * @param library the Maven coordinates of its JDBC driver
 * @param password empty if there is none
 */
record Database(int defaultPort, String library, String url, String password) {
  private static final String POSTGRESQL_DRIVER = "org.postgresql:postgresql:42.7.13";
  private static final String MARIADB_DRIVER = "org.mariadb.jdbc:mariadb-java-client:3.5.11";

  /**
   * Returns how to connect to {@code service}, assuming that it is a database: an application often
   * has the same variables. Returns empty if it has none of them.
   */
  static Optional<Database> of(Service service) {
    Settings postgres = new Settings(service, List.of("POSTGRES_", "POSTGRESQL_"));
    Settings mysql = new Settings(service, List.of("MARIADB_", "MYSQL_"));
    if (postgres.exist() && !service.image().reference().matches(".*(mysql|maria|percona).*")) {
      String user = postgres.get("USER").or(() -> postgres.get("USERNAME")).orElse("postgres");
      String name = postgres.get("DB").or(() -> postgres.get("DATABASE")).orElse(user);
      return Optional.of(
          new Database(
              Objects.requireNonNullElse(
                  Ints.tryParse(service.launch().environment().getOrDefault("PGPORT", "")), 5432),
              POSTGRESQL_DRIVER,
              "jdbc:postgresql://{client}/%s?user=%s&connectTimeout=2"
                  .formatted(URLEncoder.encode(name, UTF_8), URLEncoder.encode(user, UTF_8)),
              postgres.get("PASSWORD").orElse("")));
    }
    if (!mysql.exist()) {
      return Optional.empty();
    }
    // The images create the user only if it has a password, and give it only that database.
    Optional<String> user =
        mysql
            .get("USER")
            .filter(_ -> mysql.get("PASSWORD").isPresent() && mysql.get("DATABASE").isPresent());
    return Optional.of(
        new Database(
            3306,
            MARIADB_DRIVER,
            "jdbc:mariadb://{client}/%s?user=%s&connectTimeout=2000&allowPublicKeyRetrieval=true"
                .formatted(mysql.get("DATABASE").orElse(""), user.orElse("root")),
            mysql.get(user.isPresent() ? "PASSWORD" : "ROOT_PASSWORD").orElse("")));
  }

  /**
   * Like {@link #of}, for a replica of {@code group}. Returns empty unless the {@code settings}
   * send SQL to that service.
   */
  static Optional<Database> ofQueried(
      YamlNode.Mapping settings, ServiceGroup group, Service replica) {
    return isQueried(
            settings, Stream.concat(Stream.of(group.name()), group.containers().stream()).toList())
        ? of(replica)
        : Optional.empty();
  }

  /**
   * Returns whether a rule or a setup step in {@code settings} sends SQL to one of the {@code
   * roles}.
   */
  private static boolean isQueried(YamlNode.Mapping settings, List<String> roles) {
    return Stream.concat(
            settings.childMapping("rules", List.of()).entries().values().stream()
                .map(YamlNode.Entry::value),
            ServiceReader.items(settings.value("setup")).stream())
        .anyMatch(node ->
            node instanceof YamlNode.Mapping keys
                && keys.text("role").filter(role -> roles.contains(role.value())).isPresent()
                && (keys.value("sql").isPresent()
                    || ServiceReader.items(keys.value("ask")).stream()
                        .anyMatch(query ->
                            query instanceof YamlNode.Text text
                                && !HttpDriver.hasRequestSyntax(text.value()))));
  }

  /** Returns the keys of a role with this connection, unless they already have one. */
  YamlNode.Mapping addTo(YamlNode.Mapping role) {
    String location = role.location();
    Function<String, YamlNode.Entry> text =
        value -> new YamlNode.Entry(location, new YamlNode.Text(location, value));
    Map<String, YamlNode.Entry> jdbc =
        new LinkedHashMap<>(role.childMapping("jdbc", List.of()).entries());
    if (jdbc.putIfAbsent("url", text.apply(url)) != null) {
      return role;
    }
    jdbc.putIfAbsent("password", text.apply(password));
    Map<String, YamlNode.Entry> keys = new LinkedHashMap<>(role.entries());
    keys.put("jdbc", new YamlNode.Entry(location, new YamlNode.Mapping(location, jdbc)));
    keys.putIfAbsent("libraries", text.apply(library));
    return new YamlNode.Mapping(location, keys);
  }

  /** The variables of a service whose names start with one of the {@code prefixes}. */
  private record Settings(Service service, List<String> prefixes) {
    boolean exist() {
      return service.launch().environment().keySet().stream()
          .anyMatch(name -> prefixes.stream().anyMatch(name::startsWith));
    }

    Optional<String> get(String suffix) {
      return prefixes.stream()
          .flatMap(prefix ->
              variable(prefix + suffix)
                  .or(() ->
                      variable(prefix + suffix + "_FILE")
                          .flatMap(this::readFile)
                          .map(text -> text.replaceFirst("\n+\\z", "")))
                  .stream())
          .findFirst();
    }

    private Optional<String> variable(String name) {
      return Optional.ofNullable(service.launch().environment().get(name))
          .filter(value -> !value.isEmpty());
    }

    /** Returns the content of a secret or a mounted file, by its path in the container. */
    private Optional<String> readFile(String path) {
      for (ServiceMount mount : service.mounts()) {
        if (mount.isHostData() && Path.of(path).startsWith(mount.target())) {
          Path file =
              Path.of(mount.source()).resolve(Path.of(mount.target()).relativize(Path.of(path)));
          try {
            if (Files.isRegularFile(file)) {
              return Optional.of(Files.readString(file));
            }
          } catch (IOException e) {
            throw new UserError(
                file.toString(), "cannot read this setting of " + service.name() + ": " + e);
          }
        }
      }
      return service.files().stream()
          .filter(file -> file.target().equals(path))
          .map(ServiceFile::content)
          .findFirst();
    }
  }
}
