package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.HistoryTooLargeException;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErrorReportTest {

  @Test
  void aFileThatIsNotThereOrNotForUsIsBadInput() {
    assertThat(ErrorReport.userMessage(new NoSuchFileException("h")))
        .isEqualTo("there is no file h");
    assertThat(ErrorReport.exitCode(new NoSuchFileException("h"))).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(ErrorReport.userMessage(new AccessDeniedException("h")))
        .isEqualTo("permission denied: h");
    assertThat(ErrorReport.exitCode(new AccessDeniedException("h"))).isEqualTo(ExitCode.BAD_INPUT);
  }

  @Test
  void aMissingPrerequisiteIsNotBadInput() {
    Exception missing = new UserError(new EnvironmentException("there is no 'mvn'", "Install it."));
    assertThat(ErrorReport.userMessage(missing)).isEqualTo("there is no 'mvn'\n  Install it.");
    assertThat(ErrorReport.exitCode(missing)).isEqualTo(ExitCode.NOT_READY);
  }

  @Test
  void ioErrorsGiveUnknown() {
    assertThat(
            ErrorReport.userMessage(new FileSystemException("h", null, "No space left on device")))
        .isEqualTo(
            "the disk is full: h: No space left on device. Free space, or keep runs elsewhere with"
                + " --out.");
    assertThat(ErrorReport.exitCode(new IOException("torn"))).isEqualTo(ExitCode.UNKNOWN);
  }

  @Test
  void outOfMemoryExplainsHowToRaiseTheHeap(@TempDir Path directory) throws IOException {
    Path history =
        Files.writeString(
            directory.resolve("history.ndjson"),
            "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n");
    Exception tooLarge =
        catchThrowableOfType(
            HistoryTooLargeException.class,
            () ->
                HistoryReader.scan(
                    history,
                    (_, _, _) -> {
                      throw new OutOfMemoryError();
                    }));
    assertThat(ErrorReport.userMessage(tooLarge))
        .contains("does not fit in the")
        .doesNotContain("-Xmx", "NDJSON")
        .endsWith("; to give Faultline more memory, set FAULTLINE_HEAP, for example to 8g");
    assertThat(ErrorReport.exitCode(tooLarge)).isEqualTo(ExitCode.UNKNOWN);
  }

  @Test
  void aShortageIsNoDefectHoweverDeepItLies() {
    Throwable files = new IOException("lib/a.jar: Too many open files");
    assertThat(ErrorReport.exitCode(new IllegalStateException(new RuntimeException(files))))
        .isEqualTo(ExitCode.NOT_READY);
    assertThat(ErrorReport.exitCode(new IllegalStateException(new OutOfMemoryError("heap"))))
        .isEqualTo(ExitCode.NOT_READY);
  }

  @Test
  void anInternalErrorIsReported() {
    assertThat(ErrorReport.userMessage(new IllegalStateException("no")))
        .isEqualTo("java.lang.IllegalStateException: no");
    assertThat(ErrorReport.exitCode(new IllegalStateException("no")))
        .isEqualTo(ExitCode.INTERNAL_ERROR);
  }
}
