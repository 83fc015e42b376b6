package dev.faultline.results;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.stats.RequestRate;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.FullDisk;
import dev.faultline.results.text.MarkdownDocument;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A completed run, with all the data that screens and reports need. */
public record FinishedRun(
    RunSummary summary, History history, List<CheckResult> results, Path directory) {

  /**
   * Reads the run in {@code directory}, with its stored verdict. Returns empty if the run was never
   * checked, for example because the harness was killed.
   *
   * @throws StoredResultsException if a file is malformed
   * @throws IOException if a file cannot be read
   */
  public static Optional<FinishedRun> read(RunDirectory directory) throws IOException {
    if (!Files.exists(directory.runJson()) || !Files.exists(directory.resultsJson())) {
      return Optional.empty();
    }
    return Optional.of(
        new FinishedRun(
            RunSummary.read(directory.runJson()),
            HistoryReader.read(directory.historyNdjson()),
            RunResults.read(directory.resultsJson()).checks().stream()
                .map(RunResults.Check::result)
                .toList(),
            directory.path()));
  }

  /** Reports whether the nodes wrote log files. In a simulation, only unmodified servers do. */
  boolean hasNodeLogs() {
    return !summary.isSimulated() || Files.isDirectory(new RunDirectory(directory).logs("n1"));
  }

  public String headline() {
    return ScreenText.withPlainSpaces(new FinalScreen(this, ScreenStyle.STORED).headline());
  }

  public String screen(ScreenStyle style) {
    return new FinalScreen(this, style).render();
  }

  /** Returns the final screen as GitHub Markdown, for a CI job's summary page. */
  public String markdown() {
    MarkdownDocument document =
        new MarkdownDocument("Faultline: " + summary.verdict() + " " + testName());
    document.code(screen(ScreenStyle.STORED));
    if (!summary.properties().isEmpty()) {
      document.table(PropertyText.COLUMNS, PropertyText.rows(summary.properties()));
    }
    return document + ControlCharacters.escape(SecretMask.OUTPUT.mask(story()));
  }

  /**
   * Returns the annotated trace of a minimized finding as a Markdown section, or an empty string if
   * there is none.
   */
  private String story() {
    Path story = new RunDirectory(directory).story();
    try {
      return Files.exists(story)
          ? "\n### Steps that led to the violation\n\n~~~~~~text\n"
              + Files.readString(story)
              + "~~~~~~\n"
          : "";
    } catch (IOException _) {
      return ""; // The finding is still reported without it.
    }
  }

  /**
   * Returns a stable test name for the scenario, which does not include the seed. It is the
   * scenario's own name or, if there is none, a description of its workload and faults.
   */
  String testName() {
    List<String> faults = summary.faults();
    return summary.name().equals(summary.workload())
        ? summary.workload()
            + " under "
            + (faults.isEmpty() ? "no faults" : String.join(", ", faults))
        : summary.name();
  }

  /**
   * Returns suggested next steps for an inconclusive run, or an empty list for any other verdict.
   */
  public List<String> advice() {
    if (!summary.verdict().equals("UNKNOWN")) {
      return List.of();
    }
    if (FullDisk.isIndicatedBy(summary.reason())) {
      return List.of(FullDisk.REMEDY);
    }
    RunProperties properties = RunProperties.of(results);
    if (properties.has(Cause.COMMAND)) {
      return List.of("Correct the test command or its environment, and run again.");
    }
    if (properties.has(Cause.CLIENT)) {
      return List.of(
          "Correct the client program or the driver; see docs/how-to/client-program.md or docs/how-to/java-driver.md.");
    }
    if (properties.has(Cause.ASSERTIONS)) {
      return List.of("Correct how the program reports assertions; see docs/how-to/assertions.md.");
    }
    if (summary.measurements().operations().ok() == 0) {
      return List.of("No operation succeeded. Check the errors in the report.");
    }
    OutcomeCounts writes = OutcomeCounts.ofWrites(history, 0, history.size());
    if (writes.total() > 0 && writes.ok() == 0) {
      return List.of("No write succeeded. Check the errors in the report.");
    }
    List<String> advice = new ArrayList<>();
    RequestRate.of(history)
        .filter(RequestRate::isTooLow)
        .ifPresent(rate ->
            advice.add(
                "If the system cannot go faster, lower the rate and run longer: --rate %d --duration 10m."
                    .formatted(Math.max(1, rate.achieved()))));
    if (summary.harness().overloaded()) {
      advice.add("Run it again on an idle machine, or with a lower --rate and fewer --nodes.");
    }
    List<String> ineffectiveFaults = new ArrayList<>(summary.faults());
    summary.availability().stream()
        .filter(fault -> fault.effective() > 0)
        .forEach(fault -> ineffectiveFaults.remove(fault.fault()));
    if (properties.has(Cause.TOO_SHORT)) {
      advice.add("Use a longer --duration, or request fewer faults.");
    }
    for (String site : unreachedFailpointSites()) {
      ineffectiveFaults.remove("failpoint");
      advice.add(
          "No node triggered the failpoint at "
              + site
              + (site.matches("(lock|access):.*")
                  ? ". Check that the function runs, and try * as the site's number; see docs/how-to/thread-races.md."
                  : ". Compare the site and its call number with the run's sites.txt."));
    }
    if (FaultWindows.of(history).windows().stream().anyMatch(this::targetKeptAnswering)) {
      advice.add(
          "Faultline can kill and pause only processes that the node's program starts. Start the"
              + " server directly, not through systemd, Docker, su or sudo.");
    } else if (!ineffectiveFaults.isEmpty()) {
      advice.add(
          "These faults had no observable effect: %s."
                  .formatted(String.join(", ", ineffectiveFaults))
              + " Try longer faults (--fault-duration 10s) or a longer run (--duration 2m).");
    }
    if (FaultWindows.of(history).phase(Phase.UNRECOVERED).isPresent()) {
      advice.add(
          "The cluster did not recover in time. Check the node logs in the report, or allow more"
              + " time (--recovery 2m).");
    }
    if (properties.has(Cause.UNREADABLE)) {
      advice.add(
          "The clients could not read the data back. Check the errors in the report. If no read ever"
              + " succeeded, check the read request in the system file.");
    } else if (results.stream()
            .anyMatch(result ->
                result.checker().equals(RulesChecker.NAME)
                    && result.verdict() instanceof Verdict.Unknown)
        && !properties.has(Cause.UNFINISHED)) {
      advice.add("Check the 'rules' in the system file; see docs/how-to/http-applications.md.");
    } else if (properties.has(Cause.UNAVAILABLE)) {
      advice.add(
          "The system kept failing although no fault was active, which may be a bug. Check the errors and the node logs in the report.");
    } else if (properties.has(Cause.CONFIGURATION)) {
      advice.add("Correct the system file, and run again.");
    } else if (isOnlyWorkloadUndecided(properties)) {
      advice.add(
          "The history is complete, but checking it did not finish. Raise check-time in the run's"
              + " scenario.yaml and use the recheck command, or run again with fewer operations"
              + " per key (--ops-per-key 50).");
    } else if (properties.has(Cause.UNFINISHED) && summary.isSimulated()) {
      advice.add("Run it again. If it was stuck, the same seed gets stuck at the same place.");
    }
    if (advice.isEmpty()) {
      advice.add(
          summary.isSimulated()
              ? "Try another --seed; the same seed gives the same result."
              : "Run it again.");
    }
    return Collections.unmodifiableList(advice);
  }

  /** A failpoint that never fired has a stop event, but no fault window. */
  private List<String> unreachedFailpointSites() {
    return IntStream.range(0, history.size())
        .filter(event -> history.process(event) < 0)
        .mapToObj(history::value)
        .filter(value ->
            Members.text(value, "effect").equals("ineffective")
                && Members.texts(value, "targets").isEmpty())
        .map(value -> Members.text(value, "site"))
        .filter(site -> !site.isEmpty())
        .distinct()
        .toList();
  }

  /** Earlier releases stored some reasons only in the summary. */
  private boolean isOnlyWorkloadUndecided(RunProperties properties) {
    String storedReason = summary.reason();
    return properties.has(Cause.UNDECIDED)
        && properties.notShown().equals(Property.allIn(results.getFirst()))
        && (storedReason == null
            || storedReason.contains(properties.notShown().getFirst().detail()));
  }

  private boolean targetKeptAnswering(FaultWindow fault) {
    return fault.isStopped()
        && Members.member(history.value(fault.stopEvent()), FaultWindows.KEPT_ANSWERING)
            .equals(Json.of(true));
  }
}
