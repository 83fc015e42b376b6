package dev.faultline.harness.system.file;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.SystemUnderTest;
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

/** Every system under test on the class path, and in plugins. */
public final class Systems {

  private static final Pattern PLAIN = Pattern.compile("[a-z0-9.-]*");

  private final List<SystemUnderTest> all;

  private Systems(List<SystemUnderTest> all) {
    this.all = all;
  }

  /**
   * Finds every system on the class path; each call makes new ones.
   *
   * @throws UserError if one cannot be made, or two have one name
   */
  public static Systems ofClassPath() {
    return in(Systems.class.getClassLoader());
  }

  /** Returns {@code name} as a system on the class path spells it, if it names one. */
  public static String spelled(String name) {
    return spelled(name, Systems::names);
  }

  /** Returns the name of a known bug as {@code system} spells it, if that is on the class path. */
  public static String spelledBug(String name, String system) {
    return spelled(
        name,
        systems ->
            systems.all.stream()
                .filter(one -> one.name().equals(system))
                .flatMap(one -> one.deviations().stream())
                .map(SystemUnderTest.KnownBug::name)
                .toList());
  }

  /** Names of ours are in small letters: only others are worth a look at all systems. */
  private static String spelled(String name, Function<Systems, List<String>> names) {
    if (PLAIN.matcher(name).matches()) {
      return name;
    }
    try {
      return NearestName.spelled(name, names.apply(ofClassPath())).orElse(name);
    } catch (UserError unused) {
      return name; // The search for the system will say what is wrong.
    }
  }

  /**
   * Finds every system that {@code loader} sees.
   *
   * @throws UserError if one cannot be made, or two have one name
   */
  public static Systems in(ClassLoader loader) {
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
    systems.refuseNamesakes();
    return systems;
  }

  private void refuseNamesakes() {
    for (SystemUnderTest system : all) {
      List<SystemUnderTest> namesakes =
          all.stream().filter(other -> other.name().equals(system.name())).toList();
      if (namesakes.size() > 1) {
        throw new UserError(
            "plugin",
            namesakes.size()
                + " systems have the same name '"
                + system.name()
                + "': "
                + namesakes.stream()
                    .map(one -> one.getClass().getName())
                    .collect(Collectors.joining(", ")));
      }
    }
  }

  private List<String> names() {
    return all.stream().map(SystemUnderTest::name).toList();
  }

  /** Returns every system, by name. */
  public List<SystemUnderTest> all() {
    return all;
  }

  /**
   * Returns the system called {@code name}, which can be {@code etcd:3.4.23}.
   *
   * @throws IllegalArgumentException if there is none; says which there are
   * @throws UserError if a file about another one is wrong
   */
  public SystemUnderTest named(String name) {
    List<String> names = names();
    int colon = name.indexOf(':');
    Optional<String> spelled =
        NearestName.spelled(colon < 0 ? name : name.substring(0, colon), names);
    if (spelled.isPresent()) {
      SystemUnderTest found = all.get(names.indexOf(spelled.get()));
      if (colon < 0) {
        return found;
      }
      if (found instanceof EtcdSystem etcd) {
        return etcd.ofVersion(name.substring(colon + 1));
      }
    }
    List<String> choice = new ArrayList<>(names);
    choice.addAll(Gallery.descriptions().keySet());
    throw new IllegalArgumentException(
        "unknown system '"
            + name
            + "'"
            + NearestName.choice(name, choice)
            + ", or the path of a system file that ends in .yaml");
  }
}
