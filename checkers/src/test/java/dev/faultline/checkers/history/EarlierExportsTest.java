package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exports of earlier releases marked what had been inferred about a result. */
class EarlierExportsTest {
  private static final String WRITE =
      """
      {"process":0,"type":"invoke","f":"put","value":%1$d}
      {"process":0,"type":"ok","f":"put","value":%1$d,"meta":{%2$s}}
      """;

  @TempDir Path directory;

  @Test
  void aWriteThatFoundNoValueKeepsThatResult() throws IOException {
    String first = WRITE.formatted(1, "\"faultline/result\":\"absent\"");
    assertThat(judged(first)).startsWith("VALID");
    assertThat(judged(first + first)).startsWith("INVALID");
  }

  @Test
  void aViolationDoesNotRestOnAPresumedOutcome() throws IOException {
    assertThat(judged(WRITE.formatted(1, ""))).startsWith("INVALID");
    assertThat(judged(WRITE.formatted(1, "\"faultline/presumed\":\"why\""))).startsWith("UNKNOWN");
  }

  private String judged(String events) throws IOException {
    return ForeignFile.of(directory, "export.ndjson", events).judged("model: map");
  }
}
