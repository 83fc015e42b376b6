package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.hunt.CodeFile;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.Leads;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.run.NotKeptException;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.simulation.UnmodifiedServers.Compilers;
import dev.faultline.harness.system.file.Gallery;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "hunt",
    description = {
      "Look for bugs by thousands of simulated runs, each one different.",
      "What you do not say is drawn for each run: its faults, their times, the number of nodes."
    },
    footer = {
      "",
      "Exit codes: 0 no finding, 1 a promise was broken, 2 runs that could not be decided, 254 bad"
          + " input."
    },
    subcommands = HuntCommand.HuntMergeCommand.class)
final class HuntCommand extends FaultlineCommand {

  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration LONG = Duration.ofMinutes(10);

  static final Path STANDARD_RUNS = Path.of("results", "runs");

  @Option(
      names = {"-f", "--file"},
      paramLabel = "SCENARIO",
      description = "a scenario file with what all runs have in common")
  @Nullable Path file;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "how long to hunt (1m; with --until-found 10m; with --runs as long as it takes)")
  @Nullable String time;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "how many runs to make at most, all parts together")
  long runs = Long.MAX_VALUE;

  @Option(names = "--until-found", description = "stop at the first finding")
  boolean untilFound;

  @Option(names = "--threads", paramLabel = "N", description = "runs side by side (all cores)")
  int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "where the runs with findings are kept, and the hunt itself (results/runs)")
  Path out = STANDARD_RUNS;

  @Mixin ShardOptions shard = new ShardOptions();

  @Option(names = "--resume", description = "go on with the hunt that --out keeps")
  boolean resume;

  @Option(
      names = "--baseline",
      paramLabel = "RELEASE",
      description =
          "what a released server is compared with, such as zookeeper:3.9.3: the seed of each"
              + " finding is run with it too, which tells old bugs from new ones")
  @Nullable String beside;

  @Option(
      names = "--regressions",
      paramLabel = "FILE",
      description =
          "runs that broke a promise once: they come first, and new ones are added"
              + " (hunt-regressions.txt). With --deviation it is left alone")
  Path regressions = Path.of("hunt-regressions.txt");

  @Option(
      names = "--progress",
      paramLabel = "MODE",
      description = "auto, live, plain or none (auto)")
  ProgressMode progress = ProgressMode.auto;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if (threads < 1 || runs < 1) {
      throw mistake("a hunt takes a thread and a run at least");
    }
    Duration time = duration();
    HuntFile begun = resume ? resumed() : fresh();
    GivenOptions given = ScenarioOptions.given(begun.options(), begun.scenario().orElse(null));
    Scenario common = Scenario.resolve(given);
    refuseWhatCannotBeSimulated(common);
    boolean unmodified = Preparation.ask(common, OtherJvm::isUnmodified);
    if (beside != null) {
      Scenario other = Scenario.resolve(given.with(ClusterSettings.SYSTEM, beside));
      refuseWhatCannotBeSimulated(other);
      if (!unmodified || !Preparation.ask(other, OtherJvm::isUnmodified)) {
        throw mistake("--baseline compares servers as they are released, such as zookeeper:3.9.3");
      }
    }
    long inThisJvm = unmodified ? Math.min(runs, lastInThisJvm(begun)) : runs;
    HuntScreen screen = new HuntScreen(new RunOutput(err(), progress), begun, out);
    Hunt hunt =
        new Hunt(given, begun.seed(), new Hunt.Limits(time, inThisJvm, untilFound), screen::ended);
    if (unmodified && !OtherJvm.isHere()) {
      if (hunt.lacksFaults()) {
        screen.line("no run has faults, as the system's file says; --faults names some");
      }
      return huntElsewhere(time, OtherJvm.compilers(common, runs, time));
    }
    keep(begun, out);
    if (!resume) {
      new CodeFile(out).begin();
    }
    if (unmodified) {
      hunt.keep(keeping(begun));
    }
    AtomicBoolean interrupted = new AtomicBoolean();
    try (GracefulExit unused =
        new GracefulExit(() -> {
          interrupted.set(true);
          hunt.stop();
        })) {
      Shard part = begun.part();
      screen.line(
          "hunting with seed " + begun.seed() + (part.whole() ? "" : ", part " + part + " of it"));
      if (!resume && part.number() == 1 && given.text(ClusterSettings.DEVIATION).isEmpty()) {
        for (var options : new RegressionFile(regressions).read()) {
          if (isRepeated(options, common.cluster().system(), unmodified)) {
            hunt.repeat(options);
          }
        }
      }
      hunt.run(unmodified ? 1 : threads, part, begun.record().totals().last(), begun.leads());
      screen.end();
      if (unmodified) {
        new CodeFile(out).add(UnmodifiedServers.find().orElseThrow().methods());
      }
      HuntRecord.Totals totals = begun.record().totals();
      if (totals.runs() == 0 && !part.whole()) {
        screen.line(
            "none of these runs is this part's: hunts are dealt out in blocks of "
                + Leads.BLOCK
                + ". With --time-limit each part has runs of its own.");
      }
      if (totals.last() == inThisJvm && inThisJvm < runs && !(untilFound && totals.broken() > 0)) {
        return OtherJvm.GO_ON;
      }
      List<String> limits = interrupted.get() ? limits() : List.of();
      boolean isInHurry = interrupted.get() || (unmodified && hunt.isOutOfTime());
      return new HuntReport(this, begun, given, out, limits, isInHurry)
          .show(new RegressionFile(regressions))
          .status();
    }
  }

  private static void refuseWhatCannotBeSimulated(Scenario scenario) {
    Optional<String> refusal =
        Preparation.ask(
            scenario, system -> Preparation.whyNotSimulated(system, scenario.cluster().options()));
    if (refusal.isPresent()) {
      throw new UserError("cluster", refusal.get());
    }
  }

  private Hunt.Keeping keeping(HuntFile begun) {
    return new Hunt.Keeping(
        out,
        (number, options) -> HuntReport.again(begun, number, options),
        Optional.ofNullable(beside),
        begun.record().findings().stream()
            .filter(finding -> finding.beside() != null)
            .map(HuntFinding::kind)
            .collect(Collectors.toCollection(LinkedHashSet::new)));
  }

  /** Returns the words that say when the hunt is over; all other options are in its file. */
  private List<String> limits() {
    List<String> words = new ArrayList<>();
    if (runs < Long.MAX_VALUE) {
      words.addAll(List.of("--runs", Long.toString(runs)));
    }
    if (untilFound) {
      words.add("--until-found");
    }
    if (beside != null) {
      words.addAll(List.of("--baseline", beside));
    }
    return words;
  }

  /**
   * Tells whether this hunt makes a run of before again, and lets it have the release that is
   * hunted. Servers as they are released take a JVM of their own, so only a hunt of them makes
   * theirs.
   */
  private static boolean isRepeated(
      SequencedMap<ScenarioKey<?>, String> run, String hunted, boolean unmodified) {
    Scenario before = Scenario.resolve(GivenOptions.ofOptions(run));
    String system = before.cluster().system();
    if (Gallery.withoutVersion(system).equals(Gallery.withoutVersion(hunted))) {
      run.replace(ClusterSettings.SYSTEM, hunted);
      return true;
    }
    return !unmodified
        && !SystemFile.isNamedBy(system)
        && Gallery.file(system).isEmpty()
        && !Preparation.ask(before, OtherJvm::isUnmodified);
  }

  private static long lastInThisJvm(HuntFile begun) {
    long last = begun.record().totals().last();
    for (int i = 0; i < OtherJvm.MOST_RUNS; i++) {
      last = Leads.next(last, begun.part());
    }
    return last;
  }

  /** Hunts unmodified servers, in one JVM after the other. */
  private int huntElsewhere(Duration time, Compilers compilers)
      throws EnvironmentException, IOException {
    long endNanos = System.nanoTime() + time.toNanos();
    int status = OtherJvm.run(spec, compilers);
    while (status == OtherJvm.GO_ON) {
      long left = Math.max(1, TimeUnit.NANOSECONDS.toSeconds(endNanos - System.nanoTime()));
      List<String> words =
          new ArrayList<>(List.of("hunt", "--resume", "--time-limit=" + left + "s"));
      words.add("--out=" + out);
      words.add("--runs=" + runs);
      words.add("--regressions=" + regressions);
      words.add("--progress=" + progress);
      if (untilFound) {
        words.add("--until-found");
      }
      if (beside != null) {
        words.add("--baseline=" + beside);
      }
      status = OtherJvm.run(words, compilers);
    }
    return status;
  }

  /** Keeps a hunt before anything is run: a place that cannot be written would cost its hours. */
  private static void keep(HuntFile hunt, Path out) throws EnvironmentException {
    try {
      hunt.write(out);
    } catch (IOException e) {
      throw new NotKeptException("hunt", out, e);
    }
  }

  private HuntFile fresh() throws IOException {
    var options = ScenarioOptions.commandLine(spec);
    options.replaceAll(ScenarioKey::storedText);
    GivenOptions given = ScenarioOptions.given(options, file);
    boolean seeded = given.text(Scenario.SEED).isPresent();
    Shard part = shard.read(this);
    if (!part.whole() && !seeded) {
      throw mistake(
          "the parts of a hunt need the same --seed, such as the number of the CI server's job");
    }
    HuntFile hunt =
        new HuntFile(
            seeded ? Scenario.resolve(given).seed() : Seed.fresh(),
            Optional.ofNullable(file),
            options,
            part,
            new HuntRecord(),
            new Leads());
    hunt.follow(out);
    return hunt;
  }

  private HuntFile resumed() throws IOException {
    if (file != null || !ScenarioOptions.commandLine(spec).isEmpty() || shard.isGiven()) {
      throw mistake(
          "--resume goes on with the options that the hunt began with; leave out those of runs");
    }
    return HuntFile.read(out);
  }

  private Duration duration() {
    return time != null
        ? read("--time-limit", time, HumanDuration::parse)
        : runs < Long.MAX_VALUE ? Hunt.Limits.AS_LONG_AS_IT_TAKES : untilFound ? LONG : SHORT;
  }

  @Command(
      name = "merge",
      mixinStandardHelpOptions = true,
      description = {
        "Put the parts of a hunt together that several machines have made with --shard.",
        "It needs nothing but their hunt.json. The shortest run of each kind is made once more"
            + " here."
      })
  static final class HuntMergeCommand extends FaultlineCommand {

    @Parameters(arity = "1..*", paramLabel = "DIR", description = "the --out of each part")
    List<Path> directories = List.of();

    @Option(
        names = "--out",
        paramLabel = "DIR",
        description = "where the runs with findings are kept, and the hunt itself (results/runs)")
    Path out = STANDARD_RUNS;

    @Option(
        names = "--regressions",
        paramLabel = "FILE",
        description = "where runs that broke a promise are added (hunt-regressions.txt)")
    Path regressions = Path.of("hunt-regressions.txt");

    @Override
    public Integer call() throws IOException, EnvironmentException {
      Map<Path, HuntFile> parts = new LinkedHashMap<>();
      for (Path directory : directories) {
        parts.put(directory, HuntFile.read(directory));
        if (Files.exists(out) && Files.isSameFile(directory, out)) {
          throw mistake("--out " + out + " has a part, which the whole would replace");
        }
      }
      HuntFile whole = HuntFile.merge(parts);
      whole.follow(out);
      GivenOptions given = ScenarioOptions.given(whole.options(), whole.scenario().orElse(null));
      if (Preparation.ask(Scenario.resolve(given), OtherJvm::isUnmodified) && !OtherJvm.isHere()) {
        return OtherJvm.run(spec);
      }
      keep(whole, out);
      ExitCode code =
          new HuntReport(this, whole, given, out, List.of(), false)
              .show(new RegressionFile(regressions));
      List<Shard> missing = Shard.missing(parts.values().stream().map(HuntFile::part).toList());
      ShardOptions.tellMissing(missing, new RunOutput(err()));
      return ExitCode.worst(List.of(code, missing.isEmpty() ? ExitCode.VALID : ExitCode.UNKNOWN))
          .status();
    }
  }
}
