package dev.faultline.harness.system.file;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.VersionedSystem;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.nemeses.NearestName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The registry of systems under test on the class path and in plugins. */
public final class Systems {

  private static final Pattern LOWERCASE_NAME = Pattern.compile("[a-z0-9.-]*");

  private final List<SystemUnderTest> all;

  private Systems(List<SystemUnderTest> all) {
    this.all = all;
  }

  /**
   * Discovers every system on the class path. Each call creates new instances.
   *
   * @throws UserError if a system cannot be instantiated, or two have the same name
   */
  public static Systems ofClassPath() {
    return discover(Systems.class.getClassLoader());
  }

  /**
   * Returns the canonical spelling of {@code name} if it matches a system on the class path, and
   * otherwise returns it unchanged.
   */
  public static String canonicalName(String name) {
    return canonicalName(name, Systems::names);
  }

  /**
   * Returns the canonical spelling of an injected bug's name, if {@code system} is on the class
   * path.
   */
  public static String canonicalBugName(String name, String system) {
    return canonicalName(
        name,
        systems ->
            systems.all.stream()
                .filter(one -> one.name().equals(system))
                .flatMap(one -> one.deviations().stream())
                .map(SystemUnderTest.KnownBug::name)
                .toList());
  }

  /**
   * Normalizes the spelling of a name. Built-in names are lowercase, so a lowercase name is
   * returned without loading any system.
   */
  private static String canonicalName(String name, Function<Systems, List<String>> names) {
    if (LOWERCASE_NAME.matcher(name).matches()) {
      return name;
    }
    try {
      return NearestName.matchNormalized(name, names.apply(ofClassPath())).orElse(name);
    } catch (UserError _) {
      return name; // The later lookup of the system reports the error.
    }
  }

  /**
   * Discovers every system that is visible to {@code loader}.
   *
   * @throws UserError if a system cannot be instantiated, or two have the same name
   */
  public static Systems discover(ClassLoader loader) {
    Systems systems;
    try {
      systems =
          new Systems(
              ServiceLoader.load(SystemUnderTest.class, loader).stream()
                  .map(ServiceLoader.Provider::get)
                  .sorted(Comparator.comparing(SystemUnderTest::name))
                  .toList());
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new UserError("plugin", Plugins.explain(e));
    }
    systems.rejectDuplicateNames();
    return systems;
  }

  private void rejectDuplicateNames() {
    for (SystemUnderTest system : all) {
      List<SystemUnderTest> duplicates =
          all.stream().filter(other -> other.name().equals(system.name())).toList();
      if (duplicates.size() > 1) {
        throw new UserError(
            "plugin",
            duplicates.size()
                + " systems have the same name '"
                + system.name()
                + "': "
                + duplicates.stream()
                    .map(one -> one.getClass().getName())
                    .collect(Collectors.joining(", ")));
      }
    }
  }

  private List<String> names() {
    return all.stream().map(SystemUnderTest::name).toList();
  }

  /** Returns all systems, sorted by name. */
  public List<SystemInfo> all() {
    return all.stream().map(SystemAdapter::infoOf).toList();
  }

  /**
   * Instantiates the system class {@code className}, which need not be registered, for a cluster of
   * {@code nodes}.
   *
   * @throws UserError if the class does not exist, or is not a system
   */
  public static SystemDescription ofClass(
      String className, List<String> nodes, ClassLoader loader) {
    return SystemAdapter.describe(
        Plugins.instance(SystemUnderTest.class, className, "system", loader), nodes);
  }

  /**
   * Returns the system called {@code name}, which may include a version, as in {@code etcd:3.4.23}.
   *
   * @throws IllegalArgumentException if there is none; the message lists the available systems
   * @throws UserError if a built-in system file is invalid while that list is compiled
   */
  public SystemDescription named(String name) {
    return SystemAdapter.describe(find(name));
  }

  /** Like {@link #named(String)}, for a cluster of {@code nodes}. */
  public SystemDescription named(String name, List<String> nodes) {
    return SystemAdapter.describe(find(name), nodes);
  }

  private SystemUnderTest find(String name) {
    List<String> names = names();
    int colon = name.indexOf(':');
    Optional<String> canonicalName =
        NearestName.matchNormalized(colon < 0 ? name : name.substring(0, colon), names);
    if (canonicalName.isPresent()) {
      SystemUnderTest found = all.get(names.indexOf(canonicalName.get()));
      if (colon < 0) {
        return found;
      }
      if (found instanceof VersionedSystem versioned) {
        return versioned.ofVersion(name.substring(colon + 1));
      }
    }
    List<String> choice = new ArrayList<>(names);
    choice.addAll(BuiltInSystems.descriptions().keySet());
    throw new IllegalArgumentException(
        "unknown system '"
            + name
            + "'"
            + NearestName.hintWithChoices(name, choice)
            + ", or the path of a system file that ends in .yaml");
  }
}
