package dev.faultline.harness.system.etcd;

import com.google.protobuf.Message;
import dev.faultline.workloads.grpc.ClientLoop;
import dev.faultline.workloads.grpc.GrpcTransport;
import io.grpc.MethodDescriptor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Makes etcd RPCs to the nodes over one persistent connection per node. */
final class EventLoopAdminTransport implements EtcdAdminTransport {

  private final Map<String, GrpcTransport> nodes = new LinkedHashMap<>();

  EventLoopAdminTransport(ClientLoop loop, Map<String, InetSocketAddress> nodes) {
    nodes.forEach(
        (name, address) -> this.nodes.put(name, new GrpcTransport(loop, address, Duration.ZERO)));
  }

  @Override
  public <Q extends Message, A> CompletionStage<A> call(
      String node, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    return Objects.requireNonNull(nodes.get(node), node).unaryCall(method, request, timeout);
  }

  @Override
  public void close() {
    nodes.values().forEach(GrpcTransport::close);
  }
}
