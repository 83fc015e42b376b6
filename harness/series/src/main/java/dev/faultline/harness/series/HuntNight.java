package dev.faultline.harness.series;

import com.google.common.collect.Maps;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.hunt.SearchProgress;
import dev.faultline.harness.hunt.SiteCoverage;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.setup.SystemNames;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Night;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.RunContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Adds the runs of a hunt to its {@link Series}. Not thread-safe. */
final class HuntNight {
  /** The coverage is sampled whenever the number of runs has grown by this factor. */
  private static final double SAMPLE_GROWTH = 1.1;

  private final HuntFile hunt;
  private final Path directory;
  private final String key;

  private final Observations observed;
  final Series series;
  private long sampledRuns;

  /**
   * Begins or continues the night in {@code directory}, whose runs so far have shown {@code
   * observed}.
   *
   * @param campaign the night of the campaign that contains the hunt; empty for a standalone hunt
   */
  HuntNight(
      HuntFile hunt,
      Path directory,
      Observations observed,
      Optional<Series> campaign,
      Consumer<String> notes) {
    this.hunt = hunt;
    this.directory = directory;
    this.observed = observed;
    this.key = hunt.record().recordedSeries().orElse("hunt");
    Night night =
        Night.of(
            Instant.now(),
            "",
            hunt.record().recordedBuild().orElse(""),
            hunt.options().getOrDefault(ClusterSettings.ARGUMENTS, ""));
    this.series =
        campaign.isPresent()
            ? campaign.get().part(directory, observed)
            : new Series(
                new SeriesState(
                    directory, directory, key, hunt.seed() + " " + night.build(), notes),
                night,
                directory,
                observed,
                hunt.record().acceptanceReasons(),
                hunt.shard());
  }

  /** Returns the name of the series of hunts with these options. */
  public static String seriesOf(GivenOptions common, List<String> excluded) {
    Map<String, String> options = Configurations.byName(common.texts());
    options.put("exclude", excluded.toString());
    return Reproducer.configurationKey("hunt", SystemNames.of(Scenario.resolve(common)), options);
  }

  /** Returns where the previous hunt of the series stopped. */
  public Optional<SearchProgress> earlierSearch() {
    return Optional.ofNullable(series.state.searches.get(key));
  }

  /** Adds a run, which has the options {@code common} in addition to its own. */
  public void add(HuntedRun run, GivenOptions common) {
    SimulatedRun result = run.run();
    String stratum =
        result.verdict() instanceof Verdict.Unknown
            ? ""
            : run.recipe().map((key + " ")::concat).orElse("");
    // A regression run has options of its own, and must not change the budget of the follow-ups.
    boolean isOwn = run.number() > 0;
    if (isOwn) {
      observed.addRun(key, stratum);
    }
    if (!run.symptoms().isEmpty()) {
      String system =
          SystemNames.of(
              Scenario.resolve(isOwn ? common : GivenOptions.ofOptions(run.generatedOptions())));
      Failure.allIn(
              RunContext.of(system, result.history(), result.results()),
              run.symptoms(),
              stratum,
              isOwn ? 1 : 0,
              Configurations.reproducer(isOwn ? key : "", common, run.generatedOptions()),
              Failure.headlineOf(result.results()))
          .forEach(each ->
              observed.add(
                  each.storedIn(
                      run.storedDirectory()
                          .map(it -> String.valueOf(it.getFileName()))
                          .orElse(null))));
    }
  }

  /**
   * Adds a point to the curve of the coverage, unless the last one is recent and more will follow.
   */
  public void sampleCoverage(int cores, boolean isLast) {
    HuntRecord record = hunt.record();
    if (isLast || observed.runs() > SAMPLE_GROWTH * sampledRuns) {
      sampledRuns = observed.runs();
      SiteCoverage sites = record.callSites();
      long covered =
          record.coveragePoints().values().stream().filter(runs -> runs > 0).count()
              + sites.reachedCount()
              + sites.crashPointCount()
              - sites.untriedCrashPoints().size();
      if (covered > 0) {
        observed.addProgress(
            new Observations.Progress(record.totals().elapsedMillis() * cores, covered));
      }
    }
  }

  void allowRuns(
      GivenOptions common, Workers workers, Duration limit, CompletableFuture<?> interruption) {
    GivenOptions simulated = common.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED);
    series.allowRuns(
        new Configurations(Map.of(key, simulated)), directory, workers, limit, interruption);
  }

  /** Notes that the run with the {@code generated} options is stored in {@code run}. */
  public void locate(Map<ScenarioKey<?>, String> generated, Path run) {
    Map<String, String> options = withoutArguments(Configurations.byName(generated));
    for (Failure each : observed.failures()) {
      boolean isOfThisRun = each.runs() > 0 || each.reproducer().configuration().isEmpty();
      if (isOfThisRun
          && each.directoryIn(directory).isEmpty()
          && withoutArguments(each.reproducer().options()).equals(options)) {
        observed.replace(each, each.storedIn(String.valueOf(run.getFileName())));
      }
    }
  }

  private static Map<String, String> withoutArguments(Map<String, String> options) {
    return Maps.filterKeys(options, name -> !name.equals(ClusterSettings.ARGUMENTS.word()));
  }

  /** Returns the observations of all shards, and copies the runs that they refer to. */
  public static Observations merge(Map<Path, HuntFile> shards, Path out) throws IOException {
    Observations all = new Observations();
    for (Map.Entry<Path, HuntFile> shard : shards.entrySet()) {
      String suffix = "-shard-" + shard.getValue().shard().number();
      all.addShard(Observations.read(shard.getKey()), shard.getKey(), out, run -> run + suffix);
    }
    return all;
  }

  public void save() throws IOException {
    observed.write(directory);
  }

  /** Assesses and stores the night. The next one continues the search of a complete hunt. */
  Assessment end() throws IOException {
    if (hunt.record().incompleteness().isEmpty()) {
      series.state.searches.put(key, SearchProgress.of(hunt));
    }
    return series.end();
  }
}
