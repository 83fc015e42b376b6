package dev.faultline.harness.cli;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.automatic.DeclaredGuarantee;
import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.history.HistoryFolder;
import dev.faultline.checkers.history.HistoryFormatException;
import dev.faultline.checkers.history.MappingProposal;
import dev.faultline.checkers.history.ReadDeadline;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cli.HistoryReadingOptions.ModelNames;
import dev.faultline.harness.run.HarnessLogging;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.harness.run.report.StoredRunChecker;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.CheckJson;
import dev.faultline.results.CycleDiagrams;
import dev.faultline.results.ExitCode;
import dev.faultline.results.OutputFile;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description = {
      "Check recorded histories for consistency violations.",
      "Checks linearizability or transactional isolation. Reads Faultline's history.ndjson, Jepsen's EDN histories, logs and store directories, Knossos and Porcupine data, and reports of etcd's robustness tests. Files may be gzipped. Any other layout needs a mapping, for which it prints a proposal."
    },
    footer = {
      "Examples:",
      "  faultline check history.edn",
      "  faultline check --model cas-register --json a.ndjson b.ndjson",
      "  faultline check --consistency-model serializable txns.edn",
      "  faultline check --mapping ops.map.yaml ops.csv",
      "",
      "With several files, the exit code is that of the worst result."
    },
    exitCodeList = {
      "0:VALID: no violation was found.",
      "1:INVALID: a violation was found.",
      "2:UNKNOWN: the check was inconclusive.",
      "130:Interrupted.",
      "254:Invalid option, or a history is malformed or needs a model or a mapping.",
      "255:Internal error in Faultline."
    })
final class CheckCommand extends FaultlineCommand {

