package dev.faultline.results.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.WallClockAnchor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLogsTest {

  @TempDir Path directory;

  /** The time stands beside a line; whatever else a system says of it is shown whole. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "12:00:01.500 INFO  RaftNode - n1 leads                    | n1 leads",
        "1:M 20 Dec 2026 12:00:01.500 * Ready to accept connections | * Ready to accept"
            + " connections",
        "2026-12-20T12:00:01.500Z WARN disk is slow                 | WARN disk is slow",
        "2026-12-20 12:00:01.500 UTC [71] LOG: database is ready    | [71] LOG: database is ready",
        "[2026-12-20 12:00:01,500] WARN lost a broker               | WARN lost a broker",
        "2026-12-20T12:00:01Z INFO counts in seconds                | counts in seconds",
        "level=info ts=2026-12-20T12:00:01.500Z msg=hello           | level=info"
            + " ts=2026-12-20T12:00:01.500Z msg=hello",
      })
  void showsASystemsLogLines(String line, String shown) throws IOException {
    String tail = " " + "word ".repeat(200).strip();
    Path logs = Files.createDirectories(directory.resolve("n1"));
    Files.writeString(logs.resolve("n1.log"), line.strip() + tail + "\n");

    WallClockAnchor clock = new WallClockAnchor(Instant.parse("2026-12-20T12:00:00Z"), 0);
    List<NodeLogs.Line> lines =
        new NodeLogs(directory, clock).around(List.of("n1"), 1_200_000_000L, 10).lines();

    assertThat(lines).extracting(NodeLogs.Line::text).containsExactly(shown + tail);
  }

  @Test
  void longLogsKeepTheLinesNearestToTheViolationInTimeOrder() throws IOException {
    log("n1", "12:00:01.000 early\n12:00:05.100 crash\n  at Node.java\n12:00:09.000 late\n");
    log("n2", "no timestamp\n12:00:04.900 elected\n");
    NodeLogs logs =
        new NodeLogs(directory, new WallClockAnchor(Instant.parse("2026-12-20T12:00:00Z"), 0));

    NodeLogs.Excerpt near = logs.around(List.of("n1", "n2"), 5_000_000_000L, 3);

    assertThat(near.lines())
        .extracting(NodeLogs.Line::text)
        .containsExactly("elected", "crash", "  at Node.java");
    assertThat(near.omitted()).isEqualTo(3);
    assertThat(logs.around(List.of("n2"), 0, 10).lines())
        .startsWith(new NodeLogs.Line("n2", null, "no timestamp"));
  }

  private void log(String node, String text) throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve(node)).resolve("1.log"), text);
  }
}
