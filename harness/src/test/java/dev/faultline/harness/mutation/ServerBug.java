package dev.faultline.harness.mutation;

import static java.util.Comparator.comparing;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A change of behavior that is more than the change of one field. */
enum ServerBug implements Change {
  SPLITS_REVISIONS(Rpc.WATCH.name()),
  APPLIES_ONE_FILTER(Rpc.WATCH.name()),
  ENDS_WATCH_AT_HALF_CLOSE(Rpc.WATCH.name()),
  HALVES_TTL("Lease/LeaseGrant"),
  IGNORES_KEEP_ALIVE("Lease/LeaseGrant"),
  ROUNDS_LEASE_ID("Lease/LeaseGrant"),
  REJECTS_NEGATIVE_LEASE_ID("Lease/LeaseGrant"),
  RENEWS_ONCE_PER_STREAM("Lease/LeaseKeepAlive"),
  TRUNCATES_LIMIT("KV/Range"),
  SORTS_IGNORING_CASE("KV/Range"),
  SORTS_SIGNED_BYTES("KV/Range"),
  SORTS_VERSIONS_AS_TEXT("KV/Range"),
  LIMITS_ALL_OPERATIONS_TOGETHER("KV/Txn");

  private static final int MAX_TXN_OPS = 128;
  private static final int MAX_AWAITED_TTL = 60;

  private final String method;

  ServerBug(String method) {
    this.method = method;
  }

  Rpc rpc() {
    return Rpc.ALL.stream().filter(each -> each.name().equals(method)).findAny().orElseThrow();
  }

  @Override
  public String describe() {
    return "bug " + name();
  }

  /** Returns the filter for one call, which runs {@code onAltered} whenever it has an effect. */
  GrpcProxy.Filter filter(Runnable onAltered) {
    return new GrpcProxy.Filter() {
      private volatile byte[] lastRequest = {};
      private volatile boolean isReused;

      @Override
      public byte[] request(byte[] request) {
        isReused = lastRequest.length > 0;
        lastRequest = request;
        if (ServerBug.this == TRUNCATES_LIMIT
            && Mutant.parse(rpc().options(), request) instanceof RangeRequest range
            && range.getLimit() > Integer.MAX_VALUE) {
          onAltered.run();
          return range.toBuilder().setLimit(range.getLimit() % (1L << 32)).build().toByteArray();
        }
        if (ServerBug.this == APPLIES_ONE_FILTER
            && Mutant.parse(WatchRequest.getDefaultInstance(), request)
                instanceof WatchRequest watch
            && watch.getCreateRequest().getFiltersList().stream().distinct().count() > 1) {
          onAltered.run();
          WatchRequest.Builder changed = watch.toBuilder();
          changed
              .getCreateRequestBuilder()
              .clearFilters()
              .addFilters(watch.getCreateRequest().getFilters(0));
          return changed.build().toByteArray();
        }
        return request;
      }

      @Override
      public boolean endsAtHalfClose() {
        if (ServerBug.this == ENDS_WATCH_AT_HALF_CLOSE) {
          onAltered.run();
        }
        return ServerBug.this == ENDS_WATCH_AT_HALF_CLOSE;
      }

      @Override
      public GrpcProxy.Reply response(byte[] bytes, Channel upstream) {
        Message response = Mutant.parse(rpc().response(), bytes);
        if (ServerBug.this == LIMITS_ALL_OPERATIONS_TOGETHER
            && Mutant.parse(rpc().options(), lastRequest) instanceof TxnRequest txn
            && txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount()
                > MAX_TXN_OPS) {
          onAltered.run();
          return new GrpcProxy.Reply(List.of(), Status.INVALID_ARGUMENT);
        }
        if (ServerBug.this == RENEWS_ONCE_PER_STREAM && isReused) {
          onAltered.run();
          return new GrpcProxy.Reply(List.of(), Status.OK);
        }
        if (ServerBug.this == REJECTS_NEGATIVE_LEASE_ID
            && response instanceof LeaseGrantResponse lease
            && lease.getID() < 0) {
          onAltered.run();
          return new GrpcProxy.Reply(List.of(), Status.INVALID_ARGUMENT);
        }
        if (response instanceof LeaseGrantResponse lease
            && (ServerBug.this == HALVES_TTL || ServerBug.this == IGNORES_KEEP_ALIVE)) {
          revokeLater(lease, upstream, onAltered);
        }
        List<Message> changed = change(lastRequest, response);
        if (!changed.equals(List.of(response))) {
          onAltered.run();
        }
        return new GrpcProxy.Reply(changed.stream().map(Message::toByteArray).toList(), null);
      }
    };
  }

  private void revokeLater(LeaseGrantResponse lease, Channel upstream, Runnable onAltered) {
    if (lease.getTTL() <= MAX_AWAITED_TTL) {
      long millis = lease.getTTL() * (this == HALVES_TTL ? 500 : 1_000);
      CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS)
          .execute(() ->
              LeaseGrpc.newFutureStub(upstream)
                  .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.getID()).build())
                  .addListener(onAltered, Runnable::run));
    }
  }

  private List<Message> change(byte[] request, Message response) {
    return switch (response) {
      case WatchResponse watch when this == SPLITS_REVISIONS && isSmallBatch(watch) ->
          watch.getEventsList().stream().map(event -> withOnly(event, watch)).toList();
      case LeaseGrantResponse lease when this == ROUNDS_LEASE_ID -> {
        long chosen = ((LeaseGrantRequest) Mutant.parse(rpc().options(), request)).getID();
        yield List.of(
            chosen == 0 ? lease : lease.toBuilder().setID((long) (double) chosen).build());
      }
      case RangeResponse range when this != TRUNCATES_LIMIT -> {
        Comparator<KeyValue> order = order((RangeRequest) Mutant.parse(rpc().options(), request));
        List<KeyValue> sorted = range.getKvsList().stream().sorted(order).toList();
        yield List.of(range.toBuilder().clearKvs().addAllKvs(sorted).build());
      }
      default -> List.of(response);
    };
  }

  /** Leaves the responses alone that may be fragments. */
  private static boolean isSmallBatch(WatchResponse watch) {
    return watch.getEventsCount() > 1 && watch.getSerializedSize() < 100_000;
  }

  private static Message withOnly(Event event, WatchResponse watch) {
    return watch.toBuilder().clearEvents().addEvents(event).build();
  }

  private Comparator<KeyValue> order(RangeRequest request) {
    RangeRequest.SortTarget target =
        this == SORTS_VERSIONS_AS_TEXT
            ? RangeRequest.SortTarget.VERSION
            : RangeRequest.SortTarget.KEY;
    if (request.getSortTarget() != target
        || request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
      return Comparator.comparingInt(_ -> 0);
    }
    return switch (this) {
      case SORTS_IGNORING_CASE -> comparing(kv -> latin1(kv.getKey()).toLowerCase(Locale.ROOT));
      case SORTS_SIGNED_BYTES -> comparing(kv -> kv.getKey().toByteArray(), Arrays::compare);
      default -> comparing(kv -> Long.toString(kv.getVersion()));
    };
  }

  private static String latin1(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }
}
