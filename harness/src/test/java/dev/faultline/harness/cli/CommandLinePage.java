package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.ReferencePage.code;
import static dev.faultline.harness.cli.ReferencePage.markdown;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.series.HuntSummary;
import dev.faultline.results.ExitCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Generates docs/reference/cli.md. */
final class CommandLinePage {

  private final ReferencePage page = new ReferencePage("Command-line reference");
  private final CommandSpec root = Main.commandLine().getCommandSpec();

  /** The first command that has each option, by the option's term and description. */
  private final Map<List<String>, CommandSpec> describedUnder = new LinkedHashMap<>();

  private CommandLinePage() {}

  static ReferencePage generate() {
    return new CommandLinePage().write();
  }

  private ReferencePage write() {
    page.text(
        """
        This page lists every command with its options. `faultline COMMAND --help` prints examples and the common
        options, and `--help-all` prints all options.

        Write an option as `--name value` or `--name=value`. A `TIME` needs a unit, as in `500ms`, `30s`, `5m` or `1h`.
        Results go to standard output, and progress and errors go to standard error. With `--json`, standard output
        contains only JSON.
        """);
    List<CommandSpec> commands = below(root).toList();
    page.text(commands.stream().map(CommandLinePage::link).collect(Collectors.joining(", ")));
    exitCodes();
    commands.forEach(this::command);
    huntJson();
    environment();

    return page;
  }

