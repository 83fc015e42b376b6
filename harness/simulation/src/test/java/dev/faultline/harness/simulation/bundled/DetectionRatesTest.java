package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.DetectionRates;
import org.junit.jupiter.api.Test;

class DetectionRatesTest {

  @Test
  void moreRunsFindMore() {
    DetectionRates rates = DetectionRates.parse("easy\t5\t5\nhard\t1\t100\nhidden\t0\t300\n");
    assertThat(rates.expectedBugsFound(1)).isEqualTo(1);
    assertThat(rates.expectedBugsFound(50))
        .as("the hard one is found by two hunts of five")
        .isEqualTo(1);
    assertThat(rates.expectedBugsFound(1_000)).isEqualTo(2);
    assertThat(DetectionRates.parse(rates.text())).isEqualTo(rates);
  }

  @Test
  void everyMeasuredDeviationExists() {
    assertThat(new RaftSystem().deviations())
        .extracting(SystemUnderTest.KnownBug::name)
        .containsAll(new RaftSystem().detectionRates().byBug().sequencedKeySet());
  }
}
