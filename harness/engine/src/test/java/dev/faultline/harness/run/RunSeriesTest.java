package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class RunSeriesTest {
  @Test
  void aResultAfterAnAbandonedRunIsNotLost() throws Exception {
    List<String> results = new ArrayList<>();
    RunSeries.Plan<Integer> plan =
        new RunSeries.Plan<>() {
          private int started;

          @Override
          public Optional<Callable<Optional<Integer>>> next() {
            int number = ++started;
            return Optional.of(() -> number == 2 ? Optional.empty() : Optional.of(number));
          }

          @Override
          public void accept(Integer number) {
            results.add("run " + number);
          }

          @Override
          public void acceptAfterGap(Integer number) {
            results.add("after gap " + number);
          }
        };

    new RunSeries().executeAll(2, 2, plan);

    assertThat(results).containsExactly("run 1", "after gap 3");
  }
}
