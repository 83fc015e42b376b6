package dev.faultline.harness.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.story.ClientSteps.ListAbbreviator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShownListsTest {

  private static Json.Array read(long... last) {
    return new Json.Array(
        LongStream.concat(LongStream.rangeClosed(1, 20), LongStream.of(last))
            .<Json>mapToObj(Json::of)
            .toList());
  }

  private static Json.Array txn(Json list) {
    return new Json.Array(List.of(new Json.Array(List.of(Json.of("r"), Json.of("k"), list))));
  }

  @Test
  void showsWhereTwoListsPart() {
    Json one = txn(read(21, 22));
    Json other = txn(read(23, 24, 25, 26, 27, 28));
    ListAbbreviator lists = new ListAbbreviator(List.of(one, other));
    assertThat(lists.text(one)).isEqualTo("[[\"r\",\"k\",[… 18 more,19,20,21,22]]]");
    assertThat(lists.text(other))
        .isEqualTo("[[\"r\",\"k\",[… 18 more,19,20,23,24,25,26,… 2 more]]]");
  }

  @Test
  void showsShortListsWhole() {
    Json list = new Json.Array(List.of(Json.of(1), Json.of(2)));
    assertThat(new ListAbbreviator(List.of(list)).text(list)).isEqualTo("[1,2]");
  }
}
