package dev.faultline.checkers.stats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestRateTest {

  @TempDir Path directory;

  private static final String MAIN =
      """
      {"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"main","faults":[],"rate":4}}
      """;
  private static final String FOUR_OPERATIONS =
      """
      {"time":1,"process":0,"type":"invoke","f":"read","key":"a","value":null}
      {"time":2,"process":1,"type":"invoke","f":"read","key":"a","value":null}
      {"time":3,"process":2,"type":"invoke","f":"read","key":"a","value":null}
      {"time":4,"process":3,"type":"invoke","f":"read","key":"a","value":null}
      """;
  private static final String ONE_MORE_AFTER_HEALING =
      """
      {"time":%d,"process":"nemesis","type":"info","f":"phase","value":{"phase":"heal"}}
      {"time":9000000000,"process":4,"type":"invoke","f":"read","key":"a","value":null}
      """;

  @Test
  void countsWhatWasAskedForUntilHealingBegan() throws IOException {
    History history =
        read(MAIN + FOUR_OPERATIONS + ONE_MORE_AFTER_HEALING.formatted(2_000_000_000));

    assertThat(RequestRate.of(history)).contains(new RequestRate(4, 2, 0, true));
    assertThat(new RequestRate(4, 2, 0, true).isBelowTarget()).isTrue();
  }

  @Test
  void thePlannedRateIsNotShort() throws IOException {
    History history =
        read(MAIN + FOUR_OPERATIONS + ONE_MORE_AFTER_HEALING.formatted(1_000_000_000));

    assertThat(RequestRate.of(history)).contains(new RequestRate(4, 4, 0, true));
    assertThat(new RequestRate(4, 4, 0, true).isBelowTarget()).isFalse();
  }

  @Test
  void isUnknownIfTheHistoryRecordsNoRate() throws IOException {
    String older = MAIN.replace(",\"rate\":4", "");

    assertThat(RequestRate.of(read(older + ONE_MORE_AFTER_HEALING.formatted(1)))).isEmpty();
  }

  private History read(String lines) throws IOException {
    return HistoryReader.read(Files.writeString(directory.resolve("history.ndjson"), lines));
  }
}
