package dev.faultline.harness.cli;

import dev.faultline.harness.UserError;
import dev.faultline.harness.run.HarnessLogging;
import dev.faultline.harness.run.report.RunMetadata;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.results.ExitCode;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SecretMask;
import dev.faultline.results.text.ShellCommand;
import dev.faultline.results.text.TerminalWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

public final class Main {

  /**
   * The status of {@link ExitCode#NOT_READY}, duplicated so that it is available even if that class
   * cannot be loaded.
   */
  private static final int NOT_READY = 4;

  private Main() {}

  /** Returns the subcommands, in the order in which a new user needs them. */
  private static List<Class<?>> commands() {
    return List.of(
        RunCommand.class,
        InitCommand.class,
        HuntCommand.class,
        ShrinkCommand.class,
        ExplainCommand.class,
        InspectCommand.class,
        ConfirmCommand.class,
        CheckCommand.class,
        ReportCommand.class,
        AnalyzeCommand.class,
        ServeCommand.class,
        CampaignCommand.class,
        CompareCommand.class,
        ListCommand.class,
        JarCommand.class,
        DoctorCommand.class,
        CompletionCommand.class);
  }

  /**
   * Marks a subcommand for maintainers. These are discovered on the class path of a source
   * checkout, and are not part of releases.
   */
  public interface MaintainersCommand {}

  @Command(
      name = "faultline",
      mixinStandardHelpOptions = true,
      description = {
        "Fault-injection and deterministic simulation testing for distributed systems.",
        "Faultline runs concurrent clients against a cluster while it injects network partitions, crashes and other faults, and then checks the recorded history for consistency violations."
      },
      footer = {
        "Examples:",
        "  faultline run",
        "  faultline hunt --deviation leader-local-read --until-found",
        "  faultline init http",
        "",
        "Run 'faultline COMMAND --help' for its common options, or --help-all for all."
      })
  static final class Root extends FaultlineCommand {

    @Override
    public Integer call() {
      spec.commandLine().usage(err());
      return ExitCode.BAD_INPUT.status();
    }
  }

  /**
   * Runs the command line and exits. It catches every throwable, because an uncaught one would exit
   * with code 1, which means INVALID. When memory or file descriptors are exhausted, error
   * reporting can fail too, so the last-resort handler needs no class loading.
   */
  @SuppressWarnings("CatchThrowable")
  public static void main(String[] args) {
    try {
      // Keeps locale-specific digits and case mapping (Persian, Turkish) out of the systems' input.
      Locale.setDefault(Locale.ROOT);
      if (!isCheck(args)) {
        HarnessLogging.configure();
      }
      PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
      PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
      // For logging, drivers and libraries.
      BooleanSupplier isNode = isCheck(args) ? () -> false : PatchedJvmCommand.simulatedThreads();
      System.setOut(TerminalWriter.filter(System.out, isNode));
      System.setErr(TerminalWriter.filter(System.err, isNode));
      int status = PatchedJvmCommand.exitStatus(executeCatchingErrors(out, err, args));
      System.out.flush();
      System.err.flush();
      if (checksOnlyRegularFiles(args)) {
        // System.exit opens every jar in search of a logger, which takes a fifth of a short check.
        Runtime.getRuntime().halt(status);
      }
      System.exit(status);
    } catch (Throwable e) {
      try {
        System.err.println(e);
      } finally {
        Runtime.getRuntime().halt(NOT_READY);
      }
    }
  }

  /**
   * Runs the command line and also handles errors such as {@code OutOfMemoryError}, since picocli
   * catches only exceptions.
   */
  @SuppressWarnings("CatchThrowable")
  private static int executeCatchingErrors(PrintWriter out, PrintWriter err, String... args) {
    try {
      return execute(out, err, args);
    } catch (Throwable e) {
      if (ErrorReport.isResourceExhaustion(e)) {
        printError("out of memory, threads or file descriptors: " + ErrorReport.rootCause(e), err);
        printError("Raise FAULTLINE_HEAP, ulimit -n or ulimit -u.", err);
        return NOT_READY;
      }
      err.println("faultline: internal error: " + ControlCharacters.escape(e.toString()));
      e.printStackTrace(new TerminalWriter(err, false));
      err.flush();
      return ExitCode.INTERNAL_ERROR.status();
    }
  }

