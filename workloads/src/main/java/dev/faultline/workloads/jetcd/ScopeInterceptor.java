package dev.faultline.workloads.jetcd;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Checks every outgoing gRPC message against an {@link EtcdScope}. A message that the scope does
 * not permit is never sent, and its call fails with {@code FAILED_PRECONDITION}.
 *
 * <p>The check sees the final message, after jetcd has added the key prefix, so it holds for every
 * workload and does not depend on jetcd adding the prefix correctly.
 */
record ScopeInterceptor(EtcdScope scope) implements ClientInterceptor {

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new CheckedCall<>(next.newCall(method, options), method.getFullMethodName(), scope);
  }

  private static final class CheckedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

    private final String method;
    private final EtcdScope scope;
    private volatile @Nullable Status outOfScopeStatus;

    /**
     * This call's request if it revokes a lease, which the scope records once the response arrives.
     */
    private volatile @Nullable LeaseRevokeRequest revocation;

    CheckedCall(ClientCall<Q, R> call, String method, EtcdScope scope) {
      super(call);
      this.method = method;
      this.scope = scope;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(R response) {
              LeaseRevokeRequest revoked = revocation;
              if (response instanceof LeaseGrantResponse granted) {
                scope.recordLeaseGranted(granted.getID());
              } else if (revoked != null) {
                scope.recordLeaseRevoked(revoked.getID());
              }
              super.onMessage(response);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              Status refused = outOfScopeStatus;
              super.onClose(refused == null ? status : refused, trailers);
            }
          },
          headers);
    }

    @Override
    @SuppressWarnings("unchecked") // A LeaseGrantRequest is replaced by another one.
    public void sendMessage(Q request) {
      if (outOfScopeStatus != null) {
        return;
      }
      if (!scope.permits(request)) {
        String reason =
            "Faultline did not send %s: it reaches beyond the run's own keys and leases"
                .formatted(method);
        outOfScopeStatus = Status.FAILED_PRECONDITION.withDescription(reason);
        cancel(reason, null);
        return;
      }
      if (request instanceof LeaseRevokeRequest revoke) {
        revocation = revoke;
      }
      super.sendMessage(
          request instanceof LeaseGrantRequest grant ? (Q) scope.withLeaseId(grant) : request);
    }

    /** gRPC throws if a cancelled call is half-closed. */
    @Override
    public void halfClose() {
      if (outOfScopeStatus == null) {
        super.halfClose();
      }
    }
  }
}
