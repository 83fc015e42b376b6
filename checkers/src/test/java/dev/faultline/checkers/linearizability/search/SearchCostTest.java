package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.OneKey;
import dev.faultline.checkers.linearizability.RandomHistories;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a search does, counted: its answer, the configurations that it visits and the most memory
 * that it takes are the same each time.
 *
 * <p>The numbers are those of the day when they were written down. Who makes the search better
 * changes them; where they change by themselves, a pruning, a step back or some memory was lost.
 * Between them the rows go every way that there is: refuted after one retry or several, and, with
 * little memory, by the proof alone or the refutation alone.
 */
class SearchCostTest {

  private static final long ENDLESS = Long.MAX_VALUE / 2;

  @Tag("nightly")
  @ParameterizedTest(name = "{0} in {1} bytes")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # seed/processes/values/lies/infos/refusals/operations | room | result
          9443/5/6/0/0.04/false/1709         |     32768 | out of memory after 612, 3233 states, 16436 bytes
          23364/20/6/0.01/0.02/true/941      |     32768 | out of memory after 654, 2913 states, 16708 bytes
          23364/20/6/0.01/0.02/true/941      |    131072 | out of memory after 654, 7873 states, 66948 bytes
          23364/20/6/0.01/0.02/true/941      |    524288 | out of memory after 654, 29921 states, 267844 bytes
          23364/20/6/0.01/0.02/true/941      | 268435456 | linearizable, 245898 states, 12420452 bytes
          66320/11/6/0.01/0.04/true/219      |     32768 | out of memory after 190, 929 states, 18116 bytes
          26004/19/6/0/0.04/false/445        |     32768 | out of memory after 34, 225 states, 17028 bytes
          57344/16/6/0.002/0/false/249       | 268435456 | blocked at 244, 596 states, 5556 bytes
          82253/6/4/0.01/0/false/1133        | 268435456 | blocked at 1770, 2121 states, 7132 bytes
          83830/14/4/0.01/0/false/1855       |     32768 | out of memory after 119, 1649 states, 17428 bytes
          """)
  void ofMemory(String history, long room, String result) {
    Operations operations = operations(history);
    long before = new Timeline(operations).memoryBytes();
    Limits limits = new Limits(ENDLESS, before + room, () -> 0);
    assertThat(describe(Search.run(operations, limits), before)).isEqualTo(result);
  }

  @ParameterizedTest(name = "{0} with {1} looks at the clock")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # seed/processes/values/lies/infos/refusals/operations | looks | result
          23364/20/6/0.01/0.02/true/941      |        20 | out of time after 122, 321 states, 7460 bytes
          23364/20/6/0.01/0.02/true/941      |       400 | out of time after 654, 6401 states, 32132 bytes
          23364/20/6/0.01/0.02/true/941      |      3000 | out of time after 654, 47953 states, 515652 bytes
          82253/6/4/0.01/0/false/1133        |        30 | out of time after 342, 481 states, 3724 bytes
          82253/6/4/0.01/0/false/1133        |       110 | out of time after 661, 1761 states, 6748 bytes
          """)
  void ofTime(String history, int looks, String result) {
    Operations operations = operations(history);
    long before = new Timeline(operations).memoryBytes();
    AtomicInteger left = new AtomicInteger(looks);
    Limits limits = new Limits(1, 1 << 28, () -> left.getAndDecrement() > 0 ? 0 : 1);
    assertThat(describe(Search.run(operations, limits), before)).isEqualTo(result);
  }

  private static Operations operations(String made) {
    String[] by = made.split("/", -1);
    History history =
        new RandomHistories(
                new Random(Long.parseLong(by[0])),
                Integer.parseInt(by[1]),
                Integer.parseInt(by[2]),
                Double.parseDouble(by[3]),
                Double.parseDouble(by[4]),
                Boolean.parseBoolean(by[5]))
            .next(Integer.parseInt(by[6]));
    return OneKey.encoded(history);
  }

  private static String describe(SearchResult result, long before) {
    String answer =
        switch (result) {
          case SearchResult.Linearizable _ -> "linearizable";
          case SearchResult.NotLinearizable(int event, long _, long _) -> "blocked at " + event;
          case SearchResult.BudgetExceeded(boolean memory, int passed, long _, long _) ->
              "out of " + (memory ? "memory" : "time") + " after " + passed;
        };
    return answer + ", " + result.states() + " states, " + (result.peakBytes() - before) + " bytes";
  }
}
