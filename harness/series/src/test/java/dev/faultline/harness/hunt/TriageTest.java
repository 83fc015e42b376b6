package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.series.Identity;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TriageTest {

  private static final String REPLAY = "revisions: disordered-change: replay of delivered events";
  private static final String TORN = "revisions: torn-write";
  private static final String FUTURE = "revisions: unasked-change: future start revision";
  private static final String CRASH = "logs: exited unasked: logged panic: no snapshot";

  private static String reportedAs(List<String> earlier, String... violations) {
    Set<FindingKind> reported =
        earlier.stream().map(FindingKinds::parse).collect(Collectors.toSet());
    List<Identity> identities =
        Stream.of(violations)
            .map(kind -> new Identity("etcd", "watch", FindingKinds.parse(kind)))
            .toList();
    return new Triage(identities, List.of(), identities)
        .preferringNew(reported)
        .firstUnaccepted()
        .orElseThrow()
        .kind()
        .toString();
  }

  @Test
  void aNewFirstViolationStaysFirst() {
    assertThat(reportedAs(List.of(), TORN, FUTURE)).isEqualTo(TORN);
  }

  @Test
  void aReportedViolationGivesWayToANewSymptomOrCrash() {
    assertThat(reportedAs(List.of(REPLAY), REPLAY, TORN, FUTURE)).isEqualTo(FUTURE);
    assertThat(reportedAs(List.of(REPLAY, FUTURE), REPLAY, FUTURE, CRASH)).isEqualTo(CRASH);
  }

  @Test
  void likelyConsequencesOfAReportedViolationAreNotReportedSeparately() {
    String sameSymptom = "revisions: repeated-change: replay of delivered events";

    assertThat(reportedAs(List.of(REPLAY), REPLAY, TORN, sameSymptom)).isEqualTo(REPLAY);
  }
}
