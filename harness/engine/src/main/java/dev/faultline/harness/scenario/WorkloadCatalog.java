package dev.faultline.harness.scenario;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.GivenOptions.RawValue;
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
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All available workloads: the built-in ones, and those from a {@link WorkloadProvider} in a plugin
 * or on the class path. Immutable.
 */
public record WorkloadCatalog(List<WorkloadFactory> all) {

  /** Cached, because the class path does not change. */
  private static @Nullable WorkloadCatalog ofClassPath;

  /**
   * A workload and the scenario from which it was created.
   *
   * @param scenario the scenario, with a value for every option of the workload
   */
  public record ResolvedWorkload(Workload workload, Scenario scenario) {}

  public WorkloadCatalog {
    all = List.copyOf(all);
  }

  /**
   * Returns the built-in workloads and those on the class path.
   *
   * @throws UserError if a workload on the class path cannot be loaded or conflicts with another
   */
  public static synchronized WorkloadCatalog ofClassPath() {
    if (ofClassPath == null) {
      ofClassPath = load(WorkloadCatalog.class.getClassLoader());
    }
    return ofClassPath;
  }

  /**
   * Returns the built-in workloads and all those that are visible to {@code loader}.
   *
   * @throws UserError if a workload cannot be loaded or conflicts with another
   */
  public static WorkloadCatalog load(ClassLoader loader) {
    List<WorkloadFactory> all = new ArrayList<>(Workloads.ALL);
    Map<String, String> sourceByName = new HashMap<>();
    Workloads.ALL.forEach(builtIn -> sourceByName.put(builtIn.name(), "Faultline itself"));
    try {
      for (WorkloadProvider provider : ServiceLoader.load(WorkloadProvider.class, loader)) {
        String providerName = provider.getClass().getName();
        for (WorkloadFactory factory : provider.workloads()) {
          rejectDuplicateName(
              factory, providerName, sourceByName.put(factory.name(), providerName));
          rejectBuiltInOptions(factory, providerName);
          all.add(factory);
        }
      }
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new UserError("plugin", Plugins.explain(e));
    }
    return new WorkloadCatalog(all);
  }

  private static void rejectDuplicateName(
      WorkloadFactory factory, String providerName, @Nullable String earlierProviderName) {
    if (earlierProviderName != null) {
      throw new UserError(
          "plugin",
          "the workload '%s' is defined by both %s and %s; rename one of them, or remove its plugin"
              .formatted(factory.name(), earlierProviderName, providerName));
    }
  }

  /**
   * Rejects workload options that clash with built-in scenario keys. A plugin may reuse an option
   * of a built-in workload, with the same meaning.
   */
  private static void rejectBuiltInOptions(WorkloadFactory factory, String providerName) {
    for (Option<?> option : factory.options()) {
      if (Scenario.key(option.name()).isPresent() && !Workloads.have(option)) {
        throw new UserError(
            "plugin",
            "the workload '%s' of %s defines the option '%s', which is a built-in scenario key; rename the option"
                .formatted(factory.name(), providerName, option.name()));
      }
    }
  }

  /** Returns whether the workload called {@code name} is built in. */
  public static boolean isBuiltIn(String name) {
    return name.equals(RulesWorkload.NAME)
        || CommandsWorkload.runsCommands(name)
        || Workloads.ALL.stream().anyMatch(factory -> factory.name().equals(name));
  }

  /**
   * Returns the additional keys of custom workloads, on the class path and in the plugins that
   * {@code given} names.
   */
  public static List<ScenarioKey<?>> customWorkloadKeys(GivenOptions given) {
    return ofPlugins(ClusterSettings.PLUGIN.read(given)).customOptionKeys();
  }

