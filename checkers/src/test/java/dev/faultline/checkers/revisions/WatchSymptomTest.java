package dev.faultline.checkers.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Watch bugs with different causes must have different kinds. Single quotes stand for double. */
class WatchSymptomTest {

  private static final String A3 = "[3,{'a':2}]";
  private static final String B5 = "[5,{'b':3}]";
  private static final String A6 = "[6,{'a':4}]";

  /** Revision 4 deletes a key; the others set one. */
  private final Script script = new Script().key(null);

  WatchSymptomTest() {
    List<String> writes = List.of("{'b':1}", "{'a':2}", "{'b':null}", "{'b':3}", "{'a':4}");
    for (int i = 0; i < writes.size(); i++) {
      String write = json(writes.get(i));
      script.invoke(1, "write", write).ok(1, write, "{\"revision\":" + (i + 2) + "}");
    }
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private void poll(String members, String... events) {
    String segment = "[{'id':1,%s,'events':[%s]}]".formatted(members, String.join(",", events));
    script.did(7, RevisionChecker.POLL_WATCHES, "null", json(segment));
  }

  private CheckResult check() {
    return RevisionChecker.assumingDeletedKeysExist().check(script.history(), Budget.standard());
  }

  private List<String> kinds() {
    return check().violations().stream()
        .map(finding -> finding.kind() + ": " + finding.about().which())
        .toList();
  }

  @Test
  void aWatchThatContinuesAcrossPollsAndIsCancelledIsValid() {
    poll("'start':3", A3, "[3,{}]");
    poll("'start':3,'lastEvent':3,'lastProgress':3,'compacted':6", "[4,{'b':null}]");
    poll("'start':6,'prefix':'a'", "[5,{}]", A6);
    assertThat(check().verdict().word()).isEqualTo("VALID");
  }

  @Test
  void aGapBetweenPollsWithoutACompactionHasThePlainKind() {
    poll("'start':3,'lastEvent':3", B5);
    assertThat(kinds()).containsExactly("missed-change: ");
  }

  @Test
  void aMissingDeletionAtTheCompactionRevision() {
    script.did(2, "compact", "4");
    poll("'start':4", B5, A6);
    assertThat(kinds()).containsExactly("missed-change: deletion at the compaction revision");
    assertThat(check().summary())
        .isEqualTo(
            "Missed watch event: client 7's watch 1 from revision 4 skipped the change to b at revision 4, which client 1 made; the store was compacted at that deletion");
  }

  @Test
  void aCancellationRevealsACompactionThatNoClientRequested() {
    poll("'start':2,'compacted':4");
    poll("'start':4", B5);
    assertThat(kinds()).containsExactly("missed-change: deletion at the compaction revision");
  }

  @ParameterizedTest
  @CsvSource({
    "kill, one n1, ' after a restart'",
    "upgrade, forward n1, ' after a restart'",
    "call-crash, one n1, ' after a restart'",
    "failpoint, crash n1, ' after a restart'",
    "failpoint, stall n1, ''"
  })
  void aMissingDeletionAfterARestart(String fault, String detail, String suffix) {
    script.did(2, "compact", "4");
    script.nemesis(
        "start",
        json("{'id':'f1','fault':'%s','detail':'%s','targets':['n1']}".formatted(fault, detail)));
    poll("'start':4", B5);
    assertThat(kinds())
        .containsExactly("missed-change: deletion at the compaction revision" + suffix);
  }

  @Test
  void skippingCompactedRevisionsIsNotMistakenForAMissingDeletion() {
    script.did(2, "compact", "4").did(2, "compact", "6");
    poll("'start':4", A6);
    assertThat(kinds()).containsExactly("missed-change: compacted without cancellation");
  }

  @Test
  void aReplayIsNotMistakenForAnEarlyProgressNotification() {
    poll("'start':3,'lastEvent':5,'lastProgress':6", A3);
    assertThat(kinds()).containsExactly("disordered-change: replay of delivered events");
  }

  @Test
  void eventsAndProgressBeforeAFutureStart() {
    poll("'start':90,'createdAt':2", A6);
    poll("'start':90,'createdAt':2", "[6,{}]");
    assertThat(kinds())
        .containsExactly("unasked-change: future start revision", "unasked-progress: ");
  }

  @Test
  void earlyProgressNotificationsDoNotHideOtherViolations() {
    for (int i = 0; i < 20; i++) {
      poll("'start':3,'lastProgress':6", A3);
    }
    poll("'start':3", "[6,{}]");
    poll("'start':3", A6);
    assertThat(kinds())
        .startsWith(
            "missed-change: ",
            "disordered-change: early progress notification",
            "missed-change: early progress notification");
  }

  @Test
  void previousValuesMayBeMissingOnlyAfterMaintenance() {
    String[] events = {"[3,{'a':2},{}]", "[6,{'a':4},{}]"};
    poll("'start':3,'prefix':'a'", events);
    script.nemesis("start", json("{'id':'f1','fault':'collect-garbage','targets':['n2']}"));
    poll("'start':3,'prefix':'a'", events);
    assertThat(kinds()).containsExactly("wrong-previous-value: ");
  }
}
