package dev.faultline.harness.simulation.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.plan.FailpointText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CallSitesTest {

  private final List<String> events = new ArrayList<>();
  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final CallSites sites =
      new CallSites(
          scheduler,
          new CallSites.Nodes() {
            @Override
            public boolean contains(String name) {
              return true;
            }

            @Override
            public void freeze(String node) {
              events.add("frozen");
            }

            @Override
            public void crash(String node, boolean losesPower) {
              events.add(losesPower ? "power lost" : "killed");
            }
          });

  private CallSites.Trigger fire(String failpoint) {
    sites.setCounting(true);
    var _ = sites.arm("p1", FailpointText.parse(failpoint).failpoint(), List.of("n1"));
    CallSites.Trigger trigger =
        Objects.requireNonNull(
            sites.onFileCall("n1", SiteCall.FSYNC, Path.of("log"), List.of()).trigger());
    assertThat(trigger.fire(() -> events.add("woken"))).isTrue();
    scheduler.runFor(Duration.ofMillis(10));
    return trigger;
  }

  @Test
  void aPowerLossBeforeASyncStopsAllThreadsAtOnce() {
    fire("power-loss before fsync");

    assertThat(events).containsExactly("frozen", "power lost");
  }

  @Test
  void otherThreadsRunForAWhileBeforeThePowerFailsDuringASync() {
    CallSites.Trigger trigger = fire("power-loss during fsync");
    assertThat(events).isEmpty();
    assertThat(trigger.holdsThread()).isTrue();

    scheduler.runUntilIdle();
    sites.disarm("p1");

    assertThat(events).containsExactly("power lost");
    assertThat(trigger.holdsThread()).isTrue();
  }

  @Test
  void theSyncFinishesIfTheFailpointIsDisarmedBeforeThePowerFails() {
    CallSites.Trigger trigger = fire("power-loss during fsync");

    sites.disarm("p1");
    scheduler.runUntilIdle();

    assertThat(events).containsExactly("woken");
    assertThat(trigger.holdsThread()).isFalse();
  }
}
