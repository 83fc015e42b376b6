package dev.faultline.harness.system.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeFailover;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.jetcd.EtcdScope;
import dev.faultline.workloads.jetcd.JetcdClientFactory;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The keys and leases of one run in a shared etcd cluster. */
record EtcdKeyspace(EtcdScope scope, @Nullable SSLContext tls) implements Keyspace {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** jetcd has no stub for {@code LeaseLeases}, so its response is read as unknown fields. */
  private static final MethodDescriptor<Empty, Empty> LIST_LEASES =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(
              MethodDescriptor.generateFullMethodName(LeaseGrpc.SERVICE_NAME, "LeaseLeases"))
          .build();

  /** Field numbers of {@code LeaseLeasesResponse.leases} and {@code LeaseStatus.ID}. */
  private static final int LEASES_FIELD = 2;

  private static final int ID_FIELD = 1;

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new JetcdClientFactory(endpoints, timeout, tls, scope);
  }

  @Override
  public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder().setKey(scope.prefix()).setRangeEnd(scope.end()).build();
    try (EtcdChannels etcd = new EtcdChannels(endpoints, tls)) {
      NodeFailover.tryEach(
          endpoints,
          "could not remove the keys and leases of " + scope.prefix().toStringUtf8(),
          (node, _) -> {
            // Once a node has applied the deletion, it also knows every lease granted before it.
            etcd.call(node, KVGrpc.getDeleteRangeMethod(), delete, TIMEOUT)
                .toCompletableFuture()
                .join();
            Set<Long> leases = new TreeSet<>(scope.openLeases());
            listLeases(etcd, node).stream().filter(scope::ownsLease).forEach(leases::add);
            leases.forEach(lease -> revoke(etcd, node, lease));
          });
    }
  }

  /** Returns all lease IDs, or none if the server cannot list them or the list is too large. */
  private static List<Long> listLeases(EtcdChannels etcd, String node) throws IOException {
    Empty response;
    try {
      response =
          etcd.call(node, LIST_LEASES, Empty.getDefaultInstance(), TIMEOUT)
              .toCompletableFuture()
              .join();
    } catch (CompletionException e) {
      return switch (Status.fromThrowable(e).getCode()) {
        case UNIMPLEMENTED, RESOURCE_EXHAUSTED -> List.of();
        default -> throw e;
      };
    }
    List<Long> ids = new ArrayList<>();
    for (ByteString lease :
        response.getUnknownFields().getField(LEASES_FIELD).getLengthDelimitedList()) {
      ids.addAll(UnknownFieldSet.parseFrom(lease).getField(ID_FIELD).getVarintList());
    }
    return ids;
  }

  private static void revoke(EtcdChannels etcd, String node, long lease) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    try {
      etcd.call(node, LeaseGrpc.getLeaseRevokeMethod(), request, TIMEOUT)
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      if (Status.fromThrowable(e).getCode() != Status.Code.NOT_FOUND) { // It may have expired.
        throw e;
      }
    }
  }
}
