package dev.faultline.harness.scenario;

import dev.faultline.harness.UserError;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.file.RoleLayout;
import dev.faultline.harness.system.file.SystemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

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
      case Registered unused -> Optional.empty();
      case JavaClass unused -> Optional.empty();
      case BuiltIn builtIn -> Optional.of(builtIn.path());
      case UserFile file -> Optional.of(file.path());
    };
  }

  /**
   * Returns the roles that the system's file declares. Empty if it has none or cannot be read,
   * which is reported when a run loads it.
   *
   * @throws UserError if the roles are invalid
   */
  default Optional<RoleLayout> roles() {
    try {
      return this instanceof Composed || file().isEmpty()
          ? Optional.empty()
          : RoleLayout.read(file().get());
    } catch (IOException unused) {
      return Optional.empty();
    }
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
  record BuiltIn(String name, Path path) implements SystemChoice {}

  /** A file that the user specified by its path. */
  sealed interface UserFile extends SystemChoice {

    Path path();

    /** Returns the file name without its extension. */
    default String baseName() {
      return String.valueOf(path().getFileName()).replaceFirst("\\.(?i:ya?ml)$", "");
    }
  }

  /** A system file, which may not exist. */
  record DefinitionFile(Path path) implements UserFile {}

  /** A Docker Compose file, already parsed. */
  record Composed(ComposeFile compose) implements UserFile {
    @Override
    public Path path() {
      return compose.path();
    }
  }

  /** A file that exists, but that cannot be read or refers to one that cannot. */
  record Unreadable(Path path, IOException cause) implements UserFile {}

  /**
   * Resolves a value of {@code --system}.
   *
   * @param options supplies the variables of a Compose file, through {@code --arguments}
   * @throws UserError if the file is not valid YAML, or is an invalid Compose file
   */
  static SystemChoice of(String system, GivenOptions options) {
    if (SystemFile.isFilePath(system)) {
      Path path = Path.of(system);
      try {
        return ComposeFile.readIfCompose(path, ClusterSettings.ARGUMENTS.read(options))
            .<SystemChoice>map(Composed::new)
            .orElseGet(() -> new DefinitionFile(path));
      } catch (IOException e) {
        return new Unreadable(path, e);
      }
    }
    if (JavaClass.NAME.matcher(system).matches()) {
      return new JavaClass(system);
    }
    return BuiltInSystems.file(system)
        .<SystemChoice>map(path -> new BuiltIn(system, path))
        .orElseGet(() -> new Registered(system));
  }
}
