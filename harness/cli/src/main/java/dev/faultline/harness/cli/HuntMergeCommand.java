package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.MethodCoverageFile;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.run.OutputDirectoryException;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.series.HuntNight;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "merge",
    mixinStandardHelpOptions = true,
    description = {
      "Merge the shards of a hunt that was split with --shard.",
      "Only the shards' directories are needed. The shortest run of each kind of finding is copied, or else reproduced if the system is on this machine. The exit code is that of the whole hunt, or 2 if it found nothing and a shard is missing, is unfinished or tested another build."
    },
    footer = {"Examples:", "  faultline hunt merge shard-1 shard-2 --out results/merged"})
final class HuntMergeCommand extends FaultlineCommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "DIR",
      description = "The --out directory of each shard.")
  List<Path> directories = List.of();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for hunt.json and the runs with findings. Default: results/runs.")
  Path out = HuntCommand.DEFAULT_RUNS_DIRECTORY;

  @Option(
      names = "--regressions",
      paramLabel = "FILE",
      description = "File to which failing runs are appended. Default: hunt-regressions.txt.")
  Path regressions = Path.of("hunt-regressions.txt");

  @Option(names = "--json", description = HuntCommand.JSON_HELP)
  boolean json;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    Map<Path, HuntFile> shards = new LinkedHashMap<>();
    for (Path directory : directories) {
      shards.put(directory, HuntFile.read(directory));
      if (Files.exists(out) && Files.isSameFile(directory, out)) {
        throw usageError(
            "--out "
                + out
                + " contains one of the shards, which would be overwritten; use another directory");
      }
    }
    new RegressionFile(regressions).check(List.of(Path.of(AcceptedFindings.FILE_NAME)));
    HuntPages.checkDirectory(out, List.of(regressions));
    HuntFile merged = HuntFile.merge(shards);
    merged.loadBaseline(out);
    try {
      merged.copyRuns(shards, Files.createDirectories(out));
      new RunIndex(out).merge(directories);
    } catch (IOException e) {
      throw new OutputDirectoryException("hunt", out, e);
    }
    boolean needsReruns =
        merged.record().findings().stream().anyMatch(finding -> finding.storedDirectory() == null);
    GivenOptions given = optionsIfRunnable(merged, needsReruns);
    if (given != null && needsReruns && PatchedJvmCommand.isNeededFor(Scenario.resolve(given))) {
      return PatchedJvmCommand.run(
          spec,
          List.of(
              Scenario.resolve(given.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED))));
    }
    HuntCommand.save(merged, out);
    MethodCoverageFile coverage = new MethodCoverageFile(out);
    coverage.reset();
    for (Path directory : directories) {
      coverage.add(new MethodCoverageFile(directory));
    }
    List<Shard> missing = Shard.missing(shards.values().stream().map(HuntFile::shard).toList());
    HuntNight night =
        new HuntNight(merged, out, HuntNight.merge(shards, out), new RunOutput(err())::note);
    ExitCode code =
        new HuntReport(
                this,
                merged,
                given,
                out,
                List.of(),
                false,
                json ? HuntReport.Format.JSON : HuntReport.Format.BRIEF)
            .show(
                Optional.of(new RegressionFile(regressions)),
                night,
                Optional.empty(),
                Path.of(AcceptedFindings.FILE_NAME))
            .exitCode();
    if (code == ExitCode.VALID) {
      ShardOptions.reportMixedBuilds(
          shards.values().stream().flatMap(part -> part.record().recordedFingerprint().stream()),
          new RunOutput(err()));
    }
    ShardOptions.reportMissing(missing, new RunOutput(err()));
    return code.status();
  }

  /** Returns the options of the hunt, or null if this machine lacks its system. */
  private @Nullable GivenOptions optionsIfRunnable(HuntFile hunt, boolean needsReruns)
      throws IOException {
    try {
      GivenOptions given = ScenarioOptions.load(hunt.options(), hunt.scenario().orElse(null));
      var unused = RunSetup.querySimulator(Scenario.resolve(given), Simulator::runsPrograms);
      return given;
    } catch (UserError e) {
      if (needsReruns) {
        new RunOutput(err())
            .note(
                "some findings have no report, because their runs cannot be repeated here: "
                    + e.getMessage());
      }
      return null;
    }
  }
}
