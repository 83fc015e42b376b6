package dev.faultline.harness.run.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.EnvironmentException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator's end of the protocol, against shell scripts. */
class WorkerProcessTest {
  private static WorkerProcess worker(String script) throws Exception {
    // A job begins with the secrets that this JVM knows, which depend on the tests before this one.
    String readJob = "while read line && [ \"$line\" != @RUN ]; do :; done";
    return new WorkerProcess(
        List.of("sh", "-c", script.replace("read job", readJob).replace("@", "faultline-worker:")));
  }

  @Test
  void otherOutputDoesNotHideASignal() throws Exception {
    WorkerProcess worker =
        worker(
            "read job; printf noise; echo @FOUND; read answer; [ $answer = @STORE ] && echo @DONE");
    try (worker) {
      assertThat(worker.execute(() -> true, new CompletableFuture<>())).isTrue();
    }
    assertThat(worker.directory()).doesNotExist();
  }

  @Test
  void anExitAfterCancellationIsNotALoss() throws Exception {
    try (WorkerProcess worker = worker("echo @READY; read job; read cancel")) {
      assertThat(worker.execute(() -> true, CompletableFuture.completedFuture(true))).isFalse();
    }
  }

  @Tag("nightly")
  @Test
  void aJvmThatCannotStartIsAnEnvironmentError() throws Exception {
    try (WorkerProcess worker = worker("echo bad option; exit 1")) {
      assertThatThrownBy(() -> worker.execute(() -> true, new CompletableFuture<>()))
          .isExactlyInstanceOf(EnvironmentException.class)
          .hasMessageContaining("bad option");
    }
  }
}
