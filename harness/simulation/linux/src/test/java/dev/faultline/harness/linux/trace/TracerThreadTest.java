package dev.faultline.harness.linux.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class TracerThreadTest {

  private static final int ASKERS = 8;
  private static final int TASKS = 500;

  @Test
  void servesConcurrentCallers() {
    AtomicInteger done = new AtomicInteger();
    try (TracerThread tracer = new TracerThread(() -> 0)) {
      List<CompletableFuture<Void>> askers = new ArrayList<>();
      for (int asker = 0; asker < ASKERS; asker++) {
        askers.add(
            CompletableFuture.runAsync(() -> {
              for (int task = 0; task < TASKS; task++) {
                tracer.run(done::incrementAndGet);
              }
            }));
      }
      askers.forEach(CompletableFuture::join);
    }
    assertThat(done).hasValue(ASKERS * TASKS);
  }

  @Test
  void reportsCpuTimeToWaitingCallers() {
    AtomicLong programs = new AtomicLong();
    AtomicReference<Object> awaited = new AtomicReference<>();
    try (TracerThread tracer = new TracerThread(programs::get)) {
      Thread asker = Thread.currentThread();
      tracer.run(() -> {
        while (LockSupport.getBlocker(asker) == null) {
          Thread.onSpinWait();
        }
        awaited.set(LockSupport.getBlocker(asker));
      });
      assertThat(awaited.get()).isSameAs(tracer);
      long before = tracer.cpuTimeNanos();
      programs.set(1_000);
      assertThat(tracer.cpuTimeNanos()).isGreaterThanOrEqualTo(before + 1_000);
    }
  }

  @Test
  void requestsFailAfterClose() {
    TracerThread tracer = new TracerThread(() -> 0);
    tracer.close();
    assertThatThrownBy(
            () -> {
              while (true) { // A request made immediately after close may still run.
                tracer.run(() -> {});
              }
            })
        .isInstanceOf(IllegalStateException.class);
  }
}
