package dev.faultline.harness.cli;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.UserError;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.series.HuntDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options of a command that are also keys of a scenario file. */
final class ScenarioOptions {

  /** The commands that start runs, each with the scenario keys that it does not accept. */
  private static final Map<String, List<ScenarioKey<?>>> EXCLUDED_KEYS =
      ImmutableMap.of(
          "run", List.of(),
          "hunt", List.of(ClusterSettings.LINKS),
          "compare",
              List.of(
                  ClusterSettings.SYSTEM,
                  ClusterSettings.DEVIATION,
                  UpgradeSettings.UPGRADE_TO,
                  UpgradeSettings.ROLLBACK),
          "campaign", List.of(Scenario.NAME),
          "doctor",
              List.of(
                  Scenario.NAME,
                  LoadSettings.DURATION,
                  FaultSettings.FAULTS,
                  FaultSettings.EVERY,
                  FaultSettings.FAULT_DURATION,
                  FaultSettings.UNTIL,
                  FaultSettings.PLAN,
                  FaultSettings.FINAL_RESTART,
                  FaultSettings.AWAIT_CATCH_UP,
                  FaultSettings.REQUIRE_PROGRESS,
                  FaultSettings.WIPE_ON_RESTART,
                  FaultSettings.CORRUPT_FILES,
                  FaultSettings.FAILPOINT,
                  FaultSettings.SEQUENCES,
                  UpgradeSettings.UPGRADE_TO,
                  UpgradeSettings.ROLLBACK));

  /** The keys that the help of {@code doctor} lists. It refers to {@code run} for the others. */
  private static final List<ScenarioKey<?>> LISTED_BY_DOCTOR =
      List.of(ClusterSettings.SYSTEM, ClusterSettings.CLUSTER, Workloads.WORKLOAD);

  private ScenarioOptions() {}

  /**
   * Adds an option for each scenario key that {@code command} accepts, if it starts runs.
   *
   * @param pluginKeys the keys that workloads in plugins define
   */
  static void addTo(CommandSpec command, List<ScenarioKey<?>> pluginKeys) {
    List<ScenarioKey<?>> excluded = EXCLUDED_KEYS.get(command.name());
    if (excluded == null) {
      return;
    }
    Predicate<ScenarioKey<?>> hidden =
        switch (command.name()) {
          // A hunt parses them only in order to explain why it refuses them.
          case "hunt" -> HuntDirectory.REAL_CLUSTER_KEYS::contains;
          case "doctor" -> key -> !LISTED_BY_DOCTOR.contains(key);
          default -> key -> false;
        };
    SequencedMap<String, List<ScenarioKey<?>>> bySubject = Scenario.keysBySubject();
    bySubject.put("Options of workloads in plugins", pluginKeys);
    bySubject.forEach((subject, keys) -> {
      ArgGroupSpec.Builder group = ArgGroupSpec.builder().heading(subject).validate(false);
      for (ScenarioKey<?> key : keys) {
        if (!excluded.contains(key)) {
          group.addArg(option(command, key).hidden(hidden.test(key)).build());
        }
      }
      if (!group.args().isEmpty()) {
        command.addArgGroup(group.build());
      }
    });
  }

  private static OptionSpec.Builder option(CommandSpec command, ScenarioKey<?> key) {
    return OptionSpec.builder("--" + key.word())
        .paramLabel(key.placeholder())
        .type(String.class)
        .arity(key.isFlag() ? "0..1" : "1")
        .fallbackValue(key.isFlag() ? "true" : "")
        .description(help(command.name(), key).replace("%", "%%"))
        .completionCandidates(OptionValues.of(key))
        .userObject(key);
  }

  /** Returns the help of {@code key}, with the default that applies in {@code command}. */
  private static String help(String command, ScenarioKey<?> key) {
    if (key.equals(Scenario.SEED) && !command.equals("run")) {
      return "Seed from which the seeds of all runs are derived. Default: random.";
    }
    if (command.equals("doctor") && key.equals(ClusterSettings.SYSTEM)) {
      return "Test the set-up of this system, system file or Docker Compose file instead of the machine.";
    }
    if (command.equals("hunt") && key.word().equals("stalled-holders")) {
      return key.description().replaceFirst("Default: .*", "Default: 0.");
    }
    return command.equals("hunt") && ScenarioGenerator.varies(key)
        ? key.description() + " Default: varied."
        : key.help();
  }

  /** Returns the scenario options that were given on the command line, with their values. */
  static SequencedMap<ScenarioKey<?>, String> commandLine(CommandSpec command) {
    ParseResult parsed = command.commandLine().getParseResult();
    SequencedMap<ScenarioKey<?>, String> given = new LinkedHashMap<>();
    for (OptionSpec option : parsed.commandSpec().options()) {
      if (option.userObject() instanceof ScenarioKey<?> key && parsed.hasMatchedOption(option)) {
        // picocli does not notice a repetition within a group.
        if (option.stringValues().size() > 1) {
          throw new ParameterException(
              command.commandLine(),
              "option '--%s' (%s) should be specified only once"
                  .formatted(key.word(), key.placeholder()));
        }
        given.put(key, SecretReferences.conceal(key, option.getValue()));
      }
    }
    return given;
  }

  /**
   * Returns the scenario keys defined by workloads in the plugins that {@code arguments} name,
   * directly or through a scenario file. They are needed before the command line can be parsed or
   * {@code --help} can list all options.
   *
   * @throws UserError if a plugin cannot be loaded
   */
  static List<ScenarioKey<?>> pluginKeys(String... arguments) {
    if (arguments.length == 0 || !EXCLUDED_KEYS.containsKey(arguments[0])) {
      return List.of();
    }
    String plugin = "--" + ClusterSettings.PLUGIN.word();
    CommandSpec search =
        CommandSpec.create()
            .addOption(OptionSpec.builder(plugin).type(String.class).build())
            .addOption(OptionSpec.builder("-f", "--file").type(Path.class).build());
    search.parser().unmatchedArgumentsAllowed(true);
    try {
      ParseResult found = new CommandLine(search).parseArgs(arguments);
      GivenOptions given =
          found.hasMatchedOption(plugin)
              ? GivenOptions.NONE.with(ClusterSettings.PLUGIN, found.matchedOptionValue(plugin, ""))
              : GivenOptions.NONE;
      Path file = found.matchedOptionValue("--file", null);
      return WorkloadCatalog.customWorkloadKeys(
          file == null ? given : read(file).overlaidWith(given));
    } catch (ParameterException _) {
      return List.of(); // The full parse reports the error.
    }
  }

  /**
   * Reads a scenario file, ignoring errors. The command reports them when it reads the file itself.
   */
  private static GivenOptions read(Path file) {
    try {
      GivenOptions options = GivenOptions.read(file);
      return options.value(ClusterSettings.PLUGIN).stream().allMatch(Files::exists)
          ? options
          : new ScenarioSource(Map.of(), file).loadWithStoredBuild();
    } catch (IOException | UserError _) {
      return GivenOptions.NONE;
    }
  }
}
