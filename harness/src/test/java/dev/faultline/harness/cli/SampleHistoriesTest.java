package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code check} on small histories in the formats of other tools. */
@Tag("nightly")
class SampleHistoriesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          set-never-read.edn    | | UNKNOWN | no read succeeded
          log-tail-gone.edn     | | UNKNOWN | 2 acknowledged messages were never polled
          store-uncommitted     | | VALID   | read-uncommitted
          store-uncommitted     | --workload wr | VALID | read-uncommitted
          store-uncommitted/history.edn | | VALID | read-uncommitted
          store-uncommitted     | --consistency-model serializable | INVALID | Lost update
          write-skew.edn        | --consistency-model snapshot-isolation | VALID | snapshot-isolation
          write-skew.edn        | --consistency-model serializable | INVALID | Write skew
          write-skew.edn        | --consistency-model snapshot-isolation --order | VALID | order:
          sessions.txt          | | VALID   | strong-session-serializable
          sessions.txt          | --workload wr | VALID | strong-session-serializable
          sessions.txt          | --consistency-model strict-serializable | UNKNOWN | no real-time order
          final-read.edn        | | INVALID | did not return 2
          garbage-element.edn   | --workload append --initial-state empty | INVALID | garbage-read
          garbage-element.edn   | --workload append | INVALID | --initial-state
          rec-exists.ndjson     | --mapping rec-exists.map.yaml | VALID | register
          set-in-map.edn        | --mapping set-in-map.map.yaml | VALID   | set
          set-in-map.edn        | --model g-counter | UNKNOWN | must return an integer
          offset-twice.edn      | | INVALID | offset 0 holds two messages
          cas-old-new.ndjson    | --mapping cas-old-new.map.yaml | VALID   | 3 operations
          record-pending.ndjson | --model register | VALID   | 3 operations
          json-in-log.log       | --mapping json-in-log.map.yaml | VALID   | 3 operations
          queue-read.edn        | | VALID   | queue
          queue-read.edn        | --consistency-model serializable | UNKNOWN | not transactions
          """)
  void getTheirVerdicts(String file, @Nullable String options, String verdict, String text)
      throws URISyntaxException {
    Path samples = Path.of(Objects.requireNonNull(getClass().getResource("/histories")).toURI());
    List<String> arguments = new ArrayList<>(List.of("check", samples.resolve(file).toString()));
    arguments.addAll(
        options == null
            ? List.of()
            : List.of(options.replace("--mapping ", "--mapping " + samples + "/").split(" ", -1)));
    Ran ran = run(arguments.toArray(String[]::new));
    assertThat(ran.out())
        .as(ran.err())
        .startsWith(verdict + "  ")
        .containsIgnoringWhitespaces(text);
  }
}
