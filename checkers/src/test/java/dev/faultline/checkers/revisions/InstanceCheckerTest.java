package dev.faultline.checkers.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Instances with two seconds to live. */
class InstanceCheckerTest {

  private static final String REGISTERED = "{\"revision\":2,\"ttlSeconds\":2}";

  /** As much of two seconds as has surely not passed by a clock that is 5 % fast, in tenths. */
  private static final int SAFE_TENTHS = 19;

  private static Script registered() {
    return new Script()
        .key(null)
        .at(1_000)
        .invoke(1, "register", "{\"i1\":1}")
        .at(1_100)
        .ok(1, "{\"i1\":1}", REGISTERED);
  }

  private static Script read(Script script, long from, long to, String found, long revision) {
    return script
        .at(from)
        .invoke(2, "read", "null")
        .at(to)
        .ok(2, found, "{\"revision\":" + revision + "}");
  }

  private static List<String> judge(Script script) {
    return InstanceChecker.check(new RevisionHistory(script.history())).stream()
        .map(InvariantViolation::getMessage)
        .toList();
  }

  @Test
  void anInstanceWithAValidLeaseMustNotBeMissing() {
    assertThat(judge(read(registered(), 2_000, 2_100, "{}", 3)))
        .containsExactly(
            "client 2 did not find i1 at 2.100 s, although client 1 had renewed it at 1.000 s for 2.0"
                + " s");
    assertThat(judge(read(registered(), 2_000, 3_100, "{}", 3))).isEmpty();
    assertThat(judge(read(registered(), 2_000, 2_100, "{}", 1))).isEmpty();
  }

  /** Whose lease the key has now only the store knows. */
  @Test
  void nothingIsConcludedOfANameThatTwoHaveRegistered() {
    Script twice = registered().at(1_200).invoke(3, "register", "{\"i1\":2}").at(1_300).info(3);
    assertThat(judge(read(twice, 2_000, 2_100, "{}", 3))).isEmpty();
    Script refused =
        registered().at(1_200).invoke(3, "register", "{\"i1\":2}").at(1_300).fail(3, "not-sent");
    assertThat(judge(read(refused, 2_000, 2_100, "{}", 3))).hasSize(1);
  }

  @Test
  void aTimelyRenewalMustSucceed() {
    Script renewed = registered().at(2_000).invoke(1, "renew", "\"i1\"").at(2_100).ok(1);
    assertThat(judge(read(renewed, 3_500, 3_600, "{}", 3))).hasSize(1);
    Script refused =
        registered().at(2_000).invoke(1, "renew", "\"i1\"").at(2_100).fail(1, "not-found");
    assertThat(judge(refused))
        .containsExactly(
            "client 1 could not renew i1 at 2.100 s, although client 1 had renewed it at 1.000 s for"
                + " 2.0 s");
  }

  @Test
  void anInstanceThatLeftMustNotBeFound() {
    Script left =
        registered()
            .at(1_500)
            .invoke(1, "leave", "\"i1\"")
            .at(1_600)
            .ok(1, "\"i1\"", "{\"revision\":3}");
    assertThat(judge(read(left, 1_700, 1_800, "{\"i1\":1}", 3)))
        .containsExactly(
            "client 2 found i1 at 1.800 s, although it had deregistered at revision 3");
    Script leaving = registered().at(1_500).invoke(1, "leave", "\"i1\"");
    assertThat(judge(read(leaving, 1_600, 1_700, "{}", 3))).isEmpty();
  }

  /** A new leader begins to count anew, so that calm has to last. */
  @Test
  void anExpiredInstanceMustDisappearWithoutFaults() {
    assertThat(judge(found(served(registered(), 1_400, 9_000), 9_050))).isEmpty();
    assertThat(judge(found(served(registered(), 1_400, 9_100), 9_200)))
        .containsExactly(
            "client 2 found i1 at 9.201 s, although its last renewal was at 1.100 s with a time to live of 2.0 s");
  }

