package dev.faultline.results.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.FindingKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file {@code campaign.json}, which later releases have to read. */
class CampaignFileFormatTest {

  private static final String FIRST_RELEASE =
      """
      {
        "version" : 1,
        "name" : "nightly",
        "seed" : "0x000000000000002a",
        "faultline" : "0.1.0",
        "label" : null,
        "started" : "2026-11-20T02:00:00Z",
        "ended" : "2026-11-20T02:10:00Z",
        "budgetNanos" : 14400000000000,
        "shard" : { "number" : 3, "of" : 8 },
        "cells" : [ {
          "place" : "register.partition",
          "repetition" : 1,
          "seed" : "0x0000000000000007",
          "options" : { "workload" : "register", "faults" : "partition" },
          "system" : "raft",
          "deviation" : "forget-vote",
          "cluster" : "process",
          "nodes" : 5,
          "workload" : "register",
          "faults" : [ "partition" ],
          "expectedNanos" : 135000000000,
          "outcome" : {
            "verdict" : "INVALID",
            "exitCode" : 1,
            "sentence" : "k1: process 3 read 5 at 1 s, which nobody wrote (linearizable)",
            "kinds" : [ { "checker" : "linearizable", "violation" : "process # read # at #, which nobody wrote" } ],
            "systemVersion" : "3.5.16",
            "started" : "2026-11-20T02:00:01Z",
            "durationNanos" : 140000000000,
            "operations" : { "ok" : 4000, "fail" : 30, "info" : 7 },
            "recoveryNanos" : 250000000,
            "directory" : "runs/2026-11-20T02-00-01Z-register.partition-1",
            "again" : "./faultline run --faults partition --seed 0x0000000000000007",
            "screen" : "INVALID  k1: process 3 read 5 at 1 s"
          }
        }, {
          "place" : "register.kill",
          "repetition" : 1,
          "seed" : "0x0000000000000008",
          "options" : { "faults" : "kill" },
          "system" : "raft",
          "deviation" : null,
          "cluster" : "simulated",
          "nodes" : 3,
          "workload" : "register",
          "faults" : [ "kill" ],
          "expectedNanos" : 4000000000,
          "outcome" : null
        } ]
      }
      """;

  @TempDir Path directory;

  @Test
  void theFirstReleasesFileIsRead() throws IOException {
    Path file = directory.resolve("campaign.json");
    Files.writeString(file, FIRST_RELEASE);
    Campaign campaign = Campaign.read(file);

    assertThat(campaign.shard()).isEqualTo(new Shard(3, 8));
    assertThat(campaign.exitCode().status()).isEqualTo(1);
    assertThat(campaign.cells())
        .extracting(CampaignCell::name)
        .containsExactly("register.partition-1", "register.kill-1");
    assertThat(campaign.outcomes().getFirst().kinds().getFirst().checker())
        .isEqualTo("linearizable");

    campaign.write(file);
    assertThat(Campaign.read(file)).isEqualTo(campaign);
    assertThat(file).content().doesNotContain("accepted");
    Campaign accepting = campaign.withAccepted(Map.of("F-3f2a91c0", "until 4.2 is out"));
    accepting.write(file);
    assertThat(Campaign.read(file)).isEqualTo(accepting);
  }

  @Test
  void theRunOfItsLastFindingIsFound(@TempDir Path directory) throws IOException {
    assertThat(CampaignDirectory.lastFinding(directory)).isEmpty();
    Path json = new CampaignDirectory(directory).json();
    Campaigns.night(0, Campaigns.passed()).campaign().write(json);
    assertThat(CampaignDirectory.lastFinding(directory)).isEmpty();
    Campaigns.night(0, Campaigns.passed(), Campaigns.broken()).campaign().write(json);
    assertThat(CampaignDirectory.lastFinding(directory)).contains(directory.resolve("runs/one"));
  }

  @Test
  void aCampaignThatWasCutShortProvesNothing() {
    Campaign whole = Campaigns.night(0, Campaigns.passed()).campaign();
    assertThat(whole.exitCode().status()).isZero();
    assertThat(whole.endedAt(null).exitCode().status()).isEqualTo(2);
    assertThat(Campaigns.night(0).campaign().exitCode().status()).isEqualTo(2);
  }

  /** That of the gallery was stored when findings were told apart by their sentences. */
  @Tag("nightly")
  @Test
  void findingsOfAnEarlierCampaignHaveTodaysKinds() throws IOException {
    Campaign gallery = Campaign.read(Path.of("../docs/findings/gallery/campaign.json"));
    assertThat(gallery.outcomes())
        .flatExtracting(RunOutcome::kinds)
        .extracting(FindingKind::violation)
        .contains("stale-read", "lost-write", "G-single-item")
        .noneMatch(violation -> violation.contains("#"));
  }
}
