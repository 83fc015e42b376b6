package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.Seed;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.SiteReach;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hunts in a fake program, which keeps its own record of the failpoints that have acted. */
@Tag("nightly")
class CrashPointSearchTest {
  private static final List<String> CALLS = List.of("write", "fsync", "rename", "unlink", "create");
  private static final int MAX_RUNS = 500;

  @TempDir Path directory;
  private GivenOptions given = GivenOptions.NONE;

  /** The states that a power loss can leave at each site. */
  private final Map<String, List<CrashState>> program = new TreeMap<>();

  /** Only the first run reaches this site, so no failpoint acts there. */
  private String lostSite = "";

  /** The sites that exist only just after a certain crash, with the start of its text. */
  private final Map<String, String> repairSites = new TreeMap<>();

  private final List<Map<?, String>> executed = new ArrayList<>();
  private final List<String> acted = new ArrayList<>();
  private long runs;

  @BeforeEach
  void writeSystemFile() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("store.yaml"),
            """
            name: store
            program: /bin/true
            arguments: ["{client.port}", "{data}"]
            peers: direct
            run: {nodes: 1, cas: 0}
            http: {read: "GET /{key}", write: "PUT /{key}/{value}"}
            """);
    given = GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
  }

  private void generateProgram(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 30; i++) {
      String call = CALLS.get(random.nextInt(CALLS.size()));
      List<CrashState> states = new ArrayList<>(List.of(CrashState.values()));
      states.removeIf(state -> random.nextBoolean());
      program.put("%s:log:main/save@%06x".formatted(call, i), states);
    }
  }

  /** Lets a few of the failpoints act, and skips the others, as when a run ends. */
  private HuntedRun execute(GivenOptions options) {
    runs++;
    HistoryBuilder history = new HistoryBuilder();
    List<FailpointText> failpoints = options.value(FaultSettings.FAILPOINT);
    executed.add(options.texts());
    Map<String, String> causesBySite = new TreeMap<>();
    String previous = "";
    int turns = 10;
    for (int i = 0; i < failpoints.size(); i++) {
      Failpoint failpoint = failpoints.get(i).failpoint();
      String site = failpoint.site().toString();
      boolean isReached =
          !repairSites.containsKey(site)
              || (previous.startsWith(repairSites.get(site))
                  && failpoint.check().orElseThrow().inRecovery());
      boolean acts =
          program.containsKey(site) && isReached && !site.equals(lostSite) && turns-- > 0;
      if (acts) {
        previous = failpoints.get(i).toString();
        for (Map.Entry<String, String> repair : repairSites.entrySet()) {
          if (previous.startsWith(repair.getValue())) {
            causesBySite.putIfAbsent(repair.getKey(), FailpointText.stepId(i));
          }
        }
        acted.add(
            failpoints.get(i).toString().replaceAll(" (call|for) \\w+| optional| in-recovery", ""));
      }
      Json value =
          new Json.Obj(Map.of("fault", Json.of("failpoint")))
              .with("id", Json.of(FailpointText.stepId(i)))
              .with("effect", Json.of(acts ? "effective" : "skipped"))
              .with("variant", Json.of(failpoint.action().label()))
              .with("site", Json.of(site));
      history.append(
          new Event(0, Event.NEMESIS, EventType.INFO, "stop", null, value, null, null, null));
    }
    List<SiteCount> sites = new ArrayList<>();
    program.forEach((site, states) -> {
      List<SiteReach> reaches = new ArrayList<>();
      String cause = causesBySite.get(site);
      boolean isOrdinary = !repairSites.containsKey(site);
      reaches.add(new SiteReach(Failpoint.Timing.AFTER, null, 1, isOrdinary, cause));
      states.forEach(
          state -> reaches.add(new SiteReach(Failpoint.Timing.AFTER, state, 1, isOrdinary, cause)));
      if ((isOrdinary || cause != null) && (runs == 1 || !site.equals(lostSite))) {
        sites.add(
            new SiteCount(
                new CallSite(SitePattern.parse(site), List.of()),
                new TreeMap<>(Map.of("n1", 100L)),
                reaches));
      }
    });
    return new HuntedRun(
        runs,
        options.texts(),
        new SimulatedRun(
            history.build(),
            List.of(),
            Verdict.valid(),
            0,
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Map.of(),
            sites));
  }

  /** Makes a survey, and then aimed runs until the list is exhausted or the limit is reached. */
  private SiteCoverage hunt(SiteCoverage coverage, Shard shard, int maxRuns) {
    ScenarioGenerator generator = ScenarioGenerator.of(given);
    CrashPointSearch search = new CrashPointSearch(generator, List.of(), coverage, shard);
    Optional<GivenOptions> next =
        Optional.of(generator.plan(new Seed(1), CrashSurvey.FORCED, true).options());
    for (int position = 0; next.isPresent() && position < maxRuns; position++) {
      search.add(position, execute(next.get()));
      next = search.aim(position + 1, new Seed(position), /* retries= */ false);
    }
    return coverage;
  }

  @Test
  void theNextNightBeginsWithANewSiteAndRepeatsNoPoint() {
    generateProgram(1);
    SiteCoverage first = hunt(new SiteCoverage(), Shard.UNSHARDED, 3);
    List<String> tried = List.copyOf(acted);
    acted.clear();
    program.put("create:index:main/added@ffffff", List.of());
    SiteCoverage next = new SiteCoverage();
    next.crashPoints().earlierHunts = first.crashPoints().huntsByPoint();

    hunt(next, Shard.UNSHARDED, 3);

    assertThat(acted).doesNotContainAnyElementsOf(tried).first().asString().contains("main/added");
  }

  private void assertSummaryIsTrue(SiteCoverage coverage) {
    assertThat(coverage.untriedCrashPoints()).noneMatch(acted::contains);
    assertThat(coverage.crashPointCount() - coverage.untriedCrashPoints().size())
        .isEqualTo(new HashSet<>(acted).size());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void eachPointIsTriedOnceAndOnlyThoseThatActedCountAsTried(long seed) {
    generateProgram(seed);
    lostSite = List.copyOf(program.keySet()).get((int) seed);

    SiteCoverage coverage = hunt(new SiteCoverage(), Shard.UNSHARDED, MAX_RUNS);

    assertThat(runs).isLessThan(MAX_RUNS);
    assertThat(acted).doesNotHaveDuplicates();
    assertSummaryIsTrue(coverage);
    assertThat(coverage.untriedCrashPoints())
        .isNotEmpty()
        .allMatch(point -> point.contains(lostSite));
    program.forEach((site, states) -> {
      if (!site.equals(lostSite)) {
        assertThat(acted).contains("crash after " + site + " then check");
        assertThat(acted.contains("power-loss after " + site + " leaving old-data then check"))
            .isEqualTo(states.contains(CrashState.OLD_DATA));
      }
    });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void pointsThatExistOnlyAfterAnotherCrashAreTriedWithoutRepeatingARun(long seed) {
    generateProgram(seed);
    List<String> ordinary = List.copyOf(program.keySet());
    Random random = new Random(seed);
    for (int i = 0; i < 3; i++) {
      String site = "resize:log:main/repair@%06x".formatted(i);
      repairSites.put(site, "crash after " + ordinary.get(random.nextInt(ordinary.size())));
      program.put(site, List.of(CrashState.OLD_DATA));
    }

    SiteCoverage coverage = hunt(new SiteCoverage(), Shard.UNSHARDED, MAX_RUNS);

    assertThat(coverage.untriedCrashPoints()).isEmpty();
    assertThat(repairSites.keySet())
        .allMatch(site -> acted.contains("crash after " + site + " then check"));
    assertThat(executed).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void repairsAreInterruptedBeforeTheListIsExhausted(long seed) {
    generateProgram(seed);
    String write = "write:pages:main/commit@abcdef";
    String repair = "write:pages:main/repair@abcdef";
    program.put(write, List.of(CrashState.TORN_WRITE));
    program.put("write:log:main/append@abcdef", List.of(CrashState.TORN_WRITE));
    program.put(repair, List.of(CrashState.OLD_DATA));
    repairSites.put(repair, "power-loss after " + write);

    hunt(new SiteCoverage(), Shard.UNSHARDED, MAX_RUNS);

    // On its own, a torn write is followed by a late power loss. Only pairs end in "then check".
    List<String> others = acted.stream().filter(point -> !point.contains(":pages:")).toList();
    int firstPair =
        IntStream.range(0, others.size())
            .filter(i -> others.get(i).endsWith("torn-write then check"))
            .findFirst()
            .orElseThrow();
    assertThat(others.subList(firstPair, others.size()))
        .anyMatch(point -> point.startsWith("error"));
  }

  @ParameterizedTest
  @EnumSource
  void everyPointIsAValidFailpointEvenWithoutItsLaterPowerLoss(CrashState state) {
    SiteReach reach = new SiteReach(Failpoint.Timing.AFTER, state, 1, true, null);
    assertThat(
            CALLS.stream().flatMap(call -> CrashPoint.at(SitePattern.parse(call), reach).stream()))
        .flatMap(point -> List.of(point, point.withoutPowerLossAfterwards()))
        .isNotEmpty()
        .allMatch(point -> CrashPoint.parse(point.toString()).equals(point));
  }

  @Test
  void aSurveyOfTheBundledServerWritesDataAndTakesSnapshots() {
    ScenarioGenerator generator =
        ScenarioGenerator.of(GivenOptions.NONE.with(ClusterSettings.SYSTEM, "raft-server"));
    for (int seed = 0; seed < 20; seed++) {
      GivenOptions survey = generator.plan(new Seed(seed), CrashSurvey.FORCED, true).options();

      assertThat(survey.texts().values())
          .containsAnyOf("append", "watch", "register")
          .anyMatch(text -> text.contains("--snapshot-count"));
    }
  }

  @Test
  void unsyncedDataAtARenameComesFirstAndWhatOnlyPosixPermitsComesLate() {
    generateProgram(1);
    given = given.withValue(SimulatorFaultOptions.WITH, List.of(SimulatorFault.LOST_RENAMES));
    program.put("rename:db:main/compact@abcdef", List.of(CrashState.OLD_DATA));

    hunt(new SiteCoverage(), Shard.UNSHARDED, MAX_RUNS);

    assertThat(acted.subList(0, 10))
        .contains("power-loss after rename:db:main/compact@abcdef leaving old-data then check");
    assertThat(acted.subList(0, acted.size() / 2)).noneMatch(point -> point.contains("posix"));
    assertThat(acted).anyMatch(point -> point.contains("posix"));
  }

  @Test
  void aClusterWithoutALeaderGetsABareMajorityToo() throws IOException {
    Path file = directory.resolve("store.yaml");
    Files.writeString(file, Files.readString(file).replace("nodes: 1", "nodes: 3"));

    GivenOptions survey =
        ScenarioGenerator.of(given).plan(new Seed(1), CrashSurvey.FORCED, true).options();

    assertThat(survey.value(FaultSettings.FAILPOINT))
        .isNotEmpty()
        .allMatch(each -> each.toString().endsWith("bare-majority"));
  }

  @Test
  void aResumedHuntContinuesTheList() throws IOException {
    generateProgram(1);
    HuntRecord record = new HuntRecord();
    assertSummaryIsTrue(hunt(record.callSites(), Shard.UNSHARDED, 5));
    new HuntFile(
            new Seed(1),
            Optional.empty(),
            new LinkedHashMap<>(),
            List.of(),
            Shard.UNSHARDED,
            record,
            new Corpus())
        .write(directory);

    SiteCoverage resumed =
        hunt(HuntFile.read(directory).record().callSites(), Shard.UNSHARDED, MAX_RUNS);

    assertThat(resumed.untriedCrashPoints()).isEmpty();
    assertThat(acted).doesNotHaveDuplicates();
  }

  @Test
  void shardsBeginWithDifferentPoints() {
    generateProgram(1);
    SiteCoverage merged = hunt(new SiteCoverage(), new Shard(1, 2), 5);
    Set<String> first = Set.copyOf(acted);
    int count = acted.size();

    merged.add(hunt(new SiteCoverage(), new Shard(2, 2), 5));

    assertThat(Sets.intersection(first, Set.copyOf(acted.subList(count, acted.size())))).isEmpty();
    assertThat(count).isGreaterThan(20);
    assertSummaryIsTrue(merged);
  }

  @ParameterizedTest
  @CsvSource({"all, posix-names", "ext4, btrfs-names|posix-names", "btrfs, posix-names"})
  void theDiskModelLimitsTheStates(String model, String excluded) {
    generateProgram(1);
    given = given.with(SimulatorFaultOptions.DISK_MODEL, model);

    hunt(new SiteCoverage(), Shard.UNSHARDED, MAX_RUNS);

    assertThat(String.join("\n", acted)).contains("crash after").doesNotContainPattern(excluded);
  }

  /**
   * The templates are those of mkstemp(3), and of the libraries of Python and Rust. An underscore
   * splits some of Python's names, which leaves a short prefix that recurs.
   */
  @ParameterizedTest
  @CsvSource({
    "sentinel.conf.%s, 6, abcdefghijklmNOPQRSTUVWXYZ01234, 1",
    "log.17.%s.tmp, 6, abcdefghijklmNOPQRSTUVWXYZ01234, 1",
    "state/tmp%s, 8, abcdefghijklmnopqrstuvwxyz0123456789_, 2",
    "state/.tmp%s, 6, abcdefghijklmNOPQRSTUVWXYZ01234, 1"
  })
  void randomNamesOfTemporaryFilesAreNotNewSites(
      String template, int length, String alphabet, int sites) {
    Random random = new Random(1);
    SiteCoverage coverage = new SiteCoverage();
    for (int number = 1; number <= 200; number++) {
      String suffix =
          random
              .ints(length, 0, alphabet.length())
              .mapToObj(index -> alphabet.substring(index, index + 1))
              .collect(Collectors.joining());
      addRun(
          coverage,
          "fsync:" + CallSite.fileKind(Path.of(template.formatted(suffix))) + ":save@cccccc");
    }

    assertThat(coverage.notHit()).hasSize(sites);
    assertThat(coverage.reachedCount()).isEqualTo(sites);
    assertThat(coverage.crashPointCount()).as("a kill and an error").isEqualTo(2 * sites);
  }

  @Test
  void aFileNameIsNotRandomIfItRecursOrHasItsOwnStackOrCall() {
    SiteCoverage coverage = new SiteCoverage();
    for (int run = 0; run < 3; run++) {
      addRun(coverage, "fsync:N.wal:run/save@aaaaaa", "fsync:current.wal:run/save@aaaaaa");
    }
    addRun(
        coverage,
        "fsync:broken.wal:repair@cccccc",
        "unlink:broken.wal:run/save@aaaaaa",
        "fsync:snapshot.dat:run/save@aaaaaa");

    assertThat(coverage.reachedCount()).isEqualTo(5);
  }

  private void addRun(SiteCoverage coverage, String... sites) {
    program.clear();
    List.of(sites).forEach(site -> program.put(site, List.of()));
    coverage.add(execute(GivenOptions.NONE), point -> true);
  }
}
