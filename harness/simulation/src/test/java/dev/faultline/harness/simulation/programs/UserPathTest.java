package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserPathTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /usr/bin/env my-python | import os                   | true
          /bin/sh                | exec my-python server.py    | true
          /bin/sh                | exec sleep 1 # no my-python | false
          /bin/sh                | exec /opt/my-python         | false
          /bin/sh                | exec $here/nested.sh        | true
          /usr/bin/perl          | print "my-python"           | false
          """)
  void aScriptGetsThePathOnlyIfItNamesAProgramInIt(
      String interpreter, String line, boolean isNeeded) throws IOException {
    Path bin = Files.createDirectory(directory.resolve("bin"));
    assertThat(Files.writeString(bin.resolve("my-python"), "").toFile().setExecutable(true))
        .isTrue();
    Files.writeString(directory.resolve("nested.sh"), "#!/bin/sh\nmy-python");
    Path script = Files.writeString(directory.resolve("node"), "#!" + interpreter + "\n" + line);

    Launch launch = UserPath.addIfNeeded(Launch.of(List.of(script.toString())), bin + ":/bin:.");

    assertThat(launch.environment().get("PATH"))
        .isEqualTo(
            isNeeded
                ? bin + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
                : null);
    Launch wrapper = Launch.of(List.of("/bin/sh", "-c", "exec ./node"));
    assertThat(UserPath.addIfNeededBy(script, wrapper, bin + ":/bin:.").environment())
        .isEqualTo(launch.environment());
  }

  @Test
  void directoriesThatNoScriptNeedsAreOnlyAFallback() throws IOException {
    Launch launch = Launch.of(List.of("/bin/sh", "-c", "sleep 1"));

    assertThat(UserPath.addTo(launch, directory + ":/bin").environment())
        .containsEntry("PATH", UserPath.addTo(launch, "/usr/bin").environment().get("PATH"))
        .containsEntry(NodePrograms.FALLBACK_PATH, directory.toString());
  }
}
