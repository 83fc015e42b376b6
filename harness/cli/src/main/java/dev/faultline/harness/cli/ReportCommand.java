package dev.faultline.harness.cli;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.automatic.CombinedVerdict;
import dev.faultline.checkers.automatic.DeclaredGuarantee;
import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFolder;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.revisions.EtcdReportWatchChecker;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cli.HistoryReadingOptions.ModelNames;
import dev.faultline.harness.compare.ComparisonDirectory;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.page.ComparePage;
import dev.faultline.results.page.RunPage;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code faultline report}: generates the HTML report of a stored run or comparison from its stored
 * results, or checks a history from any source and generates its report.
 */
@Command(
    name = "report",
    description = {
      "Generate the HTML report of a run, comparison or history.",
      "For a run, rewrites report.html from the stored results, including those of an earlier release. For a comparison, rewrites compare.html. Any history that 'check' reads is checked, and its report is written next to it. Prints the path of each report."
    },
    footer = {
      "Examples:",
      "  faultline report",
      "  faultline report history.edn --model cas-register"
    })
final class ReportCommand extends FaultlineCommand {

  @Parameters(
      paramLabel = "DIR|FILE",
      description =
          "Run or comparison directories, history files, or - for standard input. Default: results/runs/latest.")
  List<Path> inputs = List.of(Path.of("results", "runs", "latest"));

  @Mixin HistoryReadingOptions readingOptions = new HistoryReadingOptions();

  @Option(
      names = "--model",
      paramLabel = "NAME",
      completionCandidates = ModelNames.class,
      description = "Sequential specification for a history, as in 'check'.")
  @Nullable String model;

  @Option(
      names = "--plugin",
      paramLabel = "JARS",
      split = ",",
      description = "Comma-separated jars with custom models.")
  List<Path> plugins = List.of();

  @ArgGroup(exclusive = false, heading = "Transactions")
  @Nullable TransactionCheckOptions transactions;

  private final Set<Path> reports = new HashSet<>();

  @Override
  public Integer call() throws IOException {
    Optional<HistoryFormat> format = readingOptions.format();
    Optional<EventOrder> order = readingOptions.order();
    model = readingOptions.model(model);
    Checker checker = checkerFromOptions();
    for (Path path : inputs) {
      out()
          .println(
              isHistory(path)
                  ? writeHistoryReport(path, format, order, checker)
                  : regenerateReport(path));
    }
    return 0;
  }

  private Checker checkerFromOptions() {
    if (transactions != null) {
      if (model != null) {
        throw new UserError(
            "--model",
            "cannot be used when checking transactions; use --consistency-model instead");
      }
      return transactions.checker();
    }
    return model == null
        ? new AutomaticChecker()
        : SpecialModels.named(model)
            .orElseGet(() ->
                new LinearizabilityChecker(Checkers.model(Objects.requireNonNull(model), plugins)));
  }

  /**
   * Returns whether {@code path} is a standalone history, or a history directory that Faultline did
   * not create. On file systems without symbolic links, {@code latest} is a regular file that names
   * a run directory, so it does not count as a history.
   */
  private static boolean isHistory(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return !path.endsWith(RunDirectory.LATEST)
          && (Files.exists(path) || path.equals(HistorySource.STANDARD_INPUT));
    }
    List<Path> histories = HistoryFolder.files(path);
    return !histories.isEmpty()
        && !histories.getFirst().endsWith("history.ndjson")
        && !Files.exists(new ComparisonDirectory(path).json());
  }

  private static Path regenerateReport(Path path) throws IOException {
    ComparisonDirectory comparison = new ComparisonDirectory(path);
    if (Files.exists(comparison.json())) {
      new ComparePage().write(comparison.html(), SystemComparison.read(comparison.json()));
      return comparison.html();
    }
    RunDirectory directory = RunDirectory.open(path);
    Optional<FinishedRun> run = FinishedRun.read(directory);
    if (run.isPresent()) {
      RunPage.write(directory.reportHtml(), run.get());
    } else {
      Reanalysis.of(path).store();
    }
    return directory.reportHtml();
  }

  /**
   * Checks a history in any form that {@code check} accepts, writes its report, and returns the
   * report's path. The report goes next to a file, inside a directory, or into the working
   * directory for piped input.
   */
  private Path writeHistoryReport(
      Path path, Optional<HistoryFormat> format, Optional<EventOrder> order, Checker checker)
      throws IOException {
    readingOptions.readFor(checker);
    try (HistorySource source = HistorySource.open(path)) {
      String name = String.valueOf(source.name().getFileName());
      Path page = reportPath(source.name(), name);
      // The names of several inputs may differ only in their extensions.
      for (String longer = name; !reports.add(page.toAbsolutePath().normalize()); ) {
        longer += ".html";
        page = page.resolveSibling(longer);
      }
      OutputFile output = OutputFile.of(page, OutputKind.REPORT, inputs);
      History history = source.read(format, order, readingOptions.mapping());
      CheckResult result =
          EtcdReportWatchChecker.check(
              check(source, format, history, checker),
              history,
              CheckCommand.watchFiles(path),
              HistoryCheck.etcdLinearizabilityCheck(Budget.standard()));
      RunPage.writeHistory(
          output,
          name,
          ShellCommand.of(List.of("check", ShellCommand.portablePath(path))),
          history,
          result);
      return page;
    }
  }

  /** Checks {@code history} as {@code check} does, using what its store or format declares. */
  private CheckResult check(
      HistorySource source, Optional<HistoryFormat> format, History history, Checker checker)
      throws IOException {
    Budget budget = Budget.standard();
    if (transactions != null) {
      return transactions.checker(source.file(), format).check(history, budget);
    }
    if (model != null || DeclaredGuarantee.of(source.file()).equals(DeclaredGuarantee.NONE)) {
      return checker.check(history, budget);
    }
    return CombinedVerdict.of(
        HistoryCheck.recognise(source, history),
        budget,
        (candidate, remainingBudget) ->
            CombinedVerdict.checker(candidate).check(history, remainingBudget));
  }

  private static Path reportPath(Path historyPath, String historyFileName) {
    if (Files.isDirectory(historyPath)) {
      return historyPath.resolve("history.html");
    }
    return Files.isRegularFile(historyPath)
        ? historyPath.resolveSibling(
            historyFileName.replaceFirst("(\\.(ndjson|jsonl?|edn|log|txt))?(\\.gz)?$", ".html"))
        : Path.of("history.html");
  }
}