  private static final String AUTOMATIC = "auto";
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "Histories to check: files, pipes, run directories, or - for standard input.")
  List<Path> files = List.of();

  @Option(
      names = "--checker",
      paramLabel = "NAME",
      description =
          "Checker to use. See 'list checkers'. Default: linearizable; transactions with --workload.")
  @Nullable String checker;

  @Option(
      names = "--model",
      paramLabel = "NAME",
      completionCandidates = ModelNames.class,
      description =
          "Sequential specification for each key: a name from 'list models', or a class that implements Model. Default: that of the mapping, or of Jepsen's standard function names. If those have several models and their verdicts differ, the result is UNKNOWN and lists them.")
  String model = AUTOMATIC;

  @Option(
      names = "--plugin",
      paramLabel = "JARS",
      split = ",",
      description =
          "Comma-separated jars or .java files with custom models, or with the workload of a run.")
  List<Path> plugins = List.of();

  @Mixin HistoryReadingOptions readingOptions = new HistoryReadingOptions();

  @Option(
      names = "--keys",
      paramLabel = "KEYS",
      split = ",",
      description =
          "Check only the keys with these comma-separated names. Unlike in `run`, this is not a number of keys. Default: all.")
  List<String> keys = List.of();

  @Option(
      names = "--check-time",
      paramLabel = "TIME",
      description =
          "Time limit for reading and checking each file. If it is exceeded, the verdict is UNKNOWN. Default: 60s.")
  @Nullable String timeout;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = "Memory limit for the check, such as 512m. Default: half of the heap.")
  @Nullable String memory;

  @Option(
      names = "--export",
      paramLabel = "FILE",
      description =
          "Also write the history to FILE: as EDN if its name ends in .edn, otherwise as NDJSON.")
  @Nullable Path export;

  @Option(
      names = "--order",
      description =
          "Also print the order that explains a valid history: a linearization of each key, or the commit order of transactions.")
  boolean showsOrder;

  @Option(names = "--json", description = "Print one JSON object per file.")
  boolean json;

  @ArgGroup(exclusive = false, heading = "Transactions")
  @Nullable TransactionCheckOptions transactions;

  private @Nullable OutputFile exportFile;

  @Override
  public Integer call() {
    if (!plugins.isEmpty() || files.stream().anyMatch(Files::isDirectory)) {
      HarnessLogging.configure(); // Only plugins and the workloads of runs can log.
    }
    if (export != null) {
      try {
        exportFile = HistoryCheck.exportTarget(export, files);
      } catch (IOException e) {
        throw new UserError("--export", ErrorReport.userMessage(e));
      }
    }
    model =
        Objects.requireNonNullElse(
            readingOptions.model(model.equals(AUTOMATIC) ? null : model), AUTOMATIC);
    HistoryCheck check = newCheck(requestedChecker());
    noteClientFiles();
    List<ExitCode> codes = new ArrayList<>();
    for (Path file : files) {
      codes.add(checkFileSafely(file, check));
    }
    return ExitCode.worst(codes).status();
  }

  /** A pattern of the shell passes the files of one history as if they were several. */
  private void noteClientFiles() {
    Path folder = files.getFirst().resolveSibling("");
    try {
      if (files.size() > 1 && HistoryFolder.files(folder).equals(files)) {
        new RunOutput(err())
            .note(
                "checking each file alone; if they are the clients of one history, pass their directory");
      }
    } catch (IOException _) {
      // Checking the files reports the error.
    }
  }

  /**
   * Returns the checker that the options select, or null if it must be detected from the history.
   */
  private @Nullable Checker requestedChecker() {
    if (transactions != null) {
      rejectNonTransactionOptions();
      transactions.showsOrder = showsOrder;
      return transactions.checker();
    }
    String name = checker == null ? Checkers.LINEARIZABLE : checker;
    if (name.equals(Checkers.TRANSACTIONS)) {
      throw new UserError(
          "--checker", "the transactions checker requires --workload append or --workload wr");
    }
    if (!name.equals(Checkers.LINEARIZABLE)) {
      return new Checkers().named(name);
    }
    if (model.equals(AUTOMATIC)) {
      return null;
    }
    Optional<Checker> special = SpecialModels.named(model);
    return special.isPresent()
        ? special.get()
        : new LinearizabilityChecker(Checkers.model(model, plugins));
  }

  private HistoryCheck newCheck(@Nullable Checker requestedChecker) {
    if (showsOrder
        && transactions == null
        && requestedChecker != null
        && !(requestedChecker instanceof LinearizabilityChecker)) {
      throw new UserError(
          "--order",
          "requires the linearizable or transactions checker, not " + requestedChecker.name());
    }
    readingOptions.readFor(requestedChecker);
    return new HistoryCheck(
        readingOptions.format(),
        readingOptions.order(),
        readingOptions.mapping(),
        new LinkedHashSet<>(keys),
        requestedChecker,
        showsOrder,
        exportFile,
        budget());
  }

  /** Rejects options that have no effect when checking transactions. */
  private void rejectNonTransactionOptions() {
    String inapplicable = null;
    if (checker != null && !checker.equals(Checkers.TRANSACTIONS)) {
      inapplicable = "--checker";
    } else if (!model.equals(AUTOMATIC)) {
      inapplicable = "--model";
    } else if (!keys.isEmpty()) {
      throw HistoryCheck.keysOfTransactionsError();
    }
    if (inapplicable != null) {
      throw new UserError(
          inapplicable,
          "cannot be used when checking transactions"
              + (inapplicable.equals("--model")
                  ? "; use --consistency-model instead, or omit --initial-state and other options for transactions"
                  : ""));
    }
  }

  private Budget budget() {
    long bytes =
        memory == null
            ? Budget.standard().memoryBytes()
            : HistoryReadingOptions.parseBytes("--memory", memory);
    try {
      Duration time = timeout == null ? DEFAULT_TIMEOUT : HumanDuration.parse(timeout);
      return new Budget(time, bytes);
    } catch (PlanException e) {
      throw new UserError("--check-time", e.messageWithRemedy());
    }
  }

  /**
   * Checks one file. No failure, not even a bug in a checker or model, keeps the other files from
   * being checked.
   */
  private ExitCode checkFileSafely(Path file, HistoryCheck check) {
    long startNanos = System.nanoTime();
    try {
      return checkFile(file, check);
    } catch (ReadDeadline.ExpiredException e) {
      String name =
          check.requestedChecker() == null ? "automatic" : check.requestedChecker().name();
      CheckResult result =
          new CheckOutcome(
                  List.of(), "", e.getMessage() + "; give the check more time with --check-time")
              .toResult(name, startNanos);
      showSafely(
          file,
          new HistoryCheck.Result(OptionalLong.of(result.elapsedNanos()), result, null, null));
      return ExitCode.UNKNOWN;
    } catch (RuntimeException | AssertionError | LinkageError | VirtualMachineError e) {
      if (ErrorReport.isResourceExhaustion(e)) {
        printError(
            file,
            file
                + ": "
                + ErrorReport.rootCause(e)
                + "; raise FAULTLINE_HEAP, ulimit -n or ulimit -u");
        return ExitCode.NOT_READY;
      }
      printError(
          file,
          "internal error while checking " + file + "; please report it with this stack trace");
      e.printStackTrace(err());
      return ExitCode.INTERNAL_ERROR;
    }
  }

  /**
   * Checks one file or run directory. A read error is reported and returned as an exit code, so
   * that the remaining files are still checked.
   */
  private ExitCode checkFile(Path file, HistoryCheck check) {
    boolean isAutomatic =
        model.equals(AUTOMATIC)
            && checker == null
            && (transactions == null || transactions.hasOnlySvgOption());
    if (!isAutomatic || !Files.isDirectory(file)) {
      return checkAndPrintResult(file, check);
    }
    try (@Nullable StoredRunChecker guarantee =
        StoredRunChecker.ofRun(file, plugins).orElse(null)) {
      return checkAndPrintResult(file, newCheck(guarantee == null ? null : guarantee.checker()));
    } catch (IOException | UserError e) {
      return reportFailure(
          file,
          e,
          ErrorReport.userMessage(e)
              + "; pass the jar with the run's workload to --plugin, or choose a model with --model");
    }
  }

  private ExitCode checkAndPrintResult(Path file, HistoryCheck check) {
    try (CheckProgressPrinter display = new CheckProgressPrinter(err(), file);
        HistorySource source =
            ReadDeadline.within(check.budget().time(), () -> HistorySource.open(file))) {
      try {
        HistoryCheck chosen =
            transactions == null || (transactions.hasOnlySvgOption() && Files.isDirectory(file))
                ? check
                : newCheck(transactions.checker(source.file(), readingOptions.format()));
        HistoryCheck.Result checked =
            chosen.check(source, display).withWatches(watchFiles(file), check.budget());
        display.close();
        printDeclaredConsistencyModels(source, checked);
        showSafely(source.name(), checked);
        return ExitCode.of(checked.result().verdict());
      } catch (IOException | UserError e) {
        String message = source.withOriginalName(ErrorReport.userMessage(e));
        if (e instanceof HistoryFormatException refusal
            && refusal.needsMapping()
            && readingOptions.mappingFile == null) {
          proposeMapping(source, message);
          return ErrorReport.exitCode(e);
        }
        return reportFailure(source.name(), e, message);
      }
    } catch (IOException e) {
      return reportFailure(file, e, ErrorReport.userMessage(e));
    }
  }

  /** Prints a proposal to standard output, so that redirecting it saves the mapping. */
  private void proposeMapping(HistorySource source, String problem) throws IOException {
    String proposal =
        MappingProposal.of(
            source.file(), readingOptions.format(), model.equals(AUTOMATIC) ? null : model);
    String history = source.name().toString();
    String saved =
        (source.name().equals(HistorySource.STANDARD_INPUT) ? "history" : history) + ".map.yaml";
    if (json) {
      out()
          .println(CheckJson.error(source.name(), problem + "; run without --json for a proposal"));
    } else {
      out().print(proposal);
      out().flush();
    }
    ScreenText.wrap("faultline: ", problem, RunOutput.columns()).forEach(err()::println);
    err().println("Save the proposed mapping, review it, replace each ?, and run:");
    err().println("  " + ShellCommand.of(List.of("check", "--mapping", saved, history)));
  }

  private void printDeclaredConsistencyModels(HistorySource source, HistoryCheck.Result checked)
      throws IOException {
    if (checked.result().checker().equals(Checkers.TRANSACTIONS)
        && (transactions == null || !transactions.specifiesGuarantee())) {
      List<String> models = DeclaredGuarantee.of(source.file()).models();
      if (!models.isEmpty()) {
        new RunOutput(err())
            .note(
                "checked for %s, as declared in %s; override it with --consistency-model"
                    .formatted(String.join(", ", models), DeclaredGuarantee.LOG));
      }
    }
  }

  /**
   * Returns the files of recorded watch responses if {@code source} is a report directory of etcd's
   * robustness tests, or else an empty list.
   */
  static List<Path> watchFiles(Path source) throws IOException {
    return Files.isDirectory(source) ? HistoryFolder.watchFiles(source) : List.of();
  }

  /** Prints a result. The verdict comes first, and stands even if its evidence cannot be shown. */
  private void showSafely(Path file, HistoryCheck.Result checked) {
    try {
      printResultAndWriteDiagrams(file, checked);
    } catch (IOException | RuntimeException | VirtualMachineError e) {
      err()
          .printf(
              "faultline: %s is %s, but its evidence could not be shown: %s%n",
              file,
              checked.result().verdict().word(),
              e instanceof Exception known ? ErrorReport.userMessage(known) : e);
    }
  }

  private void printResultAndWriteDiagrams(Path file, HistoryCheck.Result checked)
      throws IOException {
    if (json) {
      boolean truncated = checked.truncatedAfter() != null;
      out().println(CheckJson.line(file, truncated, checked.readNanos(), checked.result()));
    } else {
      String requestedModel = model.equals(AUTOMATIC) ? null : model;
      new CheckScreen(out(), RunOutput.columns())
          .show(file, checked, CheckScreen.hint(requestedModel, checked));
    }
    if (transactions != null && transactions.svg != null) {
      String prefix = files.size() > 1 ? file.getFileName() + "-" : "";
      List<Path> pictures =
          CycleDiagrams.write(transactions.svg, prefix, List.of(checked.result()));
      if (!json) {
        pictures.forEach(picture -> out().println("  picture " + picture));
      }
    }
  }

  private ExitCode reportFailure(Path file, Exception failure, String message) {
    printError(file, message);
    return ErrorReport.exitCode(failure);
  }

  private void printError(Path file, String message) {
    err().println("faultline: " + message);
    if (json) {
      out().println(CheckJson.error(file, message));
    }
  }
}
