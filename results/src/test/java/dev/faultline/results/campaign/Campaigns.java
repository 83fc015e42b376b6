package dev.faultline.results.campaign;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Hand-made campaigns, for tests. */
public final class Campaigns {

  public static final FindingKind STALE = new FindingKind("linearizable", "process # read # late");
  static final FindingKind LOST = new FindingKind("linearizable", "# was lost");
  static final FindingKind CRASH = new FindingKind("logs", "exited unasked: out of space");

  static final Instant FIRST_NIGHT = Instant.parse("2026-11-20T02:00:00Z");

  private Campaigns() {}

  /** Returns the campaign of a night, counted from 0, whose cells have these outcomes. */
  public static StoredCampaign night(int night, @Nullable RunOutcome... outcomes) {
    Instant started = FIRST_NIGHT.plus(Duration.ofDays(night));
    List<CampaignCell> cells = new ArrayList<>();
    for (int i = 0; i < outcomes.length; i++) {
      cells.add(cell("partition", i + 1, 60, outcomes[i]));
    }
    return new StoredCampaign(
        new CampaignDirectory(Path.of("campaigns", "night-" + night)),
        new Campaign(
            1,
            "nightly",
            "0x2a",
            "0.1.0",
            "commit-" + night,
            started,
            started.plusSeconds(600),
            null,
            Shard.UNSHARDED,
            cells,
            Map.of(),
            List.of(),
            null,
            List.of()));
  }

  /** Returns {@code kept}, of whose findings these are accepted. */
  public static StoredCampaign accepting(StoredCampaign kept, FindingKind... kinds) {
    Map<String, String> reasons = new LinkedHashMap<>();
    for (FindingKind kind : kinds) {
      reasons.put(new Identity("raft", "register", kind).shortName(), "until 4.2 is out");
    }
    return new StoredCampaign(kept.directory(), kept.campaign().withAccepted(reasons));
  }

  public static CampaignComparison compare(StoredCampaign current, List<StoredCampaign> earlier) {
    try {
      return new CampaignComparison(
          current,
          earlier,
          new Assessment(
              CampaignSeries.ledger(earlier, current.campaign()),
              CampaignSeries.night(current.campaign()),
              CampaignSeries.observations(current),
              current.campaign().accepted()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static CampaignCell cell(
      String place, int repetition, long seconds, @Nullable RunOutcome outcome) {
    return new CampaignCell(
        place,
        repetition,
        "0x07",
        Map.of("faults", "partition"),
        "raft",
        null,
        "process",
        5,
        "register",
        List.of("partition"),
        Duration.ofSeconds(seconds).toNanos(),
        outcome,
        List.of());
  }

  public static RunOutcome passed() {
    return outcome("VALID", 0, "all went well", List.of());
  }

  public static RunOutcome broken(FindingKind... kinds) {
    return outcome("INVALID", 1, "k1: <b>process 3</b> read 5 late", List.of(kinds));
  }

  static RunOutcome undecided(String why) {
    return outcome("UNKNOWN", 2, why, List.of());
  }

  private static RunOutcome outcome(
      String verdict, int code, String what, List<FindingKind> kinds) {
    return new RunOutcome(
        verdict,
        code,
        what,
        kinds,
        "3.5.16",
        FIRST_NIGHT,
        61_000_000_000L,
        new OutcomeCounts(10, 2, 1),
        code == 0 ? 250_000_000L : null,
        "runs/one",
        "./faultline run --seed 0x07",
        code == 0 ? null : verdict + "  " + what + "\n",
        Map.of(),
        null,
        null,
        null);
  }

  /** Returns the outcome of a run that passed, of a system that asserts something itself. */
  static RunOutcome asserting(Map<String, Boolean> reached) {
    RunOutcome passed = passed();
    return new RunOutcome(
        passed.verdict(),
        passed.exitCode(),
        passed.headline(),
        passed.kinds(),
        passed.systemVersion(),
        passed.started(),
        passed.durationNanos(),
        passed.operations(),
        passed.recoveryNanos(),
        passed.directory(),
        passed.reproduceCommand(),
        passed.terminalOutput(),
        reached,
        null,
        null,
        null);
  }
}
