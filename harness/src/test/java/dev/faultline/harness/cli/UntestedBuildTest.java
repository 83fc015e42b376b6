package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.campaign.CampaignFile;
import dev.faultline.harness.campaign.CampaignPlan;
import dev.faultline.harness.campaign.CampaignTime;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.LockFile;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command exits with 0 only if it has tested the build and the faults that were asked for. */
@Tag("nightly")
class UntestedBuildTest {

  private static final String SMALL =
      "cluster: simulated\nnodes: 3\nrate: 50\nduration: 2s\nfaults: none\n";
  private static final String HUNT =
      "hunt --seed=1 --nodes=3 --workload=register --rate=50 --duration=2s --runs=1 ";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "run --cluster=simulated --program=/bin/true, cannot run another build",
    "run --cluster=docker --program=/bin/true, name the build with --image",
    "run --image=store:2, name the build with --program",
    "run --cluster=existing --endpoints=127.0.0.1:1 --program=/bin/true, already running",
    "hunt --program=/bin/true, cannot run another build",
    "hunt --image=store:2, or --system raft-server",
    "'compare --systems=raft,paxos --cluster=simulated --program=/bin/true', cannot run another build",
    "campaign nightly --cluster=simulated --program=/bin/true, cannot run another build"
  })
  void aBuildThatWouldNotRunIsRefused(String command, String message) {
    Ran ran = start(command);

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).containsIgnoringWhitespaces(message);
  }

  @ParameterizedTest
  @CsvSource({
    "run --hosts=a, requires --cluster ssh",
    "run --endpoints=127.0.0.1:1, requires --cluster existing",
    "run --with=leader-churn, requires --cluster simulated",
    "run --upgrade-rollback=full, requires --upgrade-to",
    "run --cluster=existing --endpoints=127.0.0.1:1 --nodes=3, is one node",
    "hunt --upgrade-rollback=full, requires --upgrade-to",
    "'compare --systems=raft,paxos --hosts=a', requires --cluster ssh",
    "'compare --systems=a=etcd@/bin/true,b=etcd@/bin/false --program=/bin/sh', has its own",
    "campaign nightly --hosts=a, requires --cluster ssh"
  })
  void anOptionThatNoRunWouldTestIsRefused(String command, String message) {
    Ran ran = start(command);

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).containsIgnoringWhitespaces("would have no effect", message);
  }

  @Test
  void aHuntRefusesAFileKeyThatItWouldNotTest() throws IOException {
    Path file = Files.writeString(directory.resolve("s.yaml"), SMALL + "upgrade-rollback: full");
    assertThat(start(HUNT + "--file=" + file).status()).isEqualTo(254);

    Files.writeString(file, SMALL + "hosts: a");
    assertThat(start(HUNT + "--file=" + file).status()).isZero();
  }

  @Test
  void theDefaultsOfASystemFileAreChecked() throws IOException {
    Path system =
        Files.writeString(
            directory.resolve("db.yaml"),
            "{name: db, program: 'false', peers: direct, run: {with: lost-renames}}");

    assertThat(start("run --system=" + system).err())
        .containsIgnoringWhitespaces("'with' would have no effect");
  }

  @Test
  void aTestCommandThatIsNotExecutableIsRefused() throws IOException {
    Path commands = Files.createDirectory(directory.resolve("commands"));
    Files.createSymbolicLink(commands.resolve("anytime_pass"), Path.of("/bin/true"));
    Files.createFile(commands.resolve("finally_check.sh"));

    Ran ran = start("run --nodes=1 --duration=1s --faults=none --commands=" + commands);

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("finally_check.sh", "chmod");
  }

  @Test
  void fileKeysAreCheckedLikeOptions() throws IOException {
    assertThat(campaign(SMALL + "hosts: a", "").err())
        .containsIgnoringWhitespaces("small.yaml:6", "would have no effect");

    Ran overridden =
        campaign(SMALL + "hosts: a\ntxn-length: 2\nwith: thread-stalls", "--cluster=simulated");

    assertThat(overridden.status()).isZero();
    assertThat(overridden.err())
        .containsIgnoringWhitespaces(
            "'hosts' is ignored", "'txn-length' is ignored", "does not have thread-stalls");
    assertThat(last().campaign().outcomes().getFirst().reproduceCommand())
        .doesNotContain("--hosts");
  }

  @Test
  void aFaultThatDoesNotFitIntoTheRunForbidsValid() {
    Ran ran = start("run --cluster=simulated --seed=1 --nodes=3 --duration=100ms --faults=kill");

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.out()).contains("--duration is too short for these faults: kill");
  }

  @Test
  void faultsWaitForTheFirstWrite() {
    Ran ran =
        start("run --cluster=simulated --duration=10s --workload=set --seed=0x52c32c5636a8065c");

    assertThat(ran.status()).as(ran.out()).isZero();
  }

  @Test
  void aComparisonReplacesInconclusiveRounds() throws IOException {
    Ran ran =
        start(
            "compare --systems=raft,paxos --cluster=simulated --runs=1 --requests=0 --rate=50 --duration=1s --seed=1 --plan="
                + lateFault());

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.out()).containsIgnoringWhitespaces("3 inconclusive rounds got another seed");
  }

  @Test
  void aReleaseCampaignCountsOnlyEntriesThatRunTheProgram() throws IOException {
    CampaignPlan.PlannedRuns plan =
        CampaignPlan.of(
            CampaignFile.read("release").withSeeds(1),
            Map.of(ClusterSettings.PROGRAM, directory.toString()),
            new Seed(1));

    assertThat(plan.cells()).extracting(CampaignCell::cluster).containsOnly("process");
    assertThat(plan.skipped().toString()).contains("containers.", "simulated.");
  }

  @Test
  void anOptionalEntryThatCannotRunIsNamedInTheResult() throws IOException {
    Path system =
        Files.writeString(
            directory.resolve("db.yaml"),
            "name: db\nprogram: sh\narguments: []\npeers: direct\nports: {client: 80}\n");
    String matrix = "matrix: [{name: plain}, {name: extra, cluster: docker, optional: true, %s}]";
    String withoutImage = SMALL + matrix.formatted("system: " + system);
    assertThat(campaign(withoutImage.replace("true", "false"), "").status()).isEqualTo(254);
    assertThat(campaign(withoutImage, "--image=db:2").err())
        .containsIgnoringWhitespaces("needs 'image'");
    assertThat(campaign(SMALL + matrix.formatted("faults: 'disk:typo'"), "").status())
        .isEqualTo(254);

    Ran ran = campaign(withoutImage, "");

    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).containsPattern("skipped +configuration extra");
    assertThat(last().directory().summaryMarkdown())
        .content()
        .containsIgnoringWhitespaces("skipped configuration extra");
  }

  @Test
  void anOptionalSimulationWhoseProgramIsMissingDoesNotKeepTheOthersFromRunning()
      throws IOException {
    Path system =
        Files.writeString(
            directory.resolve("db.yaml"),
            "name: db\nprogram: not-installed\narguments: []\npeers: direct\nports: {client: 80}\n");

    Ran ran =
        campaign(
            SMALL
                + "matrix: [{name: plain}, {name: extra, optional: true, system: "
                + system
                + "}]",
            "");

    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).containsPattern("skipped +configuration extra");
  }

  @Test
  void aConfigurationThatNeverRanForbidsValid() throws IOException {
    Ran ran = campaign(SMALL + "matrix: {workload: [register, set]}", "--time-limit=1ms");

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).containsIgnoringWhitespaces("more than the time limit");
    assertThat(ran.out()).startsWith("UNKNOWN").contains("1 configuration never ran");
    assertThat(campaign(SMALL + "seeds: 2", "--time-limit=1ms").status()).isZero();
  }

  @Test
  void theFirstRoundIsShortenedEnoughToFit() throws IOException {
    List<CampaignCell> cells =
        CampaignPlan.of(CampaignFile.read("release").withSeeds(1), Map.of(), new Seed(1)).cells();
    Duration limit = Duration.ofMinutes(40);

    assertThat(CampaignTime.estimateFirstRound(CampaignTime.shortenToFit(cells, limit)))
        .isBetween(limit.dividedBy(2), limit);
    assertThat(cells.subList(0, 3)).extracting(CampaignCell::cluster).doesNotHaveDuplicates();
  }

  @Test
  void inconclusiveRunsAreReplacedABoundedNumberOfTimes() throws IOException {
    Ran ran = campaign(SMALL, "--plan=" + lateFault());

    assertThat(ran.status()).as(ran.err()).isEqualTo(2);
    assertThat(ran.out()).contains("3 inconclusive runs got another seed");
    assertThat(last().campaign().cells().getFirst().attempts()).hasSize(4);

    campaign(SMALL + "seeds: [5]", "--plan=" + lateFault());
    assertThat(last().campaign().cells().getFirst().attempts()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "--label=B, another label",
    "--rate=60, other configurations or options",
    "--duration=3s, other configurations or options",
    "--deviation=leader-local-read, other configurations or options"
  })
  void aCampaignIsNotResumedWithOtherOptions(String option, String reason) throws IOException {
    campaign(SMALL, "--label=A");
    StoredCampaign first = interrupted();

    assertThat(campaign(SMALL, "--resume " + option).err()).containsIgnoringWhitespaces(reason);
    assertThat(last().directory()).isNotEqualTo(first.directory());
  }

  @Test
  void aSeriesIsResumedOnlyWithTheSameBuild() throws IOException {
    String plugin = "--plugin=" + jar("one");
    campaign(SMALL, plugin);
    StoredCampaign first = interrupted();
    start(HUNT + "--faults=none " + plugin);
    campaign(SMALL, "--resume " + plugin);
    assertThat(last().directory()).isEqualTo(first.directory());
    assertThat(start("hunt --resume --runs=2").err()).doesNotContain("has changed");

    interrupted();
    jar("two");

    assertThat(campaign(SMALL, "--resume " + plugin).err()).contains("another build");
    Ran hunt = start("hunt --resume --runs=1");
    assertThat(hunt.err()).contains("has changed");
    assertThat(hunt.out()).contains("no violation found in 1 run");
  }

  @Test
  void aDamagedEarlierCampaignIsIgnoredWithANote() throws IOException {
    campaign(SMALL, "");
    Files.writeString(last().directory().json(), "{\"version\": 1, \"na");

    Ran ran = campaign(SMALL, "--resume --keep=1");

    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.err()).contains("ignoring an earlier campaign");
  }

  @Test
  void aHuntWhoseFaultNeverHappensIsUnknown() throws IOException {
    Ran ran = start(HUNT + "--plan=" + lateFault());

    assertThat(ran.status()).as(ran.out() + ran.err()).isEqualTo(2);
    assertThat(ran.out())
        .contains("11 runs did not count; in the first, ", "UNKNOWN  no run was conclusive");
  }

  @Test
  void aLoneNodeIsNotAskedToRemoveItself() {
    Ran ran =
        start(
            "run --cluster=simulated --nodes=1 --workload=set --keys=1 --concurrency=2 --rate=30 --duration=500ms"
                + " --faults=none --heartbeat=20ms --election=200ms --seed=0x146c66635ea87a41"
                + " --with=idle-clients,concurrent-reconfiguration");

    assertThat(ran.status()).as(ran.out()).isZero();
  }

  @Test
  void twoHuntsCannotShareADirectory() throws IOException {
    try (var _ = LockFile.tryLock(directory.resolve(".hunt.lock")).orElseThrow()) {
      Ran ran = start(HUNT);

      assertThat(ran.status()).isEqualTo(4);
      assertThat(ran.err()).contains("another hunt is running");
    }
  }

  /** Writes a plan whose only fault is due after the run has ended. */
  private Path lateFault() throws IOException {
    FaultStep step =
        new FaultStep(
            "f1",
            new Trigger.At(Duration.ofHours(1)),
            Duration.ofSeconds(1),
            new Fault(StandardFault.KILL, Target.ALL, List.of()));
    return Files.writeString(
        directory.resolve("plan.json"), new PlanJson().write(new FaultPlan(List.of(step))));
  }

  private Path jar(String entry) throws IOException {
    Path jar = directory.resolve("plugin.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry(entry));
    }
    return jar;
  }

  /** Marks the last campaign as unfinished. */
  private StoredCampaign interrupted() throws IOException {
    StoredCampaign last = last();
    last.campaign().endedAt(null).write(last.directory().json());
    return last;
  }

  private StoredCampaign last() throws IOException {
    return CampaignDirectory.readAll(directory).getLast();
  }

  private Ran campaign(String text, String options) throws IOException {
    return start(
        "campaign "
            + Files.writeString(directory.resolve("small.yaml"), text)
            + " --seed=1 "
            + options);
  }

  private Ran start(String command) {
    return run((command + " --out=" + directory).split(" +", -1));
  }
}