  private static Stream<CommandSpec> below(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !(command.userObject() instanceof Main.MaintainersCommand))
        .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("faultline ".length());
  }

  private static String link(CommandSpec command) {
    return "[%s](#%s)".formatted(code(name(command)), name(command).replace(' ', '-'));
  }

  private void exitCodes() {
    page.heading(2, "Exit codes");
    page.table(
        List.of("Code", "Meaning"),
        Stream.of(ExitCode.values())
            .sorted(Comparator.comparingInt(ExitCode::status))
            .map(code -> List.of(String.valueOf(code.status()), meaning(code)))
            .toList());
    page.text(
        "If a command covers several runs or files, it exits with the first of these codes that applies: "
            + Stream.of(ExitCode.values())
                .map(code -> String.valueOf(code.status()))
                .collect(Collectors.joining(", "))
            + ".");
  }

  private static String meaning(ExitCode code) {
    return switch (code) {
      case VALID -> "VALID: no violation was found. For a command without a verdict, success.";
      case INVALID ->
          "INVALID: a guarantee was violated, a node crashed, or the cluster did not recover.";
      case UNKNOWN ->
          "UNKNOWN: the test was inconclusive. See [Troubleshooting](../troubleshooting.md).";
      case LIMIT_MISSED -> "Every run was VALID, but a limit was missed or answers differ.";
      case NOT_READY -> "The environment is not ready, for example because a program is missing.";
      case INTERRUPTED -> "Interrupted. After SIGTERM, the code is 143.";
      case BAD_INPUT -> "An option, a configuration file or a history is invalid.";
      case INTERNAL_ERROR -> "Internal error in Faultline.";
    };
  }

  private void command(CommandSpec command) {
    CommandHelp help = new CommandHelp(command);
    page.heading(2, name(command));
    page.text(code(help.usage()));
    page.text(markdown(String.join(" ", help.description())));
    page.preformatted("sh", help.examples());
    options(command);
    scenarioOptions(command);
    List<String> preformatted = new ArrayList<>();
    for (String note : help.notes()) {
      if (note.startsWith(" ")) {
        preformatted.add(note.strip());
      } else {
        page.preformatted("text", preformatted);
        preformatted.clear();
        page.text(markdown(note));
      }
    }
    page.preformatted("text", preformatted);
    Map<String, String> codes = new LinkedHashMap<>();
    help.exitCodes()
        .forEach((status, text) -> {
          // The higher codes mean the same for all commands.
          if (Integer.parseInt(status) < ExitCode.NOT_READY.status()) {
            codes.put(code(status), markdown(text));
          }
        });
    if (!codes.isEmpty()) {
      page.text("**Exit codes**, besides the [general ones](#exit-codes)");
      page.definitions(codes);
    }
  }

  /** Describes a command's options, and only names those that an earlier command has too. */
  private void options(CommandSpec command) {
    Map<String, List<String>> repeated = new LinkedHashMap<>();
    for (var section : new CommandHelp(command).sections().entrySet()) {
      Map<String, String> definitions = new LinkedHashMap<>();
      for (ArgSpec argument : section.getValue()) {
        if (isListedUnderRun(command, argument) && !section.getKey().equals("Common options")) {
          continue;
        }
        String term = code(CommandHelp.term(argument));
        String description = markdown(CommandHelp.description(argument));
        CommandSpec first = describedUnder.putIfAbsent(List.of(term, description), command);
        if (first == null) {
          definitions.put(term, description);
        } else {
          repeated.computeIfAbsent(link(first), _ -> new ArrayList<>()).add(term);
        }
      }
      if (!definitions.isEmpty()) {
        page.text("**" + section.getKey() + "**");
        page.definitions(definitions);
      }
    }
    repeated.forEach(
        (link, terms) -> page.text("See %s for %s.".formatted(link, String.join(", ", terms))));
  }

  private static boolean isListedUnderRun(CommandSpec command, ArgSpec argument) {
    return argument.userObject() instanceof ScenarioKey<?> && !name(command).equals("run");
  }

  /** Refers to {@code run} for the scenario options, instead of repeating them. */
  private void scenarioOptions(CommandSpec command) {
    // doctor accepts options that its help hides, and has a note that says which.
    if (name(command).equals("doctor")
        || command.options().stream().noneMatch(option -> isListedUnderRun(command, option))) {
      return;
    }
    List<String> missing =
        Scenario.keys().stream()
            .map(key -> "--" + key.word())
            .filter(name -> command.findOption(name) == null || command.findOption(name).hidden())
            .map(ReferencePage::code)
            .toList();
    page.text(
        "%s also uses the scenario options of [`run`](#run), except %s."
            .formatted(code(name(command)), String.join(", ", missing)));
  }

  private void huntJson() {
    page.heading(2, "JSON output of hunt and shrink");
    page.text("`hunt --json` and `hunt merge --json` print one object with these members:");
    Map<String, String> members = new LinkedHashMap<>();
    for (var member : HuntSummary.Document.class.getRecordComponents()) {
      JsonProperty stored = member.getAccessor().getAnnotation(JsonProperty.class);
      String name = stored == null ? member.getName() : stored.value();
      members.put(
          code(name),
          switch (name) {
            case "version" -> "The version of this format, 1.";
            case "verdict" -> "`VALID`, `INVALID` or `UNKNOWN`, matching the exit code.";
            case "seed" -> "The seed of the hunt.";
            case "runs" -> "The number of runs, including those before `--resume`.";
            case "causes" ->
                "The [findings of the series](../how-to/nightly-findings.md), which group the kinds in `findings`. Each has an `id`, a `status`, a `harm`, what it `needs`, and the `acceptingId` for `accepted.yaml`.";
            case "invalidRuns" -> "The number of runs with a violation that is not accepted.";
            case "unknownRuns" ->
                "The number of inconclusive runs, other than the `weak` ones under `evidence`.";
            case "evidence" ->
                "The number of `conclusive` runs and the kinds of `faults` in them; the number of `weak` runs, in which a fault had no effect or too little succeeded, and the `reason` for the first.";
            case "operations" -> "The number of client operations in all runs.";
            case "huntedMillis" -> "The real time spent, in milliseconds.";
            case "simulatedMillis" -> "The simulated time of all runs, in milliseconds.";
            case "exercised" ->
                "The objects `workloads`, `faults`, `simulatorFaults` (the optional ones), `faultVariants` and `variants` (the system variants), each with the number of runs by name. The last two are absent if they are empty.";
            case "accepted" -> "The number of runs with each accepted finding, by its identifier.";
            case "coverage" ->
                "The numbers of coverage points `reached` and in `total`, and the names of those `notReached`.";
            case "notChecked" ->
                "The checks that a system file does not enable, each with its `subject` and `remedy`. Absent if there are none.";
            case "notInjected" -> "Likewise, the faults that no run had.";
            case "callSites" ->
                "The numbers of [call sites](../how-to/failpoints.md#hunts) `seen` and `hit` by a failpoint, and the names of those `notHit`. Only for unmodified servers.";
            case "crashPoints" ->
                "The numbers of [crash points](../how-to/failpoints.md#hunts) `seen` and `tried`, and those `notTried`, as values of `--failpoint`. Absent if there are none.";
            case "loggedErrors" ->
                "One object for each [programming error in the logs](../how-to/hunt.md#programming-errors-in-logs) that is only a warning, with its `kind` and the number of `runs`, and the `summary`, log `lines`, number (`run`) and `directory` of the first. Absent if there are none.";
            case "findings" ->
                "One object for each kind of finding, violations first, with `verdict`, `kind`, its identifiers (`ids`), `summary`, the number of `runs`, and the commands that reproduce the shortest run (`again`). If that run is stored, `directory` and `report` give its paths. If its run lost something with the power, `disk` has the `losses`, the `fileSystems` on which this or another of its runs can happen, and `onlyPosix`.";
            default -> throw new AssertionError("describe the member " + name);
          });
    }
    page.definitions(members);
    page.text(
        """
        `shrink --json` prints the `run.json` of the smallest run. If the violation does not recur, it prints an object with
        only `version`, `verdict` (`UNKNOWN`) and `reason`.
        """);
  }

  private void environment() {
    page.heading(2, "Environment variables");
    page.table(
        List.of("Variable", "Meaning"),
        List.of(
            List.of("`JAVA_HOME`", "The JDK to use."),
            List.of(
                "`FAULTLINE_HEAP`",
                "Maximum heap size of Faultline's JVM. Default: `2g`, or less if memory is short."),
            List.of(
                "`FAULTLINE_IMAGE_ARCHIVES`",
                "Image archives that simulations search before the container engine, separated by colons."),
            List.of(
                "`FAULTLINE_IMAGE_CACHE_SIZE`",
                "Size limit of the cache of unpacked images. Default: `10g`."),
            List.of(
                "`FAULTLINE_WORKERS`",
                "Maximum number of simulated runs in parallel, unless `--threads` is given. Default: the number of cores."),
            List.of(
                "`FAULTLINE_LOG`",
                "Level of Faultline's own log on standard error, such as `info`. Default: `error`."),
            List.of(
                "`FAULTLINE_STATE`",
                "Directory for the records with which a run cleans up after a killed one."),
            List.of(
                "`FAULTLINE_NO_AOT`", "If set, the JVM startup cache is neither created nor used."),
            List.of(
                "`FAULTLINE_NODE_FLAGS`",
                "Additional JVM flags for the nodes of the bundled server."),
            List.of(
                "`FAULTLINE_DOCKER_PORTS`",
                "If `published`, containers are always reached through published ports."),
            List.of(
                "`FAULTLINE_MAX_UPLOAD_MB`",
                "Limit on the size of the files uploaded to an SSH host. Default: 100."),
            List.of("`NO_COLOR`", "If set, output has no colors."),
            List.of(
                "`CI`", "If set, output has no colors, and progress is printed line by line.")));
  }
}
