package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the pages about systems of one's own to the letter. */
@Tag("nightly")
class DocumentedSystemIT {

  @TempDir Path project;

  @Test
  @Tag("scheduled")
  void aServiceThatSpeaksHttpNeedsNoJava() throws Exception {
    DocumentedProject page = DocumentedProject.of("how-to/http.md", "web", project);
    assertThat(page.files())
        .containsExactly("web/Store.java", "web/store.yaml", "web/Bank.java", "web/bank.yaml");
    Ran sound = page.followUntilDecided(page.scripts().get(0));
    assertThat(sound.status()).as(sound.said()).isZero();
    Ran forgetful = page.follow(page.scripts().get(1));
    assertThat(forgetful.status()).as(forgetful.said()).isEqualTo(1);
    assertThat(forgetful.said()).contains("INVALID", " as empty at ");
    Ran overdrawn = page.follow(page.scripts().get(2));
    assertThat(overdrawn.status()).as(overdrawn.said()).isEqualTo(1);
    assertThat(overdrawn.said())
        .containsIgnoringWhitespaces("INVALID", "Rule violated: ", "(rule no-debts, client ");
  }

  @Test
  @Tag("scheduled")
  void testCommandsTakeThePlaceOfClients() throws Exception {
    var _ = DocumentedProject.of("how-to/http.md", "web", project);
    DocumentedProject page = DocumentedProject.of("how-to/test-commands.md", "tests", project);
    assertThat(page.files())
        .containsExactly(
            "tests/first_write", "tests/parallel_driver_write", "tests/eventually_is_there");
    Ran sound = page.followUntilDecided(page.scripts().get(0));
    assertThat(sound.status()).as(sound.said()).isZero();
    Ran forgetful = page.follow(page.scripts().get(1));
    assertThat(forgetful.status()).as(forgetful.said()).isEqualTo(1);
    assertThat(forgetful.said())
        .contains("INVALID", "eventually_is_there exited with code 1", "x is ''");
    Ran simulated = page.follow(page.scripts().get(2));
    assertThat(simulated.status()).as(simulated.said()).isEqualTo(1);
    assertThat(simulated.said()).contains("eventually_is_there exited with code 1", "x is ''");
  }

  @Test
  void anAssertionInTheCodeIsAFinding() throws Exception {
    DocumentedProject page = DocumentedProject.of("how-to/assertions.md", "web", project);
    assertThat(page.files()).containsExactly("web/Counter.java", "web/counter.yaml");
    Ran broken = page.follow(page.scripts().get(0));
    assertThat(broken.status()).as(broken.said()).isEqualTo(1);
    assertThat(broken.said())
        .contains(
            "INVALID", "Assertion failed: 'two writers at most' on n1 at ", "{\"writers\":3}");
  }

  @Test
  @Tag("scheduled")
  void thePageLeadsToAVerdictAndToAFinding() throws Exception {
    DocumentedProject page = DocumentedProject.of("how-to/java-driver.md", "kv", project);
    assertThat(page.files()).containsExactly("kv/KvServer.java", "kv/KvDriver.java", "kv/kv.yaml");
    List<String> scripts = page.scripts();
    assertThat(scripts).hasSize(3);
    Ran built = page.follow(scripts.get(0));
    assertThat(built.status()).as(built.said()).isZero();

    Ran sound = page.followUntilDecided(scripts.get(1));
    assertThat(sound.status()).as(sound.said()).isZero();
    assertThat(sound.said())
        .contains("VALID")
        .containsPattern("\\d kill")
        .containsPattern("\\d pause");

    Ran faulty = page.follow(scripts.get(2));
    assertThat(faulty.status()).as(faulty.said()).isEqualTo(1);
    assertThat(faulty.said()).contains("INVALID", "read");
  }
}
