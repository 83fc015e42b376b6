package dev.faultline.harness.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class PlanTraceTest {

  /** Sets and maps of the JDK that cannot be changed have another order in each JVM. */
  @Test
  void aSeedBreaksTheSameThingsInTheSameOrderInEveryJvm() throws Exception {
    List<String> here = new ArrayList<>();
    for (long seed = 1; seed <= 3; seed++) {
      here.addAll(PlanTrace.of(seed));
    }
    assertThat(here).anyMatch(line -> line.contains("stopped")).hasSizeGreaterThan(300);

    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                PlanTrace.class.getName(),
                "1",
                "2",
                "3")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String printed = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(other.waitFor()).isZero();
    assertThat(printed.lines()).containsExactlyElementsOf(here);
  }
}
