package dev.faultline.harness.run.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.client.Operation;
import org.junit.jupiter.api.Test;

class UnansweredReadsTest {
  private final UnansweredReads reads = new UnansweredReads();

  @Test
  void onlyReadsThatNoNodeAnsweredAreRetried() {
    reads.observe(new Operation.Read("a"), true);
    reads.observe(new Operation.Read("a"), false);
    reads.observe(new Operation.Read("b"), false);
    reads.observe(new Operation.Write("c", 1), false);

    assertThat(reads.toRetry()).containsExactly(new Operation.Read("b"));
  }

  @Test
  void aReadIsRetriedEvenIfNoOtherWasAnswered() {
    reads.observe(new Operation.Read("a"), false);

    assertThat(reads.toRetry()).hasSize(1);
  }
}
