package dev.faultline.results.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Verdict;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.Runs;
import dev.faultline.results.StoredResultsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class RunPageTest {

  @TempDir Path directory;

  @Test
  void theReportOfAHistoryReplacesOnlyAnEarlierReport() throws IOException {
    Path report = directory.resolve("history.html");
    write(report, "first summary");
    Files.delete(directory.resolve(".history.html.faultline")); // As after an earlier release.
    write(report, "second summary");
    assertThat(report).content().contains("second summary");

    Path notes = Files.writeString(directory.resolve("notes.html"), "<p>my notes");
    assertThatThrownBy(() -> write(notes, "summary"))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("notes.html exists, and is not a report as Faultline wrote it");
    assertThat(notes).hasContent("<p>my notes");
  }

  private void write(Path file, String summary) throws IOException {
    RunPage.writeHistory(
        OutputFile.of(file, OutputKind.REPORT),
        "history",
        "faultline check history",
        Runs.history(directory, Pages.STALE_READ),
        Runs.result("linearizable", Verdict.valid(), summary));
  }
}
