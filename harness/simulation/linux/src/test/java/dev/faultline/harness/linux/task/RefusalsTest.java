package dev.faultline.harness.linux.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RefusalsTest {

  private long nowNanos;
  private final Refusals server = new Refusals(() -> nowNanos, /* isCommand= */ false);

  private void serve(int requests, long millis) {
    for (int i = 0; i < requests; i++) {
      server.countNetworkRead();
    }
    nowNanos += Duration.ofMillis(millis).toNanos();
  }

  @Test
  void aProbeAtStartupDoesNotExcuseALaterCrash() {
    server.add("probe");
    serve(20, 300);
    assertThat(server.possibleExitCause()).isNull();
  }

  @Test
  void aRefusalExplainsAnExitAfterASleep() {
    server.add("needed");
    serve(0, 5_000);
    assertThat(server.possibleExitCause()).isEqualTo("needed");
  }

  @Test
  void aRefusalWhileServingExplainsAnExitAfterAShortDrain() {
    serve(200, 3_000);
    server.add("needed");
    serve(50, 1_000);
    assertThat(server.possibleExitCause()).isEqualTo("needed");
    serve(50, 1_000);
    assertThat(server.possibleExitCause()).isNull();
  }

  @Test
  void aCallThatWasOnceOptionalCanLaterBeNeeded() {
    server.add("call");
    serve(200, 3_000);
    server.add("call");
    assertThat(server.possibleExitCause()).isEqualTo("call");
  }

  @Test
  void aCallThatFailsInEveryRequestExcusesNothing() {
    for (int i = 0; i < 200; i++) {
      serve(1, 20);
      server.add("call with a fallback");
    }
    assertThat(server.possibleExitCause()).isNull();
  }

  @Test
  void aRoutineRefusalDoesNotHideAnEarlierCause() {
    for (int i = 0; i < 200; i++) {
      server.add("call with a fallback");
      serve(1, 20);
    }
    server.add("needed");
    server.add("call with a fallback");
    assertThat(server.possibleExitCause()).isEqualTo("needed");
  }

  @Test
  void aCommandHasSurvivedOnceItGetsAResponse() {
    Refusals command = new Refusals(() -> nowNanos, /* isCommand= */ true);
    command.add("probe");
    assertThat(command.possibleExitCause()).isEqualTo("probe");
    command.countNetworkRead();
    assertThat(command.possibleExitCause()).isNull();
  }

  @Test
  void aProbeThatAnEarlierStartSurvivedDoesNotExcuseAFailedRestart() {
    server.add("probe");
    serve(200, 3_000);
    server.add("needed");
    Refusals restarted = new Refusals(() -> nowNanos, /* isCommand= */ false);
    restarted.addKnownProbes(server.survivedProbes());

    restarted.add("probe");
    assertThat(restarted.possibleExitCause()).isNull();
    restarted.add("needed");
    assertThat(restarted.possibleExitCause()).isEqualTo("needed");
  }
}
