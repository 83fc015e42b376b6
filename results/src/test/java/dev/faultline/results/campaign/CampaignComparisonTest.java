package dev.faultline.results.campaign;

import static dev.faultline.results.campaign.Campaigns.CRASH;
import static dev.faultline.results.campaign.Campaigns.LOST;
import static dev.faultline.results.campaign.Campaigns.STALE;
import static dev.faultline.results.campaign.Campaigns.accepting;
import static dev.faultline.results.campaign.Campaigns.broken;
import static dev.faultline.results.campaign.Campaigns.passed;
import static dev.faultline.results.campaign.Campaigns.undecided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.Wording;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignFinding.Identity;
import dev.faultline.results.campaign.CampaignFinding.Status;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CampaignComparisonTest {

  @Test
  void aFindingIsNewOnceAndThenKnown() {
    StoredCampaign good = night(0, passed(), passed());
    StoredCampaign broke = night(1, passed(), broken(STALE, LOST));
    StoredCampaign still = night(2, broken(LOST), passed());

    CampaignFinding fresh = new CampaignComparison(broke, List.of(good)).findings().getFirst();
    assertThat(fresh.status()).isEqualTo(Status.NEW);
    assertThat(fresh.identity().kind()).isEqualTo(STALE);
    assertThat(fresh.lastPassed()).isEqualTo(good);
    assertThat(fresh.failingRuns()).isEqualTo(1);
    assertThat(fresh.totalRuns()).isEqualTo(2);

    CampaignFinding known =
        new CampaignComparison(still, List.of(good, broke)).findings().getFirst();
    assertThat(known.status()).isEqualTo(Status.KNOWN);
    assertThat(known.identity().kind()).isEqualTo(LOST);
    assertThat(known.firstSeen()).isEqualTo(broke);
    assertThat(known.lastPassed()).isEqualTo(good);
  }

  /** Earlier releases called a finding by the sentence that told it, and so did accepted.yaml. */
  @Test
  void aFindingThatAnEarlierReleaseKeptIsKnownAcceptedAndFixed() {
    RunOutcome kept =
        broken(
            new FindingKind(
                "linearizable", "process # read # at #, # after write # had been acknowledged"));
    StoredCampaign before = night(0, kept, kept, kept, kept);
    StoredCampaign still = night(1, broken(new FindingKind("linearizable", "stale-read")));
    assertThat(only(before, still).status()).isEqualTo(Status.KNOWN);

    StoredCampaign accepted =
        new StoredCampaign(
            still.directory(),
            still.campaign().withAccepted(Map.of("F-7ff50323", "until 4.2 is out")));
    assertThat(only(before, accepted).status()).isEqualTo(Status.ACCEPTED);
    assertThat(accepted.campaign().exitCode()).isEqualTo(ExitCode.VALID);
    assertThat(new CampaignComparison(accepted, List.of(before)).acceptedUnseen()).isEmpty();

    StoredCampaign good = night(1, passed(), passed(), passed(), passed());
    assertThat(only(before, good).status()).isEqualTo(Status.FIXED);
  }

  /** Two rules with one condition were one finding, so that a new bug passed for a known one. */
  @Test
  void eachRuleIsAFindingOfItsOwn() {
    StoredCampaign before = night(0, broken(new FindingKind("rules", "wrong-answer: >= #")));
    FindingKind debts = new FindingKind("rules", "wrong-answer: >= # (no-debts)");
    FindingKind stock = new FindingKind("rules", "wrong-answer: >= # (in-stock)");
    StoredCampaign still = night(1, broken(debts));
    assertThat(only(before, still).status()).isEqualTo(Status.KNOWN);
    StoredCampaign good = night(2, passed(), passed(), passed(), passed(), passed());
    assertThat(new CampaignComparison(good, List.of(before, still)).findings()).hasSize(1);

    StoredCampaign accepted = accepting(night(2, broken(debts), broken(stock)), debts);
    assertThat(new CampaignComparison(accepted, List.of(before, still)).findings())
        .extracting(finding -> finding.identity().kind(), CampaignFinding::status)
        .containsExactly(tuple(stock, Status.NEW), tuple(debts, Status.ACCEPTED));
    assertThat(accepted.campaign().exitCode()).isEqualTo(ExitCode.INVALID);
  }

  @Test
  void assertionsThatDifferOnlyInANumberAreDistinct() {
    StoredCampaign before =
        night(0, broken(new FindingKind("assertions", "broken-assertion: at most # leaders")));
    FindingKind three = new FindingKind("assertions", "broken-assertion: at most 3 leaders");
    FindingKind five = new FindingKind("assertions", "broken-assertion: at most 5 leaders");
    StoredCampaign still = night(1, broken(three));
    assertThat(only(before, still).status()).isEqualTo(Status.KNOWN);
    StoredCampaign both = night(2, broken(three), broken(five));
    assertThat(new CampaignComparison(both, List.of(before, still)).findings())
        .extracting(finding -> finding.identity().kind(), CampaignFinding::status)
        .containsExactly(tuple(five, Status.NEW), tuple(three, Status.KNOWN));
  }

  @Test
  void oneGoodNightDoesNotFixARareBug() {
    StoredCampaign rare = night(0, broken(STALE), passed(), passed(), passed());
    StoredCampaign good = night(1, passed(), passed(), passed(), passed());
    assertThat(only(rare, good).status()).isEqualTo(Status.UNSEEN);
  }

  @Test
  void aFindingInEveryRunIsFixedWhenNoRunHasIt() {
    StoredCampaign always = night(0, broken(STALE), broken(STALE), broken(STALE), broken(STALE));
    StoredCampaign good = night(1, passed(), passed(), passed(), passed());
    assertThat(only(always, good).status()).isEqualTo(Status.FIXED);
    StoredCampaign later = night(2, passed(), passed());
    assertThat(new CampaignComparison(later, List.of(always, good)).findings()).isEmpty();
  }

  @Test
  void anAcceptedFindingDoesNotFailTheCampaignAndAnotherOneDoes() {
    StoredCampaign before = night(0, passed(), broken(STALE));
    StoredCampaign accepted = accepting(night(1, passed(), broken(STALE)), STALE);
    assertThat(only(before, accepted).status()).isEqualTo(Status.ACCEPTED);
    assertThat(only(before, accepted).acceptanceReason()).isEqualTo("until 4.2 is out");
    assertThat(accepted.campaign().exitCode()).isEqualTo(ExitCode.VALID);

    StoredCampaign withAnother = accepting(night(1, passed(), broken(STALE, LOST)), STALE);
    assertThat(withAnother.campaign().exitCode()).isEqualTo(ExitCode.INVALID);
    CampaignComparison comparison = new CampaignComparison(withAnother, List.of(before));
    assertThat(comparison.findings())
        .extracting(finding -> finding.identity().kind(), CampaignFinding::status)
        .containsExactly(tuple(LOST, Status.NEW), tuple(STALE, Status.ACCEPTED));
    assertThat(CampaignText.claim(comparison.findings().getFirst()))
        .endsWith("in the same run as " + new Identity("raft", "register", STALE).shortName());
    assertThat(CampaignText.acceptanceLines(comparison))
        .singleElement()
        .asString()
        .startsWith(new Identity("raft", "register", LOST).shortName());
  }

  @Test
  void unidentifiedAndUnknownResultsAreNotAccepted() {
    assertThat(accepting(night(0, broken()), STALE).campaign().exitCode())
        .isEqualTo(ExitCode.INVALID);
    assertThat(accepting(night(0, broken(STALE), undecided("busy")), STALE).campaign().exitCode())
        .isEqualTo(ExitCode.UNKNOWN);
  }

  @Test
  void anAcceptedFindingThatNoLongerOccursIsListedWhileAccepted() {
    StoredCampaign always =
        night(0, broken(LOST, STALE), broken(LOST, STALE), broken(LOST), broken(LOST, STALE));
    StoredCampaign good = night(1, passed(), passed(), passed(), passed());
    StoredCampaign later =
        accepting(night(2, passed(), passed(), passed(), passed()), LOST, STALE, CRASH);

    CampaignComparison comparison = new CampaignComparison(later, List.of(always, good));

    assertThat(comparison.findings())
        .extracting(finding -> finding.identity().kind(), CampaignFinding::status)
        .containsExactly(tuple(LOST, Status.FIXED), tuple(STALE, Status.FIXED));
    assertThat(comparison.acceptedUnseen())
        .containsOnlyKeys(new Identity("raft", "register", CRASH).shortName());
  }

  @Test
  void nothingIsFixedByRunsOfSomethingElse() {
    CampaignCell showed = cell("a", broken(STALE));
    CampaignCell passed = cell("a", passed());
    assertThat(statusesAfter(showed, passed)).containsExactly(Status.FIXED);
    List<CampaignCell> others =
        List.of(
            copy(passed, "etcd", null, "process", 5, "register", "partition", "3.5.16"),
            copy(passed, "raft", "apply-twice", "process", 5, "register", "partition", "3.5.16"),
            copy(passed, "raft", null, "simulated", 5, "register", "partition", "3.5.16"),
            copy(passed, "raft", null, "process", 3, "register", "partition", "3.5.16"),
            copy(passed, "raft", null, "process", 5, "append", "partition", "3.5.16"),
            copy(passed, "raft", null, "process", 5, "register", "kill", "3.5.16"),
            copy(passed, "raft", null, "process", 5, "register", "partition", "3.5.9"));
    assertThat(others).allSatisfy(other -> assertThat(statusesAfter(showed, other)).isEmpty());
    assertThat(
            statusesAfter(
                showed,
                copy(passed, "raft", null, "process", 5, "register", "partition", "3.10.0")))
        .as("a fix comes in a later version")
        .containsExactly(Status.FIXED);
  }

  /** Returns how the findings stand after a night in which each run was like {@code now}. */
  private static List<Status> statusesAfter(CampaignCell before, CampaignCell now) {
    return new CampaignComparison(
            night(1, Collections.nCopies(5, now)),
            List.of(night(0, Collections.nCopies(5, before))))
        .findings().stream().map(CampaignFinding::status).toList();
  }

  private static CampaignCell copy(
      CampaignCell cell,
      String system,
      @Nullable String deviation,
      String cluster,
      int nodes,
      String workload,
      String faults,
      String version) {
    RunOutcome was = Objects.requireNonNull(cell.outcome());
    return new CampaignCell(
        cell.configuration(),
        cell.repetition(),
        cell.seed(),
        cell.options(),
        system,
        deviation,
        cluster,
        nodes,
        workload,
        List.of(faults),
        cell.expectedNanos(),
        new RunOutcome(
            was.verdict(),
            was.exitCode(),
            was.headline(),
            was.kinds(),
            version,
            was.started(),
            was.durationNanos(),
            was.operations(),
            was.recoveryNanos(),
            was.directory(),
            was.reproduceCommand(),
            was.terminalOutput(),
            was.assertions(),
            null,
            null),
        List.of());
  }

  @Test
  void runsWithoutAVerdictDoNotMarkAFindingFixed() {
    StoredCampaign always = night(0, broken(STALE), broken(STALE), broken(STALE), broken(STALE));
    StoredCampaign busy = night(1, undecided("the machine was too busy"), undecided("so it was"));
    assertThat(new CampaignComparison(busy, List.of(always)).findings()).isEmpty();
    StoredCampaign good = night(2, passed(), passed(), passed(), passed());
    assertThat(only(always, busy, good).status()).isEqualTo(Status.FIXED);
  }

  @Test
  void aFindingThatResemblesACurrentOneIsNotCalledFixed() {
    StoredCampaign always =
        night(0, broken(STALE), broken(STALE), broken(STALE), broken(STALE), broken(CRASH));
    StoredCampaign other = night(1, broken(LOST), passed(), passed(), passed(), passed());
    assertThat(new CampaignComparison(other, List.of(always)).findings())
        .extracting(finding -> finding.identity().kind(), CampaignFinding::status)
        .contains(tuple(LOST, Status.NEW), tuple(STALE, Status.UNSEEN));
  }

  @Test
  void aPlaceKnowsItsLastGoodNight() {
    StoredCampaign good = night(0, passed(), passed());
    StoredCampaign bad = night(1, passed(), broken(STALE));
    ConfigurationTrend place =
        new CampaignComparison(bad, List.of(good)).configurationTrends().getFirst();
    assertThat(place.current().tally())
        .isEqualTo(new ConfigurationTrend.Tally(1, 1, 0, 250_000_000L));
    assertThat(place.lastPassed()).hasValueSatisfying(n -> assertThat(n.stored()).isEqualTo(good));
  }

  @Test
  void theRunsThatAreCountedAreThoseOfThePlacesThatAreNamed() {
    StoredCampaign before =
        night(0, List.of(cell("a", broken(STALE)), cell("b", broken(STALE)), cell("c", passed())));
    StoredCampaign now =
        night(
            1,
            List.of(cell("a", passed()), cell("b", broken(LOST, STALE)), cell("c", broken(STALE))));

    CampaignFinding stale =
        new CampaignComparison(now, List.of(before))
            .findings().stream()
                .filter(finding -> finding.identity().kind().equals(STALE))
                .findFirst()
                .orElseThrow();

    assertThat(CampaignText.describeOccurrences(stale))
        .isEqualTo("raft, register workload: 2 of 2 runs in configurations b, c");
  }

  @Test
  void aCampaignThatGoesOnIsNotUnknown() {
    Campaign goingOn = night(0, passed(), null).campaign().endedAt(null);
    assertThat(CampaignText.verdict(goingOn)).isEqualTo("UNFINISHED");
    assertThat(CampaignText.verdict(night(0, passed(), undecided("busy")).campaign()))
        .isEqualTo("UNKNOWN");
    assertThat(CampaignText.verdict(goingOn.with(goingOn.cells().get(1).with(broken(LOST)))))
        .isEqualTo("INVALID");
  }

  @Test
  void findingsLeadWithWhatTheirRunsHaveInCommon() {
    List<StoredCampaign> nights =
        List.of(
            night(0, broken(STALE, CRASH), broken(CRASH), passed()),
            night(
                0,
                List.of(
                    with("kill", "kill, pause", null, broken(STALE)),
                    with("kill alone", "kill", null, broken(LOST)),
                    with("pause", "pause", null, passed()))),
            night(
                0,
                List.of(
                    with("a", "kill", "apply-twice", broken(STALE)),
                    with("b", "pause", "apply-twice", broken(LOST)))),
            night(0, List.of(with("a", "kill", "apply-twice", broken(STALE)))));
    Wording.check(
        "campaign: what runs have in common",
        nights.stream()
            .map(night -> CommonCause.sentence(night.campaign()))
            .collect(Collectors.joining("\n")));
    assertThat(CommonCause.of(night(0, broken(STALE), broken(LOST), passed()).campaign()))
        .as("what passed had the same")
        .isEmpty();
  }

  private static CampaignCell with(
      String place, String faults, @Nullable String deviation, RunOutcome outcome) {
    return new CampaignCell(
        place,
        1,
        "0x07",
        Map.of(),
        "raft",
        deviation,
        "process",
        5,
        "register",
        List.of(faults.split(", ")),
        1,
        outcome,
        List.of());
  }

  private static CampaignCell cell(String place, RunOutcome outcome) {
    return Campaigns.cell(place, 1, 60, outcome);
  }

  private static StoredCampaign night(int night, @Nullable RunOutcome... outcomes) {
    return Campaigns.night(night, outcomes);
  }

  private static StoredCampaign night(int night, List<CampaignCell> cells) {
    StoredCampaign kept = Campaigns.night(night);
    Campaign campaign = kept.campaign();
    return new StoredCampaign(
        kept.directory(),
        new Campaign(
            campaign.version(),
            campaign.name(),
            campaign.seed(),
            campaign.faultlineVersion(),
            campaign.label(),
            campaign.started(),
            campaign.ended(),
            null,
            campaign.shard(),
            cells,
            Map.of(),
            List.of(),
            null));
  }

  private static CampaignFinding only(StoredCampaign... campaigns) {
    List<StoredCampaign> all = Arrays.asList(campaigns);
    List<CampaignFinding> findings =
        new CampaignComparison(all.getLast(), all.subList(0, all.size() - 1)).findings();
    assertThat(findings).hasSize(1);
    return findings.getFirst();
  }
}
