package dev.faultline.workloads.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.WatchOption;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Implements jetcd's watch interface for key prefixes, with one stream per watch. A broken watch is
 * not resumed. Not thread-safe.
 *
 * @param opener opens a stream and sends its first request
 */
public record ChannelWatches(BiFunction<WatchRequest, WatchChannel.Listener, WatchChannel> opener)
    implements Watch {

  static final WatchRequest PROGRESS_REQUEST =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** Returns the request to watch all keys with {@code prefix}, starting at {@code revision}. */
  static WatchCreateRequest.Builder createRequest(
      ByteSequence prefix, long revision, boolean prevKv) {
    return WatchCreateRequest.newBuilder()
        .setKey(ByteString.copyFrom(prefix.getBytes()))
        .setRangeEnd(ByteString.copyFrom(OptionsUtil.prefixEndOf(prefix).getBytes()))
        .setStartRevision(revision)
        .setPrevKv(prevKv);
  }

  @Override
  public Watcher watch(ByteSequence prefix, WatchOption option, Listener listener) {
    ChannelWatcher watch = new ChannelWatcher(listener);
    watch.channel =
        opener.apply(
            WatchRequest.newBuilder()
                .setCreateRequest(createRequest(prefix, option.getRevision(), option.isPrevKV()))
                .build(),
            watch);
    return watch;
  }

  @Override
  public void requestProgress() {
    throw new UnsupportedOperationException("request progress on a single watcher instead");
  }

  private static final class ChannelWatcher implements Watcher, WatchChannel.Listener {

    private final Listener listener;
    private @Nullable WatchChannel channel;
    private boolean isClosed;

    ChannelWatcher(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void received(WatchResponse response) {
      if (isClosed) {
        return;
      }
      if (response.getCanceled()) {
        String reason = response.getCancelReason();
        listener.onError(
            response.getCompactRevision() != 0
                ? EtcdExceptionFactory.newCompactedException(response.getCompactRevision())
                : EtcdExceptionFactory.newEtcdException(ErrorCode.FAILED_PRECONDITION, reason));
        close();
      } else {
        listener.onNext(new io.etcd.jetcd.watch.WatchResponse(response));
      }
    }

    @Override
    public void ended(CallFailure failure) {
      if (!isClosed) {
        listener.onError(failure);
      }
    }

    @Override
    public void requestProgress() {
      if (channel != null && !isClosed) {
        channel.send(PROGRESS_REQUEST);
      }
    }

    @Override
    public boolean isClosed() {
      return isClosed;
    }

    @Override
    public void close() {
      if (channel != null && !isClosed) {
        isClosed = true;
        channel.close();
      }
    }
  }
}
