package dev.faultline.harness.run.worker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerCountTest {
  @ParameterizedTest
  @CsvSource({"1, 2, 1", "4, 2, 1", "7, 2, 2", "16, 2, 5", "16, 8, 1"})
  void memoryLimitsTheWorkersButLeavesOne(long memoryGib, long heapGib, int workers) {
    assertThat(WorkerCount.fitting(memoryGib << 30, heapGib << 30)).isEqualTo(workers);
  }
}
