package dev.faultline.harness.system.client;

import com.google.common.base.Ascii;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.nemeses.plan.HumanDuration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One process of a client program, which has at most one unanswered request. */
final class ProgramConnection {

  static final int MAX_LINE_BYTES = 16 << 20;
  private static final int MAX_QUOTED_CHARACTERS = 200;

  /** How many errors in a row, and how much time without a success, make a process suspect. */
  private static final int MAX_CONSECUTIVE_ERRORS = 3;

  private static final long MAX_FAILING_NANOS = Duration.ofSeconds(1).toNanos();

  private record Pending(
      String type,
      Consumer<Reply> onReply,
      CompletableFuture<?> result,
      Scheduler.Timer deadline) {}

  private final Scheduler scheduler;
  private final String clientName;
  private final String node;
  private final Consumer<String> onFatalError;
  private final ByteArrayOutputStream partialLine = new ByteArrayOutputStream();
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
  private ClientLauncher.@Nullable Handle process;
  private @Nullable Pending pending;
  private long lastMessageId;
  private long lastSuccessNanos;
  private int consecutiveErrors;

  /**
   * Creates a connection whose process has not started.
   *
   * @param onFatalError receives the description of an error that a restart would not cure
   */
  ProgramConnection(
      Scheduler scheduler, String clientName, String node, Consumer<String> onFatalError) {
    this.scheduler = scheduler;
    this.clientName = clientName;
    this.node = node;
    this.onFatalError = onFatalError;
  }

  /** Starts the process, which must acknowledge {@code init} within {@code timeout}. */
  void start(
      Function<ClientLauncher.Listener, ClientLauncher.Handle> launch,
      Request init,
      Duration timeout) {
    process = launch.apply(new ProcessListener());
    var _ =
        call(init, timeout, reply -> reply)
            .thenAccept(reply -> {
              if (reply.isError()) {
                stop(
                    new IOException(
                        "the client program answered 'init' with an error: "
                            + reply.error().message()));
              } else {
                ready.complete(true);
              }
            });
  }

  String node() {
    return node;
  }

  /** Completes when {@code init} is acknowledged, or exceptionally if the process ends first. */
  CompletionStage<Boolean> ready() {
    return ready;
  }

  boolean isAlive() {
    return process != null;
  }

  boolean isReady() {
    return isAlive() && ready.isDone();
  }

  /** Returns whether an operation is in progress. */
  boolean isBusy() {
    return isReady() && pending != null;
  }

  /**
   * Returns whether the process has only reported errors lately. It may never reconnect, which must
   * not look like a system that does not recover.
   */
  boolean keepsFailing() {
    return consecutiveErrors >= MAX_CONSECUTIVE_ERRORS
        && scheduler.nowNanos() - lastSuccessNanos >= MAX_FAILING_NANOS;
  }

  /**
   * Sends a request to the running process. The result fails if the process ends without a valid
   * reply. After {@code timeout}, the process is killed and the failure is a timeout.
   *
   * @param decode converts the reply, and may throw {@link InvalidReplyException}
   */
  <T> CompletionStage<T> call(Request request, Duration timeout, Function<Reply, T> decode) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Scheduler.Timer deadline =
        scheduler.after(
            timeout.toNanos(),
            () ->
                stop(
                    new TimedCall.OverdueException(
                        "the client program did not answer '%s' within %s"
                            .formatted(request.type(), HumanDuration.format(timeout)))));
    Consumer<Reply> onReply =
        reply -> {
          T decoded = decode.apply(reply);
          deadline.cancel();
          pending = null;
          result.complete(decoded);
        };
    pending = new Pending(request.type(), onReply, result, deadline);
    Objects.requireNonNull(process).write(request.encode(clientName, node, ++lastMessageId));
    return result;
  }

  /** Kills the process if it is running. */
  void close() {
    stop(new IOException("the client program was stopped"));
  }

  private void stop(Exception reason) {
    if (process == null) {
      return;
    }
    process.kill();
    process = null;
    ready.completeExceptionally(reason);
    if (pending != null) {
      pending.deadline().cancel();
      pending.result().completeExceptionally(reason);
    }
  }

  private void stopFatally(String message) {
    if (isAlive()) {
      onFatalError.accept(message);
      stop(new IOException(message));
    }
  }

  private void handleLine(String line) {
    Reply reply = Reply.parse(line);
    Pending request = pending;
    if (request == null) {
      throw new InvalidReplyException("sent a message that answers no request");
    }
    reply.requireAnswerTo(lastMessageId, request.type());
    if (reply.isError() && reply.code().filter(ErrorCode::concernsData).isEmpty()) {
      consecutiveErrors++;
    } else {
      consecutiveErrors = 0;
      lastSuccessNanos = scheduler.nowNanos();
    }
    request.onReply().accept(reply);
  }

  private final class ProcessListener implements ClientLauncher.Listener {
    @Override
    public void onOutput(byte[] bytes) {
      try {
        for (int i = 0; i < bytes.length && isAlive(); i++) {
          if (bytes[i] == '\n') {
            handleLine(partialLine.toString(StandardCharsets.UTF_8));
            partialLine.reset();
          } else if (partialLine.size() < MAX_LINE_BYTES) {
            partialLine.write(bytes[i]);
          } else {
            throw new InvalidReplyException(
                "printed a line of more than " + (MAX_LINE_BYTES >> 20) + " MiB");
          }
        }
      } catch (InvalidReplyException e) {
        String line =
            Ascii.truncate(
                partialLine.toString(StandardCharsets.UTF_8), MAX_QUOTED_CHARACTERS, "...");
        stopFatally(
            "the client program %s: %s"
                .formatted(
                    e.getMessage(),
                    line.isBlank() ? "(an empty line)" : line.replaceAll("\\p{Cc}", " ")));
      }
    }

    @Override
    public void onExit(int code) {
      stop(new IOException("the client program exited with code " + code));
    }

    @Override
    public void onLaunchFailure(String reason) {
      stopFatally("the client program cannot be run: " + reason);
    }
  }
}
