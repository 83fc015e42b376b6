package dev.faultline.workloads.etcd;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The methods of etcd's KV, Watch and Lease services, with the message types of {@link EtcdSchema}.
 */
@SuppressWarnings("ImmutableEnumChecker") // Descriptors are immutable.
public enum EtcdCall {
  RANGE("KV", "Range"),
  PUT("KV", "Put"),
  DELETE_RANGE("KV", "DeleteRange"),
  TXN("KV", "Txn"),
  COMPACT("KV", "Compact"),
  WATCH("Watch", "Watch"),
  LEASE_GRANT("Lease", "LeaseGrant"),
  LEASE_REVOKE("Lease", "LeaseRevoke"),
  LEASE_KEEP_ALIVE("Lease", "LeaseKeepAlive"),
  LEASE_TIME_TO_LIVE("Lease", "LeaseTimeToLive"),
  LEASE_LEASES("Lease", "LeaseLeases");

  private final String methodName;
  private final Descriptor requestType;
  private final Message emptyResponse;
  private final MethodDescriptor<Message, Message> method;

  EtcdCall(String service, String methodName) {
    String typePrefix = methodName.equals("Compact") ? "Compaction" : methodName;
    this.methodName = methodName;
    this.requestType = EtcdSchema.type(typePrefix + "Request");
    this.emptyResponse =
        DynamicMessage.getDefaultInstance(EtcdSchema.type(typePrefix + "Response"));
    this.method =
        MethodDescriptor.newBuilder(
                ProtoUtils.<Message>marshaller(DynamicMessage.getDefaultInstance(requestType)),
                ProtoUtils.marshaller(emptyResponse))
            .setType(
                methodName.equals("LeaseKeepAlive")
                    ? MethodDescriptor.MethodType.BIDI_STREAMING
                    : MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("etcdserverpb." + service + "/" + methodName)
            .build();
  }

  /**
   * Returns the call whose requests have this type; empty for a type that is only part of a
   * request.
   */
  public static Optional<EtcdCall> taking(Descriptor type) {
    return Stream.of(values()).filter(call -> call.requestType.equals(type)).findFirst();
  }

  /** Returns the call that takes {@code request}. */
  public static EtcdCall of(Message request) {
    return taking(request.getDescriptorForType()).orElseThrow();
  }

  /** Returns the name in etcd's API, such as {@code DeleteRange}. */
  public String methodName() {
    return methodName;
  }

  public Descriptor requestType() {
    return requestType;
  }

  public Message emptyResponse() {
    return emptyResponse;
  }

  /**
   * Returns the gRPC method. A stream with one request and one response is the same on the wire as
   * a unary call.
   */
  public MethodDescriptor<Message, Message> method() {
    return method;
  }

  /** Parses a request from protobuf's text format, such as {@code key: 'a' limit: 1}. */
  public Message request(String text) {
    return EtcdSchema.parse(requestType, text);
  }
}
