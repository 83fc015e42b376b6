package dev.faultline.harness.scenario;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.GivenOptions.Given;
import dev.faultline.nemeses.NearestName;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.WorkloadProvider;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every workload that users can choose: ours, and those that a {@link WorkloadProvider} in a plugin
 * or on the class path brings. Immutable.
 */
public record WorkloadCatalog(List<WorkloadFactory> all) {

  /** The class path stays as it is, so that one look at it is enough. */
  private static @Nullable WorkloadCatalog ofClassPath;

  /**
   * A workload with what it was made from.
   *
   * @param scenario the scenario, in which every option of the workload has its value
   */
  public record Chosen(Workload workload, Scenario scenario) {}

  public WorkloadCatalog {
    all = List.copyOf(all);
  }

  /**
   * Returns our workloads, and those on the class path.
   *
   * @throws UserError if one of the latter cannot be used beside the others
   */
  public static synchronized WorkloadCatalog ofClassPath() {
    if (ofClassPath == null) {
      ofClassPath = in(WorkloadCatalog.class.getClassLoader());
    }
    return ofClassPath;
  }

  /**
   * Finds every workload that {@code loader} sees.
   *
   * @throws UserError if one cannot be used beside the others; says what to do
   */
  public static WorkloadCatalog in(ClassLoader loader) {
    List<WorkloadFactory> all = new ArrayList<>(Workloads.ALL);
    Map<String, String> bringers = new HashMap<>();
    Workloads.ALL.forEach(ours -> bringers.put(ours.name(), "Faultline itself"));
    try {
      for (WorkloadProvider provider : ServiceLoader.load(WorkloadProvider.class, loader)) {
        String bringer = provider.getClass().getName();
        for (WorkloadFactory factory : provider.workloads()) {
          refuseNamesake(factory, bringer, bringers.put(factory.name(), bringer));
          refuseOptionsOfOurs(factory, bringer);
          all.add(factory);
        }
      }
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new UserError("plugin", Plugins.explain(e));
    }
    return new WorkloadCatalog(all);
  }

  private static void refuseNamesake(
      WorkloadFactory factory, String bringer, @Nullable String other) {
    if (other != null) {
      throw new UserError(
          "plugin",
          "the workload '%s' is defined by both %s and %s; rename one of them, or remove its plugin"
              .formatted(factory.name(), other, bringer));
    }
  }

  /** Options that workloads of ours have may be shared; they mean the same then. */
  private static void refuseOptionsOfOurs(WorkloadFactory factory, String bringer) {
    for (Option<?> option : factory.options()) {
      if (Scenario.key(option.name()).isPresent() && !Workloads.have(option)) {
        throw new UserError(
            "plugin",
            "the workload '%s' of %s defines the option '%s', which is a built-in scenario key; rename the option"
                .formatted(factory.name(), bringer, option.name()));
      }
    }
  }

  /** Tells whether the workload called {@code name} is one of ours. */
  public static boolean isOurs(String name) {
    return name.equals(RulesWorkload.NAME)
        || name.equals(CommandsWorkload.NAME)
        || Workloads.ALL.stream().anyMatch(factory -> factory.name().equals(name));
  }

  /**
   * Returns the keys that only workloads have which are none of ours: those on the class path and
   * in the plugins that {@code given} names.
   */
  public static List<ScenarioKey<?>> keysBeside(GivenOptions given) {
    return ofPlugins(ClusterSettings.PLUGIN.read(given)).keys();
  }

  public static Set<String> optionsOf(Scenario scenario) {
    return ofPlugins(scenario.cluster().plugins()).named(scenario.workload()).options().stream()
        .map(option -> StoredNames.documentedKey(option.name()))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns a catalog to read in, none of whose workloads can be made. */
  private static WorkloadCatalog ofPlugins(List<Path> jars) {
    if (jars.isEmpty()) {
      return ofClassPath();
    }
    try (URLClassLoader plugins = Plugins.loader(jars)) {
      return in(plugins);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<ScenarioKey<?>> keys() {
    Map<String, ScenarioKey<?>> keys = new LinkedHashMap<>();
    for (WorkloadFactory factory : all) {
      for (Option<?> option : factory.options()) {
        if (!Workloads.have(option)) {
          keys.putIfAbsent(option.name(), Workloads.key(option, all));
        }
      }
    }
    return List.copyOf(keys.values());
  }

  void refuseUnknown(GivenOptions given) {
    if (given.options().isEmpty()) {
      return;
    }
    Collection<String> known =
        Stream.concat(Scenario.keys().stream(), keys().stream()).map(ScenarioKey::word).toList();
    for (Map.Entry<ScenarioKey<?>, Given> option : given.options().entrySet()) {
      String name = option.getKey().word();
      if (!known.contains(name)) {
        throw new UserError(
            option.getValue().where(),
            "unknown key '" + name + "'" + NearestName.hint(name, known));
      }
    }
  }

  /**
   * Makes the workload that {@code scenario} names, with its options.
   *
   * @throws UserError if there is none, or the options do not fit the cluster
   */
  public Chosen choose(Scenario scenario) {
    refuseUnknown(scenario.ofPlugins());
    WorkloadFactory factory = named(scenario.workload());
    GivenOptions said = scenario.ofPlugins();
    for (Option<?> option : factory.options()) {
      if (!Workloads.have(option)) {
        said = withValue(option, said);
      }
    }
    Scenario whole = scenario.with(said);
    return new Chosen(create(factory, whole), whole);
  }

  /** Returns the workload called {@code name}, before its options have values. */
  public WorkloadFactory named(String name) {
    if (name.equals(RulesWorkload.NAME)) { // Only a system can say what that is.
      return RulesWorkload.UNSAID;
    }
    if (name.equals(CommandsWorkload.NAME)) { // It has no operations to choose it for.
      return CommandsWorkload.FACTORY;
    }
    List<String> known = all.stream().map(WorkloadFactory::name).toList();
    return NearestName.spelled(name, known)
        .map(spelled -> all.get(known.indexOf(spelled)))
        .orElseThrow(() ->
            new UserError(
                "workload",
                "unknown workload '%s'%s. For a custom workload, pass its jar with --plugin"
                    .formatted(name, NearestName.choice(name, known))));
  }

  /** Returns what is said with the option's value, which may be its default. */
  private static <T> GivenOptions withValue(Option<T> option, GivenOptions said) {
    ScenarioKey<T> key = ScenarioKey.of(option);
    return said.with(key, option.writer().apply(key.read(said)));
  }

  private static Workload create(WorkloadFactory factory, Scenario scenario) {
    String where = "workload " + factory.name();
    try {
      Workload workload = factory.constructor().apply(values(factory, scenario));
      var unused =
          workload.mainPhase(
              scenario.cluster().nodeNames(),
              scenario.load().concurrency()); // Refuses what does not fit.
      return workload;
    } catch (IllegalArgumentException e) {
      throw new UserError(where, String.valueOf(e.getMessage()));
    } catch (LinkageError e) {
      throw new UserError(where, Plugins.explain(e));
    }
  }

  private static Option.Values values(WorkloadFactory factory, Scenario scenario) {
    return new Option.Values() {
      @Override
      public <T> T of(Option<T> option) {
        if (!factory.options().contains(option)) {
          throw new IllegalArgumentException(
              "it reads the option '"
                  + option.name()
                  + "', which its WorkloadFactory does not declare");
        }
        return scenario.option(option);
      }
    };
  }
}
