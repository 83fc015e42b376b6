package dev.faultline.harness.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class InterruptionsTest {

  private final Interruptions interruptions = new Interruptions();

  @Test
  void aRunInAnotherJvmEndsWithAnInterruption() throws IOException {
    Process running = endless();
    interruptions.registerChildJvm(running);
    assertThat(running.isAlive()).isTrue();
    interruptions.interrupt();
    assertThat(running.onExit().join().exitValue()).isNotZero();

    Process late = endless();
    interruptions.registerChildJvm(late);
    assertThat(late.onExit().join().exitValue()).isNotZero();
  }

  /** It waits for words that never come. */
  private static Process endless() throws IOException {
    return new ProcessBuilder("cat").start();
  }
}
