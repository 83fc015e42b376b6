package dev.faultline.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordedHistoryTest {

  private final RecordedHistory history = new RecordedHistory();

  @Test
  void aMapInTheHandsOfManyThreadsIsLinearizable() {
    var map = new ConcurrentHashMap<String, Integer>();
    inThreads(
        8,
        thread -> {
          for (int i = 0; i < 50; i++) {
            int value = thread * 1_000 + i;
            history.run("write", "x", value, () -> map.put("x", value));
            history.call("read", "x", null, () -> map.get("x"));
            int seen = map.getOrDefault("x", 0);
            var cas = history.invoke("cas", "x", List.of(seen, -value));
            if (map.replace("x", seen, -value)) {
              cas.ok();
            } else {
              cas.refused();
            }
          }
        });
    history.assertLinearizable("cas-register");
    assertThat(history.history().size()).isEqualTo(8 * 50 * 6);
  }

  @Test
  void aFileOfAnotherRecorderIsCheckedWithItsMapping(@TempDir Path files) throws IOException {
    Path table =
        Files.writeString(
            files.resolve("ops.csv"), "op,value,result,start,end\nput,1,,1,2\nput,2,,3,4\n");
    Path register = Files.writeString(files.resolve("register.yaml"), "model: register");
    Path map = Files.writeString(files.resolve("map.yaml"), "model: map");

    RecordedHistory.assertFileValid(table, register);
    assertThatThrownBy(() -> RecordedHistory.assertFileValid(table, map))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("INVALID");
  }

  @Test
  void aReadOfAnOldValueIsShownWithWhatProvesIt() {
    history.run("write", "x", 1, () -> {});
    history.run("write", "x", 2, () -> {});
    history.call("read", "x", null, () -> 1);
    assertThatThrownBy(() -> history.assertLinearizable("register"))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("INVALID  ")
        .hasMessageContaining("read   1")
        .hasMessageContaining("write  2");
  }

  @Test
  void aLockIsReleasedByTheThreadThatAcquiredIt() {
    var lock = new ReentrantLock();
    inThreads(
        4,
        _ -> {
          for (int i = 0; i < 20; i++) {
            history.run("acquire", null, null, lock::lock);
            history.run("release", null, null, lock::unlock);
          }
        });
    history.assertLinearizable("owned-mutex");
  }

  @Test
  void anOperationThatThrowsIsIndeterminate() {
    history.run("write", "x", 1, () -> {});
    assertThat(
            history.run(
                "write",
                "x",
                2,
                () -> {
                  throw new IOException("connection reset");
                }))
        .isFalse();
    assertThat(history.call("read", "x", null, () -> 1)).contains(1);
    assertThat(history.call("read", "x", null, () -> 2)).contains(2);
    history.assertLinearizable("register");
    History recorded = history.history();
    assertThat(recorded.process(4)).isNotEqualTo(recorded.process(2));
  }

  @Test
  void aStoreThatAnswersNothingPassesNoTest() {
    history.run(
        "write",
        "x",
        1,
        () -> {
          throw new IOException("connection refused");
        });
    assertThatThrownBy(() -> history.assertLinearizable("register"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("nothing was tested")
        .hasMessageContaining("connection refused");
  }

  @Test
  void everyKindOfOperationNeedsAnAnswer() {
    history.call("read", "x", null, () -> null);
    history.invoke("cas", "x", List.of(1, 2)).refused();
    history.assertLinearizable("cas-register");

    history.invoke("write", "x", 1).unknown(new IOException("read-only"));

    assertThatThrownBy(() -> history.assertLinearizable("cas-register"))
        .hasMessageContainingAll("no write succeeded", "read-only");
  }

  @Test
  void aReadOnlyTransactionSaysNothingAboutWrites() {
    history.invoke("txn", null, List.of(List.of("r", "x", List.of()))).ok();
    history.invoke("txn", null, List.of(List.of("append", "x", 1))).failed("read-only");

    assertThat(RecordedHistory.describeGap(history.history())).isPresent();
  }

  @Test
  void mistakesOfTheTestSayWhatToDo() {
    assertThatThrownBy(() -> history.invoke("write", "x", new Object()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("use an integer");
    assertThatThrownBy(() -> history.assertLinearizable("regster"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("register");
    var write = history.invoke("write", "x", 1);
    write.ok();
    assertThatThrownBy(write::ok).isInstanceOf(IllegalStateException.class);
  }

  private interface Work {
    void of(int thread);
  }

  private static void inThreads(int count, Work work) {
    try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
      IntStream.range(0, count)
          .mapToObj(thread -> CompletableFuture.runAsync(() -> work.of(thread), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }
}
