package dev.faultline.lab;

import com.google.common.io.MoreFiles;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.text.MarkdownDocument;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Injects the known bugs of the bundled server one at a time, and counts the runs that detect each.
 */
@Command(
    name = "detection",
    description = {
      "Measure how often runs detect each injected bug of the bundled server.",
      "The runs use default options, so the table shows what a first run would find."
    })
final class DetectionCampaign extends EvidenceCampaign {

  private static final List<String> COLUMNS = List.of("deviation", "caught", "detected after");

  /** The fraction of runs that must detect a bug for it to count as caught. */
  private static final double MIN_DETECTION_RATE = 0.8;

  /**
   * A bug that only simulation can trigger: a node must vote, crash, restart and vote again within
   * one election.
   */
  private static final String SIMULATED_ONLY = "forget-vote";

  @Parameters(arity = "0..*", paramLabel = "DEVIATION", description = "test only these deviations")
  List<String> selectedBugs = List.of();

  @Option(names = "--seeds", description = "runs per deviation. Default: 5")
  int seeds = 5;

  @Option(
      names = "--scenarios",
      paramLabel = "DIR",
      description =
          "directory with a scenario file for each bug, used instead of the default options, such"
              + " as harness/scenarios/deviations")
  @Nullable Path scenarios;

  @Option(
      names = "--cluster",
      description = "process, or simulated to measure how many runs a hunt needs. Default: process")
  ClusterKind cluster = ClusterKind.PROCESS;

  @Option(
      names = "--most",
      paramLabel = "N",
      description = "maximum number of runs per simulated hunt. Default: 1000")
  long maxRuns = 1000;

  @Option(
      names = "--rates",
      paramLabel = "FILE",
      description = "file in which to record how often simulated runs found each bug")
  @Nullable Path rates;

  /**
   * Prints a Markdown table, and returns the exit status for VALID if every bug was caught often
   * enough.
   */
  @Override
  public Integer call() throws IOException, EnvironmentException {
    require(
        cluster == ClusterKind.PROCESS || cluster == ClusterKind.SIMULATED,
        "--cluster must be process or simulated for this command");
    require(parallelism > 0, "--at-once must be at least 1, not " + parallelism);
    if (cluster == ClusterKind.SIMULATED) {
      return new SimulatedDetection(seeds, maxRuns, Seed.parse(seed), parallelism)
          .run(out(), selectedBugs.isEmpty() ? bugs() : selectedBugs, Optional.ofNullable(rates))
          .status();
    }
    SequencedMap<String, Path> scenariosByBug = scenariosByBug();
    List<String> rows = new ArrayList<>();
    int found = 0;
    for (Map.Entry<String, Path> trial : scenariosByBug.entrySet()) {
      int status = runCampaign(trial.getValue(), seeds, "--deviation=" + trial.getKey());
      if (ExitCode.ofStatus(status) == ExitCode.INTERRUPTED) {
        return status;
      }
      List<FinishedRun> caught =
          readFailedRuns(CampaignDirectory.open(out.resolve(RunDirectory.LATEST)));
      found += caught.size() >= MIN_DETECTION_RATE * seeds ? 1 : 0;
      LongSummaryStatistics nanos =
          caught.stream().flatMapToLong(run -> nanosToDetection(run).stream()).summaryStatistics();
      rows.add(
          MarkdownDocument.row(
              List.of(
                  trial.getKey(),
                  caught.size() + " of " + seeds,
                  nanos.getCount() == 0
                      ? ""
                      : NumberText.roundedSeconds(nanos.getMin())
                          + " to "
                          + NumberText.roundedSeconds(nanos.getMax()))));
    }
    out().print("\n" + MarkdownDocument.tableOf(COLUMNS, List.of()) + String.join("", rows));
    out().println(SIMULATED_ONLY + " cannot be detected with processes, which restart too slowly");
    out().println(found + " of " + scenariosByBug.size() + " bugs caught in four of five runs");
    return (found == scenariosByBug.size() ? ExitCode.VALID : ExitCode.INVALID).status();
  }

  /** Returns the names of the bundled server's injectable bugs. */
  private static List<String> bugs() {
    return new RaftSystem().deviations().stream().map(SystemUnderTest.KnownBug::name).toList();
  }

  /** Returns the bugs to test, each with the scenario file that should expose it. */
  private SequencedMap<String, Path> scenariosByBug() throws IOException {
    SequencedMap<String, Path> all = new TreeMap<>();
    if (scenarios == null) {
      bugs().forEach(bug -> all.put(bug, scenario("default-options.yaml")));
    } else {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(scenarios, "*.yaml")) {
        files.forEach(file -> all.put(MoreFiles.getNameWithoutExtension(file), file));
      }
    }
    for (String name : selectedBugs) {
      if (!all.containsKey(name)) {
        throw new UserError(
            name, "unknown deviation" + NearestName.hintWithChoices(name, all.keySet()));
      }
    }
    all.keySet()
        .removeIf(bug ->
            selectedBugs.isEmpty() ? bug.equals(SIMULATED_ONLY) : !selectedBugs.contains(bug));
    return all;
  }

  private static List<FinishedRun> readFailedRuns(StoredCampaign stored) throws IOException {
    List<FinishedRun> caught = new ArrayList<>();
    for (RunOutcome outcome : stored.campaign().outcomes()) {
      if (outcome.failed() && outcome.directory() != null) {
        Path run = stored.directory().path().resolve(outcome.directory());
        FinishedRun.read(new RunDirectory(run)).ifPresent(caught::add);
      }
    }
    return caught;
  }

  /**
   * Returns the time from the start of the main phase to the last event in the evidence of the
   * earliest violation.
   */
  private static OptionalLong nanosToDetection(FinishedRun run) {
    History history = run.history();
    int start = 0;
    while (start < history.size() && history.process(start) != Event.NEMESIS) {
      start++;
    }
    long startNanos = start == history.size() ? 0 : history.timeNanos(start);
    return run.results().stream()
        .filter(result -> result.verdict() instanceof Verdict.Invalid)
        .flatMap(result -> result.findings().stream())
        .filter(finding -> !finding.events().isEmpty())
        .mapToLong(finding -> history.timeNanos(finding.events().getLast()) - startNanos)
        .min();
  }
}
