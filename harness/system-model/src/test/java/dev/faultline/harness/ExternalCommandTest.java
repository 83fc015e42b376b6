package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.faultline.harness.ExternalCommand.Result;
import dev.faultline.harness.ExternalCommand.TimedOutException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalCommandTest {

  @TempDir Path directory;

  @Test
  void returnsTheExitCodeAndBothStreams() throws IOException {
    String script = "echo out; echo err >&2; exit 3";
    assertThat(shell(script).run()).isEqualTo(new Result(3, "out\nerr\n", ""));
    assertThat(shell(script).separateErrors().run()).isEqualTo(new Result(3, "out\n", "err\n"));
  }

  @Test
  void standardInputIsEmptyUnlessAFileIsGiven() throws IOException {
    assertThat(shell("cat").run().output()).isEmpty();
    Path input = Files.writeString(directory.resolve("input"), "text");
    assertThat(shell("cat").input(input).run().output()).isEqualTo("text");
  }

  @Test
  void keepsTheLogAndPassesTheEnvironment() throws IOException {
    Path log = directory.resolve("log");
    shell("echo $WORD").environment(Map.of("WORD", "hello")).logTo(log).run();
    assertThat(log).hasContent("hello");
  }

  @Test
  void doesNotWaitForADaemonThatKeepsTheOutputOpen() throws IOException {
    long pid = Long.parseLong(shell("sleep 600 & echo $!").run().output().strip());
    assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();
  }

  @Tag("nightly")
  @Test
  void aTimeoutKillsTheCommandAndItsDescendants() {
    String script = "trap '' TERM; sleep 600 & echo $!; wait";
    ExternalCommand command =
        new ExternalCommand(List.of("sh", "-c", script), Duration.ofSeconds(3));
    assertThatThrownBy(command::run)
        .hasMessage("'sh' timed out after 3 s")
        .isInstanceOfSatisfying(
            TimedOutException.class,
            e -> await().until(() -> hasExited(Long.parseLong(e.output().strip()))));
  }

  @Test
  void anInterruptDoesNotEndTheWaitByDefault() throws IOException {
    Thread.currentThread().interrupt();
    try {
      assertThat(shell("echo done").run().output()).isEqualTo("done\n");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void aCancelledCommandCanCleanUp() {
    String script = "trap 'touch cleaned; exit' TERM; touch started; while :; do sleep 1; done";
    FutureTask<Result> task = new FutureTask<>(shell(script).cancellable()::run);
    Thread thread = Thread.ofPlatform().start(task);
    await().until(() -> Files.exists(directory.resolve("started")));
    thread.interrupt();
    assertThatThrownBy(task::get).hasCauseInstanceOf(InterruptedIOException.class);
    await().until(() -> Files.exists(directory.resolve("cleaned")));
  }

  /** A zombie, which a container's init process may never reap, has no command. */
  private static boolean hasExited(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().command()).isEmpty();
  }

  private ExternalCommand shell(String script) {
    return new ExternalCommand(List.of("sh", "-c", script), Duration.ofMinutes(1))
        .directory(directory);
  }
}