  public static Set<String> workloadOptionNames(Scenario scenario) {
    return ofPlugins(scenario.cluster().plugins()).named(scenario.workload()).options().stream()
        .map(Option::name)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Returns a catalog for inspection only. Its class loader is closed, so its workloads cannot be
   * created.
   */
  private static WorkloadCatalog ofPlugins(List<Path> jars) {
    if (jars.isEmpty()) {
      return ofClassPath();
    }
    try (URLClassLoader plugins = Plugins.loader(jars)) {
      return load(plugins);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<ScenarioKey<?>> customOptionKeys() {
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

  void rejectUnknownKeys(GivenOptions given) {
    if (given.options().isEmpty()) {
      return;
    }
    Collection<String> known =
        Stream.concat(Scenario.keys().stream(), customOptionKeys().stream())
            .map(ScenarioKey::word)
            .toList();
    for (Map.Entry<ScenarioKey<?>, RawValue> option : given.options().entrySet()) {
      String name = option.getKey().word();
      if (!known.contains(name)) {
        throw new UserError(
            option.getValue().position(),
            "unknown key '" + name + "'" + NearestName.hint(name, known));
      }
    }
  }

  /**
   * Creates the workload that {@code scenario} names, with its options.
   *
   * @throws UserError if there is no such workload, or its options do not suit the cluster
   */
  public ResolvedWorkload choose(Scenario scenario) {
    rejectUnknownKeys(scenario.pluginOptions());
    WorkloadFactory factory = named(scenario.workload());
    GivenOptions pluginOptions = scenario.pluginOptions();
    for (Option<?> option : factory.options()) {
      if (!Workloads.have(option)) {
        pluginOptions = withValue(option, pluginOptions);
      }
    }
    Scenario resolved = scenario.withPluginOptions(pluginOptions);
    return new ResolvedWorkload(instantiateOrThrowUserError(factory, resolved), resolved);
  }

  /** Returns the factory of the workload called {@code name}. */
  public WorkloadFactory named(String name) {
    if (name.equals(RulesWorkload.NAME)) { // Only a system file can define it.
      return RulesWorkload.PLACEHOLDER_FACTORY;
    }
    if (CommandsWorkload.runsCommands(name)) { // Not in the catalog, since it has no operations.
      return name.equals(CommandsWorkload.NAME) ? CommandsWorkload.FACTORY : CommandsWorkload.NONE;
    }
    List<String> known = all.stream().map(WorkloadFactory::name).toList();
    return NearestName.matchNormalized(name, known)
        .map(match -> all.get(known.indexOf(match)))
        .orElseThrow(() ->
            new UserError(
                "workload",
                "unknown workload '%s'%s. For a custom workload, pass its jar with --plugin"
                    .formatted(name, NearestName.hintWithChoices(name, known))));
  }

  /**
   * Returns {@code pluginOptions} with an explicit value for the option, which may be its default.
   */
  private static <T> GivenOptions withValue(Option<T> option, GivenOptions pluginOptions) {
    ScenarioKey<T> key = ScenarioKey.of(option);
    return pluginOptions.text(key).filter(SecretReferences::hasReference).isPresent()
        ? pluginOptions
        : pluginOptions.with(key, option.writer().apply(key.read(pluginOptions)));
  }

  private static Workload instantiateOrThrowUserError(WorkloadFactory factory, Scenario scenario) {
    String location = "workload " + factory.name();
    try {
      return instantiate(factory, scenario);
    } catch (IllegalArgumentException e) {
      throw new UserError(location, String.valueOf(e.getMessage()));
    } catch (LinkageError e) {
      throw new UserError(location, Plugins.explain(e));
    }
  }

  /** Creates the workload of {@code scenario}; empty if it rejects the options or the cluster. */
  public Optional<Workload> createIfOptionsFit(Scenario scenario) {
    try {
      return Optional.of(instantiate(named(scenario.workload()), scenario));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** By their contract, workloads throw IllegalArgumentException if the settings do not fit. */
  private static Workload instantiate(WorkloadFactory factory, Scenario scenario) {
    Workload workload = factory.constructor().apply(declaredOptionValues(factory, scenario));
    var _ = workload.mainPhase(scenario.clientNodes(), scenario.load().concurrency());
    return workload;
  }

  private static Option.Values declaredOptionValues(WorkloadFactory factory, Scenario scenario) {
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
