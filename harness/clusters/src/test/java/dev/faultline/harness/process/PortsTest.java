package dev.faultline.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PortsTest {

  /** All allocators draw the same numbers, and no server listens on the allocated ports. */
  @Test
  void aPortIsReservedUntilItsRunEnds() throws IOException {
    long seed = System.nanoTime();
    int port;
    try (Ports first = new Ports(new Random(seed));
        Ports concurrent = new Ports(new Random(seed))) {
      port = first.next();
      assertThat(concurrent.next()).isNotEqualTo(port);
    }
    try (Ports later = new Ports(new Random(seed))) {
      assertThat(later.next()).isEqualTo(port);
    }
  }
}
