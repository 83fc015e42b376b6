package dev.faultline.harness.cli;

import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "list",
    description = {"List the available systems, workloads, faults and more."},
    footer = {
      "Examples:",
      "  faultline list faults",
      "  faultline list workloads --plugin my-workloads.jar"
    })
final class ListCommand extends FaultlineCommand {

  /** On a terminal, a longer name gets a line of its own. */
  private static final int MAX_NAME_WIDTH = 26;

  enum Topic {
    WORKLOADS("Operations that clients run (--workload)"),
    FAULTS("Faults to inject (--faults)"),
    SIMULATOR_FAULTS("Background faults of the simulator (--with, --without)"),
    CHECKERS("Checks that are applied to a run"),
    MODELS("Sequential specifications ('check --model')"),
    SYSTEMS("Built-in systems (--system)"),
    DEVIATIONS("Known bugs that can be injected into a system (--deviation)");

    private final String description;

    Topic(String description) {
      this.description = description;
    }

    /** Returns the name on the command line; picocli parses this too. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "TOPIC",
      description = "One of: ${COMPLETION-CANDIDATES}. Without a topic, describe the topics.")
  @Nullable Topic topic;

  @Option(
      names = "--plugin",
      paramLabel = "JARS",
      split = ",",
      description = "Also list the contents of these comma-separated jars.")
  List<Path> plugins = List.of();

  @Option(
      names = "--system",
      paramLabel = "NAME",
      description = "With 'list faults', also list the custom faults of this system.")
  @Nullable String system;

  @Override
  public Integer call() throws IOException {
    Map<String, String> rows = new LinkedHashMap<>();
    if (topic == null) {
      Arrays.stream(Topic.values()).forEach(each -> rows.put("list " + each, each.description));
    } else {
      try (URLClassLoader loader = Plugins.loader(plugins)) {
        addRows(topic, loader, rows);
      }
    }
    int nameWidth = rows.keySet().stream().mapToInt(String::length).max().orElse(0);
    int column = Math.min(nameWidth, MAX_NAME_WIDTH) + 2;
    rows.forEach((name, description) ->
        CommandHelp.row(
                name,
                description,
                RunOutput.isTerminal() ? column : nameWidth + 2,
                RunOutput.columns())
            .forEach(out()::println));
    return 0;
  }

  /** Returns the custom faults of the system given with {@code --system} and of the plugins. */
  private List<FaultProvider> customFaults(ClassLoader loader) {
    List<FaultProvider> faults = new ArrayList<>();
    if (system != null) {
      Scenario scenario =
          Scenario.resolve(
              GivenOptions.NONE
                  .with(ClusterSettings.SYSTEM, system)
                  .with(
                      ClusterSettings.PLUGIN,
                      plugins.stream().map(Path::toString).collect(Collectors.joining(","))));
      faults.addAll(RunSetup.querySystem(scenario, SystemDescription::faults));
    }
    ServiceLoader.load(FaultProvider.class, loader).forEach(faults::add);
    return faults;
  }

  /** Returns the cluster kinds that support {@code fault}, as text for the listing. */
  private static String supportedClusters(FaultProvider fault) {
    return Arrays.stream(ClusterKind.values())
        .map(ClusterKind::label)
        .filter(kind -> fault.refusal(kind).isEmpty())
        .collect(Collectors.joining(", ", "--cluster ", ""));
  }

  private void addRows(Topic topic, ClassLoader loader, Map<String, String> descriptionsByName) {
    switch (topic) {
      case WORKLOADS ->
          WorkloadCatalog.load(loader)
              .all()
              .forEach(workload -> descriptionsByName.put(workload.name(), workload.description()));
      case FAULTS -> {
        for (FaultProvider custom : customFaults(loader)) {
          descriptionsByName.put(
              custom.name(), custom.description() + " (" + supportedClusters(custom) + ")");
        }
        for (StandardFault kind : StandardFault.values()) {
          descriptionsByName.put(kind.label(), kind.description());
          kind.variants()
              .forEach(variant ->
                  descriptionsByName.put(
                      "  " + new FaultSpec(kind, variant), kind.description(variant)));
        }
      }
      case SIMULATOR_FAULTS -> {
        for (SimulatorFault fault : SimulatorFault.values()) {
          String optIn = SimulatorFault.OPT_IN.contains(fault) ? " Requires --with." : "";
          descriptionsByName.put(fault.label(), fault.description() + optIn);
        }
      }
      case CHECKERS -> descriptionsByName.putAll(new Checkers().descriptions());
      case MODELS -> {
        descriptionsByName.putAll(Models.descriptions());
        descriptionsByName.putAll(SpecialModels.descriptions());
      }
      case SYSTEMS -> {
        Systems.discover(loader)
            .all()
            .forEach(system -> descriptionsByName.put(system.name(), system.description()));
        descriptionsByName.putAll(BuiltInSystems.descriptions());
      }
      case DEVIATIONS -> {
        for (SystemInfo system : Systems.discover(loader).all()) {
          for (SystemUnderTest.KnownBug bug : system.deviations()) {
            // raft-server has the same deviations as raft.
            descriptionsByName.putIfAbsent(bug.name(), bug.summary() + systemOptionSuffix(system));
          }
        }
      }
    }
  }

  private static String systemOptionSuffix(SystemInfo system) {
    return system.name().equals(ClusterSettings.SYSTEM.defaultText())
        ? ""
        : " (--system " + system.name() + ")";
  }
}
