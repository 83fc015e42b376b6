package dev.faultline.harness.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

/**
 * Runs a program that was compiled against the first release, as it is. Its source stands beside it
 * and is never compiled again.
 */
class FirstReleaseTest {

  @EnabledForJreRange(min = JRE.JAVA_25, disabledReason = "the program was compiled for Java 25")
  @Test
  void aProgramWrittenAgainstItRunsUnchanged() throws Exception {
    URL jar = Objects.requireNonNull(getClass().getResource("/api/first-release/program.jar"));
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar}, getClass().getClassLoader())) {
      Supplier<?> program =
          (Supplier<?>) loader.loadClass("example.Program").getDeclaredConstructor().newInstance();

      assertEquals(List.of("cas-register: VALID", "account: INVALID"), program.get());
    }
  }
}
