package dev.faultline.harness.system.etcd;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A transport for administrative RPCs to nodes that serve the etcd API. */
public interface EtcdAdminTransport extends AutoCloseable {

  /** Calls {@code method} on {@code node}. The call completes within {@code timeout}. */
  <Q extends Message, A> CompletionStage<A> call(
      String node, MethodDescriptor<Q, A> method, Q request, Duration timeout);

  @Override
  void close();
}
