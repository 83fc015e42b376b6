package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What the network does to what is sent over it. */
class SimulatedNetworkTest {

  private static final SimulatorFaultRates LATE =
      new SimulatorFaultRates(
          1_000_000,
          Duration.ofSeconds(3).toNanos(),
          1,
          Map.of(SimulatorFault.LOSS, 0.02, SimulatorFault.DELAY, 0.02),
          Set.of());

  /** It may be taken for the one that is awaited. */
  @Test
  void aLateCopyOftenComesJustBeforeAnotherMessageOfItsKind() {
    VirtualScheduler scheduler = new VirtualScheduler();
    var world =
        new SimulatorFaultRates(
            1_000_000, LATE.maxDelayNanos(), 1, Map.of(SimulatorFault.DUPLICATION, 0.5), Set.of());
    SimulatedNetwork network = new SimulatedNetwork(scheduler, new SplittableRandom(1), world);
    List<long[]> arrivals = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      int number = i;
      network.send(
          "n1",
          "n2",
          String.class,
          1,
          () -> arrivals.add(new long[] {scheduler.nowNanos(), number}));
      scheduler.runFor(Duration.ofMillis(200));
    }
    long taken =
        IntStream.range(1, arrivals.size())
            .filter(i -> arrivals.get(i - 1)[0] == arrivals.get(i)[0])
            .filter(i -> arrivals.get(i - 1)[1] < arrivals.get(i)[1])
            .count();
    assertThat(taken).isGreaterThan(50);
  }

  @Test
  void aStreamWaitsForALatePieceNoLongerThanUntilItIsSentAgain() {
    SimulatedNetwork network =
        new SimulatedNetwork(new VirtualScheduler(), new SplittableRandom(1), LATE);
    long[] ways =
        LongStream.range(0, 10_000)
            .map(_ -> network.segmentLatencyNanos(new Link("n1", "n2"), 100).orElseThrow())
            .toArray();

    long heldUp = LongStream.of(ways).filter(way -> way > LATE.maxLatencyNanos()).count();
    assertThat(heldUp).isBetween(200L, 600L);
    assertThat(LongStream.of(ways).max().orElseThrow())
        .isLessThanOrEqualTo(LATE.maxLatencyNanos() + Duration.ofMillis(400).toNanos());
  }

  /** Where a stream stalls until a piece is sent again. */
  @Test
  void aLossyLinkLosesWhatNothingSendsAgain() {
    SimulatedNetwork network =
        new SimulatedNetwork(
            new VirtualScheduler(), new SplittableRandom(1), SimulatorFaultRates.CALM);
    Link lossy = new Link("n1", "n2");
    network.setLinkStates(
        Map.of(lossy, LinkState.lossy(0.3, Duration.ofMillis(200), Duration.ZERO)));

    assertThat(IntStream.range(0, 10_000).filter(_ -> network.shouldDrop(lossy)).count())
        .isBetween(2_500L, 3_500L);
    assertThat(network.shouldDrop(new Link("n2", "n1"))).isFalse();
  }
}
