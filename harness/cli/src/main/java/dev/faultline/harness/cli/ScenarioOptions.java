package dev.faultline.harness.cli;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.scenario.ChaosSettings;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.HostSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

  /** Keys that mean nothing in a simulation. {@code hunt} parses them in order to explain that. */
  static final List<ScenarioKey<?>> HIDDEN_BY_HUNT =
      Stream.of(
              HostSettings.KEYS,
              ChaosSettings.KEYS,
              List.<ScenarioKey<?>>of(ClusterSettings.CLUSTER))
          .flatMap(List::stream)
          .toList();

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
          case "hunt" -> HIDDEN_BY_HUNT::contains;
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

  /**
   * Returns the options from the scenario {@code file}, if it is not null, overridden by {@code
   * overrides}.
   */
  static GivenOptions load(Map<ScenarioKey<?>, String> overrides, @Nullable Path file)
      throws IOException {
    GivenOptions options = GivenOptions.ofOptions(overrides);
    if (file == null) {
      return options;
    }
    try {
      return GivenOptions.read(file).overlaidWith(options);
    } catch (NoSuchFileException unused) {
      throw new UserError("--file", TextFile.notFoundMessage(file));
    }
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
   * Returns the command that reproduces a run, including the randomly chosen options in {@code
   * generated} (at least the seed). Returns an empty list if the command would depend on a file
   * that may be missing or different later or on another machine. Such a run must be reproduced
   * from its run directory.
   */
  static List<String> reproduceCommands(
      Map<ScenarioKey<?>, String> given,
      @Nullable Path file,
      Map<ScenarioKey<?>, String> generated) {
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>(given);
    if (options.containsKey(FaultSettings.PLAN) || (file != null && !isInCheckout(file))) {
      return List.of();
    }
    options.keySet().removeAll(generated.keySet());
    options.putAll(generated);
    List<String> arguments = new ArrayList<>(List.of("run"));
    if (file != null) {
      arguments.add("-f");
      arguments.add(ShellCommand.portablePath(file));
    }
    options.forEach((key, text) -> arguments.addAll(key.arguments(text)));
    return List.of(ShellCommand.of(arguments));
  }

  /**
   * Returns whether {@code file} can be expected in every checkout: it is below the working
   * directory, but not in {@code results}.
   */
  private static boolean isInCheckout(Path file) {
    Path portable = Path.of(ShellCommand.portablePath(file));
    return !portable.isAbsolute() && !portable.startsWith("..") && !portable.startsWith("results");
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
    } catch (ParameterException unused) {
      return List.of(); // The full parse reports the error.
    }
  }

  /**
   * Reads a scenario file, ignoring errors. The command reports them when it reads the file itself.
   */
  private static GivenOptions read(Path file) {
    try {
      return GivenOptions.read(file);
    } catch (IOException | UserError unused) {
      return GivenOptions.NONE;
    }
  }
}
