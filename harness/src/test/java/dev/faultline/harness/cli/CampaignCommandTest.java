package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.campaign.CampaignFile;
import dev.faultline.harness.campaign.CampaignPlan;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.campaign.SkippedConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CampaignCommandTest {

  private static final String SMALL =
      """
      name: small
      cluster: simulated
      seed: 7
      seeds: 2
      duration: 1500ms
      rate: 50
      nodes: 3
      matrix:
        workload: [register, append]
        faults: [none, [kill, pause]]
      """;

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void writeCampaign() throws IOException {
    file = directory.resolve("small.yaml");
    Files.writeString(file, SMALL);
  }

  @Tag("nightly")
  @Test
  void theMergeOfEightPartsEqualsTheCampaignInOnePiece() throws IOException {
    StoredCampaign whole = campaign("whole");
    List<String> merge = new ArrayList<>(List.of("campaign", "merge"));
    for (int index = 0; index < 8; index++) {
      campaign("part" + index, "--shard-index", index + "/8");
      merge.add(directory.resolve("part" + index).toString());
    }
    merge.addAll(List.of("--out", directory.resolve("merged").toString()));
    run(merge.toArray(String[]::new));
    StoredCampaign merged = CampaignDirectory.open(directory.resolve("merged"));

    assertThat(merged.campaign().cells()).hasSize(8).allMatch(cell -> cell.outcome() != null);
    for (int i = 0; i < 8; i++) {
      CampaignCell one = whole.campaign().cells().get(i);
      CampaignCell other = merged.campaign().cells().get(i);
      assertThat(other.seed()).isEqualTo(one.seed());
      assertThat(other.options()).isEqualTo(one.options());
      assertThat(outcome(other).headline()).isEqualTo(outcome(one).headline());
      assertThat(outcome(other).operations()).isEqualTo(outcome(one).operations());
      assertThat(history(merged, other)).hasSameTextualContentAs(history(whole, one));
    }
    assertThat(merged.campaign().exitCode()).isEqualTo(whole.campaign().exitCode());
    assertThat(merged.campaign().shard().unsharded()).isTrue();
  }

  @Tag("nightly")
  @Test
  void runsThatAreMadeSideBySideAreTheSame() throws IOException {
    StoredCampaign oneByOne = campaign("one", "--runs", "1");
    StoredCampaign atOnce = campaign("several", "--runs", "1", "--threads", "3");

    assertThat(atOnce.campaign().cells()).hasSize(4).allMatch(cell -> cell.outcome() != null);
    for (int i = 0; i < 4; i++) {
      assertThat(history(atOnce, atOnce.campaign().cells().get(i)))
          .hasSameTextualContentAs(history(oneByOne, oneByOne.campaign().cells().get(i)));
    }
    assertThat(refused(SMALL, "--runs", "0")).contains("between 1 and 100000");
    assertThat(refused(SMALL, "--threads", "0")).contains("--threads must be at least 1");
  }

  @Test
  void onlyUpgradeEntriesAreUpgradedAndTheOthersRunTheNewVersion() throws IOException {
    Files.writeString(
        file,
        """
        name: release
        system: etcd
        seeds: 1
        matrix:
          - {name: plain, faults: none}
          - {name: upgrade, upgrade-rollback: [mixed]}
        """);
    CampaignFile campaign = CampaignFile.read(file.toString());
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    options.put(ClusterSettings.PROGRAM, "/bin/false");

    CampaignPlan.PlannedRuns without = CampaignPlan.of(campaign, options, new Seed(1));
    assertThat(without.cells()).hasSize(1);
    assertThat(without.skipped())
        .singleElement()
        .asString()
        .contains("upgrade.mixed", "--upgrade-to");

    options.put(UpgradeSettings.UPGRADE_TO, "/bin/true");
    List<CampaignCell> cells = CampaignPlan.of(campaign, options, new Seed(1)).cells();
    assertThat(cells).hasSize(2);
    assertThat(cells.get(1).options())
        .containsEntry("program", "/bin/true")
        .doesNotContainKey("upgrade-to");
    assertThat(cells.getFirst().options())
        .containsEntry("program", "/bin/false")
        .containsEntry("upgrade-to", "/bin/true");
  }

  @Test
  @Tag("nightly")
  void aMissingShardIsReportedAndFails() throws IOException {
    campaign("part1", "--shard", "1/2");
    Ran merge =
        run(
            "campaign",
            "merge",
            directory.resolve("part1").toString(),
            "--out",
            directory.resolve("merged").toString());
    assertThat(merge.status()).isNotZero();
    assertThat(merge.err()).contains("missing shards: [2/2]");
  }

  @Tag("nightly")
  @Test
  void aKilledCampaignGoesOnWithWhatItHasNotFinished() throws IOException {
    StoredCampaign first = campaign("out");
    Campaign whole = first.campaign();
    List<CampaignCell> cells = new ArrayList<>(whole.cells());
    CampaignCell lost = cells.get(3);
    cells.set(3, lost.with(lost.options(), lost.expectedNanos()));
    new Campaign(
            whole.version(),
            whole.name(),
            whole.seed(),
            whole.faultlineVersion(),
            whole.label(),
            whole.started(),
            null,
            whole.budgetNanos(),
            whole.shard(),
            cells,
            whole.accepted(),
            whole.skipped(),
            whole.inputs(),
            List.of())
        .write(first.directory().json());

    StoredCampaign resumed = campaign("out", "--resume");

    assertThat(resumed.directory()).isEqualTo(first.directory());
    assertThat(resumed.campaign().ended()).isNotNull();
    for (int i = 0; i < 8; i++) {
      RunOutcome before = outcome(whole.cells().get(i));
      RunOutcome after = outcome(resumed.campaign().cells().get(i));
      assertThat(after.headline()).isEqualTo(before.headline());
      assertThat(after.started().equals(before.started())).isEqualTo(i != 3);
    }
  }

  @Test
  void invalidCampaignsAreRefusedBeforeAnyRun() throws IOException {
    assertThat(refused(SMALL.replace("workload:", "worklaod:")))
        .contains("small.yaml:9:3: unknown key 'worklaod'")
        .contains("workload");
    assertThat(refused(SMALL.replace("[kill, pause]", "frost"))).contains("small.yaml:10:");
    assertThat(refused(SMALL.replace("seeds: 2", "seeds: many"))).contains("small.yaml:4:8");
    assertThat(refused(SMALL.replace("simulated", "simulated\nsystem: etcd\nprogram: /none")))
        .contains("etcd cannot be simulated");
    assertThat(refused("# to be written\n")).contains("small.yaml: the file is empty");
    assertThat(refused(SMALL, "--workload", "wr")).contains("matrix sets it");
    assertThat(refused(SMALL, "--shard", "0/4")).contains("--shard-index 0/4");
    assertThat(directory.resolve("refused")).doesNotExist();
    Ran unknown = run("campaign", "nightyl");
    assertThat(unknown.status()).isEqualTo(254);
    assertThat(unknown.err()).contains("nightly");
  }

  @Test
  @Tag("nightly")
  void aKnownBugIsSwitchedOnWhereItIsKnownAndTheOtherPlacesAreNamed() throws IOException {
    Files.writeString(
        file,
        """
        name: vor der Übergabe
        cluster: simulated
        duration: 5s
        matrix:
          system: [raft, paxos]
        """);

    Ran ran = start("known", "--deviation", "leader-local-read");

    assertThat(ran.err())
        .contains("skipped configuration paxos: the system does not have this deviation");
    Campaign campaign = CampaignDirectory.open(directory.resolve("known")).campaign();
    assertThat(campaign.name()).isEqualTo("vor der Übergabe");
    assertThat(campaign.cells())
        .extracting(CampaignCell::describeSystem)
        .containsExactly("raft with leader-local-read");
    assertThat(refused(Files.readString(file), "--deviation", "no-such-bug"))
        .contains("no system in this campaign has the deviation 'no-such-bug'");
  }

  @Tag("nightly")
  @Test
  void anAcceptedFindingDoesNotFailTheCampaignAnyMore() throws IOException {
    Files.writeString(
        file,
        """
        cluster: simulated
        seeds: [0x2d69baff8a3b3291, 0x10395590471cb130]
        nodes: 3
        workload: register
        faults: none
        duration: 10s
        deviation: leader-local-read
        """);
    Path accepted = directory.resolve("accepted.yaml");
    Ran first = start("first");
    assertThat(first.status()).as(first.err()).isEqualTo(1);
    assertThat(first.out()).containsIgnoringWhitespaces(accepted.getFileName().toString());
    List<String> lines = first.out().lines().filter(line -> line.matches("F-.*")).toList();

    Files.write(accepted, lines);
    assertThat(refused(Files.readString(file)))
        .contains(
            "accepted.yaml:1:1: give a reason for accepting " + lines.getFirst().substring(0, 10));
    Files.write(
        accepted, lines.stream().map(line -> line.replace(": #", ": a known bug #")).toList());
    Ran second = start("second");
    assertThat(second.status()).as(second.err()).isZero();
    assertThat(second.out()).contains("accepted finding");

    Files.writeString(accepted, "G-1: no finding");
    assertThat(refused(Files.readString(file)))
        .contains("accepted.yaml:1:1: 'G-1' is not a finding identifier");
  }

  @Tag("nightly")
  @Test
  void oldRunsAreDeletedExceptForThoseThatFindingsNeed() throws IOException {
    String system =
        """
        cluster: simulated
        nodes: 3
        workload: register
        faults: none
        duration: 10s
        deviation: leader-local-read
        """;
    Files.writeString(file, system + "seeds: [0x2d69baff8a3b3291, 0x10395590471cb130]\n");
    assertThat(start("nights").status()).isEqualTo(1);
    // Which of the two shows the bug may change with the server.
    Campaign both = CampaignDirectory.open(directory.resolve("nights")).campaign();
    CampaignCell sound =
        both.cells().stream().filter(cell -> outcome(cell).passed()).findFirst().orElseThrow();
    Files.writeString(file, system + "seeds: [" + sound.seed() + "]\n");

    assertThat(start("nights", "--keep", "2").err()).doesNotContain("deleted");
    Path runs =
        CampaignDirectory.readAll(directory.resolve("nights")).getFirst().directory().runs();
    Path killed = Files.createDirectory(runs.resolve("2026-11-23T15-45-20Z-killed"));
    Files.createFile(killed.resolve("scenario.yaml"));
    Path anotherThing = Files.createDirectory(runs.resolve("notes"));
    Ran third = start("nights", "--keep", "1");

    assertThat(third.status()).as("the finding is retested").isOne();
    assertThat(third.err()).containsPattern("deleted \\d runs of earlier campaigns");
    assertThat(killed).doesNotExist();
    assertThat(anotherThing).exists();
    List<StoredCampaign> nights = CampaignDirectory.readAll(directory.resolve("nights"));
    assertThat(nights).hasSize(3);
    StoredCampaign first = nights.getFirst();
    assertThat(first.campaign().cells())
        .allSatisfy(cell ->
            assertThat(Files.exists(history(first, cell))).isEqualTo(outcome(cell).failed()));
    assertThat(history(nights.get(1), nights.get(1).campaign().cells().getFirst())).doesNotExist();
    assertThat(history(nights.get(2), nights.get(2).campaign().cells().getFirst())).exists();
    assertThat(start("nights", "--keep", "0").err()).contains("--keep must be at least 1");
  }

  @Tag("nightly")
  @Test
  void runsAreDeletedUntilAllCampaignsFitIntoTheirRoom() throws IOException {
    Files.writeString(
        file, SMALL.replace("seeds: 2", "seeds: 1").replace("[register, append]", "register"));
    campaign("nights");
    Path first =
        CampaignDirectory.readAll(directory.resolve("nights")).getFirst().directory().path();
    long size = FileTree.sizeBytes(first);
    // Room for three, but for a little.
    String most = (3 * size - size / 10) / 1024 + "k";

    assertThat(start("nights", "--keep-size", most).err()).doesNotContain("deleted");
    Ran third = start("nights", "--keep-size", most);

    assertThat(third.err()).contains("deleted 1 run of earlier campaigns").doesNotContain("still");
    assertThat(first.resolve("campaign.json")).exists();
    assertThat(first.resolve("runs"))
        .isDirectoryNotContaining("glob:**none-1")
        .isDirectoryContaining("glob:**kill-pause-1");
    assertThat(start("nights", "--keep-size", "1k").err())
        .contains("deleted 5 runs", "still use", "more than --keep-size 1k");
    assertThat(start("nights", "--keep-size", "5").err()).contains("--keep-size: '5' is 5 bytes");
  }

  @Tag("nightly")
  @Test
  void aHuntAddsItsFindingsToTheCampaignAlsoFromAShard() throws IOException {
    Files.writeString(
        file,
        """
        {cluster: simulated, seed: 1, nodes: 3, workload: register, rate: 200, faults: none, duration: 2s,
         matrix: [{name: correct}, {hunt: 10s, duration: 2s, deviation: follower-local-read}]}
        """);
    start("a", "--shard=1/2");
    start("b", "--shard=2/2");

    Ran merged =
        run("campaign", "merge", directory + "/a", directory + "/b", "--out=" + directory + "/all");

    assertThat(merged.status()).as(merged.err()).isOne();
    assertThat(merged.out()).contains("Lost or stale data", "/runs/hunt-1/");
    assertThat(directory.resolve("all/latest/campaign.html"))
        .content()
        .contains("runs/hunt-1/hunt.html", "Coverage over time");
    assertThat(directory.resolve("all/series-state/campaign-small.json"))
        .content()
        .contains("atMillis");
  }

  /** An upgrade entry stands for any part that cannot run: it is skipped without --upgrade-to. */
  private static final String SKIPPABLE =
      """
      {name: small, cluster: simulated, seeds: 1, nodes: 3, faults: none, duration: 2s,
       matrix: [{name: plain}%s]}
      """;

  private static final String RUNS = ", {name: part}";
  private static final String CANNOT_RUN = ", {name: part, upgrade-rollback: none}";

  /** A letter is a night on which the part runs, is skipped, or is absent from the file. */
  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"ssrssrs, 0002202", "rsaa, 0200"})
  void aPartThatRanBeforeKeepsLaterNightsUnknown(String nights, String codes) throws IOException {
    for (int i = 0; i < nights.length(); i++) {
      char night = nights.charAt(i);
      Files.writeString(
          file, SKIPPABLE.formatted(night == 'r' ? RUNS : night == 's' ? CANNOT_RUN : ""));

      Ran ran = start("out");

      assertThat(ran.status()).as(ran.out() + ran.err()).isEqualTo(codes.charAt(i) - '0');
      String xml = Files.readString(directory.resolve("out/latest/junit.xml"));
      assertThat(xml)
          .contains(
              "errors=\"%d\" skipped=\"%d\"".formatted(ran.status() / 2, night == 's' ? 1 : 0));
      if (night == 's') {
        assertThat(ran.out().replaceAll("\\s+", " ")).contains("; skipped part");
        assertThat(xml).containsPattern("<skipped [^>]*>an upgrade test needs --upgrade-to");
      }
      // Either the state or the earlier campaigns suffice.
      FileTree.delete(
          nights.startsWith("r")
              ? directory.resolve("out/series-state")
              : directory.resolve("out/latest").toRealPath());
    }
  }

  @Tag("nightly")
  @Test
  void aMergeNamesWhatOnlyOneShardSkipped() throws IOException {
    Files.writeString(file, SKIPPABLE.formatted(RUNS));
    start("a", "--shard=1/2");
    Files.writeString(file, SKIPPABLE.formatted(CANNOT_RUN));
    start("b", "--shard=2/2");

    Ran merged =
        run("campaign", "merge", directory + "/b", directory + "/a", "--out=" + directory + "/all");

    assertThat(merged.status()).as(merged.err()).isEqualTo(2);
    assertThat(merged.out().replaceAll("\\s+", " ")).contains("; skipped part");
    assertThat(directory.resolve("all/latest/junit.xml")).content().contains("needs --upgrade-to");
  }

  @Tag("nightly")
  @Test
  void whatAnEarlierReleaseSkippedIsStillRead() throws IOException {
    Files.writeString(file, SKIPPABLE.formatted(CANNOT_RUN));
    Path json = campaign("out").directory().json();
    Files.writeString(
        json,
        Files.readString(json)
            .replaceFirst(
                "(?s)\"skipped\" : \\[.*?]", "\"skipped\": [\"configuration old: a: b\"]"));

    assertThat(Campaign.read(json).skipped())
        .containsExactly(new SkippedConfiguration("old", "a: b", false));
  }

  @Test
  void aHuntOfOneNodeChoosesItsOwnFaults() throws IOException {
    Files.writeString(file, "{nodes: 1, duration: 1m, every: 2s, seeds: 3, matrix: {hunt: 1m}}");

    assertThat(CampaignPlan.of(CampaignFile.read(file.toString()), Map.of(), new Seed(1)).cells())
        .singleElement()
        .satisfies(cell ->
            assertThat(cell.options()).containsOnlyKeys("nodes", "every", "cluster", "hunt"));
  }

  private String refused(String text, String... options) throws IOException {
    Files.writeString(file, text);
    Ran ran = start("refused", options);
    assertThat(ran.status()).as(ran.err()).isEqualTo(254);
    return ran.err();
  }

  private StoredCampaign campaign(String out, String... options) throws IOException {
    Ran ran = start(out, options);
    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    return CampaignDirectory.open(directory.resolve(out));
  }

  private Ran start(String out, String... options) {
    List<String> words = new ArrayList<>(List.of("campaign", file.toString()));
    words.addAll(List.of("--out", directory.resolve(out).toString()));
    words.addAll(Arrays.asList(options));
    return run(words.toArray(String[]::new));
  }

  private static RunOutcome outcome(CampaignCell cell) {
    return Objects.requireNonNull(cell.outcome());
  }

  private static Path history(StoredCampaign kept, CampaignCell cell) {
    return kept.directory()
        .path()
        .resolve(Objects.requireNonNull(outcome(cell).directory()))
        .resolve("history.ndjson");
  }
}
