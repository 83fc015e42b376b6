package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.nemeses.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {
  private final VirtualScheduler loop = new VirtualScheduler();
  private final List<String> delivered = new ArrayList<>();
  private boolean isHeld;
  private final HeldMessages messages = new HeldMessages(loop, link -> isHeld);

  private void arrive(String name, boolean hasData) {
    messages.arrive(
        new Link("n1", "n2"),
        hasData,
        () -> delivered.add(name + " at " + loop.nowNanos() / 1_000_000));
  }

  @Test
  void aMessageOnAHealthyLinkIsDeliveredInTheSameTask() {
    arrive("data", true);
    assertThat(delivered).containsExactly("data at 0");
  }

  @Test
  void aFaultThatStartsDuringTheInspectionHoldsTheMessageAndThoseBehindIt() {
    CompletableFuture<Boolean> inspection = new CompletableFuture<>();
    messages.setInterceptor(link -> inspection);
    arrive("data", true);
    loop.runFor(Duration.ofMillis(200));
    arrive("FIN", false);
    isHeld = true;
    inspection.complete(true);
    messages.onLinksChanged();
    loop.runFor(Duration.ofMillis(800));
    assertThat(delivered).isEmpty();

    isHeld = false;
    messages.onLinksChanged();
    loop.runFor(Duration.ofSeconds(1));
    assertThat(delivered).containsExactly("data at 1000", "FIN at 1010");
  }
}
