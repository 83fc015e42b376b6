package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/how-to/custom-faults.md} to the letter: each fault there takes one file. */
@Tag("nightly")
class DocumentedFaultsIT {

  @TempDir Path project;

  @Test
  void faultsInAFileAndInAPluginBreakRealProcesses() throws Exception {
    DocumentedProject page =
        DocumentedProject.of("how-to/custom-faults.md", "(?:breaks|crowd)", project);
    assertThat(page.files())
        .containsExactly("breaks/Store.java", "breaks/store.yaml", "crowd/Crowd.java");
    assertThat(page.scripts()).hasSize(3);

    Ran stopped = followed(page, 0, 0);
    assertThat(stopped.said()).contains("VALID").containsPattern("under \\d stop");
    Ran lossy = followed(page, 1, 1);
    assertThat(lossy.said()).contains("INVALID", "backup at n1");
    Ran crowded = followed(page, 2, 0);
    assertThat(crowded.said()).contains("VALID").containsPattern("\\d Crowds?\\b");
  }

  private static Ran followed(DocumentedProject page, int script, int status) throws Exception {
    Ran ran = page.followUntilDecided(page.scripts().get(script));
    assertThat(ran.status()).as(ran.said()).isEqualTo(status);
    return ran;
  }
}
