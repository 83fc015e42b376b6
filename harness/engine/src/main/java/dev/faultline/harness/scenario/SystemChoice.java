package dev.faultline.harness.scenario;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.file.RoleLayout;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The resolved value of {@code --system}: where the definition of the system under test comes from.
 *
 * <p>Resolving loads no classes and does not require the system to exist, because stored runs are
 * analyzed without it. A missing system is reported when a run loads it.
 */
public sealed interface SystemChoice {

  /** Returns the file that defines the system; empty if a Java class defines it. */
  default Optional<Path> file() {
    return switch (this) {
      case Registered _ -> Optional.empty();
      case JavaClass _ -> Optional.empty();
      case BuiltIn builtIn -> Optional.of(builtIn.path());
      case UserFile file -> Optional.of(file.path());
    };
  }

  /** Returns the roles that a system file declares; empty for any other system. */
  default Optional<RoleLayout> roles() {
    return Optional.empty();
  }

  /** Returns the settings in the user's files, apart from those of Compose itself. */
  default Stream<YamlNode> settings() {
    return switch (this) {
      case DefinitionFile(SystemFile file) -> file.contents();
      case Composed(ComposeFile compose) -> Stream.of(compose.settings());
      default -> Stream.empty();
    };
  }

  /** Returns whether the system's file declares roles or services. */
  default boolean declaresRoles() {
    return this instanceof Composed || roles().isPresent();
  }

  /** Returns those of the cluster's {@code nodes} that the workload's clients connect to. */
  default List<String> clientNodes(List<String> nodes) {
    return this instanceof Composed(ComposeFile compose)
        ? compose.clientNodes(nodes)
        : roles().map(RoleLayout::clientNodes).orElse(nodes);
  }

  /** A name to look up through {@link java.util.ServiceLoader}, such as {@code raft}. */
  record Registered(String name) implements SystemChoice {}

  /** The fully qualified name of a class, which needs no entry in META-INF. */
  record JavaClass(String name) implements SystemChoice {
    private static final Pattern NAME = Pattern.compile("(\\w+\\.)+[A-Z][\\w$]*");
  }

  /**
   * A system file that ships with Faultline.
   *
   * @param name the name, with an optional version, such as {@code zookeeper:3.9.3}
   */
  record BuiltIn(String name, SystemFile content) implements SystemChoice {
    public Path path() {
      return content.path();
    }

    @Override
    public Optional<RoleLayout> roles() {
      return content.roles();
    }
  }

  /** A file that the user specified by its path. */
  sealed interface UserFile extends SystemChoice {

    Path path();

    /** Returns the file name without its extension. */
    default String baseName() {
      return String.valueOf(path().getFileName()).replaceFirst("\\.(?i:ya?ml)$", "");
    }
  }

  /** A system file, already parsed. */
  record DefinitionFile(SystemFile content) implements UserFile {
    @Override
    public Path path() {
      return content.path();
    }

    @Override
    public Optional<RoleLayout> roles() {
      return content.roles();
    }
  }

  /** A Docker Compose file, already parsed. */
  record Composed(ComposeFile compose) implements UserFile {
    @Override
    public Path path() {
      return compose.path();
    }
  }

  /** A file that is missing, cannot be read, or refers to one that cannot. */
  record Unreadable(Path path, IOException cause) implements UserFile {}

  /**
   * Resolves a value of {@code --system}, and masks its secrets in all further output.
   *
   * @param options supplies the variables of a Compose file, through {@code --arguments}
   * @throws UserError if the file is not valid YAML, or is an invalid Compose file
   */
  static SystemChoice of(String system, GivenOptions options) {
    // Runs are replayed from their stored options.
    options
        .options()
        .values()
        .forEach(value -> SecretReferences.exemptAllButSecrets(value.parts()));
    SystemSecrets.maskEnvironment(System.getenv(), SecretMask.OUTPUT);
    List<String> arguments = SecretReferences.expand(ClusterSettings.ARGUMENTS.read(options));
    SystemSecrets.maskNamedFiles(arguments, SecretMask.OUTPUT);
    if (SystemFile.isFilePath(system)) {
      Path path = Path.of(system);
      try {
        YamlNode content = YamlNode.read(path);
        SystemChoice choice =
            ComposeFile.readIfCompose(path, content, arguments)
                .<SystemChoice>map(Composed::new)
                .orElseGet(() -> new DefinitionFile(new SystemFile(path, content)));
        SystemSecrets.maskFile(choice, content, arguments, SecretMask.OUTPUT);
        return choice;
      } catch (IOException e) {
        return new Unreadable(path, e);
      }
    }
    if (JavaClass.NAME.matcher(system).matches()) {
      return new JavaClass(system);
    }
    Optional<Path> builtIn = BuiltInSystems.file(system);
    try {
      return builtIn.isPresent()
          ? new BuiltIn(system, SystemFile.parse(builtIn.get()))
          : new Registered(system);
    } catch (IOException e) {
      return new Unreadable(builtIn.orElseThrow(), e);
    }
  }
}
