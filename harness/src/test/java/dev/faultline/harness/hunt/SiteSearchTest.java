package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.nemeses.plan.FollowUp;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteSearchTest {

  private static final String LOG = "fsync:N.wal:run/save@aaaaaa";
  private static final String DEFRAG = "rename:db:defrag@bbbbbb";
  private static final SiteSearch SEARCH =
      new SiteSearch(List.of(Action.CRASH, Action.STALL), List.of(), List.of(FollowUp.values()));

  private final HuntRecord record = new HuntRecord();
  private final SiteCoverage coverage = record.callSites();

  /** Returns a run whose rate, which stands for its whole scenario, is 100 times its number. */
  private static HuntedRun run(
      long number, Verdict verdict, Map<String, Long> calls, String... hits) {
    HistoryBuilder history = new HistoryBuilder();
    for (String hit : hits) {
      Json value =
          new Json.Obj(Map.of("fault", Json.of("failpoint")))
              .with("effect", Json.of("effective"))
              .with("detail", Json.of("crash n1: after call 2 of " + hit));
      history.append(
          new Event(0, Event.NEMESIS, EventType.INFO, "stop", null, value, null, null, null));
    }
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    options.put(LoadSettings.RATE, Long.toString(100 * number));
    options.put(Scenario.SEED, Long.toString(number));
    List<SiteCount> sites =
        calls.entrySet().stream()
            .map(site ->
                new SiteCount(
                    new CallSite(SitePattern.parse(site.getKey()), List.of()),
                    new TreeMap<>(Map.of("n1", site.getValue()))))
            .toList();
    return new HuntedRun(
        number,
        options,
        new SimulatedRun(
            history.build(),
            List.of(),
            verdict,
            0,
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Map.of(),
            sites));
  }

  private static List<SequencedMap<ScenarioKey<?>, String>> aimed(
      SiteSearch search, SiteCoverage at) {
    return LongStream.range(100, 600)
        .mapToObj(number -> search.aim(new Seed(number), at, GivenOptions.NONE))
        .flatMap(Optional::stream)
        .map(GivenOptions::texts)
        .toList();
  }

  private static List<FailpointText> failpoints(Map<ScenarioKey<?>, String> options) {
    return Scenario.resolve(GivenOptions.ofOptions(options)).faults().failpoints();
  }

  @Test
  void aRareSiteIsTriedFirstWithTheOptionsOfTheRunThatReachedIt() {
    coverage.add(run(1, Verdict.valid(), Map.of(LOG, 500L, DEFRAG, 2L)));
    coverage.add(run(2, Verdict.valid(), Map.of(LOG, 500L)));

    var runs = aimed(SEARCH, coverage);
    var atDefrag =
        runs.stream()
            .filter(
                run -> Objects.requireNonNull(run.get(FaultSettings.FAILPOINT)).contains(DEFRAG))
            .toList();

    assertThat(runs).hasSize(500);
    assertThat(runs).map(run -> run.get(Scenario.SEED)).doesNotHaveDuplicates();
    assertThat(atDefrag).hasSizeGreaterThan(runs.size() * 9 / 10).hasSizeLessThan(runs.size());
    assertThat(atDefrag)
        .allSatisfy(run -> {
          assertThat(run).containsEntry(LoadSettings.RATE, "100");
          assertThat(failpoints(run).getFirst().failpoint().call()).isBetween(1, 2);
          assertThat(failpoints(run).getFirst().failpoint().isOptional()).isTrue();
        });
    assertThat(runs.stream().flatMap(run -> failpoints(run).stream()))
        .map(text -> text.failpoint().action())
        .containsOnly(Action.CRASH, Action.STALL);
  }

  @Test
  void onlyASiteThatWasHitIsFollowedUp() {
    coverage.add(run(1, Verdict.valid(), Map.of(LOG, 500L, DEFRAG, 2L), DEFRAG));

    assertThat(followedUp(GivenOptions.NONE))
        .isNotEmpty()
        .allMatch(each -> each.toString().contains(DEFRAG));
    assertThat(followedUp(GivenOptions.NONE.with(FaultSettings.FAULTS, "member"))).isEmpty();
    assertThat(followedUp(GivenOptions.NONE.with(ClusterSettings.NODES, "1"))).isEmpty();
  }

  private List<FailpointText> followedUp(GivenOptions common) {
    return LongStream.range(0, 100)
        .mapToObj(number -> SEARCH.aim(new Seed(number), coverage, common).orElseThrow())
        .flatMap(options -> options.value(FaultSettings.FAILPOINT).stream())
        .filter(each -> each.followUp().isPresent())
        .toList();
  }

  @Test
  void anExpensiveRunIsRepeatedLessOften() {
    coverage.add(run(1, Verdict.valid(), Map.of(DEFRAG, 2L)));
    coverage.add(run(2, Verdict.valid(), Map.of("rename:db:save@cccccc", 2L, LOG, 18_000L)));

    assertThat(aimed(SEARCH, coverage))
        .filteredOn(run -> "200".equals(run.get(LoadSettings.RATE)))
        .hasSizeBetween(20, 80);
  }

  @Test
  void aFrequentSiteWithoutAHitIsNotStarvedByRareOnes() {
    Map<String, Long> calls = new TreeMap<>();
    LongStream.range(0, 9).forEach(i -> calls.put("rename:db:save@00000" + i, 1L));
    String[] rare = calls.keySet().toArray(String[]::new);
    calls.put(LOG, 1_000_000L);
    coverage.add(run(1, Verdict.valid(), calls, rare));
    coverage.add(run(2, Verdict.valid(), Map.of(LOG, 1_000_000L)));

    assertThat(aimed(SEARCH, coverage))
        .isNotEmpty()
        .allSatisfy(run -> assertThat(run.get(FaultSettings.FAILPOINT)).contains(LOG));
  }

  @Test
  void aFailpointThatWasNotAimedAtASiteIsAHitButNoAttempt() {
    coverage.add(run(1, Verdict.valid(), Map.of(DEFRAG, 2L), DEFRAG));
    HuntedRun aimed = run(2, Verdict.valid(), Map.of(LOG, 2L), LOG);
    aimed.generatedOptions().put(FaultSettings.FAILPOINT, "crash after " + LOG + " call 2");
    coverage.add(aimed);

    assertThat(coverage.notHit()).isEmpty();
    assertThat(coverage.sites().values()).map(SiteCoverage.Site::attempts).containsExactly(1L, 0L);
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
    for (int number = 1; number <= 200; number++) {
      String suffix =
          random
              .ints(length, 0, alphabet.length())
              .mapToObj(index -> alphabet.substring(index, index + 1))
              .collect(Collectors.joining());
      String kind = CallSite.fileKind(Path.of(template.formatted(suffix)));
      coverage.add(run(number, Verdict.valid(), Map.of("fsync:" + kind + ":save@cccccc", 1L)));
    }

    assertThat(coverage.notHit()).hasSize(sites);
    assertThat(coverage.reachedCount()).isEqualTo(sites);
  }

  @Test
  void aFileNameIsNotRandomIfItRecursOrHasItsOwnStackOrCall() {
    Map<String, Long> common = Map.of(LOG, 5L, "fsync:current.wal:run/save@aaaaaa", 1L);
    LongStream.rangeClosed(1, 3)
        .forEach(number -> coverage.add(run(number, Verdict.valid(), common)));
    coverage.add(
        run(
            4,
            Verdict.valid(),
            Map.of(
                "fsync:broken.wal:repair@cccccc", 1L,
                "unlink:broken.wal:run/save@aaaaaa", 1L,
                "fsync:snapshot.dat:run/save@aaaaaa", 1L)));

    assertThat(coverage.reachedCount()).isEqualTo(5);
  }

  @Test
  void aPowerLossIsPreferredAtARename() {
    coverage.add(run(1, Verdict.valid(), Map.of(DEFRAG, 2L)));

    var runs =
        aimed(
            new SiteSearch(List.of(Action.CRASH, Action.POWER_LOSS), List.of(), List.of()),
            coverage);

    assertThat(runs)
        .filteredOn(run -> failpoints(run).getFirst().failpoint().action() == Action.POWER_LOSS)
        .hasSizeBetween(runs.size() * 7 / 10, runs.size() * 9 / 10);
  }

  @Test
  void aRunWithAFindingIsTheExampleOnlyIfThereIsNoOther() {
    coverage.add(run(1, Verdict.valid(), Map.of(LOG, 5L)));
    coverage.add(run(2, Verdict.invalid(), Map.of(LOG, 5L, DEFRAG, 1L)));

    assertThat(coverage.sites().values()).map(SiteCoverage.Site::example).containsExactly(1L, 2L);
  }

  @Test
  void nothingIsAimedIfTheUserChoseTheFaults() {
    coverage.add(run(1, Verdict.valid(), Map.of(LOG, 5L)));

    assertThat(aimed(SiteSearch.of(SearchSpace.of(GivenOptions.NONE)), coverage)).isNotEmpty();
    GivenOptions given = GivenOptions.NONE.with(FaultSettings.FAULTS, "partition");
    assertThat(aimed(SiteSearch.of(SearchSpace.of(given)), coverage)).isEmpty();
  }

  @Test
  void aResumedHuntContinuesWithTheSameSites(@TempDir Path directory) throws IOException {
    coverage.add(run(1, Verdict.valid(), Map.of(LOG, 500L, DEFRAG, 2L)));
    assertThat(coverage.notHit()).containsExactly(DEFRAG, LOG);
    coverage.add(run(2, Verdict.valid(), Map.of(DEFRAG, 2L), DEFRAG));
    new HuntFile(
            new Seed(1),
            Optional.empty(),
            new LinkedHashMap<>(),
            List.of(),
            Shard.UNSHARDED,
            record,
            new Corpus())
        .write(directory);

    SiteCoverage read = HuntFile.read(directory).record().callSites();

    assertThat(read.reachedCount()).isEqualTo(2);
    assertThat(read.notHit()).containsExactly(LOG);
    assertThat(aimed(SEARCH, read)).isEqualTo(aimed(SEARCH, coverage));
  }
}
