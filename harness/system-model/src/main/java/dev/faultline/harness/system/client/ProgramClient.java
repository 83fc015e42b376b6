package dev.faultline.harness.system.client;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.log.LogOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Performs operations through a process of a client program, and replaces one that has ended. */
final class ProgramClient implements Client {

  /**
   * How long an operation waits for a process that is starting. This is in addition to the timeout,
   * so it must be less than the margin after which the interpreter abandons an operation.
   */
  private static final Duration MAX_START_WAIT = Duration.ofMillis(800);

  private final ProgramPool pool;
  private final String node;
  private final MessageCodec codec;
  private final Duration timeout;
  private @Nullable ProgramConnection connection;

  ProgramClient(ProgramPool pool, String node, MessageCodec codec, Duration timeout) {
    this.pool = pool;
    this.node = node;
    this.codec = codec;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<Outcome> invoke(Operation operation) {
    if (pool.workload().operations().stream().noneMatch(type -> type.isInstance(operation))) {
      return notSent("unsupported", "the client program has no " + operation.f());
    }
    if (operation instanceof LogOperation.Assign) { // Each poll carries its own offsets.
      return CompletableFuture.completedFuture(new Outcome.Ok(operation.value(), null));
    }
    try {
      if (connection == null || !connection.isAlive()) {
        connection = pool.acquire(node);
      }
      return connection.isReady()
          ? send(connection, operation)
          : sendWhenReady(connection, operation);
    } catch (IOException e) {
      return notSent(ClientErrors.PROGRAM_DOWN, StageFailure.message(e));
    }
  }

  private CompletionStage<Outcome> sendWhenReady(ProgramConnection starting, Operation operation) {
    return TimedCall.withTimeout(
            pool.scheduler(), MAX_START_WAIT, "starting the client program", starting::ready)
        .handle((_, failure) ->
            // If this client was closed meanwhile, another one may have the process.
            starting.equals(connection) && starting.isReady()
                ? send(starting, operation)
                : notSent(
                    ClientErrors.PROGRAM_DOWN,
                    failure == null
                        ? "the client program has ended"
                        : StageFailure.message(failure)))
        .thenCompose(outcome -> outcome);
  }

  private CompletionStage<Outcome> send(ProgramConnection process, Operation operation) {
    MessageCodec.Exchange exchange = codec.exchange(operation);
    return process
        .call(exchange.request(), timeout, reply -> exchange.outcome(operation, reply))
        .handle((outcome, failure) -> {
          if (failure != null) {
            String code =
                StageFailure.isTimeout(failure)
                    ? ErrorCode.TIMEOUT.label()
                    : ClientErrors.PROGRAM_DOWN;
            return BlockingClients.errorOutcome(
                operation, new OperationError(code, StageFailure.message(failure), false));
          }
          if (process.keepsFailing()) {
            process.close();
          }
          return outcome;
        });
  }

  private static CompletionStage<Outcome> notSent(String code, String reason) {
    return CompletableFuture.completedFuture(
        new Outcome.Fail(new OperationError(code, reason, true)));
  }

  @Override
  public CompletionStage<Void> close() {
    ProgramConnection last = connection;
    connection = null;
    if (last != null) {
      pool.release(last);
    }
    return CompletableFuture.completedFuture(null);
  }
}
