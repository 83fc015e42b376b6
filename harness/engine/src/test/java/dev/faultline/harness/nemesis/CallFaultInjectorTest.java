package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultAction.HitCall;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.Target;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallFaultInjectorTest extends PlansOnACluster {

  private static Fault first(StandardFault kind) {
    return new Fault(new HitCall(kind, 1, Duration.ofMillis(300)), Target.ONE, List.of("n1"), "");
  }

  private void callAt(long millis, String from, String to) {
    loop.after(
        Duration.ofMillis(millis).toNanos(),
        () -> {
          CallInjector.Connection connection =
              cluster.calls.connection(new Link(from, to), () -> {});
          connection.request(
              ByteBuffer.wrap("COMMIT".getBytes(StandardCharsets.UTF_8)), loop.nowNanos());
          connection.reply();
        });
  }

  @Test
  void aLostReplyNamesItsCallAndEndsAtOnce() {
    callAt(1500, "n2", "n1");

    FaultRecord record = run(at("f1", 1, 2, first(StandardFault.LOST_REPLY))).getFirst();

    assertThat(record.detail()).isEqualTo("reply from n1 to n2 lost (request: COMMIT)");
    assertThat(story).contains("1500 stop f1 [n2, n1] effective");
    assertAllIsWell();
  }

  @Test
  void aSlowCallLastsForItsDelayAndLeavesTheLinksAlone() {
    callAt(1500, "n1", "n2");

    run(at("f1", 1, 2, first(StandardFault.SLOW_CALL)));

    assertThat(story).contains("1800 stop f1 [n1, n2] effective");
    assertThat(cluster.acts).isEmpty();
  }

  @Test
  void aCrashKillsOnlyATargetAndRestartsIt() {
    callAt(1200, "n2", "n1");
    callAt(1500, "n1", "n2");

    FaultRecord record = run(at("f1", 1, 2, first(StandardFault.CALL_CRASH))).getFirst();

    assertThat(cluster.acts).containsExactly("kill n1", "start n1");
    assertThat(record.effect()).isEqualTo(Effect.EFFECTIVE);
    assertAllIsWell();
  }

  @Test
  void aCrashIsIneffectiveIfTheKillFails() {
    cluster.failing.add("kill");
    callAt(1500, "n1", "n2");

    assertThat(run(at("f1", 1, 2, first(StandardFault.CALL_CRASH))).getFirst().effect())
        .isEqualTo(Effect.INEFFECTIVE);
  }

  @Test
  void withoutACallTheFirstFaultWaitsLongerAndIsSkipped() {
    callAt(6000, "n1", "n2");

    run(at("f1", 1, 2, first(StandardFault.FAILED_CALL)));

    assertThat(story).anyMatch(line -> line.matches("50\\d\\d stop f1 .n1. skipped"));
  }

  @Test
  void healingEverythingRestartsACrashedCaller() {
    callAt(1500, "n1", "n2");
    PlanRunner runner = runner(at("f1", 1, 60, first(StandardFault.CALL_CRASH)));
    loop.after(
        Duration.ofSeconds(2).toNanos(),
        () -> {
          var _ = runner.healAll();
        });

    assertThat(result(runner).getFirst().effect()).isEqualTo(Effect.EFFECTIVE);
    assertThat(story).anyMatch(line -> line.matches("20\\d\\d stop f1 .*"));
    assertAllIsWell();
  }
}
