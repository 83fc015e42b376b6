package dev.faultline.checkers.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogLimitTest {

  @TempDir Path logs;

  @Test
  void aLongLogKeepsBothEndsAndDoesNotPass() throws IOException {
    Path log =
        Files.writeString(Files.createDirectory(logs.resolve("n1")).resolve("node.log"), "first\n");
    long written = Files.size(log);
    for (int cut = 0; cut < 2; cut++) {
      try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
        file.setLength(file.length() + LogLimit.MAX_BYTES);
      }
      Files.writeString(log, "\nlast\n", StandardOpenOption.APPEND);
      written += LogLimit.MAX_BYTES + 6;

      LogLimit.apply(logs);

      assertThat(Files.size(log) + LogLimit.droppedBytes(log)).isEqualTo(written);
    }

    assertThat(Files.readString(log).replace("\0", "").lines().filter(line -> !line.isEmpty()))
        .containsExactly("first", "[faultline: this log was too long, and was cut here]", "last");
    assertThat(
            new LogsChecker()
                .check(new Recording(new HistoryBuilder().build(), logs), Budget.standard())
                .verdict())
        .isEqualTo(
            Verdict.unknown(
                "the log of n1 exceeded 256 MiB, so its middle was dropped unchecked; log less"));
  }

  @Test
  void aLogWithinTheLimitIsKept() throws IOException {
    Path log = Files.createDirectory(logs.resolve("n1")).resolve("node.log");
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.setLength(LogLimit.MAX_BYTES);
    }

    LogLimit.apply(logs);

    assertThat(log).hasSize(LogLimit.MAX_BYTES);
    assertThat(LogLimit.droppedBytes(log)).isZero();
  }
}
