package dev.faultline.workloads.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import io.etcd.jetcd.Client;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class EtcdLocksTest {

  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture("done");
  private static final CompletableFuture<?> NOT_SENT =
      CompletableFuture.failedFuture(new CallFailure("UNAVAILABLE", "", false));
  private static final CompletableFuture<?> NO_ANSWER =
      CompletableFuture.failedFuture(new CallFailure("DEADLINE_EXCEEDED", "", true));

  /** Else the checker would hold on to a leader who has made way for another. */
  @Test
  void aLeaderHasNotResignedOnlyIfNeitherCopyOfTheRequestDidIt() {
    assertThat(resign(DONE, DONE)).isInstanceOf(Outcome.Ok.class);
    assertThat(resign(NO_ANSWER, DONE)).isInstanceOf(Outcome.Ok.class);
    assertThat(resign(DONE, NOT_SENT)).isInstanceOf(Outcome.Ok.class);
    assertThat(resign(NO_ANSWER, NOT_SENT)).isInstanceOf(Outcome.Info.class);
    assertThat(resign(NOT_SENT, NO_ANSWER)).isInstanceOf(Outcome.Info.class);
    assertThat(resign(NOT_SENT, NOT_SENT)).isInstanceOf(Outcome.Fail.class);
  }

  private static Outcome resign(CompletableFuture<?> first, CompletableFuture<?> second) {
    // Between them goes the last word once more, whose answer counts for nothing.
    Iterator<CompletableFuture<?>> answers = List.of(first, NO_ANSWER, second).iterator();
    EtcdTransport etcd =
        new EtcdTransport() {
          @Override
          @SuppressWarnings("unchecked") // Nothing is read of the answers.
          public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
            return (CompletionStage<R>) answers.next();
          }
        };
    return new EtcdClient(etcd)
        .invoke(new LockOperation.Resign("e1", new LockOperation.Ownership(7, "e1/7", 3, 1)))
        .toCompletableFuture()
        .join();
  }
}
