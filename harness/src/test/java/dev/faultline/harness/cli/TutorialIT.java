package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes every command of {@code docs/tutorial.md}, in order. */
@Tag("nightly")
class TutorialIT {

  /** A block of commands. A comment before it gives its exit code, unless that is 0. */
  private static final Pattern STEP =
      Pattern.compile("(?m)^(?:<!-- exit code (\\d+) -->\\n)?```sh\\n([\\s\\S]*?)^```$");

  @Test
  @Tag("scheduled")
  void everyStepEndsAsDescribed(@TempDir Path checkout) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "Python 3 is not installed");
    List<MatchResult> steps =
        STEP.matcher(Files.readString(Path.of("../docs/tutorial.md"))).results().toList();
    DocumentedProject project = DocumentedProject.empty(checkout);

    assertThat(steps).hasSizeGreaterThan(10);
    for (MatchResult step : steps) {
      Ran ran = project.followUntilDecided(step.group(2));
      int expected = step.group(1) == null ? 0 : Integer.parseInt(step.group(1));
      assertThat(ran.status()).as("%s%n%s", step.group(2), ran.said()).isEqualTo(expected);
    }
  }
}
