package dev.faultline.harness.series;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.KeptRuns;
import dev.faultline.harness.hunt.MethodCoverageFile;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.run.OutputDirectoryException;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.Simulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Merges the shards of a hunt. */
public final class HuntMerge {

  private final Map<Path, HuntFile> shards;
  private final Path out;
  private final Path regressions;
  private final HuntDisplay display;
  private final HuntFile merged;
  private final boolean needsReruns;
  private final @Nullable GivenOptions given;

  /** Copies the stored runs of the {@code shards}, which are keyed by directory, to {@code out}. */
  public HuntMerge(Map<Path, HuntFile> shards, Path out, Path regressions, HuntDisplay display)
      throws IOException, EnvironmentException {
    this.shards = shards;
    this.out = out;
    this.regressions = regressions;
    this.display = display;
    new RegressionFile(regressions).check(List.of(Path.of(AcceptedFindings.FILE_NAME)));
    HuntPages.checkDirectory(out, List.of(regressions));
    merged = HuntFile.merge(shards);
    merged.loadBaseline(out);
    try {
      new KeptRuns(merged.record()).copyFrom(shards, Files.createDirectories(out));
      new RunIndex(out).merge(List.copyOf(shards.keySet()));
    } catch (IOException e) {
      throw new OutputDirectoryException("hunt", out, e);
    }
    needsReruns =
        merged.record().findings().stream().anyMatch(finding -> finding.storedDirectory() == null);
    given = optionsIfRunnable(merged, needsReruns, display);
  }

  /** Returns the hunt's scenario if {@link #write} will repeat runs that no shard has stored. */
  public Optional<Scenario> scenarioToRepeat() {
    return Optional.ofNullable(given)
        .filter(_ -> needsReruns)
        .map(options ->
            Scenario.resolve(options.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED)));
  }

  /** Stores the merged hunt and its reports. */
  public HuntOutcome write() throws IOException, EnvironmentException {
    new HuntDirectory(out).save(merged);
    MethodCoverageFile coverage = new MethodCoverageFile(out);
    coverage.reset();
    for (Path directory : shards.keySet()) {
      coverage.add(new MethodCoverageFile(directory));
    }
    HuntNight night =
        new HuntNight(merged, out, HuntNight.merge(shards, out), Optional.empty(), display::note);
    return new HuntReport(display, merged, given, out, List.of(), false)
        .write(
            Optional.of(new RegressionFile(regressions)),
            night,
            Path.of(AcceptedFindings.FILE_NAME));
  }

  /** Returns the options of the hunt, or null if this machine lacks its system. */
  private static @Nullable GivenOptions optionsIfRunnable(
      HuntFile hunt, boolean needsReruns, HuntDisplay display) throws IOException {
    try {
      GivenOptions given = hunt.source().load();
      var _ = RunSetup.querySimulator(Scenario.resolve(given), Simulator::runsPrograms);
      return given;
    } catch (UserError e) {
      if (needsReruns) {
        display.note(
            "some findings have no report, because their runs cannot be repeated here: "
                + e.getMessage());
      }
      return null;
    }
  }
}