  /** Without a leader nobody ends a lease. */
  @Test
  void anExpiredInstanceMayStayWhileTheClusterMayHaveNoLeader() {
    Script silent = served(served(registered(), 1_400, 4_000), 5_000, 9_100);
    assertThat(judge(found(silent, 9_200))).isEmpty();
    Script refusing =
        served(registered(), 1_400, 5_000).invoke(4, "renew", "\"i9\"").fail(4, "unavailable");
    assertThat(judge(found(served(refusing, 5_200, 9_100), 9_200))).isEmpty();
    Script led = served(served(registered(), 1_400, 5_000).phase("leader"), 5_200, 9_100);
    assertThat(judge(found(led, 9_200))).isEmpty();
    Script faulty = registered().nemesis("start", "{\"id\":\"f1\",\"fault\":\"partition\"}");
    assertThat(judge(found(served(faulty, 1_400, 12_000), 12_100))).isEmpty();
  }

  @Test
  void anUnansweredRenewalMayHaveSucceeded() {
    Script renewing = registered().invoke(1, "renew", "\"i1\"");
    assertThat(judge(found(served(renewing, 1_400, 9_100), 9_200))).isEmpty();
  }

  /** Somebody is answered every 400 ms. */
  private static Script served(Script script, long fromMillis, long untilMillis) {
    for (long at = fromMillis; at < untilMillis; at += 400) {
      script.at(at).invoke(3, "read", "null").ok(3, "{\"i1\":1}", "{\"revision\":3}");
    }
    return script;
  }

  private static Script found(Script script, long atMillis) {
    return read(script, atMillis, atMillis + 1, "{\"i1\":1}", 3);
  }

  @Test
  void aWatchMustNotReportALiveInstanceAsGone() {
    Script script = registered().at(1_300).invoke(2, "watch", "1");
    assertThat(judge(script.ok(2, "[[2,{\"i1\":1}],[3,{\"i1\":null}]]")))
        .containsExactly(
            "client 2 saw by 1.301 s that i1 was removed, although client 1 had renewed it at 1.000 s"
                + " for 2.0 s");
    Script late = registered().at(3_300).invoke(2, "watch", "1");
    assertThat(judge(late.ok(2, "[[2,{\"i1\":1}],[3,{\"i1\":null}]]"))).isEmpty();
  }

  @Test
  void nothingIsConcludedWhereClocksAreWrong() {
    Script wrong = registered().at(1_200).nemesis("start", "{\"id\":\"f1\",\"fault\":\"clock\"}");
    assertThat(judge(read(wrong, 2_000, 2_100, "{}", 3))).isEmpty();
  }

  /** The store may have looked at each request at any moment between its two events. */
  @Test
  @Tag("nightly")
  void missingInstancesAgreeWithABruteForceSearchOverTimes() {
    RandomGenerator random = new SplittableRandom(1);
    int explained = 0;
    for (int i = 0; i < 5_000; i++) {
      int renewal = 12 + random.nextInt(20);
      int renewed = renewal + 1 + random.nextInt(10);
      int read = renewed + 1 + random.nextInt(25);
      int answered = read + 1 + random.nextInt(10);
      Script script =
          registered().at(renewal * 100L).invoke(1, "renew", "\"i1\"").at(renewed * 100L).ok(1);
      boolean can = canBeOver(renewal, renewed, read, answered);
      assertThat(judge(read(script, read * 100L, answered * 100L, "{}", 3)).isEmpty())
          .as("renewed %d – %d, read %d – %d", renewal, renewed, read, answered)
          .isEqualTo(can);
      explained += can ? 1 : 0;
    }
    assertThat(explained).isBetween(500, 4_500);
  }

  private static boolean canBeOver(int renewal, int renewed, int read, int answered) {
    for (int looked = renewal; looked <= renewed; looked++) {
      for (int found = read; found <= answered; found++) {
        if (found >= looked + SAFE_TENTHS) {
          return true;
        }
      }
    }
    return false;
  }
}
