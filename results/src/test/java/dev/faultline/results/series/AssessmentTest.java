package dev.faultline.results.series;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.explain.Tally;
import dev.faultline.results.series.FixEvidence.Retests;
import dev.faultline.results.series.SeriesFinding.Status;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AssessmentTest {
  private static final String LOST = "linearizable: lost-write";

  private final Map<String, String> accepted = new TreeMap<>();
  private Ledger ledger = Ledger.EMPTY;
  private Observations tonight = new Observations();
  private List<SeriesFinding> findings = List.of();

  @Test
  void withoutReplaysSymptomsOfOneHarmAreOneFindingWithTheirCommonFaults() {
    runs(1, 5, "kill,pause", LOST);
    runs(1, 5, "kill,network", "serializable: incompatible-order", "serializable: G0");

    assertThat(endNight("a")).containsExactly(Status.NEW);
    assertThat(findings.getFirst().title()).isEqualTo("Lost or stale data, seen with kill");
    assertThat(findings.getFirst().signature().id()).as("users store it").isEqualTo("F-b1d2d202");
  }

  @ParameterizedTest
  @CsvSource({"linearizable: impossible-order", "linearizable: false-refusal"})
  void anUnspecificSymptomOfAnAcceptedLossIsNoNewFinding(String symptom) {
    runs(2, 5, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(1, 5, "kill", symptom);

    assertThat(endNight("b")).containsExactly(Status.ACCEPTED);
  }

  @Test
  void anIsolationAnomalyOnItsOwnIsNotLostData() {
    runs(1, 5, "kill", LOST);
    runs(1, 5, "kill", "serializable: G2-item");

    assertThat(endNight("a")).containsExactly(Status.NEW, Status.NEW);
  }

  @Test
  void anIdentifierKeepsItsConditionsWithoutTheEarlierNights() {
    runs(2, 5, "kill,power-loss", LOST);
    endNight("a");
    acceptAll();
    ledger = Ledger.EMPTY;
    runs(2, 5, "kill,power-loss,pause", LOST);
    runs(1, 5, "kill", LOST);

    assertThat(endNight("b")).containsExactly(Status.WORSE, Status.ACCEPTED);
    assertThat(findings.getFirst().reason())
        .startsWith("the harm of F-4e724c83, which needs power-loss");
  }

  @Test
  void aReleasedIdentifierHasTheEarlierNightsAsItsConditions() {
    accepted.put(symptom(LOST).shortName(), "known");
    runs(2, 5, "kill,power-loss", LOST);
    assertThat(endNight("a")).containsExactly(Status.ACCEPTED);

    runs(1, 5, "kill", LOST);
    assertThat(endNight("b")).contains(Status.WORSE);
    runs(1, 5, "kill", LOST);
    assertThat(endNight("b")).contains(Status.KNOWN);
  }

  @Test
  void aHigherRateFailsEachNightUntilItIsAccepted() {
    runs(6, 40, "kill", LOST);
    endNight("a");
    acceptAll();
    for (String build : List.of("b", "b", "c")) {
      runs(30, 40, "kill", LOST);
      assertThat(endNight(build)).containsExactly(Status.WORSE);
    }
    acceptAll();
    for (String build : List.of("d", "e")) {
      runs(30, 40, "kill", LOST);
      assertThat(endNight(build)).containsExactly(Status.ACCEPTED);
    }
  }

  @Test
  @Tag("nightly")
  void aConstantRateIsRarelyWorse() {
    SplittableRandom random = new SplittableRandom(1);
    int worse = 0;
    for (int week = 0; week < 150; week++) {
      ledger = Ledger.EMPTY;
      double chance = random.nextDouble(0.6);
      int count = random.nextInt(2, 20);
      for (int night = 0; night < 7; night++) {
        runs(
            (int) random.doubles(count).filter(each -> each < chance).count(), count, "kill", LOST);
        worse += Collections.frequency(endNight("build " + night), Status.WORSE);
      }
    }
    assertThat(worse).isLessThanOrEqualTo(3);
  }

  @Test
  void replaysNameAFindingWhateverFaultsItsRunsShared() {
    runs(5, 5, "kill,pause", LOST);
    prove("kill");

    assertThat(endNight("a")).containsExactly(Status.NEW);
    assertThat(findings.getFirst().title()).isEqualTo("Lost or stale data after kill");
    assertThat(findings.getFirst().failures().getFirst().kinds().names()).containsExactly("kill");
  }

  @Test
  void aFailureVoidsThePassesButNotTheOldFailureRate() {
    runs(5, 5, "kill", LOST);
    endNight("a");
    Tally old = new Tally(5, 5, 0, 0, new TreeMap<>());
    Tally passes = new Tally(9, 0, 9, 0, new TreeMap<>());
    FixProgress progress = new FixProgress(old, 5, passes, Map.of(), Map.of(), 1);
    assertThat(retest("b", new Retests(progress, false, ""))).isEqualTo(Status.NOT_SEEN);
    runs(0, 5, "kill");
    endNight("c");
    assertThat(ledger.entries().getFirst().fix().retests().progress()).isEqualTo(progress);

    runs(1, 5, "kill", LOST);
    endNight("d");

    FixProgress after = ledger.entries().getFirst().fix().retests().progress();
    assertThat(after.oldBuild()).isEqualTo(old);
    assertThat(after.newBuild()).isEqualTo(Tally.EMPTY);
    assertThat(retest("e", new Retests(progress, true, ""))).isEqualTo(Status.FIXED);
    runs(0, 5, "kill");
    assertThat(endNight("f")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"20, 0", "2, 20"})
  void aFindingThatHadBecomeRareMustStayAwayFromThePlannedRuns(int lastFailures, long missingRuns) {
    runs(20, 40, "kill", LOST);
    endNight("a");
    runs(lastFailures, 40, "kill", LOST);
    endNight("b");
    runs(0, 40, "kill");
    endNight("c");

    assertThat(ledger.entries().getFirst().runsToAwait(40)).isEqualTo(missingRuns);
  }

  @Test
  void anOpenFindingStaysVisibleWithoutItsConfiguration() {
    runs(5, 5, "kill", LOST);
    endNight("a");

    for (int night = 0; night < 2 * Ledger.MAX_NIGHTS; night++) {
      runs(0, 5, "pause");
      assertThat(endNight("b" + night)).containsExactly(Status.NOT_SEEN);
    }
  }

  @Test
  void moreViolationsAreWorseAlthoughEveryRunFailedBefore() {
    runs(5, 5, "kill", LOST);
    endNight("a");
    acceptAll();

    runs(5, 5, "kill", LOST);
    tonight.addWorse(findings.getFirst().signature(), "rose");
    assertThat(endNight("b")).containsExactly(Status.WORSE);
    assertThat(ledger.entries().getFirst().keptBuild()).isEqualTo("a");

    acceptAll();
    runs(5, 5, "kill", LOST);
    assertThat(endNight("c")).containsExactly(Status.ACCEPTED);
    assertThat(ledger.entries().getFirst().keptBuild()).isEqualTo("b");
  }

  @Test
  void acceptingAHigherRateDoesNotAcceptThatOfTheNextBuild() {
    runs(6, 200, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(50, 200, "kill", LOST);
    assertThat(endNight("b")).containsExactly(Status.WORSE);
    acceptAll();

    runs(190, 200, "kill", LOST);
    assertThat(endNight("c")).containsExactly(Status.WORSE);
    assertThat(accepted).doesNotContainKey(findings.getFirst().acceptingId());
  }

  @Test
  void removingTheIdentifierOfAWorseStateRestoresTheFormerOne() {
    runs(6, 40, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(35, 40, "kill", LOST);
    endNight("b");
    String raiseId = findings.getFirst().acceptingId();
    acceptAll();
    runs(35, 40, "kill", LOST);
    assertThat(endNight("c")).containsExactly(Status.ACCEPTED);

    accepted.remove(raiseId);
    runs(35, 40, "kill", LOST);
    assertThat(endNight("d")).containsExactly(Status.WORSE);
    assertThat(ledger.entries().getFirst().keptBuild()).isEqualTo("a");

    accepted.put(raiseId, "known");
    runs(35, 40, "kill", LOST);
    assertThat(endNight("e")).containsExactly(Status.ACCEPTED);
  }

  @Test
  void anIdentifierThatIsAcceptedLateDoesNotAcceptALaterRegression() {
    runs(6, 200, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(50, 200, "kill", LOST);
    endNight("b");
    String reviewed = findings.getFirst().acceptingId();
    runs(190, 200, "kill", LOST);
    endNight("c");
    accepted.put(reviewed, "known");

    runs(190, 200, "kill", LOST);
    assertThat(endNight("d")).containsExactly(Status.WORSE);
    runs(50, 200, "kill", LOST);
    assertThat(endNight("e")).containsExactly(Status.ACCEPTED);
    assertThat(ledger.entries().getFirst().keptBuild()).isEqualTo("b");
  }

  @Test
  void aSeriesKeepsOnlyTheLatestWorseBuilds() {
    runs(6, 200, "kill", LOST);
    endNight("first");
    acceptAll();
    for (int night = 1; night <= 10; night++) {
      runs(50, 200, "kill", LOST);
      endNight("" + night);
    }

    assertThat(ledger.entries().getFirst().levels().map(Ledger.Entry::keptBuild))
        .containsExactly("first", "4", "5", "6", "7", "8", "9", "10");
  }

  @Test
  void theSecondIdentifierOfAnEarlierReleaseStillAcceptsAHigherRate() {
    runs(6, 200, "kill", LOST);
    endNight("a");
    acceptAll();
    accepted.put("F-8a8cffa1", "more often");

    for (String build : List.of("b", "c")) {
      runs(50, 200, "kill", LOST);
      assertThat(endNight(build)).containsExactly(Status.ACCEPTED);
    }
    runs(190, 200, "kill", LOST);
    assertThat(endNight("d")).containsExactly(Status.WORSE);
  }

  @ParameterizedTest
  @CsvSource({"6, ACCEPTED", "35, WORSE"})
  void aFixedFindingThatIsStillAcceptedReturnsWithItsBaseline(int failing, Status expected) {
    runs(6, 40, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(0, 5, "pause");
    tonight.addRetests(findings.getFirst().signature(), new Retests(FixProgress.NONE, true, ""), 1);
    assertThat(endNight("b")).containsExactly(Status.FIXED);

    runs(failing, 40, "kill", LOST);
    assertThat(endNight("c")).containsExactly(expected);
    assertThat(ledger.entries().getFirst().keptBuild()).isEqualTo("a");
  }

  @Test
  void anUnspecificSymptomJoinsAFindingButDoesNotAcceptIt() {
    runs(1, 5, "kill", "linearizable: false-refusal");
    runs(1, 5, "kill", "linearizable: garbage-read");
    runs(1, 5, "pause", "linearizable: false-refusal");
    assertThat(endNight("a")).hasSize(2);
    acceptAll();
    runs(1, 5, "pause", LOST);

    assertThat(endNight("b")).contains(Status.NEW);
  }

  /** A replay without the kill shows only a refusal, which the other finding explains as well. */
  @Test
  void anUnspecificReplayOfALossJoinsAnotherFindingThatCanHaveCausedIt() {
    runs(2, 5, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(2, 5, "kill", LOST);
    Signature loss = tonight.failures().getFirst().signature().with(Conditions.NONE);
    tonight.add(replayWithoutFaults("linearizable: false-refusal").attributedTo(loss));
    tonight.add(replayWithoutFaults("linearizable: aborted-read"));

    assertThat(endNight("b")).containsExactly(Status.NEW, Status.ACCEPTED);
  }

  @Test
  void anAcceptedFindingIsUndecidedIfItsPromisingReplaysWereCutShort() {
    runs(2, 5, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(2, 5, "kill,power-loss", LOST);
    tonight.addUndecided(tonight.failures().getFirst().signature());
    assertThat(endNight("b")).containsExactly(Status.UNDECIDED);

    runs(2, 5, "kill", LOST);
    assertThat(endNight("c")).containsExactly(Status.ACCEPTED);
  }

  private static Failure replayWithoutFaults(String kind) {
    RunContext context = RunContext.of("kv", Conditions.NONE);
    return Failure.allIn(
            context, List.of(symptom(kind)), "", 0, Reproducer.of("kill", Map.of()), "")
        .getFirst()
        .shownBy(Failure.Basis.PROVEN);
  }

  @Test
  void acceptedLossesDoNotAcceptAViolationWithoutAClass() {
    runs(5, 5, "kill", LOST);
    endNight("a");
    acceptAll();
    runs(5, 5, "kill", "linearizable: no-order");

    assertThat(endNight("b")).containsExactly(Status.NEW, Status.NOT_SEEN);
  }

  @Test
  void anIdentifierKeepsAcceptingAViolationThatHasSinceGotAClass() {
    runs(5, 5, "kill", "linearizable: no-order");
    endNight("a");
    acceptAll();
    ledger = Ledger.EMPTY;
    FindingKind duplicate = new FindingKind("linearizable", "duplicate-element", "no-order");
    Failure.allIn(
            RunContext.of("kv", Conditions.of("kill")),
            List.of(new Identity("system", "set", duplicate)),
            "",
            1,
            Reproducer.of("kill", Map.of()),
            "")
        .forEach(tonight::add);

    assertThat(endNight("b")).containsExactly(Status.ACCEPTED);
    assertThat(findings.getFirst().title()).startsWith("Write applied more than once");
  }

  @Test
  void ofTwoFindingsOfOneNightTheAcceptedOneDoesNotHideTheOther() {
    runs(2, 5, "kill", LOST);
    prove("kill");
    runs(2, 5, "kill,power-loss", LOST);
    prove("kill", "power-loss");
    endNight("a");
    accepted.put("F-b1d2d202", "known");
    runs(2, 5, "kill", LOST);
    runs(2, 5, "kill,power-loss", LOST);

    assertThat(endNight("b")).containsExactly(Status.KNOWN, Status.ACCEPTED);
  }

  @Test
  void aBugThatNeedsMoreFaultsThanAnAcceptedOneFailsUntilItIsGone() {
    runs(2, 10, "kill", LOST);
    endNight("a");
    acceptAll();

    assertThat(nightWithPauses("b", /* needsPause= */ false)).containsExactly(Status.ACCEPTED);
    assertThat(nightWithPauses("c", /* needsPause= */ true))
        .containsExactly(Status.NEW, Status.ACCEPTED);
    assertThat(findings.getFirst().signature().needs().names()).containsExactly("kill", "pause");
    assertThat(nightWithPauses("d", /* needsPause= */ true))
        .containsExactly(Status.KNOWN, Status.ACCEPTED);
    assertThat(nightWithPauses("e", /* needsPause= */ false))
        .containsExactly(Status.NOT_SEEN, Status.ACCEPTED);
    nightWithPauses("f", /* needsPause= */ true);
    assertThat(findings.getFirst().reason()).contains("not seen in");
  }

  @Test
  void aNightWithoutRunsIsNoBaseline() {
    runs(0, 30, "kill");
    endNight("a");
    endNight("b");
    runs(5, 30, "kill", LOST);
    endNight("c");

    assertThat(ledger.nights()).extracting(Night::build).containsExactly("a", "c");
    assertThat(findings.getFirst().reason()).isEqualTo("last good a, first bad c");
  }

  @Test
  void manyFailuresBlameTheirBuild() {
    runs(0, 30, "kill");
    endNight("a");
    runs(5, 30, "kill", LOST);
    endNight("b");
    assertThat(findings.getFirst().reason()).startsWith("last good");
  }

  @Test
  void aSingleFailureDoesNotBlameItsBuild() {
    runs(0, 30, "kill");
    endNight("a");
    runs(1, 30, "kill", LOST);
    endNight("b");

    assertThat(findings.getFirst().reason()).startsWith("first seen");
  }

  @Test
  void aBugThatNeedsFewerFaultsMayHideAFinding() {
    runs(2, 5, "kill,pause", LOST);
    endNight("a");
    acceptAll();
    runs(2, 5, "kill,pause", LOST);
    runs(2, 5, "kill", LOST);

    assertThat(endNight("b")).containsExactly(Status.WORSE, Status.NOT_SEEN);
    assertThat(findings.getLast().reason()).contains("F-b1d2d202 may be hiding it");
  }

  private List<Status> nightWithPauses(String build, boolean needsPause) {
    runs(2, 10, "kill", LOST);
    runs(2, 10, "kill,pause", LOST);
    if (needsPause) {
      prove("kill", "pause");
    } else {
      tonight.addRefuted(findings.getFirst().signature().with(Conditions.of("kill", "pause")));
    }
    return endNight(build);
  }

  /** Adds the replay of a failure that experiments have shown to need {@code faults}. */
  private void prove(String... faults) {
    Failure.allIn(
            RunContext.of("kv", Conditions.of(faults)),
            List.of(symptom(LOST)),
            "",
            0,
            tonight.failures().getLast().reproducer(),
            "")
        .forEach(each -> tonight.add(each.shownBy(Failure.Basis.PROVEN)));
  }

  private Status retest(String build, Retests result) {
    runs(0, 5, "kill");
    tonight.addRetests(findings.getFirst().signature(), result, 1);
    return endNight(build).getFirst();
  }

  private void runs(int failing, int all, String faults, String... kinds) {
    RunContext context = RunContext.of("kv", Conditions.of(faults.split(",")));
    for (int run = 0; run < all; run++) {
      tonight.addRun(faults, faults);
      if (run < failing) {
        Failure.allIn(
                context,
                Stream.of(kinds).map(AssessmentTest::symptom).toList(),
                faults,
                1,
                Reproducer.of(faults, Map.of("seed", "" + tonight.runs())),
                "")
            .forEach(tonight::add);
      }
    }
  }

  private static Identity symptom(String kind) {
    return new Identity("system", "register", FindingKinds.parse(kind));
  }

  private List<Status> endNight(String build) {
    Assessment assessment =
        new Assessment(
            ledger,
            new Night(Instant.ofEpochSecond(ledger.nights().size()), "", build),
            tonight,
            accepted);
    ledger = assessment.ledger();
    tonight = new Observations();
    findings = assessment.findings();
    return findings.stream().map(SeriesFinding::status).toList();
  }

  private void acceptAll() {
    findings.forEach(each -> accepted.put(each.acceptingId(), "known"));
  }
}
