package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PatchedJvmLauncherIT {

  /** Maven sets those of tests from a file, so that no option of the JVM shows them. */
  @Test
  void theOtherJvmHasThePropertiesOfThisOne() throws Exception {
    String name = "faultline.set-at-run-time";
    System.setProperty(name, "a value");
    try {
      assertThat(new PatchedJvmLauncher().command("Main", List.of()))
          .contains("-D" + name + "=a value");
    } finally {
      System.clearProperty(name);
    }
  }
}
