package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.History;
import dev.faultline.results.text.ScreenText;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FindingEvidenceTest {

  @TempDir Path scratch;

  @Test
  void describesFaultsByEffectAndLeadersByTime() {
    History told =
        Runs.history(
            scratch,
            """
            {"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n1","term":2}}
            {"time":1000000000,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n2","term":3}}
            {"time":2000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f1","fault":"pause","targets":["n2"],"effect":"pending","detail":"leader n2"}}
            {"time":2100000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f2","fault":"partition","targets":["n3","n4"],"effect":"pending","detail":"halves n3, n4"}}
            {"time":2200000000,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
            {"time":3400000000,"process":0,"type":"ok","f":"read","key":"k","value":1,"node":"n2"}
            {"time":3500000000,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n5","term":4}}
            {"time":9000000000,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n1","term":5}}
            """);
    Finding read = new Finding(Finding.Severity.VIOLATION, "a read", "k", List.of(4, 5), List.of());

    List<String> lines = lines(told, read);

    assertThat(lines)
        .containsExactly(
            "  #4  2.200 – 3.400 s  client 0  n2  read  1  ok   n2 paused from 2.0 s",
            "  faults on other nodes: n3 and n4 cut off from the others from 2.1 s",
            "  leader: n2, term 3; n5, term 4, seen from 3.5 s");
  }

  @Test
  void aRedirectedOperationShowsTheNodeThatAnsweredAndItsFaults() {
    History history =
        Runs.history(
            scratch,
            """
            {"time":2000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f1","fault":"pause","targets":["n1"],"effect":"pending"}}
            {"time":2200000000,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
            {"time":3400000000,"process":0,"type":"ok","f":"read","key":"k","value":1,"node":"n1"}
            """);
    Finding read = new Finding(Finding.Severity.VIOLATION, "a read", "k", List.of(1, 2), List.of());

    assertThat(String.join(" ", lines(history, read)))
        .containsIgnoringWhitespaces("client 0 n1 (via n2) read 1 ok n1 paused from 2.0 s");
  }

  @Test
  void showsFaultsThatOccurredBetweenTheOperations() {
    String kill =
        """
        {"time":%1$d000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f%1$d","fault":"kill","targets":["n%1$d"],"effect":"pending"}}
        {"time":%1$d500000000,"process":"nemesis","type":"info","f":"stop","value":{"id":"f%1$d","fault":"kill","targets":["n%1$d"],"effect":"effective"}}
        """;
    String read =
        """
        {"time":%1$d000000000,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
        {"time":%1$d100000000,"process":0,"type":"ok","f":"read","key":"k","value":1,"node":"n2"}
        """;
    StringBuilder events = new StringBuilder();
    for (int second = 1; second <= 8; second++) {
      events.append((second == 2 || second == 7 ? read : kill).formatted(second));
    }
    Finding reads =
        new Finding(Finding.Severity.VIOLATION, "x", "k", List.of(2, 3, 12, 13), List.of());

    assertThat(lines(Runs.history(scratch, events.toString()), reads))
        .hasSize(3)
        .endsWith(
            "  faults in between: n3 killed from 3.0 s; n4 killed from 4.0 s; n5 killed from 5.0 s; and 1 more");
  }

  @Test
  void showsTheEarlierPowerFailuresThatHitTheMostNodes() {
    String failed =
        """
        {"time":%d000000000,"process":"nemesis","type":"info","f":"phase","value":{"phase":"power-failed","nodes":[%s]}}
        """;
    History told =
        Runs.history(
            scratch,
            failed.formatted(1, "\"n1\",\"n2\"")
                + failed.formatted(2, "\"n3\"")
                + failed.formatted(3, "\"n1\"")
                + failed.formatted(4, "\"n2\"")
                + """
                {"time":5000000000,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
                {"time":5100000000,"process":0,"type":"ok","f":"read","key":"k","value":1,"node":"n2"}
                """
                + failed.formatted(6, "\"n1\",\"n2\",\"n3\""));

    assertThat(
            lines(
                told, new Finding(Finding.Severity.VIOLATION, "x", "k", List.of(4, 5), List.of())))
        .endsWith(
            "  earlier power failures: n1 and n2 at 1.0 s; n1 at 3.0 s; n2 at 4.0 s; and 1 more");
  }

  /** A node is told to stand still some time before it does. */
  @Test
  void aNodeThatAnsweredBeforeItsPauseWasInPlaceIsNotCalledPaused() {
    History told =
        Runs.history(
            scratch,
            """
            {"time":2000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f1","fault":"pause","targets":["n2"],"effect":"pending"}}
            {"time":2010000000,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
            {"time":2020000000,"process":0,"type":"ok","f":"read","key":"k","value":1,"node":"n2"}
            {"time":2110000000,"process":0,"type":"invoke","f":"read","key":"k","value":null,"node":"n2"}
            {"time":5000000000,"process":"nemesis","type":"info","f":"stop","value":{"id":"f1","fault":"pause","targets":["n2"],"effect":"effective","placedNanos":2100000000}}
            {"time":5010000000,"process":0,"type":"ok","f":"read","key":"k","value":1,"node":"n2"}
            """);

    assertThat(
            lines(
                told, new Finding(Finding.Severity.VIOLATION, "x", "k", List.of(1, 3), List.of())))
        .containsExactly(
            "  #1  2.010 – 2.020 s  client 0  n2  read  1  ok",
            "  #3  2.110 – 5.010 s  client 0  n2  read  1  ok   n2 paused from 2.1 s");
  }

  @Test
  void aLeaderThatWasKilledLeadsNoMore() {
    History told =
        Runs.history(
            scratch,
            """
            {"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"leader","node":"n3","term":2}}
            {"time":2000000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f1","fault":"kill","targets":["n2","n3"],"effect":"pending","detail":"all n2, n3"}}
            {"time":5000000000,"process":"nemesis","type":"info","f":"phase","value":{"phase":"heal"}}
            {"time":9000000000,"process":"nemesis","type":"info","f":"phase","value":{"phase":"end"}}
            """);
    Finding recovery =
        new Finding(Finding.Severity.VIOLATION, "no recovery", null, List.of(2, 3), List.of());

    assertThat(lines(told, recovery))
        .containsExactly("  leader: n3, term 2, killed at 2.0 s; no other leader was seen since");
  }

  @Test
  void prefersAResponseToItsRequest() {
    History told =
        Runs.history(
            scratch,
            """
            {"time":0,"process":0,"type":"invoke","f":"read","value":[null,null]}
            {"time":1000000,"process":0,"type":"ok","f":"read","value":[3,7]}
            {"time":2000000,"process":0,"type":"invoke","f":"cas","value":[7,8]}
            {"time":3000000,"process":0,"type":"ok","f":"cas","value":[7,8]}
            {"time":4000000,"process":0,"type":"invoke","f":"read","value":null}
            {"time":5000000,"process":0,"type":"ok","f":"read","value":null}
            """);

    assertThat(
            lines(
                told,
                new Finding(Finding.Severity.VIOLATION, "x", null, List.of(0, 2, 4), List.of())))
        .containsExactly(
            "  #0  0.000 – 0.001 s  client 0  read  [3,7]  ok",
            "  #2  0.002 – 0.003 s  client 0  cas   7 → 8  ok",
            "  #4  0.004 – 0.005 s  client 0  read  null   ok");
  }

  /** What a server replies to a change says nothing of it. */
  @Test
  void describesAnUpdateByWhatItChanged() {
    History told =
        Runs.history(
            scratch,
            """
            {"process":0,"type":"invoke","f":"write","value":1}
            {"process":0,"type":"ok","f":"write","value":"OK"}
            {"process":0,"type":"invoke","f":"cas","value":[5,2]}
            {"process":0,"type":"ok","f":"cas","value":false}
            {"process":0,"type":"invoke","f":"contains","value":3}
            {"process":0,"type":"ok","f":"contains","value":true}
            """);

    assertThat(
            lines(
                told,
                new Finding(Finding.Severity.VIOLATION, "x", null, List.of(0, 2, 4), List.of())))
        .containsExactly(
            "  #0  – #1  client 0  write     1         ok",
            "  #2  – #3  client 0  cas       5 → 2     ok",
            "  #4  – #5  client 0  contains  3 → true  ok");
  }

  private static List<String> lines(History history, Finding finding) {
    return new FindingEvidence(history).lines(finding, "in results.json", ScreenText.WIDTH);
  }
}
