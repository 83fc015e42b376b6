package dev.faultline.harness.system.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FakeTimeTest {

  @TempDir Path directory;

  @BeforeEach
  void needsTheLibrary() {
    assumeTrue(FakeTime.isInstalled(), "libfaketime is not installed");
  }

  @Test
  void aProgramHasTheTimeThatItsClockWasSetTo() throws IOException {
    FakeTime clock = clock(Map.of());
    assertThat(clock.read().wallOffset().abs()).isLessThan(Duration.ofHours(1));
    clock.set(ClockState.offsetBy(Duration.ofDays(2)));
    assertThat(clock.read().wallOffset()).isBetween(Duration.ofHours(47), Duration.ofHours(49));
    clock.set(ClockState.offsetBy(Duration.ofDays(-2)));
    assertThat(clock.read().wallOffset()).isBetween(Duration.ofHours(-49), Duration.ofHours(-47));
    clock.set(ClockState.NORMAL);
    assertThat(clock.read().wallOffset().abs()).isLessThan(Duration.ofHours(1));
  }

  /** Where numbers are written with a comma, a point ends them. */
  @Tag("nightly")
  @Test
  void fractionsCountInEveryLocale() throws Exception {
    FakeTime clock = clock(Map.of("LOCPATH", germanLocale().toString(), "LC_ALL", "de_DE.UTF-8"));
    clock.set(ClockState.offsetBy(Duration.ofMillis(900)));

    ClockReading reading = clock.read();
    for (int tries = 0; reading.errorNanos() > 400_000_000 && tries < 100; tries++) {
      reading = clock.read();
    }
    Duration error = Duration.ofNanos(reading.errorNanos());
    assertThat(reading.wallOffset())
        .isBetween(Duration.ofMillis(899).minus(error), Duration.ofMillis(901).plus(error));
  }

  private Path germanLocale() throws Exception {
    Path locale = directory.resolve("de_DE.UTF-8");
    try {
      said(Map.of(), "localedef", "-i", "de_DE", "-f", "UTF-8", locale.toString());
    } catch (IOException _) {
      // There is no such program; so there is no locale.
    }
    assumeTrue(Files.exists(locale), "the locale de_DE cannot be made: apt install locales");
    return directory;
  }

  @Test
  void filesKeepTheirTimes() throws Exception {
    Path old = Files.writeString(directory.resolve("old"), "");
    String seconds = Long.toString(Files.getLastModifiedTime(old).to(TimeUnit.SECONDS));
    FakeTime clock = clock(Map.of());
    clock.set(ClockState.offsetBy(Duration.ofDays(2)));

    assertThat(said(clock.launch().environment(), "stat", "-c", "%Y", old.toString()))
        .isEqualTo(seconds);
  }

  private static String said(Map<String, String> environment, String... words) throws IOException {
    var builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(environment);
    return new String(builder.start().getInputStream().readAllBytes(), UTF_8).strip();
  }

  @Test
  void theExistingEnvironmentIsKept() throws IOException {
    Launch timed = clock(Map.of("A", "b", "LD_PRELOAD", "libown.so")).launch();

    assertThat(timed.words()).containsExactly("server");
    assertThat(timed.environment()).containsEntry("A", "b");
    assertThat(timed.environment().get("LD_PRELOAD")).endsWith("libfaketimeMT.so.1:libown.so");
  }

  private FakeTime clock(Map<String, String> environment) throws IOException {
    return FakeTime.of(new Launch(List.of("server"), environment), directory.resolve("n1.clock"));
  }

  @Test
  void pythonSleepsForTheTimeThatItAsksFor() throws IOException {
    assumeTrue(
        MonotonicSleep.library().isPresent() && Files.exists(Path.of("/usr/bin/python3")),
        "the test needs cc and python3");
    FakeTime clock = clock(Map.of());
    clock.set(ClockState.offsetBy(Duration.ofDays(2)));
    String script =
        "import time; t = time.monotonic(); time.sleep(0.02); print(time.monotonic() - t >= 0.02)";

    assertThat(said(clock.launch().environment(), "/usr/bin/python3", "-c", script))
        .isEqualTo("True");
  }
}
