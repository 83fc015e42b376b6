package dev.faultline.workloads.grpc;

import com.google.protobuf.ByteString;
import dev.faultline.workloads.etcd.CallFailure;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.WatchOption;
import org.jspecify.annotations.Nullable;

/** Implements jetcd's watch interface for key prefixes. A broken watch is not resumed. */
record GrpcWatches(GrpcTransport node) implements Watch {

  @Override
  public Watcher watch(ByteSequence prefix, WatchOption option, Listener listener) {
    OneWatch watch = new OneWatch(listener);
    node.watch(WatchGrpc.getWatchMethod(), watch::hear, watch::end, call -> watch.call = call);
    watch.request(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes(prefix))
                    .setRangeEnd(bytes(OptionsUtil.prefixEndOf(prefix)))
                    .setStartRevision(option.getRevision())
                    .setPrevKv(option.isPrevKV())));
    return watch;
  }

  private static ByteString bytes(ByteSequence sequence) {
    return ByteString.copyFrom(sequence.getBytes());
  }

  @Override
  public void requestProgress() {
    throw new UnsupportedOperationException("request progress on a single watcher instead");
  }

  private static final class OneWatch implements Watcher {

    private final Listener listener;
    private GrpcConnection.@Nullable Call<WatchResponse> call;
    private boolean isClosed;

    OneWatch(Listener listener) {
      this.listener = listener;
    }

    void hear(WatchResponse response) {
      if (isClosed) {
        return;
      }
      if (response.getCanceled()) {
        String why = response.getCancelReason();
        listener.onError(
            response.getCompactRevision() != 0
                ? EtcdExceptionFactory.newCompactedException(response.getCompactRevision())
                : EtcdExceptionFactory.newEtcdException(ErrorCode.FAILED_PRECONDITION, why));
        close();
      } else {
        listener.onNext(new io.etcd.jetcd.watch.WatchResponse(response));
      }
    }

    void end(@Nullable CallFailure failure) {
      if (!isClosed) {
        isClosed = true;
        if (failure == null) {
          listener.onCompleted();
        } else {
          listener.onError(failure);
        }
      }
    }

    private void request(WatchRequest.Builder request) {
      if (call != null && !isClosed) {
        call.request(request.build(), /* isLast= */ false);
      }
    }

    @Override
    public void requestProgress() {
      request(
          WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
    }

    @Override
    public boolean isClosed() {
      return isClosed;
    }

    @Override
    public void close() {
      isClosed = true;
      if (call != null) {
        call.cancel("CANCELLED", "the watcher was closed");
      }
    }
  }
}
