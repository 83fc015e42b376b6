package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RunDeadlineTest {

  private long nowSeconds;
  private final CompletableFuture<Boolean> timeLimit = new CompletableFuture<>();
  private final RunDeadline deadline =
      new RunDeadline(timeLimit, () -> Duration.ofSeconds(nowSeconds).toNanos());

  @Test
  void onlyARunThatIsOverdueOutlastsTheTimeLimit() {
    RunDeadline.Attempt finished = deadline.begin();
    RunDeadline.Attempt overdue = deadline.begin();
    nowSeconds = 10;
    finished.end();
    RunDeadline.Attempt ordinary = deadline.begin();
    nowSeconds = 25;

    timeLimit.complete(true);

    assertThat(ordinary.cancellation()).isDone();
    assertThat(deadline.begin().cancellation()).isDone();
    assertThat(overdue.cancellation()).isNotDone();

    deadline.abandonAll();

    assertThat(overdue.cancellation()).isDone();
  }

  @Test
  void theFirstRunIsNeverOverdue() {
    RunDeadline.Attempt first = deadline.begin();
    nowSeconds = 1_000;

    timeLimit.complete(true);

    assertThat(first.cancellation()).isDone();
    assertThat(first.mayBeHung()).isTrue();
  }
}
