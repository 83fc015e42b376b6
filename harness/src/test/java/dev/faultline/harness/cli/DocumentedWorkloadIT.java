package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/how-to/custom-workload.md} to the letter. */
@Tag("scheduled")
class DocumentedWorkloadIT {

  @TempDir Path project;

  @Test
  void thePageLeadsToAVerdictAndToAFinding() throws Exception {
    DocumentedProject page = DocumentedProject.of("how-to/custom-workload.md", "shop", project);
    assertThat(page.files()).containsExactly("shop/Tickets.java");
    List<String> scripts = page.scripts();
    assertThat(scripts).hasSize(3);

    Ran built = page.follow(scripts.get(0));
    assertThat(built.status()).as(built.said()).isZero();
    Ran sound = page.follow(scripts.get(1));
    assertThat(sound.status()).as(sound.said()).isZero();
    Ran faulty = page.follow(scripts.get(2));
    assertThat(faulty.status()).as(faulty.said()).isEqualTo(1);
    assertThat(faulty.said()).contains("INVALID", "buy");
  }
}