  /** Runs a command line. Control characters in its output are escaped. */
  static int execute(PrintWriter rawOut, PrintWriter rawErr, String... args) {
    if (!isCheck(args)) {
      SecretReferences.exemptAllButSecrets(List.of(String.join(" ", args).split("\\s+")));
    }
    boolean colour = RunOutput.isTerminal() && new RunOutput(rawErr).style().colour();
    PrintWriter out = new TerminalWriter(rawOut, colour);
    PrintWriter err = new TerminalWriter(rawErr, colour);
    int status;
    try {
      status =
          isCheck(args)
              ? executeCheckCommand(out, err, args)
              : commandLine(ScenarioOptions.pluginKeys(args)).setOut(out).setErr(err).execute(args);
    } catch (UserError e) {
      status = reportError(e, err);
    }
    out.flush();
    err.flush();
    return status;
  }

  /**
   * Returns whether the command is {@code check}, which often takes less time than building the
   * other commands would.
   */
  private static boolean isCheck(String... args) {
    return args.length > 0 && args[0].equals("check");
  }

  /**
   * Returns whether the command is a check without plugins or temporary files, which needs no
   * shutdown hooks.
   */
  private static boolean checksOnlyRegularFiles(String... args) {
    CheckCommand parsed =
        isCheck(args) ? CheckShortcut.parse(List.of(args).subList(1, args.length)) : null;
    return parsed != null && parsed.files.stream().allMatch(Files::isRegularFile);
  }

  private static int executeCheckCommand(PrintWriter out, PrintWriter err, String... args) {
    CheckCommand parsed = CheckShortcut.parse(List.of(args).subList(1, args.length));
    if (parsed != null) {
      parsed.printTo(out, err);
      return parsed.call();
    }
    return configure(new CommandLine(new Root()).addSubcommand(new CheckCommand()))
        .setOut(out)
        .setErr(err)
        .execute(args);
  }

  static CommandLine commandLine() {
    return commandLine(List.of());
  }

  /**
   * Builds the picocli command line with all subcommands.
   *
   * @param pluginKeys the scenario keys that workloads in plugins define
   */
  private static CommandLine commandLine(List<ScenarioKey<?>> pluginKeys) {
    CommandLine commandLine = new CommandLine(new Root());
    commands().forEach(commandLine::addSubcommand);
    ServiceLoader.load(MaintainersCommand.class).forEach(commandLine::addSubcommand);
    commandLine
        .getSubcommands()
        .values()
        .forEach(sub -> ScenarioOptions.addTo(sub.getCommandSpec(), pluginKeys));
    return configure(commandLine);
  }

  /** Adds help and error handling to a command line that has its subcommands. */
  private static CommandLine configure(CommandLine commandLine) {
    CommandSpec root = commandLine.getCommandSpec();
    root.versionProvider(
        () -> new String[] {"faultline " + RunMetadata.VERSION + " on Java " + Runtime.version()});

    addHelpOptionsToSubcommands(root);
    commandLine.setCaseInsensitiveEnumValuesAllowed(true);
    CommandHelp.install(commandLine);
    commandLine.setParameterExceptionHandler((error, _) -> reportError(error));
    commandLine.setExecutionExceptionHandler(
        (failure, command, _) -> reportError(failure, command.getErr()));
    return commandLine;
  }

  /** Prints a usage error with a pointer to the command's help, and returns the exit status. */
  private static int reportError(CommandLine.ParameterException error) {
    CommandLine command = error.getCommandLine();
    String help =
        ShellCommand.of(
            Stream.concat(
                    Arrays.stream(command.getCommandSpec().qualifiedName(" ").split(" ")).skip(1),
                    Stream.of("--help"))
                .toList());
    printError(ErrorReport.userMessage(error) + " (see " + help + ")", command.getErr());
    return ExitCode.BAD_INPUT.status();
  }

  /**
   * Prints a failure and returns its exit status. A stack trace is printed only for internal
   * errors.
   */
  private static int reportError(Exception failure, PrintWriter err) {
    ExitCode code = ErrorReport.exitCode(failure);
    if (code == ExitCode.INTERNAL_ERROR) {
      err.println("faultline: internal error; please report it with this stack trace");
      failure.printStackTrace(err);
    } else {
      printError(ErrorReport.userMessage(failure), err);
    }
    return code.status();
  }

  /** Prints an error message, wrapped at word boundaries because the terminal would split words. */
  private static void printError(String text, PrintWriter err) {
    SecretMask.OUTPUT
        .mask("faultline: " + text)
        .lines()
        .flatMap(line -> ScreenText.fold(line, RunOutput.columns()).stream())
        .forEach(err::println);
  }

  private static void addHelpOptionsToSubcommands(CommandSpec parent) {
    for (CommandLine sub : parent.subcommands().values()) {
      sub.getCommandSpec().mixinStandardHelpOptions(true).versionProvider(parent.versionProvider());
      addHelpOptionsToSubcommands(sub.getCommandSpec());
    }
  }
}
