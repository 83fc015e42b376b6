package dev.faultline.workloads.jetcd;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC interceptor that allows exactly one call per {@link Attempt}, and blocks all others.
 *
 * <p>Every failure is reported to jetcd as {@link #FAILED}, which it neither retries nor logs. The
 * attempt records the real gRPC status. If jetcd retries anyway, the call fails here and nothing is
 * sent.
 */
final class OneAttemptInterceptor implements ClientInterceptor {

  /** The status reported to jetcd for any failure, chosen because jetcd does not retry it. */
  static final Status FAILED = Status.ABORTED.withDescription("the only attempt failed");

  /** The status of a blocked call. */
  static final Status BLOCKED = Status.ABORTED.withDescription("an operation has one attempt");

  static final Status NO_RESPONSE =
      Status.INTERNAL.withDescription("the call ended without a response");

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return Attempt.claim()
        .<ClientCall<Q, R>>map(attempt ->
            new AttemptCall<>(next.newCall(method, attempt.configureCallOptions(options)), attempt))
        .orElseGet(BlockedCall::new);
  }

  /** The attempt's one permitted call. It drops a message that repeats the previous one. */
  private static final class AttemptCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

    private final Attempt attempt;
    private @Nullable Q lastSentRequest;

    AttemptCall(ClientCall<Q, R> call, Attempt attempt) {
      super(call);
      this.attempt = attempt;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(new StatusRecordingListener<>(listener, attempt), headers);
    }

    /**
     * Drops duplicates, because jetcd resends a lease renewal when it closes the keep-alive stream.
     */
    @Override
    public void sendMessage(Q message) {
      if (!message.equals(lastSentRequest)) {
        lastSentRequest = message;
        super.sendMessage(message);
      }
    }
  }

  /** Records the call's final status before jetcd is notified. */
  private static final class StatusRecordingListener<R>
      extends SimpleForwardingClientCallListener<R> {

    private final Attempt attempt;
    private boolean hasReceivedResponse;

    StatusRecordingListener(ClientCall.Listener<R> listener, Attempt attempt) {
      super(listener);
      this.attempt = attempt;
    }

    @Override
    public void onMessage(R message) {
      hasReceivedResponse = true;
      super.onMessage(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // jetcd would wait forever if a call ended with OK but without a response.
      Status finalStatus = status.isOk() && !hasReceivedResponse ? NO_RESPONSE : status;
      attempt.recordStatus(finalStatus);
      super.onClose(finalStatus.isOk() ? finalStatus : FAILED, trailers);
    }
  }

  /** A call that fails immediately, without sending anything. */
  private static final class BlockedCall<Q, R> extends ClientCall<Q, R> {

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      listener.onClose(BLOCKED, new Metadata());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  /**
   * The single attempt that an operation is allowed, and its gRPC status. Thread-safe.
   *
   * <p>jetcd's methods do not accept per-call options. The attempt is therefore kept in a
   * thread-local variable while jetcd is being called, from which {@link OneAttemptInterceptor}
   * claims it.
   */
  static final class Attempt {

    private static final ThreadLocal<@Nullable Attempt> CURRENT = new ThreadLocal<>();

    private final Deadline deadline;
    private final AtomicBoolean claimed = new AtomicBoolean();
    private volatile boolean sent;
    private volatile @Nullable Status finalStatus;

    /** Creates an attempt that expires at {@code deadline}, regardless of when it starts. */
    Attempt(Deadline deadline) {
      this.deadline = deadline;
    }

    /** Runs {@code request}; the first call that it makes on this thread is this attempt. */
    <T> T run(Supplier<T> request) {
      CURRENT.set(this);
      try {
        return request.get();
      } finally {
        CURRENT.remove();
      }
    }

    /**
     * Claims the current thread's attempt. Returns empty if there is none, or it has already been
     * claimed.
     */
    static Optional<Attempt> claim() {
      Attempt current = CURRENT.get();
      return current != null && current.claimed.compareAndSet(false, true)
          ? Optional.of(current)
          : Optional.empty();
    }

    /**
     * Abandons the attempt. Returns true if no call had claimed it, in which case none ever will.
     */
    boolean abandon() {
      return claimed.compareAndSet(false, true);
    }

    CallOptions configureCallOptions(CallOptions options) {
      return options
          .withDeadline(deadline)
          .withStreamTracerFactory(new SendTracer())
          // Deliver outcomes directly on the event loop; the callbacks do not block.
          .withExecutor(MoreExecutors.directExecutor());
    }

    void recordStatus(Status status) {
      finalStatus = status;
    }

    /** Returns the call's final status, or null if it has not ended or never started. */
    @Nullable Status finalStatus() {
      return finalStatus;
    }

    /**
     * Reports whether any part of the request may have left this process. The result is final once
     * the call has ended.
     */
    boolean sent() {
      return sent;
    }

    /** Records that the call has been assigned to a connection. */
    private final class SendTracer extends ClientStreamTracer.Factory {

      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void streamCreated(Attributes connection, Metadata requestHeaders) {
            sent = true;
          }
        };
      }
    }
  }
}
