package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.logs.LogsChecker.LogAnomaly;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FindingKindTest {

  private static final Json.Obj NO_DETAILS = new Json.Obj(Map.of());

  @Test
  void aBetterSentenceIsNoOtherFinding() {
    FindingKind stale = kind("linearizable", finding(ObjectAnomaly.STALE_READ, "read 5 too late"));
    assertThat(stale).isEqualTo(new FindingKind("linearizable", "stale-read"));
    assertThat(kind("linearizable", finding(ObjectAnomaly.STALE_READ, "k7: missed write 8")))
        .isEqualTo(stale);
    assertThat(kind("linearizable", finding(ObjectAnomaly.LOST_WRITE, "read 5 too late")))
        .isNotEqualTo(stale)
        .matches(stale::resembles);
    assertThat(FindingKinds.parse(stale.toString())).isEqualTo(stale);
  }

  @Test
  void aMoreSpecificKindKeepsItsReleasedNameAsAnAlias() {
    assertThat(
            FindingKinds.earlierNames(
                FindingKinds.parse("revisions: missed-change: compacted without cancellation")))
        .contains("missed-change");
    assertThat(
            FindingKinds.earlierNames(
                FindingKinds.parse(
                    "revisions: missed-change: deletion at the compaction revision")))
        .contains("missed-change", "torn-write");
    assertThat(
            FindingKinds.earlierNames(
                FindingKinds.parse("linearizable: no-order: after a rejected transaction")))
        .contains("no-order");
    FindingKind panic = exit("logged panic: page # already freed");
    assertThat(FindingKinds.earlierNames(panic))
        .contains("exited unasked", "exited unasked: it had lost its power before");
    assertThat(panic.title()).isEqualTo("Node crashed: logged panic: page # already freed");
  }

  @Test
  void findingsWithDifferentSymptomsAreDifferentBugs() {
    FindingKind known = FindingKinds.parse("linearizable: no-order: after a rejected transaction");
    assertThat(known.resembles(FindingKinds.parse("linearizable: no-order"))).isFalse();
    assertThat(FindingKinds.parse("linearizable: no-order").resembles(known)).isFalse();
    assertThat(exit("logged panic: a").resembles(exit("logged panic: b"))).isFalse();
    assertThat(exit("").resembles(exit("logged panic: b")))
        .as("stored by an earlier release")
        .isTrue();
  }

  @Test
  void crashesAreDistinguishedByTheirMessages() {
    FindingKind disk = exit("java.io.IOException: no space for entry 17 at n1");
    assertThat(disk.violation())
        .isEqualTo("exited unasked: java.io.IOException: no space for entry # at #");
    assertThat(exit("java.io.IOException: no space for entry 4 at n3")).isEqualTo(disk);
    assertThat(exit("one-vote")).isNotEqualTo(disk).matches(vote -> !vote.resembles(disk));
    assertThat(exit("").violation()).isEqualTo("exited unasked");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "linearizable | process # read # at #, # after write # had been acknowledged | stale-read",
        "linearizable | process # got a lock that was not free | lock-not-free",
        "linearizable | nothing explains that process # found another value than # at #, if process"
            + " # wrote # at # | false-refusal",
        "elections | process # was elected at #, though process # had been at # and renewed its"
            + " lease of # at # | two-holders",
        "rules | the answer to process # at # was # and it must be >= # | wrong-answer: >= #",
        "logs | exited unasked: a leader has every write that a client was told of before its term"
            + " (Raft, section #) | exited unasked: answered-writes-stay"
      })
  void kindsStoredByEarlierReleasesAreRecognized(String checker, String kept, String today) {
    FindingKind kind = FindingKinds.named(checker, kept);
    assertThat(kind).isEqualTo(new FindingKind(checker, today));
    assertThat(kind.violation()).isEqualTo(today);
    assertThat(FindingKinds.earlierNames(kind)).contains(kept);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "linearizable | nothing explains that process # called release at #, if process # called"
            + " acquire at # | lock-not-held",
        "linearizable | nothing explains that process # called acquire and was refused at # |"
            + " no-order",
        "linearizable | process # read # at #, the value of write # by process #, which was"
            + " reported as definitely failed (leader-changed) at # | aborted-read",
        "revisions | process # was told of # = #, # = # at revision # after revision # |"
            + " disordered-change",
        "rules | the answer to process # at # was open, and it must be != open |"
            + " wrong-answer: != open",
        "kafka | # is lost: process # at # was told (lost-write) | lost-write"
      })
  void legacyWordingsMapToTheCurrentKind(String checker, String kept, String today) {
    assertThat(FindingKinds.named(checker, kept).violation()).isEqualTo(today);
  }

  /** Earlier releases took numbers out of them, so that two assertions were one finding. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "assertions | at most 3 leaders | at most 3 leaders | at most # leaders",
        "commands | eventually_part2 | eventually_part2 | eventually_part#",
        "rules | <= 17 (at-most-3) | <= # (at-most-3) | <= # (at-most-#)"
      })
  void namesThatUsersGaveStayAsTheyAre(String checker, String which, String told, String kept) {
    FindingKind kind =
        kind(checker, finding(LogAnomaly.EXITED, "x").with(About.NOTHING.withWhich(which)));
    assertThat(kind.violation()).isEqualTo("exited unasked: " + told);
    assertThat(FindingKinds.earlierNames(kind)).contains("exited unasked: " + kept);
  }

  /** Results of earlier releases have sentences alone. */
  @Test
  void aFindingWithoutAKindIsKnownByItsSentence() {
    assertThat(
            kind(
                "linearizable",
                told(
                    "leases/a",
                    "leases/a: process 7 read null at 14.2 s, 316 ms after"
                        + " compare-and-set 220 to 225 had been acknowledged")))
        .isEqualTo(new FindingKind("linearizable", "stale-read"));
    assertThat(
            kind(
                "logs",
                told(
                    null,
                    "a promise was broken at 2 s: a node votes for one candidate"
                        + " in a term (Raft, section 5.2), but n2 says so")))
        .isEqualTo(new FindingKind("logs", "exited unasked: one-vote"));
    assertThat(kind("logs", told(null, "node n1 exited unasked at 3.2 s, code 134")).violation())
        .isEqualTo("exited unasked");
    Json.Obj details =
        new Json.Obj(Map.of("anomalies", new Json.Obj(Map.of("G2-item", NO_DETAILS))));
    assertThat(
            FindingKinds.of(
                result("transactions", details, told(null, "G2-item: a write skew: T1 < T2"))))
        .isEqualTo(new FindingKind("transactions", "G2-item"));
  }

  /** So is that of a checker of one's own. */
  @Test
  void aLongerListIsNoOtherFinding() {
    assertThat(kind("mine", told(null, "values 1, 2, 3, 4 and 9 were lost")))
        .isEqualTo(kind("mine", told(null, "values 3, 4, 8, 10, 12, 14 and 17 were lost")))
        .isEqualTo(new FindingKind("mine", "values # and # were lost"))
        .isNotEqualTo(kind("mine", told(null, "value 3 was lost")));
  }

  @Test
  void oneBugMayBeSeenInSeveralWays() {
    CheckResult result =
        result(
            "linearizable",
            NO_DETAILS,
            finding(ObjectAnomaly.GARBAGE_READ, "k1: process 1 read 2"),
            finding(ObjectAnomaly.GARBAGE_READ, "k2: process 4 read 7"),
            finding(ObjectAnomaly.NOT_LINEARIZABLE, "k3: process 3 read 5"));
    assertThat(FindingKinds.allIn(List.of(result)))
        .extracting(FindingKind::violation)
        .containsExactly("garbage-read", "no-order");
  }

  @Test
  void crashMessagesSeparateFailuresToRecover() {
    FindingKind plain = FindingKinds.parse("recovery: not-recovered");
    FindingKind gap = FindingKinds.parse("recovery: not-recovered: logged panic: gap");

    assertThat(gap.hasSymptom()).isTrue();
    assertThat(gap.resembles(FindingKinds.parse("recovery: not-recovered: logged panic: full")))
        .isFalse();
    assertThat(plain.resembles(gap)).isTrue();
    assertThat(FindingKinds.earlierNames(gap))
        .contains(plain.violation())
        .containsAll(FindingKinds.earlierNames(plain));
  }

  private static FindingKind exit(String reason) {
    return kind(
        "logs", finding(LogAnomaly.EXITED, "it ended").with(About.NOTHING.withWhich(reason)));
  }

  private static FindingKind kind(String checker, Finding finding) {
    return FindingKinds.of(result(checker, NO_DETAILS, finding));
  }

  private static Finding finding(Finding.Kind kind, String claim) {
    return new Finding(Finding.Severity.VIOLATION, kind, claim, null, List.of(), List.of());
  }

  private static Finding told(@Nullable String key, String claim) {
    return new Finding(Finding.Severity.VIOLATION, claim, key, List.of(), List.of());
  }

  private static CheckResult result(String checker, Json.Obj details, Finding... findings) {
    return new CheckResult(
        checker, Verdict.invalid(), "wrong", Arrays.asList(findings), details, 0, 0);
  }

  @Test
  void aFailedStartKeepsTheKindThatEarlierHuntsStored() {
    String summary = "node n1 exited during startup with code 7: Its log in x is empty.";
    CheckResult result =
        new CheckResult("start", Verdict.invalid(), summary, List.of(), NO_DETAILS, 0, 0);

    assertThat(FindingKinds.of(result).violation())
        .isEqualTo("node # ended at once, exit code #: It wrote nothing to its log in x.");
  }
}
